/**
 * Who claims the first epoch, who claims it after one that never opened, and when it is opened (the claim rule in
 * docs/internals/protocol.md).
 */
import { describe, expect, it } from 'vitest';
import { known } from '../../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../../src/model/roles.ts';
import { decideRole } from '../../../../../src/protocol/role/decide.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { type RoleCase, roleInput } from '../../../../support/builders/role.ts';

const knows = (epoch: number) => ({ acknowledged: epoch, voters: 1 });
const claimedBy = (holder: string, server = by.serverOf(holder)): Partial<RoleRecord> => ({
  writers: [by.writerEntry(1, holder, { holder: { instance: holder, server } })],
});
const peersOf = (self: string, epoch: number) =>
  by.ids.filter((id) => id !== self).map((id) => by.peer(id, knows(epoch)));

/** Everybody is there, blank, and knows the highest epoch. */
const decide = (self: string, epoch: number, { facts = {}, input = {}, ...more }: RoleCase = {}) =>
  decideRole(
    roleInput({
      self,
      facts: { peers: peersOf(self, epoch), ...facts },
      input: { acknowledged: { epoch, voters: 1 }, ...input },
      ...more,
    }),
  );

describe('the first claim', () => {
  it('is the lowest instance id’s, in whatever order the voters are listed', () => {
    const record = { voters: [by.votersEntry(['i-3', 'i-1', 'i-2'])] };
    expect(decide('i-1', 0, { record })).toMatchObject({ kind: 'create', entry: { key: 'writer/1' } });
    expect(decide('i-3', 0, { record })).toMatchObject({ kind: 'wait', for: ['i-1 (10.0.0.1)'] });
  });

  it.each([
    ['belongs to billing/inc-1', by.peer('i-3', { cluster: 'billing' })],
    ['belongs to orders/inc-0', by.peer('i-3', { incarnation: 'inc-0' })],
    ['its server does not answer yet', by.peer('i-3', {}, { blank: null })],
    ['its server does not answer yet', by.peer('i-3', {}, { server: null })],
  ])('waits for a voter that %s', (because, third) => {
    expect(decide('i-1', 0, { facts: { peers: [by.peer('i-2'), third] } })).toMatchObject({
      kind: 'wait',
      for: [`i-3 (10.0.0.3): ${because}`],
    });
  });
});

it('does not wait for a voter that was terminated before anybody claimed, as long as a majority is left', () => {
  const without = (...gone: readonly string[]): RoleCase => ({
    facts: { members: known(by.members(by.ids, Object.fromEntries(gone.map((id) => [id, 'gone']))), by.now) },
  });
  const peersWithout = (self: string, gone: string) => ({
    facts: {
      ...without(gone).facts,
      peers: peersOf(self, 0).map((p) => (p.instance === gone ? by.silent(gone) : p)),
    },
  });
  expect(decide('i-1', 0, peersWithout('i-1', 'i-3'))).toMatchObject({
    kind: 'create',
    entry: { key: 'writer/1' },
    because: 'i-3 is gone and never became writable, and this host is the first of them',
  });
  expect(decide('i-2', 0, peersWithout('i-2', 'i-1'))).toMatchObject({ entry: { key: 'writer/1' } });
  expect(decide('i-1', 0, without('i-2', 'i-3'))).toMatchObject({
    kind: 'refuse',
    because: expect.stringContaining(
      'i-2 (10.0.0.2), i-3 (10.0.0.3) are terminated, which leaves 1 of 3 voters',
    ),
    remedy: expect.stringContaining('delete the group and make a new one'),
  });
  expect(decide('i-1', 0, { facts: { peers: [by.peer('i-2'), by.silent('i-3')] } })).toMatchObject({
    kind: 'wait',
  });
});

it('waits for a voter that is stopped outside of the group: it may have the only data', () => {
  const list = by.members(by.ids, { 'i-1': 'gone' });
  const stopped = list.members.map((m) => (m.id === 'i-1' ? { ...m, machine: 'stopped' as const } : m));
  const members = known({ ...list, members: stopped }, by.now);
  const peersAt = (epoch: number) => [by.silent('i-1'), by.peer('i-3', knows(epoch))];
  expect(decide('i-2', 0, { facts: { members, peers: peersAt(0) } })).toMatchObject({
    kind: 'wait',
    for: [expect.stringMatching(/^i-1 .*: it is stopped, and may have data that its group will delete/)],
  });
  expect(decide('i-2', 1, { record: claimedBy('i-1'), facts: { members, peers: peersAt(1) } })).toMatchObject(
    {
      kind: 'wait',
      until: 'opened/1',
    },
  );
});

it('is not made by a leaving host while another can make it', () => {
  const list = by.members();
  const leaving = list.members.map((m) => (m.id === 'i-1' ? { ...m, lifecycle: 'leaving' as const } : m));
  const members = known({ ...list, members: leaving }, by.now);
  const claims = (self: string) => decide(self, 0, { facts: { members, peers: peersOf(self, 0) } });
  expect(claims('i-1')).toMatchObject({ kind: 'wait', for: ['i-2 (10.0.0.2)'] });
  expect(claims('i-2')).toMatchObject({ kind: 'create', entry: { key: 'writer/1' } });
});

describe('adopted data without GTIDs', () => {
  const adopted = { blank: true, adopted: true };
  const refusal = (host: string) => ({
    kind: 'refuse',
    exit: 'refused',
    because: `the adopted data on ${host} has no GTIDs, so it cannot be replicated`,
    remedy: expect.stringMatching(/^dump it, move the data directory away/),
  });

  it('prevents any claim: an empty server would become the primary, or the replicas would lack the data', () => {
    const peers = [by.peer('i-2', {}, adopted), by.peer('i-3')];
    expect(decide('i-1', 0, { facts: { peers } })).toMatchObject(refusal('i-2 (10.0.0.2)'));
    expect(decide('i-1', 0, { local: adopted })).toMatchObject(refusal('i-1 (10.0.0.1)'));
  });

  it('is not activated either where its GTIDs went after the claim', () => {
    expect(decide('i-1', 1, { record: claimedBy('i-1'), local: adopted })).toMatchObject(
      refusal('i-1 (10.0.0.1)'),
    );
  });

  it('does not become a replica: that would hide data that no other server has', () => {
    const record = { ...claimedBy('i-1'), opened: [by.openedEntry(1)] };
    expect(decide('i-2', 1, { record, local: adopted })).toMatchObject(refusal('i-2 (10.0.0.2)'));
    expect(decide('i-2', 1, { record, local: { ...adopted, blank: false } }).kind).toBe('follow');
  });
});

describe('a first epoch that was claimed', () => {
  it('is activated by its holder once a majority has acknowledged it, and not before', () => {
    const record = claimedBy('i-1');
    expect(decide('i-1', 1, { record })).toMatchObject({ kind: 'create', entry: { key: 'opened/1' } });
    const peers = [by.peer('i-2', knows(0)), by.silent('i-3')];
    expect(decide('i-1', 1, { record, facts: { peers } })).toMatchObject({
      kind: 'wait',
      for: ['i-2 (10.0.0.2)', 'i-3 (10.0.0.3)'],
    });
  });

  it('lets its holder’s server start before it is noted as active', () => {
    const stopped = { record: claimedBy('i-1'), local: { reachable: false } };
    expect(decide('i-1', 1, stopped).kind).toBe('admit');
  });

  it('is waited for by all others, also by a lower id', () => {
    expect(decide('i-1', 1, { record: claimedBy('i-2') })).toMatchObject({
      kind: 'wait',
      until: 'opened/1',
      for: ['i-2 (10.0.0.2)'],
    });
  });

  it('is followed by a second claim where its holder has other data now', () => {
    const next = { kind: 'create', entry: { key: 'writer/2' } };
    expect(decide('i-1', 1, { record: claimedBy('i-2', 'lost') })).toMatchObject(next);
    expect(decide('i-1', 1, { record: claimedBy('i-1', 'lost') })).toMatchObject(next);
  });

  it('falls to the lowest of those who are left, as long as they are a majority', () => {
    const lost = (...gone: readonly string[]) => ({
      record: claimedBy('i-1'),
      facts: {
        peers: peersOf('i-3', 1),
        members: known(by.members(by.ids, Object.fromEntries(gone.map((id) => [id, 'gone']))), by.now),
      },
    });
    expect(
      decide('i-2', 1, { ...lost('i-1'), facts: { ...lost('i-1').facts, peers: peersOf('i-2', 1) } }),
    ).toMatchObject({
      kind: 'create',
      entry: { key: 'writer/2' },
      because: 'i-1 is gone and never became writable, and this host is the first of them',
    });
    expect(decide('i-3', 1, lost('i-1'))).toMatchObject({ kind: 'wait', for: ['i-2 (10.0.0.2)'] });
    expect(decide('i-3', 1, lost('i-1', 'i-2')).kind).toBe('refuse');
  });
});
