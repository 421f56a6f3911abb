/** Which binary logs go: those that nobody needs, after their age; on a short disk sooner, and at last whoever needs them. Pure. */
import { copyReserve } from '../../model/copy.ts';
import { lastKnown } from '../../model/reading.ts';
import type { BaseFacts, ProfileInput } from '../profile.ts';
import { markerOf, noteKeys } from './desired/role-input.ts';
import { ageOf } from './expiry.ts';
import { type LogNeed, logNeeds } from './logs-needed.ts';
import type { DatadirState, Observed, OldLog, SourceLogs } from './observed.ts';
import { lastBefore } from './old-logs.ts';
import type { MysqlOptions } from './options.ts';
import type { LogsTold } from './verdicts.ts';

/** ms. */
const hour = 3_600_000;
/** ms: agents tell their lag in seconds, and some seconds later. */
const margin = 120_000;

export type Room = 'enough' | 'short' | 'none';

/** Copies and restores leave the whole reserve free: none of them makes a disk short. */
export const roomOf = ({ freeBytes, totalBytes }: Pick<DatadirState, 'freeBytes' | 'totalBytes'>): Room => {
  const reserve = copyReserve(totalBytes);
  if (totalBytes === 0 || freeBytes >= reserve / 2) return 'enough';
  return freeBytes >= reserve / 4 ? 'short' : 'none';
};

/** ms that somebody is waited for. Who is away for less comes back, or has just got a copy and begins to follow. */
const patience: { readonly [room in Room]: readonly number[] } = {
  enough: [Number.POSITIVE_INFINITY],
  short: [Number.POSITIVE_INFINITY, 6 * hour],
  none: [Number.POSITIVE_INFINITY, 6 * hour, 0],
};

export interface HoldInput {
  readonly needs: readonly LogNeed[];
  /** For how long those stay that nobody needs, ms. */
  readonly age: number;
  readonly room: Room;
  readonly ownLogs: SourceLogs | undefined;
  /** When the last one of those was written that are gone; undefined while none are known to be. */
  readonly gone: number | undefined;
  readonly oldLogs: readonly OldLog[];
  /** For how long the server runs, ms: before, nobody could fetch anything. */
  readonly up: number;
  readonly now: number;
}

export interface Hold {
  /** The last one of those that go now. */
  readonly purge?: OldLog;
  readonly held: readonly LogNeed[];
  /** Some that they need are gone. */
  readonly dropped: readonly LogNeed[];
}

const isLost = ({ ownLogs, gone }: HoldInput, { since, only }: LogNeed): boolean => {
  if (only) return false;
  return since === undefined ? ownLogs === 'cut' : gone !== undefined && since <= gone;
};

/** Up to when those were written that may go while everybody is waited for as long as `patient`. */
const goneBy = ({ room, age, up, now }: HoldInput, { held, dropped }: Hold, patient: number): number => {
  const waited = held.filter(({ only, since = 0 }) => only || Math.min(now - since, up) < patient);
  // Whose logs are gone may get a copy by now, and needs what comes after it.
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
    // With `backup.logs` one gets old each minute: they go together.
    if (room === 'enough' && oldest.written >= until - hour) return undefined;
    // Once the first one has gone that somebody needs, the others are of no use to them.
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

/** What the agent removed last, or tried to. */
export interface Purged extends OldLog {
  /** ms since 1970. */
  readonly at: number;
  /** What had gone before, as `HoldInput` has it. */
  readonly gone?: number;
}

export const notedPurge = ({ state }: Pick<BaseFacts, 'state'>, service: string): Purged | undefined => {
  const { purged } = state.notes[noteKeys.logs(service)] ?? {};
  const { next, written, at, gone } = Object(purged) as { readonly [name in keyof Purged]?: unknown };
  return typeof next === 'string' && typeof written === 'number' && typeof at === 'number'
    ? { next, written, at, ...(typeof gone === 'number' ? { gone } : {}) }
    : undefined;
};

/** Undefined where nobody knows who the members are, or whose data it is. */
export const holdOf = (
  input: ProfileInput<MysqlOptions>,
  base: BaseFacts,
  observed: Observed,
): (Hold & Pick<HoldInput, 'room' | 'gone'>) | undefined => {
  if (observed.server.kind === 'unknown') return undefined;
  if (markerOf(observed) === undefined || lastKnown(base.members) === undefined) return undefined;
  const { oldLogs = [], ownLogs } = observed;
  const now = base.at.wall;
  const last = notedPurge(base, input.service);
  // A replica still reads one of them: the server keeps it, and all after it.
  const isKept = last !== undefined && oldLogs.some(({ next }) => next === last.next);
  const space = lastKnown(observed.datadir)?.value;
  const room = space === undefined ? 'enough' : roomOf(space);
  const gone = isKept ? last.gone : last?.written;
  const needs = logNeeds(input, base, observed);
  const up = observed.server.value.uptimeSeconds * 1_000;
  const hold = decideHold({ needs, age: ageOf(input.options), room, ownLogs, gone, oldLogs, up, now });
  const { purge: _, ...without } = hold;
  // Who reads them has applied all that it has got, and says that it is not behind. Off for a minute it would lose what comes next.
  const rest = room === 'short' ? 6 * hour : hour / 6;
  const rests = isKept && Math.abs(now - last.at) < rest;
  return { ...(rests ? without : hold), room, gone };
};

/** For people: who is back within a day needs nothing that would not be there anyway. */
export const tellHold = ({ held, dropped }: Pick<Hold, 'held' | 'dropped'>, now: number): LogsTold => ({
  held: held
    .filter(({ since = 0 }) => now - since >= 24 * hour)
    .map(({ whom, because }) => `binary logs are kept for ${whom}: ${because}`),
  dropped: dropped.map(
    ({ whom, because, remedy }) => `binary logs are no longer kept for ${whom} (${because}): ${remedy}`,
  ),
});
