/** A change of the voters as steps, in raft or in the record: one, and everything is read again before the next. */
import { decideMembers, type MembersInput, nextList } from '../../failover/members/decide.ts';
import { encode } from '../../failover/record/entries.ts';
import type { MembershipChange } from '../../membership/change-view.ts';
import { nameOfVoter } from '../../membership/digest.ts';
import { type Expected, expectedMembers } from '../../membership/expected.ts';
import { newestVoters } from '../../membership/listed.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { DoWant, Want } from '../../model/want.ts';
import { waitFor } from '../common/wants.ts';
import { type Caller, call } from './desired-call.ts';

export interface VotersInput extends Omit<MembersInput, 'expected'> {
  readonly caller: Caller;
  readonly configured: AgentConfig['cluster']['expected'];
}

type Change = Extract<MembershipChange, { kind: 'add' | 'remove' }>;

/** What raft answers when it was done already (recorded). */
const done = { add: 'peer already known', remove: 'peer is unknown' } as const;

const inRaft = ({ caller }: VotersInput, { kind, voter, because }: Change): DoWant => {
  const path = `raft-${kind}-peer/${voter.address}`;
  const { step } = call(caller, path, path, because);
  const accept = [{ status: 500, bodyIncludes: done[kind] }];
  return { kind: 'do', step: step.kind === 'api.call' ? { ...step, accept } : step };
};

const inRecord = ({ caller, record, at }: VotersInput, change: Change): readonly Want[] => {
  const { kind, voter, because } = change;
  const list = newestVoters(record);
  if (list === undefined) return [];
  const { key, value } = encode.voters(nextList(list, change, at));
  const step = {
    id: `${caller.stage}/store.create/${key}`,
    kind: 'store.create',
    key,
    value,
    // The leader before this one may have been quicker.
    contested: true,
    because: `${nameOfVoter(voter)} ${kind === 'add' ? 'becomes a voter' : 'is a voter no more'}: ${because}`,
  } as const;
  return [
    { kind: 'do', step },
    waitFor(
      'local',
      `${key} is read back`,
      ['the role store'],
      'what counts is what it holds, not what was sent',
    ),
  ];
};

/**
 * How many voters there should be. A group that is made smaller by hand may want a number that no quorum is made of: who leaves
 * it may go all the same, as far as the present list allows.
 */
const expectedOf = ({ configured, members, record }: VotersInput): Expected => {
  const { desired, members: all } = members.value;
  const expected = expectedMembers(configured, desired);
  const voters = newestVoters(record)?.members ?? [];
  const isLeft = voters.some(({ instance }) => all.some(({ id, held }) => id === instance && held === true));
  return expected.kind === 'refuse' && isLeft ? { kind: 'ok', count: voters.length } : expected;
};

/** Pure. For the agent beside raft's leader alone, while nothing moves the writer. */
export const votersWants = (input: VotersInput): readonly Want[] => {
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
      return change.where === 'raft' ? [inRaft(input, change)] : inRecord(input, change);
  }
};
