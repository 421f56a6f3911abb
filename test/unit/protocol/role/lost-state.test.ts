/** What an agent without its state acknowledges and publishes (the lost-state rule in docs/internals/protocol.md). */
import { expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import { withNotes } from '../../../../src/model/note.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { known, lastKnown } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import type { Want } from '../../../../src/model/want.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import { decideAcknowledgement } from '../../../../src/protocol/succession/acknowledge.ts';
import type { RoleInput } from '../../../../src/protocol/terms/types.ts';
import { inSyncWants, isMuted } from '../../../../src/services/common/replication/in-sync.ts';
import { mayHaveForgotten } from '../../../../src/services/common/replication/notes.ts';
import { recordWants } from '../../../../src/services/common/replication/record-stage.ts';
import * as by from '../../../support/builders/mysql.ts';
import { roleInput } from '../../../support/builders/role.ts';

const record = { writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] };
const remembers = (id: string) => by.peer(id, { acknowledged: 1, voters: 1 }, { inSync: {} });
const forgot = (id: string) => by.peer(id, { acknowledged: 0, voters: 0, record: 'new' });

const inputWith = (peers: readonly PeerAnswer[], more: Partial<RoleInput> = {}): RoleInput => {
  const { acknowledged: _, ...input } = roleInput({ self: 'i-2', record, facts: { peers } });
  return { ...input, hasNoState: true, roleStore: 'ssm', ...more };
};

const oneSilent = [remembers('i-1'), by.silent('i-3')];

it.each([
  ['both other voters answer', [remembers('i-1'), remembers('i-3')], {}],
  ['one of them has lost its state too', [remembers('i-1'), forgot('i-3')], {}],
  ['the store shows every epoch', oneSilent, { roleStore: 'dynamodb' }],
] as const)('acknowledges when %s', (_, peers, more) => {
  expect(decideAcknowledgement(inputWith(peers, more))).toMatchObject({ epoch: 1 });
});

it('waits for a silent voter, until its instance is stopped', () => {
  const input = inputWith(oneSilent);
  expect(decideAcknowledgement(input)).toBeUndefined();
  expect(decideRole(input)).toMatchObject({ kind: 'wait', for: [expect.stringContaining('i-3')] });
  const list = lastKnown(input.members)?.value;
  const members = (list?.members ?? []).map((one) =>
    one.id === 'i-3' ? { ...one, machine: 'stopped' as const } : one,
  );
  const stopped = list && known({ ...list, members }, input.at);
  expect(stopped && decideAcknowledgement({ ...input, members: stopped })).toMatchObject({ epoch: 1 });
});

const noted = (facts: Facts, wants: readonly Want[]): Facts => {
  let { state } = facts;
  for (const want of wants)
    if (want.kind === 'do' && want.step.kind === 'state.note')
      state = withNotes({ ...state, ...want.step.patch }, want.step.notes);
  return { ...facts, state };
};

it("notes nothing while it waits, and is muted until it has heard the primary's set", () => {
  const config = by.config();
  const input = (provider: 'ssm' | 'dynamodb') => ({
    service: 'mysql',
    config: { ...config, roles: { ...config.roles, provider } },
  });
  const { roles, members } = inputWith([]);
  const identity = known({ instance: 'i-2', address: by.addressOf('i-2'), hostname: 'b', tags: {} }, by.now);
  const blank: Facts = {
    ...by.facts(),
    identity,
    roles,
    members,
    state: emptyState,
    peers: [by.silent('i-1'), remembers('i-3')],
  };
  const evidence = {
    incarnation: 'inc-1',
    server: undefined,
    answers: false,
    isSeenClosed: true,
    fenced: undefined,
  };
  expect(recordWants(input('ssm'), blank, evidence)).toEqual([]);

  const acknowledged = noted(blank, recordWants(input('dynamodb'), blank, evidence));
  const after = (facts: Facts) => {
    const next = noted(facts, inSyncWants(input('dynamodb'), facts, undefined));
    return [mayHaveForgotten(next, 'mysql'), isMuted(input('dynamodb'), next)];
  };
  expect(acknowledged.state.acknowledged?.epoch).toBe(1);
  expect(after(acknowledged)).toEqual([true, true]);
  expect(after({ ...acknowledged, peers: oneSilent })).toEqual([false, false]);
});
