/**
 * Whether the newest list of voters counts (the record rule in docs/roles.md): a majority of it has persisted the highest
 * epoch under its number. Until then no next one is made. That is what lets everybody who renews a lease or claims by a
 * list that is out of date meet somebody who knows better: each majority of a list shares a voter with each of the list
 * before.
 */
import type { Voter, VotersEntry } from '../model/roles.ts';
import { nameOfVoter, quorumOf } from './digest.ts';

export interface Uncounted {
  readonly until: string;
  readonly for: readonly string[];
  readonly because: string;
}

/** Undefined when it counts. `told`: what an agent can be heard to have persisted, this one included. */
export const uncounted = (
  { members, number }: VotersEntry,
  epoch: number,
  told: (instance: string) => { readonly epoch: number; readonly voters: number } | undefined,
): Uncounted | undefined => {
  const acknowledged = ({ instance }: Voter): boolean => {
    const word = told(instance);
    return word?.voters === number && word.epoch === epoch;
  };
  const silent = members.filter((voter) => !acknowledged(voter));
  const needed = quorumOf(members.length);
  if (members.length - silent.length >= needed) return undefined;
  return {
    until: `voters/${number} counts`,
    for: silent.map(nameOfVoter),
    because: `${needed} of ${members.length} have to acknowledge epoch ${epoch} under it`,
  };
};
