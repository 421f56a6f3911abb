/** Turns a change of the voters into steps. Makes one change, then reads everything again. Pure. */

import type { AgentConfig } from '../../model/config.ts';
import type { Want } from '../../model/want.ts';
import { decideMembers, type MembersInput, nextList } from '../../operations/members/decide.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { encode } from '../../protocol/record/entries.ts';
import { type Expected, expectedMembers } from '../../protocol/record/expected.ts';
import type { MembershipChange } from '../../protocol/record/voters/change-view.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { create, readBack } from './replication/steps.ts';

export interface VotersInput extends Omit<MembersInput, 'expected'> {
  readonly stage: string;
  readonly configured: AgentConfig['cluster']['expected'];
}

export type Change = Extract<MembershipChange, { kind: 'add' | 'remove' }>;

const inRecord = ({ stage, record, at }: VotersInput, change: Change): readonly Want[] => {
  const { kind, voter, because } = change;
  const list = newestVoters(record);
  if (list === undefined) return [];
  const entry = encode.voters(nextList(list, change, at));
  const why = `${nameOfVoter(voter)} ${kind === 'add' ? 'becomes a voter' : 'is no longer a voter'}: ${because}`;
  // Contested: the previous coordinator may have written this entry first.
  return [create(stage, entry, why, true), readBack(entry.key)];
};

/**
 * How many voters there should be. A group that was shrunk by hand may have a desired size that is invalid for a quorum. A
 * leaving host may still go, as far as the current voter list allows.
 */
const expectedOf = ({ configured, members, record }: VotersInput): Expected => {
  const { desired, members: all } = members.value;
  const expected = expectedMembers(configured, desired);
  const voters = newestVoters(record)?.members ?? [];
  const isLeft = voters.some(({ instance }) => all.some(({ id, held }) => id === instance && held === true));
  return expected.kind === 'refuse' && isLeft ? { kind: 'ok', count: voters.length } : expected;
};

/**
 * The next change of the voters. Only for the coordinator's agent, and only while the primary is not being moved. `inRaft`:
 * the steps of a change of raft's peers.
 */
export const votersWants = (input: VotersInput, inRaft?: (change: Change) => Want): readonly Want[] => {
  const expected = expectedOf(input);
  if (expected.kind === 'refuse') return [{ ...expected, exit: 'refused' }];
  const change = decideMembers({ ...input, expected: expected.count });
  if (change === undefined) return [];
  switch (change.kind) {
    case 'none':
      return [];
    case 'wait':
      return [{ ...change, scope: 'barrier' }];
    case 'refuse':
      return [{ ...change, exit: 'refused' }];
    default:
      return change.where === 'raft' && inRaft ? [inRaft(change)] : inRecord(input, change);
  }
};
