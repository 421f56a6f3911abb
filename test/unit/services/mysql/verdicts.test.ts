import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { CheckVerdict } from '../../../../src/services/common/check-verdict.ts';
import type { RecordedRole } from '../../../../src/services/common/replication/recorded-role.ts';
import { recordedRole } from '../../../../src/services/common/replication/recorded-role.ts';
import { mariadb } from '../../../../src/services/mysql/dialect/mariadb.ts';
import type { ServerState } from '../../../../src/services/mysql/observed.ts';
import { evaluateServing } from '../../../../src/services/mysql/replication/serving.ts';
import * as judge from '../../../../src/services/mysql/verdicts.ts';
import * as by from '../../../support/builders/mysql.ts';
import { replicating } from '../../../support/builders/mysql-stages.ts';

const writer = { kind: 'writer', epoch: 3 } as const;
const replica = { kind: 'replica', epoch: 3, address: '10.0.0.1' } as const;
const undecided = { kind: 'undecided', because: 'no epoch is active yet' } as const;
const blind = unknown<ServerState>('connection refused');

const seen = (more: Partial<ServerState> = {}) => known(by.server('i-2', more), by.now);
const brief = ({ outcome, found, because }: CheckVerdict) => `${outcome}: ${found} (${because})`;

describe('a verdict', () => {
  it('on the process tells inactive, starting, absent and unseen apart', () => {
    const on = (more: Parameters<typeof by.unit>[0]) =>
      brief(judge.processVerdict(known(by.unit(more), by.now), 'm'));
    expect(on({})).toBe('pass: active (running) (systemd says so)');
    expect(on({ active: 'activating', sub: 'start' })).toMatch(/^degraded: activating/);
    expect(on({ active: 'failed', sub: 'failed', result: 'signal' })).toBe(
      "fail: failed (failed) (systemd's result is signal)",
    );
    expect(on({ load: 'not-found', active: 'inactive' })).toMatch(/^fail: not-found/);
    expect(brief(judge.processVerdict(unknown('no bus'), 'm'))).toBe('unknown: not seen (no bus)');
  });

  it('on listening and login keeps a refused password apart from a closed port', () => {
    const denied = { kind: 'refused', because: 'ER_ACCESS_DENIED_ERROR' } as const;
    const refused = { kind: 'silent', because: 'ECONNREFUSED' } as const;
    expect([judge.listenVerdict(denied, replica, 3306).outcome, judge.loginVerdict(denied).outcome]).toEqual([
      'pass',
      'fail',
    ]);
    expect([
      judge.listenVerdict(refused, replica, 3306).outcome,
      judge.loginVerdict(refused).outcome,
    ]).toEqual(['fail', 'unknown']);
    expect(judge.listenVerdict(refused, undecided, 3306).outcome).toBe('degraded');
    expect(judge.loginVerdict({ kind: 'untried', because: 'no secret' }).outcome).toBe('unknown');
  });

  it('on replication compares with the record', () => {
    expect(judge.replicationVerdict(seen({ replication: replicating() }), replica).outcome).toBe('pass');
    expect(
      brief(judge.replicationVerdict(seen({ replication: replicating({ host: '10.0.0.9' }) }), replica)),
    ).toBe('fail: from 10.0.0.9: receiver running, applier running (epoch 3 is held by 10.0.0.1)');
    const broken = replicating({ sql: 'stopped', error: 'duplicate key' });
    expect(brief(judge.replicationVerdict(seen({ replication: broken }), replica))).toBe(
      'fail: from 10.0.0.1: receiver running, applier stopped (duplicate key)',
    );
    expect(
      judge.replicationVerdict(seen({ replication: replicating({ io: 'connecting' }) }), replica).outcome,
    ).toBe('degraded');
    expect(judge.replicationVerdict(seen({ replication: replicating() }), writer).outcome).toBe('fail');
    expect(judge.replicationVerdict(seen(), writer).outcome).toBe('pass');
    expect(judge.replicationVerdict(seen(), replica).outcome).toBe('fail');
  });

  it('on lag and gap is unknown where there is nothing to compare with', () => {
    expect(judge.lagVerdict(seen({ replication: replicating({ lagSeconds: 31 }) }), replica).outcome).toBe(
      'degraded',
    );
    expect(judge.lagVerdict(seen({ replication: replicating({ lagSeconds: 30 }) }), replica).outcome).toBe(
      'pass',
    );
    expect(judge.lagVerdict(seen(), replica).outcome).toBe('unknown');
    expect(judge.gapVerdict(seen({ executed: '0-1-5' }), replica, undefined, mariadb).outcome).toBe(
      'unknown',
    );
    expect(brief(judge.gapVerdict(seen({ executed: '0-1-5' }), replica, '0-1-1006', mariadb))).toMatch(
      /^degraded: 1001 behind/,
    );
    expect(judge.gapVerdict(seen({ executed: '0-1-5' }), replica, '0-1-1005', mariadb).outcome).toBe('pass');
  });

  it('on errant transactions fails only where they cannot have come from the primary', () => {
    const ahead = { executed: '0-1-9' };
    expect(judge.errantVerdict(seen(ahead), replica, '0-1-9', mariadb).outcome).toBe('pass');
    expect(
      judge.errantVerdict(seen({ ...ahead, replication: replicating() }), replica, '0-1-8', mariadb).outcome,
    ).toBe('unknown');
    expect(brief(judge.errantVerdict(seen(ahead), replica, '0-1-8', mariadb))).toBe(
      'fail: 0-1-9 (the primary does not have it, and replication does not run)',
    );
  });

  it('on read_only compares the server with the record', () => {
    expect(judge.readOnlyVerdict(seen({ readOnly: false }), writer).outcome).toBe('pass');
    expect(judge.readOnlyVerdict(seen(), writer).outcome).toBe('fail');
    expect(brief(judge.readOnlyVerdict(seen({ readOnly: false }), replica))).toBe(
      'fail: open (another server holds epoch 3)',
    );
    expect(judge.readOnlyVerdict(seen({ superReadOnly: false }), replica).outcome).toBe('degraded');
    expect(brief(judge.readOnlyVerdict(seen({ bypass: ["'app'@'%'"] }), replica))).toBe(
      "degraded: closed (these accounts can write on a replica: 'app'@'%'. Sessions keep a privilege until they reconnect. On the primary: REVOKE READ_ONLY ADMIN ON *.* FROM `app`@`%`)",
    );
  });

  it("on read_only sends a standby's operator to the source, because a write here would hold up the cutover", () => {
    const standby = { ownAccounts: false, takesWrites: false };
    expect(judge.readOnlyVerdict(seen({ bypass: ["'app'@'%'"], standby }), replica).because).toContain(
      'On the source, or on the primary after the cutover: REVOKE',
    );
  });

  it('on the disk fails before it is full', () => {
    const of = (freeBytes: number) =>
      judge.diskVerdict(known({ freeBytes, totalBytes: 100 }, by.now), '/d').outcome;
    expect([of(10), of(9), of(1), of(0)]).toEqual(['pass', 'degraded', 'fail', 'fail']);
  });

  it('is unknown for everything when the server is not seen', () => {
    const all = [
      judge.replicationVerdict(blind, replica),
      judge.lagVerdict(blind, replica),
      judge.gapVerdict(blind, replica, '0-1-1', mariadb),
      judge.errantVerdict(blind, replica, '0-1-1', mariadb),
      judge.readOnlyVerdict(blind, replica),
      judge.diskVerdict(unknown('gone'), '/d'),
    ];
    expect(all.map((one) => one.outcome)).toEqual(Array(6).fill('unknown'));
  });
});

describe('the answer to load balancers', () => {
  const said = (server: Partial<ServerState>, role: RecordedRole) => {
    const { primary, replica: reads } = evaluateServing(by.server('i-2', server), role);
    return primary ? 'primary' : reads ? 'replica' : 'nothing';
  };

  it('is primary for the writable recorded primary, replica for what streams from it, else nothing', () => {
    expect(said({ readOnly: false }, writer)).toBe('primary');
    expect(said({}, writer)).toBe('nothing');
    expect(said({ readOnly: false }, replica)).toBe('nothing');
    expect(said({ replication: replicating() }, replica)).toBe('replica');
    expect(said({ replication: replicating({ host: '10.0.0.9' }) }, replica)).toBe('nothing');
    expect(said({ readOnly: false }, undecided)).toBe('nothing');
    expect(said({ readOnly: false }, { kind: 'unknown', because: 'store down' })).toBe('nothing');
  });
});

describe('the role on record', () => {
  const opened = by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] });
  const roleOf = (id: string, more: Parameters<typeof by.facts>[1] = {}) =>
    recordedRole(by.facts(id, { roles: known(opened, by.now), ...more }), 'mysql', 'orders', {
      instance: id,
      server: by.serverOf(id),
    }).role;

  it('is the primary’s for the holder of the highest active epoch, and a replica’s for the rest', () => {
    expect(roleOf('i-1')).toEqual({ kind: 'writer', epoch: 1 });
    expect(roleOf('i-2')).toEqual({ kind: 'replica', epoch: 1, address: '10.0.0.1' });
  });

  it('is unknown as soon as a peer knows of a higher epoch than the store shows', () => {
    const peers = [by.peer('i-2', { acknowledged: 2, voters: 1 })];
    expect(roleOf('i-1', { peers })).toEqual({
      kind: 'unknown',
      because: 'epoch 2 is known, and the record shows 1',
    });
  });

  it('is undecided while no epoch is active', () => {
    expect(roleOf('i-1', { roles: known(by.record(), by.now) }).kind).toBe('undecided');
    expect(roleOf('i-1', { roles: unknown('throttled') })).toEqual({
      kind: 'unknown',
      because: 'the role record: throttled',
    });
  });
});
