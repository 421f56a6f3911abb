/**
 * A server opens only on a lease that its agent holds: else nobody would close it when the agent dies (the lease rule in
 * docs/roles.md).
 */
import { newestVoters } from '../../../membership/listed.ts';
import type { Facts } from '../../../model/facts.ts';
import type { LeaseView } from '../../../model/lease.ts';
import { lastKnown } from '../../../model/reading.ts';
import { startAgent } from '../../../model/remedies.ts';
import type { WaitWant } from '../../../model/want.ts';
import { waitFor } from './steps.ts';
import type { Turn } from './turn.ts';

/** ms that must be left for the opening itself. */
const leastMs = 1_000;

const isHeld = (lease: LeaseView, { facts, present }: Turn, epoch: number): boolean =>
  lease.kind === 'held' &&
  lease.epoch === epoch &&
  lease.start === present.start &&
  lease.end - facts.at.mono >= leastMs;

/** Nobody else could be made the writer while this one is open: of one voter, no lease has to end. */
const isAlone = ({ roles }: Facts): boolean => {
  const record = lastKnown(roles)?.value;
  return record !== undefined && newestVoters(record)?.members.length === 1;
};

/** Where no daemon runs nobody keeps leases, and nothing would close the server before another one opens. */
const withoutDaemon = (epoch: number): WaitWant =>
  waitFor(
    'barrier',
    `a lease for epoch ${epoch} is held`,
    ['hostkeel.service'],
    `only the daemon keeps the lease on which a writer opens: ${startAgent}`,
  );

/** Undefined when it may open now. */
export const leaseWait = (turn: Turn, epoch: number): WaitWant | undefined => {
  const { lease } = turn.facts;
  if (lease === undefined) return isAlone(turn.facts) ? undefined : withoutDaemon(epoch);
  if (isHeld(lease, turn, epoch)) return undefined;
  const because = lease.kind === 'held' ? `it is held for epoch ${lease.epoch}, or ends now` : lease.because;
  return waitFor('barrier', `a lease for epoch ${epoch} is held`, ['the other voters'], because);
};
