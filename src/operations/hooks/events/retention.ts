/** Chooses the events to drop from the journal: whole recoveries, oldest first, but none that may still be running. Pure. */
import { factsOf } from './decode.ts';
import type { JournaledEvent } from './event.ts';

export interface JournalLimits {
  /** Most events kept. Exceeded only while their recoveries may still be running. */
  readonly count: number;
  /** Older events are dropped, ms. */
  readonly ageMs: number;
  /** So many events stay at any age: a quiet cluster keeps its last failover, and a wrong clock cannot empty it. */
  readonly fewest: number;
}

/** Some hundred recoveries: an event is about 1.5 kB. */
export const journalLimits: JournalLimits = { count: 2_000, ageMs: 90 * 86_400_000, fewest: 200 };

/** A recovery without an event for a day is over: Orchestrator's longest block ends by then. */
const silentMs = 86_400_000;

/** After one of these phases, another event with the same UID must follow. */
const begins: ReadonlySet<string> = new Set(['pre', 'post-master', 'post-intermediate']);
const ends: ReadonlySet<string> = new Set(['post', 'post-unsuccessful', 'post-graceful']);

const mayGoOn = (group: readonly JournaledEvent[], at: number): boolean =>
  group.some((e) => begins.has(e.phase)) &&
  !group.some((e) => ends.has(e.phase) || e.veto !== undefined) &&
  // A timestamp from a wrong clock must not keep the recovery forever.
  group.some((e) => Math.abs(at - e.at) < silentMs);

const newest = (group: readonly JournaledEvent[]): number =>
  group.reduce((most, e) => Math.max(most, e.at), 0);

/** The ids to drop, in the order of removal. If the removal is interrupted, what is left of a recovery includes its end. */
export const toDrop = (
  events: readonly JournaledEvent[],
  at: number,
  limits: JournalLimits,
): readonly string[] => {
  const groups = Map.groupBy(events, (e) => factsOf(e).uid ?? `\u0000${e.id}`);
  const over = [...groups.values()]
    .filter((group) => !mayGoOn(group, at))
    .sort((a, b) => newest(a) - newest(b));
  // Drops a tenth more than needed, so that not every new event causes a read of the whole journal.
  let excess = events.length > limits.count ? events.length - Math.floor(limits.count * 0.9) : 0;
  let left = events.length;
  const dropped: string[] = [];
  for (const group of over) {
    left -= group.length;
    const isOld = newest(group) < at - limits.ageMs && left >= limits.fewest;
    if (excess <= 0 && !isOld) break;
    excess -= group.length;
    dropped.push(...group.toSorted((a, b) => a.at - b.at).map((e) => e.id));
  }
  return dropped;
};
