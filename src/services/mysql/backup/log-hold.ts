/**
 * Decides which binary logs to purge. Normally those that are no longer needed and that are past their retention. When disk space is
 * short they go sooner, and as a last resort even while they are needed. Pure.
 */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { copyReserve } from '../../../model/copy.ts';
import { lastKnown } from '../../../model/reading.ts';
import { logsNote } from '../notes.ts';
import { type DatadirState, markerOf, type Observed, type OldLog, type SourceLogs } from '../observed.ts';
import type { Input } from '../options.ts';
import type { LogHoldMessages } from '../verdicts.ts';
import { ageOf } from './expiry.ts';
import { type LogNeed, logNeeds } from './logs-needed.ts';
import { lastBefore } from './old-logs.ts';

/** ms. */
const hour = 3_600_000;
/** Safety margin in ms: agents report their lag in whole seconds, and some seconds late. */
const margin = 120_000;

export type Room = 'enough' | 'short' | 'none';

/** Rates the free disk space. Copies and restores leave the whole reserve free, so they never make it short. */
export const roomOf = ({ freeBytes, totalBytes }: Pick<DatadirState, 'freeBytes' | 'totalBytes'>): Room => {
  const reserve = copyReserve(totalBytes);
  if (totalBytes === 0 || freeBytes >= reserve / 2) return 'enough';
  return freeBytes >= reserve / 4 ? 'short' : 'none';
};

/**
 * How long logs are kept for an absent member, in ms; tried in order. A member that is away for less is expected back, or
 * has just received a copy and is starting to replicate.
 */
const patience: { readonly [room in Room]: readonly number[] } = {
  enough: [Number.POSITIVE_INFINITY],
  short: [Number.POSITIVE_INFINITY, 6 * hour],
  none: [Number.POSITIVE_INFINITY, 6 * hour, 0],
};

export interface HoldInput {
  readonly needs: readonly LogNeed[];
  /** The retention of logs that are no longer needed, in ms. */
  readonly age: number;
  readonly room: Room;
  readonly ownLogs: SourceLogs | undefined;
  /** When the newest purged log was written; undefined while no log is known to be purged. */
  readonly gone: number | undefined;
  readonly oldLogs: readonly OldLog[];
  /** The server's uptime in ms. No replica could fetch logs before its start. */
  readonly up: number;
  readonly now: number;
}

export interface Hold {
  /** The newest of the logs to purge now. */
  readonly purge?: OldLog;
  readonly held: readonly LogNeed[];
  /** The needs for which some logs are already purged. */
  readonly dropped: readonly LogNeed[];
}

const isLost = ({ ownLogs, gone }: HoldInput, { since, only }: LogNeed): boolean => {
  if (only) return false;
  return since === undefined ? ownLogs === 'cut' : gone !== undefined && since <= gone;
};

/** Logs written before this time may be purged, if each member is waited for no longer than `patient` ms. */
const goneBy = ({ room, age, up, now }: HoldInput, { held, dropped }: Hold, patient: number): number => {
  const waited = held.filter(({ only, since = 0 }) => only || Math.min(now - since, up) < patient);
  // A member whose logs are gone may be receiving a copy, and needs the logs that follow it.
  const isAway = dropped.some(({ since }) => since !== undefined);
  const young = isAway ? Math.min(patient, 6 * hour) : 0;
  return Math.min(now - (room === 'enough' ? age : young), ...waited.map(({ since = 0 }) => since - margin));
};

const choosePurge = (input: HoldInput, hold: Hold): OldLog | undefined => {
  const { room, age, oldLogs } = input;
  const [oldest] = oldLogs;
  if (oldest === undefined || age === Number.POSITIVE_INFINITY) return undefined;
  for (const patient of patience[room]) {
    const until = goneBy(input, hold, patient);
    // With `backup.logs` a log expires every minute, so logs are purged in batches.
    if (room === 'enough' && oldest.written >= until - hour) return undefined;
    // Purge only the oldest needed log: without it, the later ones are of no use to that member.
    const found = lastBefore(patient === Number.POSITIVE_INFINITY ? oldLogs : [oldest], until);
    if (found !== undefined) return found;
  }
  return undefined;
};

export const decideHold = (input: HoldInput): Hold => {
  const hold = {
    held: input.needs.filter((need) => !isLost(input, need)),
    dropped: input.needs.filter((need) => isLost(input, need)),
  };
  const purge = choosePurge(input, hold);
  return { ...hold, ...(purge === undefined ? {} : { purge }) };
};

/** The agent's last purge, or its last attempt. */
export interface Purged extends OldLog {
  /** ms since 1970. */
  readonly at: number;
  /** What had been purged before, as in `HoldInput`. */
  readonly gone?: number;
}

export const notedPurge = ({ state }: Pick<BaseFacts, 'state'>, service: string): Purged | undefined =>
  logsNote(service).read(state).purged;

/** Which logs to keep and to purge. Undefined while the server, the members or the data's owner is not known. */
export const holdOf = (
  input: Input,
  base: BaseFacts,
  observed: Observed,
): (Hold & Pick<HoldInput, 'room' | 'gone'>) | undefined => {
  if (observed.server.kind === 'unknown') return undefined;
  if (markerOf(observed) === undefined || lastKnown(base.members) === undefined) return undefined;
  const { oldLogs = [], ownLogs } = observed;
  const now = base.at.wall;
  const last = notedPurge(base, input.service);
  // The last purge left logs behind: the server keeps a log that a replica still reads, and all later ones.
  const isKept = last !== undefined && oldLogs.some(({ next }) => next === last.next);
  const space = lastKnown(observed.datadir)?.value;
  const room = space === undefined ? 'enough' : roomOf(space);
  const gone = isKept ? last.gone : last?.written;
  const needs = logNeeds(input, base, observed);
  const up = observed.server.value.uptimeSeconds * 1_000;
  const hold = decideHold({ needs, age: ageOf(input.options), room, ownLogs, gone, oldLogs, up, now });
  const { purge: _, ...without } = hold;
  // Wait before retrying. The reading replica reports no lag, and a minute's outage would cost it the next logs.
  const rest = room === 'short' ? 6 * hour : hour / 6;
  const rests = isKept && Math.abs(now - last.at) < rest;
  return { ...(rests ? without : hold), room, gone };
};

/** Messages for the operator. Holds under a day are left out: those logs would be kept anyway. */
export const describeHold = (
  { held, dropped }: Pick<Hold, 'held' | 'dropped'>,
  now: number,
): LogHoldMessages => ({
  held: held
    .filter(({ since = 0 }) => now - since >= 24 * hour)
    .map(({ whom, because }) => `binary logs are kept for ${whom}: ${because}`),
  dropped: dropped.map(
    ({ whom, because, remedy }) => `binary logs are no longer kept for ${whom} (${because}): ${remedy}`,
  ),
});
