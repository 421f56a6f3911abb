/** What the others make of an agent that has read the record and not yet looked at its services. */
import { describe, expect, it } from 'vitest';
import { earlyStatus } from '../../../../../src/daemon/status/own-status.ts';
import type { PeerAnswer } from '../../../../../src/model/peer.ts';
import { known } from '../../../../../src/model/reading.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import { renewalFromVoters } from '../../../../../src/protocol/lease/decide.ts';
import { decideRole } from '../../../../../src/protocol/role/decide.ts';
import { agentConfig } from '../../../../support/builders/daemon.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { arbiter, recovery, roleInput } from '../../../../support/builders/role.ts';

const incarnation = 'inc-1';

/** `acknowledged`: on its disk; `highest`: as it has read the record. */
const started = (id: string, acknowledged: number, highest = acknowledged): PeerAnswer => {
  const roles = known(by.record({ writers: [by.writerEntry(highest, 'i-1')] }), by.now);
  const state = {
    ...emptyState,
    recordRead: { incarnation },
    acknowledged: { incarnation, epoch: acknowledged, voters: 1 },
  };
  const status = earlyStatus(by.facts(id, { roles }), state, agentConfig(), [{ name: 'mysql' }]);
  if (status === undefined) throw new Error('it has read the record');
  return { instance: id, address: by.addressOf(id), status };
};

describe('a primary whose voters have all just started', () => {
  const prove = (...answers: readonly PeerAnswer[]) =>
    renewalFromVoters({
      epoch: 3,
      self: 'i-1',
      cluster: 'orders',
      incarnation,
      list: by.votersEntry(),
      acknowledged: { epoch: 3, voters: 1 },
      answers,
    }).kind;

  it('keeps its lease by what they have acknowledged', () => {
    expect(prove(started('i-2', 3))).toBe('proved');
  });

  it('has no renewal by those whose state is an older copy than the record', () => {
    expect(prove(started('i-2', 2, 3), started('i-3', 2, 3))).toBe('none');
  });

  it('is fenced for a higher epoch that one of them has acknowledged', () => {
    expect(prove(started('i-2', 3), started('i-3', 4))).toBe('higher');
  });
});

describe('a successor', () => {
  const claimed = (writer: PeerAnswer) =>
    decideRole(
      roleInput({
        self: 'i-2',
        record: { writers: [by.writerEntry(1, 'i-1', { baseGtid: 'a' })], opened: [by.openedEntry(1)] },
        local: { blank: false, executed: 'a,b' },
        facts: { peers: [writer, by.peer('i-3')] },
        input: {
          acknowledged: { epoch: 1, voters: 1 },
          arbiter: arbiter([recovery('r1', 'i-1', 'i-2')], [], by.now),
        },
      }),
    );

  it('treats the old primary’s starting agent as reporting nothing about its server', () => {
    expect(claimed(started('i-1', 1))).toEqual(claimed(by.silent('i-1')));
    expect(claimed(started('i-1', 1)).kind).toBe('create');
  });
});
