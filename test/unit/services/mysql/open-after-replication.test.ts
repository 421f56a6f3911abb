/** A successor whose replication was stopped for it: all it received is applied, then replication is reset, then it opens. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import { known } from '../../../../src/model/reading.ts';
import type { ReplicationState } from '../../../../src/services/mysql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import {
  acknowledged,
  becauseOf,
  living,
  refusalOf,
  replicating,
  stagesOf,
  statementsOf,
  stateWith,
  told,
  waitOf,
} from '../../../support/builders/mysql-stages.ts';
import { arbiter, recovery } from '../../../support/builders/role.ts';

const relay = { file: 'relay.000002', position: 858, sourceFile: 'binlog.000001', sourcePosition: 562 };

/** i-1, whose epoch is open, with what is left of its replication from i-3. */
const wants = (
  more: Partial<ReplicationState>,
  dialect: 'mariadb' | 'mysql' = 'mariadb',
  facts: Facts = living('i-1'),
) => {
  const replication = replicating({ host: '10.0.0.3', io: 'stopped', sql: 'stopped', ...more });
  const marker = by.marker('i-1', { dialect });
  const observed = by.observed('i-1', {
    dialect,
    datadir: by.datadir({ marker: { kind: 'ok', value: marker } }),
    server: by.server('i-1', { blank: false, replication }),
  });
  return stagesOf(facts, observed)[1].wants;
};

describe('a successor that applied all', () => {
  it.each([
    ['mariadb', ['STOP SLAVE', 'RESET SLAVE ALL']],
    ['mysql', ['STOP REPLICA', 'RESET REPLICA ALL']],
  ] as const)('on %s is reset before it becomes writable', (dialect, statements) => {
    const list = wants({ received: 'applied', sql: 'running' }, dialect);
    expect(told(list)[0]).toBe('mysql/role/state.note/opening-opening');
    expect(told(list).slice(1, 3)).toEqual(['mysql/role/sql.run/prepare', 'mysql/role/server.activate/open']);
    expect(statementsOf(list, '/prepare')).toEqual(statements);
  });
});

it.each([
  ['drops a source that is a voter', '10.0.0.3', true],
  ['keeps a source outside the cluster', '10.9.9.9', false],
])('a writable primary %s', (_, host, isDropped) => {
  const replication = replicating({ host, io: 'connecting' });
  const server = by.server('i-1', { blank: false, readOnly: false, replication });
  const list = stagesOf(living('i-1'), by.observed('i-1', { server }))[1].wants;
  expect(told(list).includes('mysql/role/sql.run/no-source')).toBe(isDropped);
});

describe('a successor that did not', () => {
  it('is neither reset nor made writable: that would lose what it received', () => {
    const list = wants({ received: 'pending', relay });
    expect(told(list)).toEqual([
      'mysql/role/sql.run/apply',
      'wait until the relay log from 10.0.0.3 is applied',
    ]);
    expect(statementsOf(list, '/apply')).toEqual([
      expect.stringMatching(/^CHANGE/),
      'START SLAVE SQL_THREAD',
    ]);
    expect(becauseOf(list, '/apply')).toBe(
      'this server holds epoch 1, and it has not applied all that it received',
    );
    expect(waitOf(list)).toMatchObject({ scope: 'local', for: ['mariadb.service'] });
  });

  it('is waited for while its applier runs', () => {
    expect(told(wants({ received: 'pending', sql: 'running', relay }))).toEqual([
      'wait until the relay log from 10.0.0.3 is applied',
    ]);
  });

  it('is tried once more after an error of the time before, which the relay log outlived', () => {
    const list = wants({ received: 'pending', relay, applierError: 'Duplicate entry 7' });
    expect(told(list)[0]).toBe('mysql/role/sql.run/apply');
  });

  it.each([
    ['mariadb', 'START SLAVE SQL_THREAD'],
    ['mysql', 'START REPLICA SQL_THREAD'],
  ] as const)('and cannot on %s is shown with the error and what to run', (dialect, start) => {
    const list = wants({ received: 'pending', applierError: 'Duplicate entry 7' }, dialect);
    expect(told(list).filter((line) => !line.includes('super-read-only'))).toHaveLength(1);
    expect(refusalOf(list).because).toBe('the relay log from 10.0.0.3 cannot be applied: Duplicate entry 7');
    expect(refusalOf(list).remedy).toContain(`then run ${start}: the applier resumes where it stopped`);
  });

  it.each([
    ['while its applier runs', { sql: 'running' }, ['wait until the relay log from 10.0.0.3 is applied']],
    [
      'while it still looks for its old source',
      { io: 'connecting' },
      ['mysql/role/sql.run/apply', 'wait until the relay log from 10.0.0.3 is applied'],
    ],
  ] as const)('is not given up %s, whatever error stands there', (_what, more, expected) => {
    const list = wants({ received: 'pending', applierError: 'Lock wait timeout exceeded', ...more });
    expect(told(list)).toEqual(expected);
  });

  it('is not made writable while that is unknown', () => {
    expect(told(wants({ received: 'unknown' }))).not.toContain('mysql/role/server.activate/open');
  });
});

describe('a successor that has not claimed yet', () => {
  it('stops receiving from the old primary, and applies what came', () => {
    const facts = living('i-2', {
      arbiter: arbiter([recovery('r1', 'i-1', 'i-2')]),
      peers: [by.silent('i-1'), by.peer('i-3', { acknowledged: 1, voters: 1 })],
    });
    const server = by.server('i-2', { blank: false, executed: '0-1-9', replication: replicating() });
    const list = stagesOf(facts, by.observed('i-2', { server }))[1].wants;
    expect(told(list)).toEqual([
      'mysql/role/sql.run/apply',
      'wait until the relay log from 10.0.0.1 is applied',
    ]);
    expect(statementsOf(list, '/apply')).toEqual(['STOP SLAVE IO_THREAD']);
  });
});

describe('a recorded primary whose receiver', () => {
  it('receives is in somebody’s takeover, and is left alone', () => {
    expect(told(wants({ io: 'running', received: 'pending' }))).toEqual([
      'refuse: this server is the recorded primary of epoch 1, but it replicates from 10.0.0.3',
    ]);
  });

  it('receives in an epoch that was never active stops: its source is fenced by now', () => {
    const writers = [by.writerEntry(1, 'i-3'), by.writerEntry(2, 'i-1')];
    const roles = known(by.record({ writers, opened: [by.openedEntry(1)] }), by.now);
    const facts = living('i-1', { roles, state: stateWith({ acknowledged: { ...acknowledged, epoch: 2 } }) });
    const list = wants({ io: 'running', received: 'pending' }, 'mariadb', facts);
    expect(statementsOf(list, '/apply')).toEqual(['STOP SLAVE IO_THREAD']);
  });

  it('cannot reach its source stops receiving, and becomes writable with what it has', () => {
    expect(statementsOf(wants({ io: 'connecting', received: 'pending' }), '/apply')).toEqual([
      'STOP SLAVE IO_THREAD',
    ]);
  });
});
