/**
 * Decides whether Orchestrator's recoveries are to be disabled or enabled (the pause rule in docs/internals/protocol.md). The newest
 * pause and its end are in the role store, so any agent can enforce and end it, even if the host that paused has died. Pure.
 */
import { lastKnown, type Reading } from '../../model/reading.ts';
import type { ClusterPause, RoleRecord } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';

/** No agent acts on an older reading of the record, because it may lack a newer pause or resume; ms. */
export const freshMs = 5_000;
/**
 * From the end of a pause until it is marked as lifted, ms. Longer than any agent acts on a reading in which the pause was
 * still in force, and longer than clocks differ.
 */
export const settledMs = 120_000;

const isOver = ({ until }: ClusterPause, at: Instant): boolean => Date.parse(until) <= at.wall;

/** The pause in force, according to the last good reading. */
export const clusterPause = (roles: Reading<RoleRecord>, at: Instant): ClusterPause | undefined => {
  const newest = lastKnown(roles)?.value.pauses?.at(-1);
  return newest === undefined || isOver(newest, at) ? undefined : newest;
};

/** By whom, until when and why, in one line. */
export const describeClusterPause = ({ by, instance, until, reason }: ClusterPause): string =>
  `paused by ${by} on ${instance} until ${until}: ${reason}`;

export type PauseDecision =
  /** Recoveries are to be switched off, or on again. */
  | { readonly kind: 'disable' | 'enable'; readonly pause: ClusterPause; readonly because: string }
  /** The pause is over and recoveries are enabled again. That is to be recorded. */
  | { readonly kind: 'lifted'; readonly pause: ClusterPause; readonly because: string };

/** `enabled`: whether Orchestrator's recoveries are enabled, asked after the record was read. */
export const decidePause = (
  roles: Reading<RoleRecord>,
  enabled: boolean,
  at: Instant,
): PauseDecision | undefined => {
  if (roles.kind === 'unknown' || at.mono - roles.at.mono > freshMs) return undefined;
  const pause = roles.value.pauses?.at(-1);
  if (pause === undefined || pause.lifted === true) return undefined;
  if (!isOver(pause, at))
    return enabled
      ? { kind: 'disable', pause, because: `the cluster is ${describeClusterPause(pause)}` }
      : undefined;
  const because = `the pause of the cluster ended at ${pause.until}`;
  if (!enabled) return { kind: 'enable', pause, because };
  return at.wall - Date.parse(pause.until) < settledMs ? undefined : { kind: 'lifted', pause, because };
};
