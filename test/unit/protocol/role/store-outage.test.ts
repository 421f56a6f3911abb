/** What goes on by the last reading of the record (the store-outage rule in docs/internals/protocol.md). */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import type { LocalServer, RoleInput } from '../../../../src/protocol/terms/types.ts';
import { holdStages } from '../../../../src/services/mysql/replication/desired/hold.ts';
import * as by from '../../../support/builders/mysql.ts';
import { noted, replica } from '../../../support/builders/mysql-follow.ts';
import { contentOf, inputOf, living, roleWants, told } from '../../../support/builders/mysql-stages.ts';
import { arbiter, recovery, roleInput } from '../../../support/builders/role.ts';

const record = by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] });
const roles = { ...unknown('it does not answer', known(record, by.now)), since: by.now.mono - 4_000 };
const acked = { acknowledged: 1, voters: 1 };
const peer = (id: string, report: JsonObject = {}, status = {}) =>
  by.peer(id, { ...acked, ...status }, { readOnly: true, executed: '0-1-9', noStore: 'lasting', ...report });
const primary = peer('i-1', { readOnly: false });

const decide = (
  self: string,
  peers: readonly PeerAnswer[],
  input: Partial<RoleInput> = {},
  local: Partial<LocalServer> = {},
) =>
  decideRole(
    roleInput({
      self,
      local: { blank: false, closedSince: by.now.mono - 4_000, ...local },
      facts: { roles, peers },
      input: { acknowledged: { epoch: 1, voters: 1 }, ...input },
    }),
  );

describe('a replica', () => {
  it('follows a primary that is writable in the epoch of its reading', () => {
    expect(decide('i-2', [primary])).toMatchObject({ kind: 'follow', epoch: 1 });
  });

  it.each([
    ['is read-only', [peer('i-1')]],
    ['does not answer', [by.silent('i-1')]],
    ['has a stale report', [peer('i-1', { readOnly: false }, { ageMs: 8_000 })]],
    ['has been succeeded', [primary, peer('i-3', {}, { acknowledged: 2 })]],
    ['has newer voters', [peer('i-1', { readOnly: false }, { voters: 2 })]],
  ])('follows none that %s', (_, peers) => {
    expect(decide('i-2', peers)).toMatchObject({ kind: 'wait', for: ['the role store'] });
  });

  it('follows none after it has lost its state', () => {
    const { acknowledged: _, ...input } = roleInput({
      self: 'i-2',
      facts: { roles, peers: [primary] },
      input: { acknowledged: { epoch: 1, voters: 1 } },
    });
    expect(decideRole(input).kind).toBe('wait');
  });

  const named = arbiter([recovery('r1', 'i-1', 'i-2')]);
  const stopped = replica({ io: 'stopped', sql: 'stopped', received: 'applied' });
  const wants = (third: PeerAnswer) =>
    told(
      roleWants(living('i-2', { roles, state: noted(), arbiter: named, peers: [primary, third] }), stopped),
    );

  it('that a recovery has stopped as its successor replicates again, unless a voter could still claim', () => {
    expect(wants(peer('i-3'))).toContain('mysql/role/sql.run/follow');
    expect(wants(peer('i-3', { noStore: null }))).not.toContain('mysql/role/sql.run/follow');
  });

  it('has not converged', () => {
    const facts = living('i-2', { roles, state: noted(), peers: [primary] });
    expect(told(roleWants(facts, replica({})))).toEqual(['wait until the role store is read']);
  });
});

describe('the primary', () => {
  const second = peer('i-2');
  const third = peer('i-3');
  const running = arbiter([recovery('r1', 'i-1')]);
  const named = arbiter([recovery('r1', 'i-1', 'i-2')]);

  it('notes that it is writable again', () => {
    const opening = { epoch: 1, start: 's1', phase: 'opening' } as const;
    expect(decide('i-1', [second], { opening }, { open: true })).toEqual({
      kind: 'serve',
      epoch: 1,
      noted: false,
    });
  });

  it.each([
    ['runs', running],
    ['has named a successor', named],
    ['cannot be read', unknown<never>('no leader')],
  ])('is reactivated although a recovery %s', (_, view) => {
    expect(decide('i-1', [second, third], { arbiter: view }).kind).toBe('open');
  });

  const long = { closedSince: by.now.mono - 60_000 };
  const chained = peer('i-3', { replicatesFrom: by.addressOf('i-2') });

  it.each([
    ['a voter has the store', [second, peer('i-3', { noStore: null })], 'wait'],
    ['a voter has only just lost the store', [second, peer('i-3', { noStore: 'brief' })], 'wait'],
    ['another server is writable', [second, peer('i-3', { readOnly: false })], 'wait'],
    ['no majority answers', [by.silent('i-2'), by.silent('i-3')], 'wait'],
    ['a voter does not answer', [second, by.silent('i-3')], 'open'],
    ['one replica is below the other', [second, chained], 'open'],
  ])('is not if %s', (_, peers, afterAMinute) => {
    expect(decide('i-1', peers, { arbiter: running }).kind).toBe('wait');
    expect(decide('i-1', peers, { arbiter: running }, long).kind).toBe(afterAMinute);
  });

  it('is not before it has been read-only for 4 s', () => {
    const local = { closedSince: by.now.mono - 3_999 };
    expect(decide('i-1', [second, third], { arbiter: named }, local).kind).toBe('wait');
  });

  it('has its recovery aborted once its server answers', () => {
    const lines = (first: PeerAnswer) => {
      const facts = living('i-2', { roles, arbiter: running, peers: [first, third] });
      return contentOf(holdStages(inputOf(), facts, replica({}))[0]?.wants ?? [], '/hold');
    };
    expect(lines(peer('i-1'))).toContain('r1 abort');
    expect(lines(by.silent('i-1'))).not.toContain('abort');
  });
});
