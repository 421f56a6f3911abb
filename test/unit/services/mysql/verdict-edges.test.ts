/** Verdicts at their edges, each with its reason, and the whole truth table of what load balancers are told. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { Judgement } from '../../../../src/services/common/judgement.ts';
import { mariadb } from '../../../../src/services/mysql/dialect/mariadb.ts';
import type { ServerState } from '../../../../src/services/mysql/observed.ts';
import * as judge from '../../../../src/services/mysql/verdicts.ts';
import * as by from '../../../support/builders/mysql.ts';
import { replicating } from '../../../support/builders/mysql-stages.ts';

const writer = { kind: 'writer', epoch: 3 } as const;
const replica = { kind: 'replica', epoch: 3, address: '10.0.0.1' } as const;
const nowhere = { kind: 'replica', epoch: 3, address: undefined } as const;
const undecided = { kind: 'undecided', because: 'no epoch is open yet' } as const;
const unseen = { kind: 'unknown', because: 'the role record: no route' } as const;

const seen = (more: Partial<ServerState> = {}) => known(by.server('i-2', more), by.now);
const brief = ({ outcome, found, because }: Judgement) => `${outcome}: ${found} (${because})`;

describe('the process', () => {
  it.each([
    ['reloading', 'running', 'degraded'],
    ['activating', 'auto-restart', 'degraded'],
    ['deactivating', 'stop-sigterm', 'fail'],
    ['inactive', 'dead', 'fail'],
  ] as const)('that is %s (%s) is judged %s', (active, sub, outcome) => {
    expect(judge.judgeProcess(known(by.unit({ active, sub }), by.now), 'm')).toMatchObject({
      outcome,
      found: `${active} (${sub})`,
    });
  });

  it('that is masked is told by that word', () => {
    const verdict = judge.judgeProcess(known(by.unit({ load: 'masked', active: 'inactive' }), by.now), 'm');
    expect(brief(verdict)).toBe('fail: masked (systemd cannot load the unit)');
  });
});

describe('the port', () => {
  it('counts as closed when nobody answers the login', () => {
    const because = 'no answer within 1500 ms';
    expect(judge.judgeListen({ kind: 'silent', because }, replica, 3306)).toMatchObject({
      outcome: 'fail',
      found: 'nobody answers',
      because,
    });
  });

  it('counts as open when the server refuses in its own words', () => {
    expect(
      judge.judgeListen({ kind: 'refused', because: 'ER_CON_COUNT_ERROR 1040' }, replica, 3306).outcome,
    ).toBe('pass');
  });

  it('names the port that was asked', () => {
    expect(judge.judgeListen({ kind: 'in' }, replica, 3310).expected).toBe('a server answers on port 3310');
  });

  it('of a blank server is closed on purpose', () => {
    const verdict = judge.judgeListen({ kind: 'silent', because: 'ECONNREFUSED' }, undecided, 3306);
    expect(brief(verdict)).toBe(
      'degraded: nobody answers (a blank server listens to nobody: no epoch is open yet)',
    );
  });
});

describe('replication', () => {
  it('of a replica whose writer’s address is not known is not compared with it', () => {
    const verdict = judge.judgeReplication(seen({ replication: replicating({ host: '10.9.9.9' }) }), nowhere);
    expect([verdict.outcome, verdict.expected]).toEqual(['pass', 'it replicates from the writer']);
  });

  it.each([
    ['connecting', 'running', 'degraded'],
    ['connecting', 'stopped', 'fail'],
    ['running', 'stopped', 'fail'],
    ['stopped', 'running', 'fail'],
    ['stopped', 'stopped', 'fail'],
  ] as const)('with receiver %s and applier %s is judged %s', (io, sql, outcome) => {
    expect(brief(judge.judgeReplication(seen({ replication: replicating({ io, sql }) }), replica))).toBe(
      `${outcome}: from 10.0.0.1: receiver ${io}, applier ${sql} (not both threads run)`,
    );
  });

  it.each([undecided, unseen])('without a role is unknown, with the reason: $kind', (role) => {
    expect(brief(judge.judgeReplication(seen(), role))).toBe(`unknown: no role (${role.because})`);
  });
});

describe('lag and gap', () => {
  it('pass for the writer, which has nobody before it', () => {
    expect(brief(judge.judgeLag(seen(), writer))).toBe('pass: the writer (it holds epoch 3)');
    expect(brief(judge.judgeGap(seen(), writer, undefined, mariadb))).toBe(
      'pass: the writer (it holds epoch 3)',
    );
    expect(brief(judge.judgeErrant(seen(), writer, undefined, mariadb))).toBe(
      'pass: the writer (it holds epoch 3)',
    );
  });

  it.each([
    [0, 'pass'],
    [29, 'pass'],
    [30, 'pass'],
    [31, 'degraded'],
  ])('a lag of %i s is judged %s', (lagSeconds, outcome) => {
    const server = seen({ replication: replicating({ lagSeconds }) });
    expect(brief(judge.judgeLag(server, replica))).toBe(`${outcome}: ${lagSeconds} s (the server says so)`);
  });

  it.each([
    [1_000, 'pass'],
    [1_001, 'degraded'],
  ])('a gap of %i transactions is judged %s', (behind, outcome) => {
    expect(judge.judgeGap(seen({ executed: '' }), replica, `0-1-${behind}`, mariadb)).toMatchObject({
      outcome,
      found: `${behind} behind`,
    });
  });

  it.each([undecided, unseen])('are unknown without a role, with the reason: $kind', (role) => {
    const all = [
      judge.judgeLag(seen(), role),
      judge.judgeGap(seen(), role, '0-1-1', mariadb),
      judge.judgeErrant(seen(), role, '0-1-1', mariadb),
    ];
    expect(all.map(brief)).toEqual(Array(3).fill(`unknown: no role (${role.because})`));
  });

  it('take what the writer lacks for errant as soon as either thread stands', () => {
    const ahead = (more: Parameters<typeof replicating>[0]) =>
      judge.judgeErrant(
        seen({ executed: '0-1-9', replication: replicating(more) }),
        replica,
        '0-1-8',
        mariadb,
      );
    expect(ahead({ sql: 'stopped' }).outcome).toBe('fail');
    expect(ahead({ io: 'connecting' }).outcome).toBe('fail');
  });

  it('are unknown where a set cannot be read', () => {
    expect(brief(judge.judgeGap(seen({ executed: 'x' }), replica, '0-1-1', mariadb))).toBe(
      'unknown: unreadable (a set of GTIDs cannot be read)',
    );
    expect(brief(judge.judgeErrant(seen({ executed: 'x' }), replica, '0-1-1', mariadb))).toBe(
      'unknown: unreadable (a set of GTIDs cannot be read)',
    );
  });
});

describe('read_only', () => {
  it('half closed is said so', () => {
    expect(brief(judge.judgeReadOnly(seen({ superReadOnly: false }), replica))).toBe(
      'degraded: read_only without super_read_only (the record says so)',
    );
  });

  it('of a writer that is closed fails with its epoch', () => {
    expect(brief(judge.judgeReadOnly(seen(), writer))).toBe('fail: closed (it holds epoch 3)');
  });

  it('of an open server that nobody gave a role fails', () => {
    expect(brief(judge.judgeReadOnly(seen({ readOnly: false }), undecided))).toBe(
      'fail: open (no epoch is open yet)',
    );
  });

  it('tells what it found even where the record is not known', () => {
    expect(brief(judge.judgeReadOnly(seen({ readOnly: false }), unseen))).toBe(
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
  ])('with %i of %i free is judged %s', (freeBytes, totalBytes, outcome, found) => {
    expect(judge.judgeDisk(known({ freeBytes, totalBytes }, by.now), '/d')).toMatchObject({
      outcome,
      found,
      expected: '10 % free below /d',
    });
  });

  it('that gets full names what makes room: binary logs, and what an earlier rebuild has kept there', () => {
    const of = (freeBytes: number) =>
      brief(judge.judgeDisk(known({ freeBytes, totalBytes: 100, kept: ['hostkeel-1'] }, by.now), '/d'));
    expect(of(5)).toContain('agent rebuild --forget removes the data');
    expect(of(5)).toContain('PURGE BINARY LOGS');
    expect(of(50)).toBe('pass: 50.0 % free (a full disk stops every write)');
  });

  it('that was not seen is not full', () => {
    expect(brief(judge.judgeDisk(unknown('EIO'), '/d'))).toBe('unknown: not seen (EIO)');
  });
});
