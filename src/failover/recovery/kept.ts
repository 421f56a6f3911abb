/** Which events the journal may forget: whole recoveries, the oldest first, never one that may still go on. Pure. */
import { factsOf } from './decode.ts';
import type { JournaledEvent } from './event.ts';

export interface JournalLimits {
  /** Events kept; more only while their recoveries may still go on. */
  readonly count: number;
  /** ms; what is older goes, */
  readonly ageMs: number;
  /** but for so many events: a quiet cluster shows its last failover, and a clock gone wrong drops nothing. */
  readonly fewest: number;
}

/** Some hundred recoveries: an event is about 1.5 kB. */
export const journalLimits: JournalLimits = { count: 2_000, ageMs: 90 * 86_400_000, fewest: 200 };

/** A recovery that has said nothing for a day goes on no more: Orchestrator's longest block ends then. */
const silentMs = 86_400_000;

/** After one of these something of the same UID has to follow. */
const begins: ReadonlySet<string> = new Set(['pre', 'post-master', 'post-intermediate']);
const ends: ReadonlySet<string> = new Set(['post', 'post-unsuccessful', 'post-graceful']);

const mayGoOn = (group: readonly JournaledEvent[], at: number): boolean =>
  group.some((e) => begins.has(e.phase)) &&
  !group.some((e) => ends.has(e.phase) || e.veto !== undefined) &&
  // A clock that was wrong must not keep it for ever.
  group.some((e) => Math.abs(at - e.at) < silentMs);

const newest = (group: readonly JournaledEvent[]): number =>
  group.reduce((most, e) => Math.max(most, e.at), 0);

/** Ids, in the order in which they may be removed: what an interruption leaves of a recovery still has its end. */
export const toDrop = (
  events: readonly JournaledEvent[],
  at: number,
  limits: JournalLimits,
): readonly string[] => {
  const groups = Map.groupBy(events, (e) => factsOf(e).uid ?? `\u0000${e.id}`);
  const over = [...groups.values()]
    .filter((group) => !mayGoOn(group, at))
    .sort((a, b) => newest(a) - newest(b));
  // A tenth more than must be, so that not every new event reads the whole journal.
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
