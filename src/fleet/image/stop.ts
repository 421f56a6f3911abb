/** Ends a roll of an image before its last host. */
import type { Objection } from './objections.ts';

/** `refused`: an operator has to act. `held`: nothing has failed, but the cluster could not spare a host in time. */
export type StopOutcome = 'refused' | 'held' | 'failed' | 'interrupted';

export class Stop extends Error {
  readonly outcome: StopOutcome;
  readonly reasons: readonly Objection[];

  constructor(outcome: StopOutcome, reasons: readonly Objection[]) {
    super(outcome);
    this.outcome = outcome;
    this.reasons = reasons;
  }
}
