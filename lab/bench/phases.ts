/** The parts of one failover's time, from what all hosts tell of it. Pure: times are ms of one clock. */
import type { Failover } from '../../src/operations/history/failovers.ts';
import { spreadCells, spreadHead } from './spread.ts';
import { tableOf } from './table.ts';

/** When each event first happened; undefined if no host reports it. */
export interface Moments {
  readonly lost: number;
  readonly detected?: number | undefined;
  readonly lastPost?: number | undefined;
  readonly claimed?: number | undefined;
  /** t_claim of the lease rule: a majority of the voters has acknowledged the claim. */
  readonly acknowledged?: number | undefined;
  readonly opened?: number | undefined;
  readonly primary: number;
  /** Why the new primary was allowed to become writable, in the timeline's words. */
  readonly because?: string | undefined;
}

export interface Seen {
  readonly lost: number;
  /** First `/primary` 200 of another host. */
  readonly primary: number;
  readonly epoch: number;
}

type FailoverEvents = Pick<Failover, 'uid' | 'epoch' | 'timeline'>;

/** Hooks are in the journal of the raft leader's host, claim and activation in the new primary's state: joined by epoch and UID. */
export const momentsOf = ({ lost, primary, epoch }: Seen, told: readonly FailoverEvents[]): Moments => {
  const uids = new Set(told.filter((f) => f.epoch === epoch && f.uid !== '').map((f) => f.uid));
  const entries = told
    .filter((f) => f.epoch === epoch || uids.has(f.uid))
    .flatMap((f) => f.timeline)
    .filter((e) => e.at >= lost)
    .toSorted((a, b) => a.at - b.at);
  const first = (what: string) => entries.find((e) => e.what === what);
  const opened = first('opened');
  return {
    lost,
    primary,
    detected: first('hook detection')?.at,
    lastPost: entries.findLast((e) => e.what === 'hook post-master' || e.what === 'hook post')?.at,
    claimed: first('claimed')?.at,
    acknowledged: first('acknowledged by a majority')?.at,
    opened: opened?.at,
    because: opened?.detail.replace(/^epoch \d+ may write: /, ''),
  };
};

type Instant = Exclude<keyof Moments, 'because'>;

const phases: readonly (readonly [name: string, from: Instant, to: Instant])[] = [
  ['loss → detection hook', 'lost', 'detected'],
  ['detection → last Post hook', 'detected', 'lastPost'],
  ['last Post hook → claim in the store', 'lastPost', 'claimed'],
  ['claim → acknowledged by a majority (t_claim)', 'claimed', 'acknowledged'],
  ['t_claim → `opened` in the store', 'acknowledged', 'opened'],
  ['`opened` → `/primary` 200', 'opened', 'primary'],
  ['**last Post hook → `/primary` 200**', 'lastPost', 'primary'],
  ['**loss → `/primary` 200**', 'lost', 'primary'],
];

/** s; undefined when one end is not known. */
export const secondsBetween = (moments: Moments, from: Instant, to: Instant): number | undefined => {
  const a = moments[from];
  const b = moments[to];
  return a === undefined || b === undefined ? undefined : (b - a) / 1000;
};

export const phaseTable = (runs: readonly Moments[]): string =>
  tableOf(
    ['s', ...spreadHead],
    phases.map(([name, from, to]) => [name, ...spreadCells(runs.map((r) => secondsBetween(r, from, to)))]),
  );

/** Why the new primaries could become writable, with a count for each reason. */
export const reasonsOf = (runs: readonly Moments[]): string =>
  [...Map.groupBy(runs, (r) => r.because ?? 'not reported')]
    .map(([why, list]) => `${why} (${list.length} of ${runs.length})`)
    .join('; ');
