/**
 * Makes an activation wait until the agent holds a lease. Without one, nothing would fence the server when the agent dies
 * (the lease rule in docs/internals/protocol.md).
 */

import type { Facts } from '../../../model/facts.ts';
import type { LeaseView } from '../../../model/lease.ts';
import { startAgent } from '../../../model/remedies.ts';
import type { WaitWant } from '../../../model/want.ts';
import { voterIds } from '../../../protocol/record/voters/listed.ts';
import { waitFor } from '../wants.ts';

/** How much of the lease must be left for the activation itself, in ms. */
const leastMs = 1_000;

const isHeld = (lease: LeaseView, facts: Facts, start: string, epoch: number): boolean =>
  lease.kind === 'held' &&
  lease.epoch === epoch &&
  lease.start === start &&
  lease.end - facts.at.mono >= leastMs;

/** With a single voter no other server can become the primary, so no lease is needed. */
const isAlone = (facts: Facts): boolean => voterIds(facts).length === 1;

/** Only the daemon keeps leases. Without it, nothing would fence this server before another becomes writable. */
const withoutDaemon = (epoch: number): WaitWant =>
  waitFor(
    'barrier',
    `a lease for epoch ${epoch} is held`,
    ['hostkeel.service'],
    `a primary needs a lease to become writable, and only the daemon renews leases: ${startAgent}`,
  );

/** The wait for a lease; undefined when this start of the server may become writable now. */
export const leaseWait = (facts: Facts, start: string, epoch: number): WaitWant | undefined => {
  const { lease } = facts;
  if (lease === undefined) return isAlone(facts) ? undefined : withoutDaemon(epoch);
  if (isHeld(lease, facts, start, epoch)) return undefined;
  const because =
    lease.kind === 'held'
      ? `the current lease is for epoch ${lease.epoch}, or is about to expire`
      : lease.because;
  return waitFor('barrier', `a lease for epoch ${epoch} is held`, ['the other voters'], because);
};
