/**
 * Which voters still count in a cluster that never had a primary, and whether they are a majority (the claim rule in
 * docs/internals/protocol.md). Pure.
 */

import { docPage } from '../../model/remedies.ts';
import type { Voter } from '../../model/roles.ts';
import { nameOfVoter, quorumOf } from '../record/digest.ts';
import type { RefuseDecision, RoleInput } from '../terms/types.ts';
import { isOff, isTerminated } from '../terms/voters.ts';

type Input = Pick<RoleInput, 'members'>;

export const startOverRemedy =
  'delete the group and make a new one, or set cluster.incarnation to a new value on all hosts';

/** The voters that are not terminated. One that is only stopped or out of the group may have the only data, so it counts. */
export const remainingVoters = (input: Input, voters: readonly Voter[]): readonly Voter[] =>
  voters.filter(({ instance }) => !isTerminated(input, instance));

/** Refuses when a majority is no longer possible. Terminated voters never return, and are replaced only under a primary. */
export const majorityLost = (input: Input, voters: readonly Voter[]): RefuseDecision | undefined => {
  const left = remainingVoters(input, voters);
  if (left.length >= quorumOf(voters.length)) return undefined;
  const lost = voters.filter((voter) => !left.includes(voter)).map(nameOfVoter);
  return {
    kind: 'refuse',
    exit: 'refused',
    because: `${lost.join(', ')} are terminated, which leaves ${left.length} of ${voters.length} voters, and according to the role record the cluster never had a primary`,
    remedy: `save what data the other hosts have, if any; then ${startOverRemedy}`,
  };
};

/** What to tell the operator about a stopped voter. Undefined if the voter is not known to be off. */
export const whyOff = (input: Input, { instance }: Voter): string | undefined =>
  isOff(input, instance, 0)
    ? `it is stopped, and may have data that its group will delete: see Stopping an instance in ${docPage('failover')}`
    : undefined;
