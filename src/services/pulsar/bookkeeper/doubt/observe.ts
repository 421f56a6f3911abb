/** Gathers the signs of damage to this host's bookie, the doubt that is on record, and the verifier's progress. */

import type * as z from 'zod';
import type { BaseFacts, ServicePorts } from '../../../../engine/profile/profile.ts';
import type { Files } from '../../../../host/files/port.ts';
import { parseJson } from '../../../../lib/json.ts';
import type { CallContext } from '../../../../model/call.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { bookieOn, isExhausted, type Observed } from '../observed.ts';
import {
  type Damage,
  doubtAfter,
  doubtNote,
  doubtPath,
  doubtSchema,
  runOf,
  type Sign,
  searchedNote,
  verificationPath,
  verificationSchema,
} from './doubt.ts';
import { LogWatch } from './log-watch.ts';

/** By bookie, for the whole process. */
const watches = new Map<string, LogWatch>();
const losses = new Map<string, Sign>();

/** Hands a check's finding to the next pass, which records it. */
export const reportLostCopies = (bookie: string, at: number): void =>
  void losses.set(bookie, { because: 'a sample of its ledgers found lost copies', since: 0, at });

const readJson = async <T>(files: Files, path: string, schema: z.ZodType<T>): Promise<T | undefined> =>
  schema.safeParse(parseJson((await files.read(path).catch(() => undefined)) ?? '')).data;

/** Undefined for a bookie that never ran. `failureOf` tells why the verifier failed. */
export const observeDamage = async (
  service: string,
  { state, at: { wall } }: BaseFacts,
  seen: Pick<Observed, 'volumes' | 'unit'>,
  { files, units }: ServicePorts,
  ctx: CallContext,
  failureOf: () => Promise<string | undefined>,
): Promise<Damage | undefined> => {
  const volumes = lastKnown(seen.volumes)?.value ?? [];
  const unit = lastKnown(seen.unit)?.value;
  const id = bookieOn(seen.volumes);
  const noted = doubtNote(service).whole(state);
  const [main] = volumes;
  if (id === undefined || main === undefined)
    return noted?.ended === false ? { doubt: noted, marked: [] } : undefined;
  if (volumes.every(({ cookie }) => cookie === undefined)) return undefined;

  const { bookie = id, until } = searchedNote(service).read(state);
  const recorded = bookie === id ? until : undefined;
  const watch = watches.getOrInsertComputed(
    id,
    () => new LogWatch(recorded ?? Math.floor(unit?.startedAt ?? wall)),
  );
  const [copies] = await Promise.all([
    Promise.all(volumes.map(({ path }) => readJson(files, doubtPath(path), doubtSchema))),
    watch.advance(units, wall, ctx),
  ]);
  const last = noted?.bookie === id ? noted : undefined;
  // Lost copies are to be expected until a doubt has ended.
  if (last?.ended === false) losses.delete(id);
  const signs = [
    ...volumes
      .filter(isExhausted)
      .map(({ path }) => ({ because: `the disk of ${path} had no byte left`, since: wall, at: wall })),
    watch.sign,
    losses.get(id),
    ...copies,
  ]
    .filter((sign) => sign !== undefined)
    .map((sign) => ({ ...sign, since: Math.min(sign.since, recorded ?? 0) }));
  const doubt = doubtAfter(id, last, signs, unit);
  const always = {
    marked: volumes.filter((_, index) => copies[index] !== undefined).map(({ path }) => path),
    searched: units.lastLogged && watch.searched,
  };
  if (doubt === undefined) return always;

  const found = await readJson(files, verificationPath(main.path), verificationSchema);
  const verification = found?.run === runOf(doubt, unit) ? found : undefined;
  if (verification?.done === true && verification.corrupt)
    return { ...always, doubt: { ...doubt, because: 'it returned corrupt entries', since: 0, at: wall } };
  return { ...always, doubt, verification, failure: await failureOf() };
};
