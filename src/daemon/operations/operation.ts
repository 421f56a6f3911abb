/** What the operations that an operator requests have in common. */

import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import type { Wakeups } from '../../host/clock/wakeups.ts';
import { OperatorError } from '../../model/errors.ts';
import type { RunningAgent } from '../agent.ts';
import type { Parts } from '../parts.ts';

export interface OperationDeps extends Parts<'clock' | 'log'> {
  readonly wakeups: Wakeups;
  readonly agent: Pick<RunningAgent, 'assembled' | 'facts' | 'status'>;
  /** Runs a new cycle and returns its result. */
  readonly cycle: () => Promise<Snapshot>;
}

/** Maximum age of the facts while an operator watches the progress, ms. */
export const freshMs = 1_000;

export const identityUnread = (): OperatorError =>
  new OperatorError('tempfail', 'this agent has not read its identity yet', 'try again in a moment');
