/**
 * Builds the one step that makes a server writable, and only while the agent holds a lease. Without one, nothing would fence the
 * server when the agent dies (the activation and lease rules in docs/internals/protocol.md). Pure.
 */

import type { Facts } from '../model/facts.ts';
import { startAgent } from '../model/remedies.ts';
import type { LeaseDeadline, StepKinds } from '../model/step.ts';
import type { DoWant, WaitWant, Want } from '../model/want.ts';
import { voterIds } from '../protocol/record/voters/listed.ts';

/** How much of the lease must be left for the activation itself, in ms. */
const leastMs = 1_000;

/** A decision to make one start of a server writable in one epoch. */
export interface Activation extends Omit<StepKinds['server.activate'], 'notAfter'> {
  readonly stage: string;
  readonly subject: string;
  readonly epoch: number;
  readonly start: string;
  /** Until when the decision may be carried out, ms since boot. */
  readonly notAfter: number;
  /** What must precede the step, and is not to begin without the lease. */
  readonly before?: readonly Want[];
  /** The wait until a reading shows the step's effect. */
  readonly until: WaitWant;
  readonly because: string;
}

/** Only the daemon keeps leases. With a single voter no other server can become the primary, so that one needs none. */
export const lacksDaemon = (facts: Facts): boolean =>
  facts.lease === undefined && voterIds(facts).length !== 1;

/** Undefined if the server may become writable now. */
const leaseWait = (facts: Facts, { epoch, start }: Activation): WaitWant | undefined => {
  const { lease, at } = facts;
  const wait = (whom: string, because: string): WaitWant => ({
    kind: 'wait',
    scope: 'barrier',
    until: `a lease for epoch ${epoch} is held`,
    for: [whom],
    because,
  });
  if (lacksDaemon(facts))
    return wait(
      'hostkeel.service',
      `a primary needs a lease to become writable, and only the daemon renews leases: ${startAgent}`,
    );
  if (lease === undefined) return undefined;
  if (lease.kind !== 'held') return wait('the other voters', lease.because);
  return lease.epoch === epoch && lease.start === start && lease.end - at.mono >= leastMs
    ? undefined
    : wait('the other voters', `the current lease is for epoch ${lease.epoch}, or is about to expire`);
};

/** The step, or the wait for the lease. The step's deadline is the end of the decision or of the lease, whichever comes first. */
export const withLease = (facts: Facts, activation: Activation): readonly Want[] => {
  const waiting = leaseWait(facts, activation);
  if (waiting !== undefined) return [waiting];
  const { stage, subject, notAfter, before = [], target, file, statements, until, because } = activation;
  const deadline = facts.lease?.kind === 'held' ? Math.min(facts.lease.end, notAfter) : notAfter;
  const step: DoWant['step'] = {
    id: `${stage}/server.activate/${subject}`,
    kind: 'server.activate',
    target,
    ...(file && { file }),
    statements,
    notAfter: deadline as LeaseDeadline,
    because,
  };
  return [...before, { kind: 'do', step }, until];
};
