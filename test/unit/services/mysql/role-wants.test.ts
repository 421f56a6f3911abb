/** What each decision about a role becomes: statements, notes, waits and refusals, word by word. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import * as by from '../../../support/builders/mysql.ts';
import {
  becauseOf,
  besideSemiSync,
  living,
  refusalOf,
  replicating,
  statementsOf,
  stateWith,
  stepOf,
  told,
  waitOf,
  roleWants as wants,
} from '../../../support/builders/mysql-stages.ts';

const open = by.observed('i-1', { server: by.server('i-1', { readOnly: false }) });
const notedAs = (phase: 'opening' | 'open', start = 'start-1') =>
  stateWith({ notes: { 'mysql.opening': { epoch: 1, start, phase } } });

describe('no role is decided', () => {
  it.each([
    ['the marker of the data directory', { datadir: by.emptyDatadir() }],
    ['the server (mariadb.service is inactive)', { server: 'mariadb.service is inactive' }],
    ['the unit of the server', { unit: by.unit({ invocation: '' }) }],
  ])('without %s', (what, seen) => {
    expect(wants(by.facts(), by.observed('i-1', seen))).toEqual([
      {
        kind: 'wait',
        scope: 'local',
        until: `${what} is known`,
        for: ['mysql'],
        because: 'the role decision needs it',
      },
    ]);
  });

  it('before this host knows who it is', () => {
    expect(waitOf(wants(by.facts('i-1', { identity: unknown('silent') }), by.observed())).until).toBe(
      'the identity of this host is known',
    );
  });
});

describe('the recorded primary', () => {
  it('notes the activation, becomes writable, and checks the result', () => {
    const list = wants(living('i-1'), by.observed());
    expect(stepOf(list, 'opening-opening')).toMatchObject({
      kind: 'state.note',
      notes: { 'mysql.opening': { epoch: 1, start: 'start-1', phase: 'opening' } },
      because: 'the activation is recorded before the server becomes writable',
    });
    expect(statementsOf(list, '/open')).toEqual(['SET GLOBAL read_only = 0']);
    expect(becauseOf(list, '/open')).toBe(
      'this server holds the highest epoch, 1, and has not been writable since it started',
    );
    expect(waitOf(list)).toMatchObject({ scope: 'local', for: ['mariadb.service'] });
  });

  it("becomes writable with MySQL's statements", () => {
    const observed = by.observed('i-1', {
      dialect: 'mysql',
      datadir: by.marked('i-1', { dialect: 'mysql' }),
    });
    expect(statementsOf(wants(living('i-1'), observed), '/open')).toEqual([
      'SET GLOBAL offline_mode = 0',
      'SET GLOBAL super_read_only = 0',
      'SET GLOBAL read_only = 0',
    ]);
  });

  it('tries again what it noted and did not do', () => {
    const list = wants(living('i-1', { state: notedAs('opening') }), by.observed());
    expect(becauseOf(list, '/open')).toBe(
      'epoch 1: the last attempt to make this server writable did not finish',
    );
  });

  it('becomes writable again after each start of the server, which boots read-only', () => {
    const list = wants(living('i-1', { state: notedAs('open', 'start-0') }), by.observed());
    expect(told(list)).toContain('mysql/role/server.activate/open');
  });

  it('that another party made read-only stays so, and needs an operator', () => {
    const list = wants(living('i-1', { state: notedAs('open') }), by.observed());
    expect(told(list)).toHaveLength(1);
    expect(refusalOf(list)).toEqual({
      kind: 'refuse',
      exit: 'refused',
      because:
        'this server holds epoch 1 and was writable, but somebody set read_only afterwards: it is not known when',
      remedy:
        'during a switchover, wait for its end; otherwise, if that was not intended, set read_only to OFF',
    });
  });

  it('that replicates is not made writable, and both are to be compared first', () => {
    const server = by.server('i-1', { replication: replicating({ host: '10.0.0.2' }) });
    expect(refusalOf(wants(living('i-1'), by.observed('i-1', { server }))).remedy).toBe(
      'wait for the takeover to finish; if none is running, first check which of the two servers has all transactions',
    );
  });

  it('that is writable notes that on disk, then writes identity and accounts', () => {
    const list = wants(living('i-1', { state: notedAs('opening') }), open);
    expect(told(list)).toEqual(['mysql/role/state.note/opening-open', 'mysql/role/sql.run/accounts']);
    expect(stepOf(list, 'opening-open')).toMatchObject({
      notes: { 'mysql.opening': { epoch: 1, start: 'start-1', phase: 'open' } },
      because: 'the server is writable in epoch 1',
    });
    expect(becauseOf(list, '/accounts')).toBe(
      "the cluster's identity and accounts are written once, on the primary",
    );
  });

  it('makes the event scheduler due with that note, because the cycle may never have seen it read-only', () => {
    expect(stepOf(wants(living('i-1', { state: notedAs('opening') }), open), 'opening-open')).toMatchObject({
      notes: { 'mysql.scheduler': { due: 'read-only' } },
    });
  });

  it('notes when it was first seen writable in the epoch, for the timeline', () => {
    const effect = { incarnation: 'inc-1', epoch: 1, name: 'open' };
    expect(stepOf(wants(living('i-1'), open), 'opening-open')).toMatchObject({ effect });
    const effects = { incarnation: 'inc-1', epochs: { 1: { open: { at: 1, result: 'done' as const } } } };
    const again = living('i-1', { state: stateWith({ effects }) });
    expect(stepOf(wants(again, open), 'opening-open')).not.toHaveProperty('effect');
    expect(stepOf(wants(living('i-1'), by.observed()), 'opening-opening')).not.toHaveProperty('effect');
  });

  it('waits with its accounts for the secret, with the reason', () => {
    const facts = living('i-1', { state: notedAs('open'), secrets: unknown('AccessDenied') });
    expect(wants(facts, open)).toEqual([
      {
        kind: 'wait',
        scope: 'barrier',
        until: 'the secret is read',
        for: ['the secret'],
        because: 'AccessDenied',
      },
    ]);
  });

  it('writes its accounts from the last secret that was read', () => {
    const facts = living('i-1', {
      state: notedAs('open'),
      secrets: unknown('throttled', known(by.bundle(), by.now)),
    });
    expect(told(wants(facts, open))).toEqual(['mysql/role/sql.run/accounts']);
  });
});

describe('semi-synchronous replication', () => {
  const semi = { durability: 'semi-sync' };
  const switchedOn = [
    'timeout = DEFAULT',
    "wait_point = 'AFTER_SYNC'",
    'wait_no_slave = 1',
    'enabled = 1',
  ].map((setting) => `SET GLOBAL rpl_semi_sync_master_${setting}`);
  const server = (more: Parameters<typeof by.server>[1]) =>
    by.observed('i-1', { server: by.server('i-1', { readOnly: false, ...more }) });

  it('is switched on before the first write', () => {
    const list = wants(besideSemiSync(), by.observed(), semi);
    expect(told(list).slice(1, 3)).toEqual([
      'mysql/role/sql.run/semi-sync',
      'mysql/role/server.activate/open',
    ]);
    expect(statementsOf(list, 'semi-sync')).toEqual(switchedOn);
  });

  it('that somebody switched off on the primary is switched on again', () => {
    const list = wants(besideSemiSync({ state: notedAs('open') }), server({ semiSyncSource: false }), semi);
    expect(statementsOf(list, 'semi-sync')).toEqual(switchedOn);
    expect(becauseOf(list, 'semi-sync')).toBe('durability: semi-sync, on the primary');
  });

  it('is switched off on a primary that should not wait', () => {
    const list = wants(living('i-1', { state: notedAs('open') }), server({ semiSyncSource: true }));
    expect(statementsOf(list, 'semi-sync')).toEqual(['SET GLOBAL rpl_semi_sync_master_enabled = 0']);
  });

  it('is switched off on a replica, whatever the option says: it would wait for itself as a successor', () => {
    const replica = by.observed('i-2', {
      server: by.server('i-2', { semiSyncSource: true, replication: replicating() }),
    });
    const list = wants(living('i-2'), replica, semi);
    expect(becauseOf(list, 'disconnect')).toBe('only the primary may wait for replicas');
  });

  it('is left alone where it is as it should be', () => {
    const list = wants(living('i-1', { state: notedAs('open') }), server({ semiSyncSource: true }), semi);
    expect(told(list)).not.toContain('mysql/role/sql.run/semi-sync');
  });
});
