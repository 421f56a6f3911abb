/** Looks at a service from outside: its unit, its directories, and whether its programs are there. */
import type { Files } from '../../host/files/port.ts';
import type { Units } from '../../host/units/port.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import type { Instant } from '../../model/time.ts';
import type { UnitState } from '../../model/units.ts';
import type { BaseFacts, ServicePorts } from '../profile.ts';
import { heading } from './desired-files.ts';
import { listensAt, type Names, type Places, placesIn } from './desired-listens.ts';

/** For one call of several: a server that hangs must not hide the rest. */
export const within = (ctx: CallContext, ms: number): CallContext => {
  const deadlineMs = Math.min(ms, ctx.deadlineMs);
  return { signal: AbortSignal.any([ctx.signal, AbortSignal.timeout(deadlineMs)]), deadlineMs };
};

export const attempt = async <T>(at: Instant, look: () => Promise<T>): Promise<Reading<T>> => {
  try {
    return known(await look(), at);
  } catch (error) {
    return unknown(messageOf(error));
  }
};

/** What a service says of itself. `silent`: it took the question, or did not even do that, and nothing came in time. */
export const askItself = async <T>(
  at: Instant,
  ask: () => Promise<T>,
): Promise<{ readonly said: Reading<T>; readonly silent: boolean }> => {
  try {
    return { said: known(await ask(), at), silent: false };
  } catch (error) {
    const silent = error instanceof ProviderError && error.fault === 'timeout';
    return { said: unknown(messageOf(error)), silent };
  }
};

export const unitOf = async (units: Units, name: string, ctx: CallContext): Promise<UnitState> => {
  const [state] = await units.states([name], ctx);
  if (state === undefined) throw new Error(`${name}: systemd said nothing`);
  return state;
};

/** A service's process as it was started, which its options may have left behind. */
export interface Started<P extends Places> {
  readonly unit: Reading<UnitState>;
  /** As an earlier pass wrote them; empty where none did. */
  readonly settings: string;
  readonly listens: P;
}

interface Wanted<P extends Places> {
  readonly service: string;
  readonly unitName: string;
  /** Its settings. */
  readonly path: string;
  readonly names: Names<P>;
  /** Where it is to listen. */
  readonly listens: P;
}

/** Never throws, unless the caller aborts. */
export const lookAtProcess = async <P extends Places>(
  { service, unitName, path, names, listens: wanted }: Wanted<P>,
  { at, state }: BaseFacts,
  { units, files }: ServicePorts,
  ctx: CallContext,
): Promise<Started<P>> => {
  const [unit, text] = await Promise.all([
    attempt(at, () => unitOf(units, unitName, ctx)),
    attempt(at, () => files.read(path)),
  ]);
  const found = lastKnown(text)?.value;
  const settings = found?.startsWith(heading) === true ? found : '';
  const written = placesIn(settings, names, wanted);
  return { unit, settings, listens: listensAt(service, unit, state, { wanted, written }) };
};

/** Sorted; nothing where there is no such directory. */
export const listIf = async (files: Files, path: string): Promise<readonly string[]> => {
  const { type } = await files.inspect(path);
  if (type === 'absent') return [];
  if (type !== 'directory' && type !== 'link') throw new Error(`${path} is no directory`);
  return (await files.list(path)).toSorted();
};

/** What of these is not there, or cannot be looked at. */
export const missingOf = async (files: Files, needed: readonly string[]): Promise<readonly string[]> => {
  const there = await Promise.all(needed.map((path) => files.exists(path).catch(() => false)));
  return needed.filter((_, i) => there[i] !== true);
};
