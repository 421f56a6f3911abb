/** Verdicts at their edges, each with its reason, and the whole truth table of what load balancers are told. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { CheckVerdict } from '../../../../src/services/common/check-verdict.ts';
import { mariadb } from '../../../../src/services/mysql/dialect/mariadb.ts';
import type { ServerState } from '../../../../src/services/mysql/observed.ts';
import * as judge from '../../../../src/services/mysql/verdicts.ts';
import { remedyOfCheck } from '../../../../src/status/overview/remedies.ts';
import * as by from '../../../support/builders/mysql.ts';
import { replicating } from '../../../support/builders/mysql-stages.ts';

const writer = { kind: 'writer', epoch: 3 } as const;
const replica = { kind: 'replica', epoch: 3, address: '10.0.0.1' } as const;
const nowhere = { kind: 'replica', epoch: 3, address: undefined } as const;
const undecided = { kind: 'undecided', because: 'no epoch is active yet' } as const;
const unseen = { kind: 'unknown', because: 'the role record: no route' } as const;

const seen = (more: Partial<ServerState> = {}) => known(by.server('i-2', more), by.now);
const brief = ({ outcome, found, because }: CheckVerdict) => `${outcome}: ${found} (${because})`;

describe('the process', () => {
  it.each([
    ['reloading', 'running', 'degraded'],
    ['activating', 'auto-restart', 'degraded'],
    ['deactivating', 'stop-sigterm', 'fail'],
    ['inactive', 'dead', 'fail'],
  ] as const)('that is %s (%s) has the outcome %s', (active, sub, outcome) => {
    expect(judge.processVerdict(known(by.unit({ active, sub }), by.now), 'm')).toMatchObject({
      outcome,
      found: `${active} (${sub})`,
    });
  });

  it('that is masked is reported as masked', () => {
    const verdict = judge.processVerdict(known(by.unit({ load: 'masked', active: 'inactive' }), by.now), 'm');
    expect(brief(verdict)).toBe('fail: masked (systemd cannot load the unit)');
  });
});

describe('the port', () => {
  it('counts as closed when nobody answers the login', () => {
    const because = 'no answer within 1500 ms';
    expect(judge.listenVerdict({ kind: 'silent', because }, replica, 3306)).toMatchObject({
      outcome: 'fail',
      found: 'no answer',
      because,
    });
  });

  it('counts as open when the server rejects the login', () => {
    expect(
      judge.listenVerdict({ kind: 'refused', because: 'ER_CON_COUNT_ERROR 1040' }, replica, 3306).outcome,
    ).toBe('pass');
  });

  it('names the port that was asked', () => {
    expect(judge.listenVerdict({ kind: 'in' }, replica, 3310).expected).toBe('a server answers on port 3310');
  });

  it('of a blank server is closed on purpose', () => {
    const verdict = judge.listenVerdict({ kind: 'silent', because: 'ECONNREFUSED' }, undecided, 3306);
    expect(brief(verdict)).toBe(
      'degraded: no answer (a blank server has networking off: no epoch is active yet)',
    );
  });

  it('of a blank server is waited for, since no restart opens it', () => {
    const verdict = judge.listenVerdict({ kind: 'silent', because: 'ECONNREFUSED' }, undecided, 3306);
    expect(remedyOfCheck({ ...verdict, service: 'mysql' }, { ...verdict, service: 'mysql' })).toBe(
      'agent status --watch # it listens once it has a role',
    );
  });
});

describe('replication', () => {
  it('of a replica whose primary’s address is not known is not compared with it', () => {
    const verdict = judge.replicationVerdict(
      seen({ replication: replicating({ host: '10.9.9.9' }) }),
      nowhere,
    );
    expect([verdict.outcome, verdict.expected]).toEqual(['pass', 'it replicates from the primary']);
  });

  it.each([
    ['connecting', 'running', 'degraded'],
    ['connecting', 'stopped', 'fail'],
    ['running', 'stopped', 'fail'],
    ['stopped', 'running', 'fail'],
    ['stopped', 'stopped', 'fail'],
  ] as const)('with receiver %s and applier %s has the outcome %s', (io, sql, outcome) => {
    expect(brief(judge.replicationVerdict(seen({ replication: replicating({ io, sql }) }), replica))).toBe(
      `${outcome}: from 10.0.0.1: receiver ${io}, applier ${sql} (a replication thread is not running)`,
    );
  });

  it.each([undecided, unseen])('without a role is unknown, with the reason: $kind', (role) => {
    expect(brief(judge.replicationVerdict(seen(), role))).toBe(`unknown: no role (${role.because})`);
  });
});

describe('lag and gap', () => {
  it('pass for the primary, which has no source', () => {
    expect(brief(judge.lagVerdict(seen(), writer))).toBe('pass: the primary (it holds epoch 3)');
    expect(brief(judge.gapVerdict(seen(), writer, undefined, mariadb))).toBe(
      'pass: the primary (it holds epoch 3)',
    );
    expect(brief(judge.errantVerdict(seen(), writer, undefined, mariadb))).toBe(
      'pass: the primary (it holds epoch 3)',
    );
  });

  it.each([
    [0, 'pass'],
    [29, 'pass'],
    [30, 'pass'],
    [31, 'degraded'],
  ])('a lag of %i s has the outcome %s', (lagSeconds, outcome) => {
    const server = seen({ replication: replicating({ lagSeconds }) });
    expect(brief(judge.lagVerdict(server, replica))).toBe(`${outcome}: ${lagSeconds} s (the server says so)`);
  });

  it.each([
    [1_000, 'pass'],
    [1_001, 'degraded'],
  ])('a gap of %i transactions has the outcome %s', (behind, outcome) => {
    expect(judge.gapVerdict(seen({ executed: '' }), replica, `0-1-${behind}`, mariadb)).toMatchObject({
      outcome,
      found: `${behind} behind`,
    });
  });

  it.each([undecided, unseen])('are unknown without a role, with the reason: $kind', (role) => {
    const all = [
      judge.lagVerdict(seen(), role),
      judge.gapVerdict(seen(), role, '0-1-1', mariadb),
      judge.errantVerdict(seen(), role, '0-1-1', mariadb),
    ];
    expect(all.map(brief)).toEqual(Array(3).fill(`unknown: no role (${role.because})`));
  });

  it('take what the primary lacks for errant as soon as either thread stops', () => {
    const ahead = (more: Parameters<typeof replicating>[0]) =>
      judge.errantVerdict(
        seen({ executed: '0-1-9', replication: replicating(more) }),
        replica,
        '0-1-8',
        mariadb,
      );
    expect(ahead({ sql: 'stopped' }).outcome).toBe('fail');
    expect(ahead({ io: 'connecting' }).outcome).toBe('fail');
  });

  it('are unknown where a set cannot be read', () => {
    expect(brief(judge.gapVerdict(seen({ executed: 'x' }), replica, '0-1-1', mariadb))).toBe(
      'unknown: unreadable (a set of GTIDs cannot be read)',
    );
    expect(brief(judge.errantVerdict(seen({ executed: 'x' }), replica, '0-1-1', mariadb))).toBe(
      'unknown: unreadable (a set of GTIDs cannot be read)',
    );
  });
});

describe('read_only', () => {
  it('without super_read_only is reported', () => {
    expect(brief(judge.readOnlyVerdict(seen({ superReadOnly: false }), replica))).toBe(
      'degraded: read_only without super_read_only (the record says so)',
    );
  });

  it('of a primary that is read-only fails with its epoch', () => {
    expect(brief(judge.readOnlyVerdict(seen(), writer))).toBe('fail: closed (it holds epoch 3)');
  });

  it('of a writable server without a role fails', () => {
    expect(brief(judge.readOnlyVerdict(seen({ readOnly: false }), undecided))).toBe(
      'fail: open (no epoch is active yet)',
    );
  });

  it('reports what it found even where the record is not known', () => {
    expect(brief(judge.readOnlyVerdict(seen({ readOnly: false }), unseen))).toBe(
      'unknown: open (the role record: no route)',
    );
  });
});

describe('the disk', () => {
  it.each([
    [100, 1000, 'pass', '10.0 % free'],
    [99, 1000, 'degraded', '9.9 % free'],
    [20, 1000, 'degraded', '2.0 % free'],
    [19, 1000, 'fail', '1.9 % free'],
    [0, 1000, 'fail', '0.0 % free'],
    [0, 0, 'fail', '0.0 % free'],
  ])('with %i of %i free has the outcome %s', (freeBytes, totalBytes, outcome, found) => {
    expect(judge.diskVerdict(known({ freeBytes, totalBytes }, by.now), '/d')).toMatchObject({
      outcome,
      found,
      expected: '10 % free below /d',
    });
  });

  it('that gets full names what makes room: binary logs, and what an earlier rebuild has kept there', () => {
    const of = (freeBytes: number) =>
      brief(judge.diskVerdict(known({ freeBytes, totalBytes: 100, kept: ['hostkeel-1'] }, by.now), '/d'));
    expect(of(5)).toContain('agent rebuild --forget removes the data');
    expect(of(5)).toContain('PURGE BINARY LOGS');
    expect(of(50)).toBe('pass: 50.0 % free (a full disk stops every write)');
  });

  it('that was not seen is not full', () => {
    expect(brief(judge.diskVerdict(unknown('EIO'), '/d'))).toBe('unknown: not seen (EIO)');
  });
});
