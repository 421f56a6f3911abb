/**
 * Checks whether the newest list of voters is in effect: a majority of it has persisted the highest epoch under the list's number
 * (the record rule in docs/internals/protocol.md). No further list is created until then. Majorities of consecutive lists share a
 * voter, so a host that renews a lease or claims under an outdated list always meets a voter that knows better.
 */
import type { Voter, VotersEntry } from '../../../model/roles.ts';
import { nameOfVoter, quorumOf } from '../digest.ts';

export interface PendingVoterList {
  readonly until: string;
  readonly for: readonly string[];
  readonly because: string;
}

/**
 * The acknowledgements that the list still needs; undefined if it is in effect. `persistedBy`: what an agent, this one included, reports
 * to have persisted.
 */
export const pendingVoterList = (
  { members, number }: VotersEntry,
  epoch: number,
  persistedBy: (instance: string) => { readonly epoch: number; readonly voters: number } | undefined,
): PendingVoterList | undefined => {
  const acknowledged = ({ instance }: Voter): boolean => {
    const status = persistedBy(instance);
    return status?.voters === number && status.epoch === epoch;
  };
  const silent = members.filter((voter) => !acknowledged(voter));
  const needed = quorumOf(members.length);
  if (members.length - silent.length >= needed) return undefined;
  return {
    until: `voters/${number} is in effect`,
    for: silent.map(nameOfVoter),
    because: `${needed} of ${members.length} voters must acknowledge epoch ${epoch} under that list`,
  };
};
