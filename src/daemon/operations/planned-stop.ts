/**
 * Holds the stop of a replica's server up until it has left the in-sync set, so that a failover does not need it. The passes do
 * that, once they see the unit stop or the host shut down. This only wakes them, and waits.
 */

import { again, poll } from '../../lib/poll.ts';
import type { Facts } from '../../model/facts.ts';
import { stopStep } from '../../operations/members/planned-stop.ts';
import type { Parts } from '../parts.ts';

export interface PlannedStopDeps extends Parts<'clock' | 'wakeups'> {
  /** The facts of the newest pass. */
  readonly facts: () => Facts | undefined;
}

/** The longest that a stop is held up, ms. Leaving takes five passes in a row, each of which may take seconds on a busy host. */
export const leavingMs = 15_000;
const pollMs = 200;

/** Resolves when the server may stop, with the reason. */
export const beforeStop = (
  { clock, facts, wakeups }: PlannedStopDeps,
  withinMs = leavingMs,
): Promise<string> => {
  const since = clock.now().mono;
  return poll({ everyMs: pollMs, withinMs, clock }, (isOver) => {
    const seen = facts();
    if (seen === undefined) return 'the agent has not seen the cluster yet';
    const step = stopStep(seen, since);
    if (step.kind === 'go') return step.because;
    if (isOver()) return `it has not left the in-sync set within ${Math.round(withinMs / 1_000)} s`;
    wakeups.wake('this server is about to stop');
    return again;
  });
};
