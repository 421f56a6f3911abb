/**
 * Whether the arbiter may recover anything (the pause rule in docs/roles.md): what a person said last of it, with its end,
 * stands in the role store, so every agent can carry it out and end it, whoever has died since. Pure.
 */
import { lastKnown, type Reading } from '../../model/reading.ts';
import type { ClusterPause, RoleRecord } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';

/** A record older than this is not acted upon: a newer word may be there; ms. */
export const freshMs = 5_000;
/**
 * From the end of a pause until it is settled, ms: longer than anybody acts upon a record in which it was still in force,
 * and than clocks differ.
 */
export const settledMs = 120_000;

const isOver = ({ until }: ClusterPause, at: Instant): boolean => Date.parse(until) <= at.wall;

/** The pause in force by what was read last. */
export const clusterPause = (roles: Reading<RoleRecord>, at: Instant): ClusterPause | undefined => {
  const newest = lastKnown(roles)?.value.pauses?.at(-1);
  return newest === undefined || isOver(newest, at) ? undefined : newest;
};

/** By whom, until when and why, in one line. */
export const pauseWords = ({ by, instance, until, reason }: ClusterPause): string =>
  `paused by ${by} on ${instance} until ${until}: ${reason}`;

export type PauseDecision =
  /** Recoveries are to be switched off, or on again. */
  | { readonly kind: 'disable' | 'enable'; readonly pause: ClusterPause; readonly because: string }
  /** It is over, and nothing of it is left: that is to be written down. */
  | { readonly kind: 'lifted'; readonly pause: ClusterPause; readonly because: string };

/** `enabled`: whether the arbiter recovers, asked after the record was read. */
export const decidePause = (
  roles: Reading<RoleRecord>,
  enabled: boolean,
  at: Instant,
): PauseDecision | undefined => {
  if (roles.kind === 'unknown' || at.mono - roles.at.mono > freshMs) return undefined;
  const pause = roles.value.pauses?.at(-1);
  if (pause === undefined || pause.lifted === true) return undefined;
  if (!isOver(pause, at))
    return enabled ? { kind: 'disable', pause, because: `the cluster is ${pauseWords(pause)}` } : undefined;
  const because = `the pause of the cluster is over since ${pause.until}`;
  if (!enabled) return { kind: 'enable', pause, because };
  return at.wall - Date.parse(pause.until) < settledMs ? undefined : { kind: 'lifted', pause, because };
};
