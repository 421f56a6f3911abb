/** What an agent has last heard of its peers and of the store, as src/engine/facts/peer-reader.ts and record.ts keep it (the news rule). */

import { EpochEntries } from '../../../../src/engine/facts/epoch-entries.ts';
import { aged, peerMs } from '../../../../src/engine/facts/peer-reader.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import type { Known, Reading } from '../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import { decodeRecord } from '../../../../src/protocol/record/entries.ts';
import { type Host, monoOf } from './host.ts';
import type { World } from './world.ts';

export interface Heard {
  readonly answers: Map<string, { readonly answer: PeerAnswer; readonly at: number }>;
  readonly entries: EpochEntries;
  /** The store's last answer, without the entries that have come since. */
  reading: Known<RoleRecord> | undefined;
}

/** How old a reading of the store may be while the roles are urgent, ms. */
const readingMs = 700;

/** Not while a history is set up, nor after its faults. */
const isDelayed = ({ now, isCalm, delays }: World, share: number): boolean =>
  now > 0 && !isCalm && delays.happens(share);

const heardBy = ({ agent }: Host): Heard => {
  agent.heard ??= { answers: new Map(), entries: new EpochEntries(), reading: undefined };
  return agent.heard;
};

/** `now`: what the peers would answer. News may be late, and a silent peer's last answer stays until its request times out. */
export const lastAnswers = (world: World, host: Host, now: readonly PeerAnswer[]) => {
  const { answers } = heardBy(host);
  const mono = monoOf(host, world.now);
  const all = now.map((answer) => {
    const before = answers.get(answer.instance);
    const isLate = answer.status === undefined || isDelayed(world, 0.3);
    const kept = before?.answer.status && isLate && mono - before.at < peerMs ? before : { answer, at: mono };
    answers.set(answer.instance, kept);
    return kept;
  });
  return {
    peers: all.map((one) => aged(one, mono)),
    peersAsked: Math.min(mono, ...all.flatMap(({ answer, at }) => (answer.status ? at : []))),
  };
};

/** `now`: what the store would answer. `asks`: a claimant reads it for its confirmation. */
export const lastRecord = (
  world: World,
  host: Host,
  now: Reading<RoleRecord>,
  asks: boolean,
): Reading<RoleRecord> => {
  const heard = heardBy(host);
  const { entries, answers } = heard;
  const mono = monoOf(host, world.now);
  if (now.kind === 'unknown') return now;
  const isLate = !asks && isDelayed(world, 0.5);
  const reading = heard.reading && isLate && mono - heard.reading.at.mono < readingMs ? heard.reading : now;
  if (reading.value !== heard.reading?.value) entries.seen(world.store.entriesOf(reading.value));
  heard.reading = reading;
  const lags = world.rules.roleStore === 'ssm';
  for (const other of world.hosts) {
    const { answer, at } = answers.get(other.id) ?? {};
    const told = answer?.status && at === mono && other.isNext === host.isNext && other.agent.heard;
    if (told) entries.confirm(told.entries.newest, entries.complete(reading, lags).value, decodeRecord, mono);
  }
  return entries.complete(reading, lags);
};
