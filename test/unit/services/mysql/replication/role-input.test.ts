/** What the role decision is handed on from the facts, beside what the server itself says. */
import { expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { RoleInput } from '../../../../../src/protocol/terms/types.ts';
import type { Marker } from '../../../../../src/services/mysql/datadir/marker.ts';
import type { ServerState } from '../../../../../src/services/mysql/observed.ts';
import { presentOf } from '../../../../../src/services/mysql/replication/desired/role-input.ts';
import { drill } from '../../../../../src/services/mysql/replication/drill.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, stateWith } from '../../../../support/builders/mysql-stages.ts';
import { arbiter } from '../../../../support/builders/role.ts';

const roleOf = (more: Partial<Facts>, observed = by.observed()): RoleInput => {
  const present = presentOf(inputOf(), by.facts('i-1', more), observed);
  if (typeof present === 'string') throw new Error(`${present} is missing`);
  return present.role;
};

it('the arbiter, the claim, a failed switchover and when the peers were asked are as the facts have them', () => {
  const given = {
    arbiter: arbiter(),
    claimed: { epoch: 4, mono: 7 },
    peersAsked: 5,
    failedSwitchover: 3,
    promotion: { epoch: 4, givesUp: [] },
  };
  expect(roleOf(given)).toMatchObject(given);
  for (const absent of Object.keys(given)) expect(roleOf({})).not.toHaveProperty(absent);
});

it('the role store is the configured one, also for a rehearsal', () => {
  const input = {
    ...inputOf(),
    config: { ...by.config(), roles: { provider: 'dynamodb', path: '/x' } },
  } as const;
  const present = presentOf(input, by.facts(), by.observed());
  expect(present).toMatchObject({ role: { roleStore: 'dynamodb' } });
  expect(drill(input, by.facts(), by.observed())).toMatchObject({ roleStore: 'dynamodb' });
});

it('since when the server is writable or read-only is one of the two, of this service', () => {
  const since = (mysql: NonNullable<Facts['writability']>[string]) =>
    roleOf({ writability: { mysql } }).local;
  expect(since({ open: true, since: 7 })).toMatchObject({ openSince: 7 });
  expect(since({ open: true, since: 7 })).not.toHaveProperty('closedSince');
  expect(since({ open: false, since: 8 })).toMatchObject({ closedSince: 8 });
  const other = roleOf({ writability: { other: { open: true, since: 7 } } }).local;
  expect([other.openSince, other.closedSince]).toEqual([undefined, undefined]);
});

it('a server can be reached once its role is decided and it listens with the number that was allocated to it', () => {
  const reachable = (marker: Partial<Marker>, server: Partial<ServerState> = {}) =>
    roleOf({}, by.observed('i-1', { datadir: by.marked('i-1', marker), server: by.server('i-1', server) }))
      .local.reachable;
  expect(reachable({})).toBe(true);
  expect(reachable({ decided: false })).toBe(false);
  expect(reachable({}, { networking: false })).toBe(false);
  expect(reachable({}, { serverId: 9 })).toBe(false);
});

it.each(['opening', 'open', 'closed'])('an activation that was noted as %s is known again', (phase) => {
  const opening = { epoch: 1, start: 'start-1', phase };
  const notes = (more: object) => ({
    state: stateWith({ notes: { 'mysql.opening': { ...opening, ...more } } }),
  });
  expect(roleOf(notes({}))).toMatchObject({ opening });
  for (const strange of [{ phase: 'ajar' }, { start: 7 }, { epoch: '1' }])
    expect(roleOf(notes(strange))).not.toHaveProperty('opening');
});

it('what is missing in a set is named with all that was lost, not only the last of it', () => {
  const { lacks } = roleOf({}).gtid;
  expect(lacks('0-1-295,0-2-400', '0-1-345')).toEqual(['0-1-296 to 0-1-345 (50 transactions)']);
});

it('a set of transactions that cannot be read contains nothing, and is in none', () => {
  const { contains } = roleOf({}).gtid;
  expect([contains('0-1-9', '0-1-5'), contains('0-1-5', '0-1-9')]).toEqual([true, false]);
  expect([contains('nonsense', '0-1-5'), contains('0-1-9', 'nonsense')]).toEqual([false, false]);
});
