/** The guard of a lab's host: it has a renewal at any time, for the activation that is noted. */

import type { BaseFacts } from '../../../src/engine/profile/profile.ts';
import type { LeaseView } from '../../../src/model/lease.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import { lastKnown } from '../../../src/model/reading.ts';
import type { AgentState } from '../../../src/model/state.ts';
import type { Instant } from '../../../src/model/time.ts';
import { trackClaimed } from '../../../src/protocol/lease/claimed.ts';
import { leaseEnd } from '../../../src/protocol/lease/terms.ts';
import { activationIn } from '../../../src/services/common/replication/notes.ts';

export const leaseOf = ({ notes }: AgentState, { mono }: Instant): LeaseView => {
  const opening = activationIn({ notes }, 'mysql');
  if (opening === undefined) return { kind: 'none', because: 'nothing is noted yet' };
  const { epoch, start } = opening;
  return { kind: 'held', epoch, start, end: leaseEnd(mono, defaultTerms), because: 'a lab' };
};

/** When a majority had acknowledged this host's claim, as the collector tracks it. */
export const claimedOf = (before: BaseFacts['claimed'], { roles, identity, state, peers, at }: BaseFacts) =>
  trackClaimed(before, {
    record: lastKnown(roles)?.value,
    own: { instance: lastKnown(identity)?.value.instance ?? '', acknowledged: state.acknowledged },
    peers,
    cluster: 'orders',
    incarnation: 'inc-1',
    now: at,
  });
