/** A replica that was moved within an epoch is moved back, unless a takeover runs or waits for its claim. */
import { describe, expect, it } from 'vitest';
import type { ArbiterView, SeenRecovery } from '../../../../src/model/arbiter.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known, type Reading, unknown } from '../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import type { ReplicationState } from '../../../../src/services/mysql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import { noted, replica, wants } from '../../../support/builders/mysql-follow.ts';
import { becauseOf, refusalOf, stepOf, told, waitOf } from '../../../support/builders/mysql-stages.ts';

const at = (host: string) => ({ host, port: 3306 });
const ended: SeenRecovery = {
  uid: 'r1',
  kind: 'master',
  failed: at('10.0.0.1'),
  successor: at('10.0.0.3'),
  successful: true,
  endedAt: '2026-01-01 00:05:00',
  acknowledged: false,
};
const saying = (...recoveries: readonly SeenRecovery[]): Reading<ArbiterView> =>
  known({ asked: by.now, leader: '10.0.0.1', recoveries, servers: [] }, by.now);

const seenFor = (ms: number, more: JsonObject = {}): JsonObject => ({
  epoch: 1,
  source: '10.0.0.3:3306',
  boot: 'b',
  since: by.now.mono - ms,
  ...more,
});

interface Given {
  readonly replication?: Partial<ReplicationState> | null;
  readonly astray?: JsonObject;
  readonly arbiter?: Reading<ArbiterView>;
  readonly record?: Partial<RoleRecord>;
  readonly executed?: string;
  readonly elects?: true;
  /** What the primary's agent publishes of Orchestrator's right. */
  readonly right?: 'gone' | 'held';
}

/** i-2, which followed i-1 in epoch 1, and follows i-3 unless said otherwise. */
const list = ({
  replication = { host: '10.0.0.3' },
  astray,
  arbiter,
  record,
  executed,
  elects,
  right,
}: Given = {}) => {
  const state = noted({}, astray === undefined ? {} : { 'mysql.astray': astray });
  const more = executed === undefined ? {} : { executed };
  const roles = known(
    by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)], ...record }),
    by.now,
  );
  return wants(replica(replication, more), {
    state,
    roles,
    ...(elects && {
      election: { elects: 'backstop', hasSeenPrimary: true },
      peers: [
        by.peer(
          'i-1',
          { acknowledged: 1, voters: 1 },
          { executed: '0-1-9', readOnly: false, ...(right && { arbiterRight: right }) },
        ),
      ],
    }),
    ...(arbiter === undefined ? {} : { arbiter }),
  });
};
const moved = 'mysql/role/sql.run/follow';

describe('a replica that was repointed within an epoch', () => {
  it('is left there at first, with the time when it was seen', () => {
    expect(told(list())).toEqual([
      'mysql/role/state.note/astray',
      'wait until replication from 10.0.0.1 runs',
    ]);
    expect(stepOf(list(), '/astray')).toMatchObject({ notes: { 'mysql.astray': seenFor(0) } });
    expect(waitOf(list()).because).toBe(
      'source 10.0.0.3, receiver running, applier running; it is moved back in 30 s unless a takeover runs',
    );
  });

  it('is moved back at once from a chain that no takeover can use', () => {
    const record = { writers: [by.writerEntry(1, 'i-1', { noTakeovers: true })] };
    expect(told(list({ record, elects: true, right: 'gone' }))).toContain(moved);
    expect(told(list({ record, elects: true, right: 'held' }))).not.toContain(moved);
    expect(told(list({ elects: true, right: 'gone' }))).not.toContain(moved);
    expect(told(list({ record })), 'the primary may be lost').not.toContain(moved);
  });

  it('is left there for 30 s, longer than a failover needs until the record shows it', () => {
    expect(told(list({ astray: seenFor(29_999) }))).toEqual(['wait until replication from 10.0.0.1 runs']);
    expect(waitOf(list({ astray: seenFor(9_500) })).because).toMatch(/; it is moved back in 21 s /);
  });

  it('is moved back then, and the timer is reset', () => {
    const back = list({ astray: seenFor(30_000) });
    expect(becauseOf(back, '/follow')).toBe(
      "epoch 1 is still i-1's, no takeover runs, and this server has replicated from 10.0.0.3:3306 for 30 s",
    );
    expect(stepOf(back, '/over')).toMatchObject({ notes: { 'mysql.astray': {} } });
  });

  it('is moved back also when its source died', () => {
    const replication = { host: '10.0.0.3', io: 'connecting' } as const;
    expect(told(list({ replication, astray: seenFor(30_000) }))).toContain(moved);
  });

  it.each([
    ['another epoch', { epoch: 0 }],
    ['another source', { source: '10.0.0.4:3306' }],
    ['a time before this start of the machine', { boot: 'a' }],
  ])('does not count %s', (_what, more) => {
    expect(told(list({ astray: seenFor(90_000, more) }))[0]).toBe('mysql/role/state.note/astray');
  });

  it.each(['io', 'sql'] as const)('whose %s thread is stopped is left alone', (thread) => {
    const replication = { host: '10.0.0.3', [thread]: 'stopped' };
    expect(told(list({ replication, astray: seenFor(90_000) }))).toEqual([
      'wait until replication from 10.0.0.1 runs',
    ]);
  });

  it('whose source lacks its transactions was not stopped on purpose, and is moved back', () => {
    const error = 'Got fatal error 1236 from master when reading data from binary log';
    const turnedAway = { host: '10.0.0.3', io: 'stopped', error } as const;
    expect(told(list({ replication: turnedAway, astray: seenFor(29_999) }))).not.toContain(moved);
    expect(told(list({ replication: turnedAway, astray: seenFor(30_000) }))).toContain(moved);
    const both = { ...turnedAway, sql: 'stopped' } as const;
    expect(told(list({ replication: both, astray: seenFor(90_000) }))).not.toContain(moved);
  });

  it('is not moved over transactions that the primary lacks', () => {
    const astray = seenFor(30_000);
    const replication = { host: '10.0.0.3' };
    expect(told(list({ replication, astray, executed: '0-1-5,0-3-6' }))).toEqual([
      'mysql/role/state.note/errant',
      'wait until the agent of i-1 reports its executed GTIDs again',
    ]);
  });

  it('and back by somebody else is settled', () => {
    expect(told(list({ replication: {}, astray: seenFor(5_000) }))).toEqual(['mysql/role/state.note/over']);
  });
});

describe('a takeover', () => {
  const astray = seenFor(90_000);
  const { endedAt: _open, ...running } = ended;

  it.each([
    ['runs', saying({ ...running, uid: 'r2' }), 'recovery r2 runs'],
    ['ended and waits for its claim', saying(ended), 'recovery r1 names 10.0.0.3, which has not claimed'],
    [
      'cannot be excluded',
      unknown<ArbiterView>('no leader'),
      'whether a recovery runs is not known: no leader',
    ],
  ])('that %s keeps it there, and the timer is reset afterwards', (_what, arbiter, because) => {
    const there = list({ astray, arbiter });
    expect(told(there)).toEqual(['mysql/role/state.note/over', 'wait until replication from 10.0.0.1 runs']);
    expect(waitOf(there).because).toContain(`; ${because}`);
    // Where the agents elect, a writable primary gets its replicas back whatever Orchestrator says.
    expect(told(list({ astray, arbiter, elects: true }))).toContain(moved);
  });

  it.each([
    ['was acknowledged', saying({ ...ended, acknowledged: true })],
    ['found no successor', saying({ ...ended, successful: false })],
    ['names the writer', saying({ ...ended, successor: at('10.0.0.1') })],
    ['was of a replica with replicas', saying({ ...ended, kind: 'intermediate' })],
  ])('that ended and %s does not', (_what, arbiter) => {
    expect(told(list({ astray, arbiter }))).toContain(moved);
  });

  it.each([{ recoveryUid: 'r1' }, { recoveries: ['r1'] }])('that the record knows does not: %j', (more) => {
    const record = { writers: [by.writerEntry(1, 'i-1', more)] };
    expect(told(list({ astray, arbiter: saying(ended), record }))).toContain(moved);
  });
});

describe('a server whose replication somebody reset within the epoch', () => {
  it('may be the successor of a takeover that the record does not show yet', () => {
    expect(told(list({ replication: null }))[0]).toBe('mysql/role/state.note/astray');
    expect(told(list({ replication: null, astray: seenFor(90_000, { source: 'nobody' }) }))).toContain(moved);
  });

  it('is checked for errant transactions like any other', () => {
    const astray = seenFor(90_000, { source: 'nobody' });
    const own = list({ replication: null, astray, executed: '0-2-1' });
    expect(refusalOf(own).because).toMatch(
      /^this server has transactions that the primary i-1 lacks: 0-2-1; /,
    );
  });
});
