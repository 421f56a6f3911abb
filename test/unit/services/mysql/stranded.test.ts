/** Replication that a recovery without a successor stopped runs again once the writer is open; what a person stopped does not. */
import { describe, expect, it } from 'vitest';
import type { SeenRecovery } from '../../../../src/model/arbiter.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { ReplicationState } from '../../../../src/services/mysql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import { noted, replica, tag, wants } from '../../../support/builders/mysql-follow.ts';
import { becauseOf, statementsOf, stepOf, told, waitOf } from '../../../support/builders/mysql-stages.ts';
import { arbiter, recovery } from '../../../support/builders/role.ts';

const fruitless = recovery('r1', 'i-1', undefined, { endedAt: '2026-01-01 00:09:50' });

/** As recorded: both threads stopped, the receiver's last error left there. */
const left: Partial<ReplicationState> = {
  io: 'stopped',
  sql: 'stopped',
  error: "error reconnecting to master 'repl@127.0.0.1:3306'",
  received: 'applied',
};

/** The word of i-1's agent. */
const writer = (published: JsonObject): Partial<Facts> => ({
  peers: [
    by.peer('i-1', { acknowledged: 1, voters: 1 }, { executed: '0-1-9', readOnly: false, ...published }),
  ],
});

interface Given {
  readonly replication?: Partial<ReplicationState>;
  readonly recoveries?: readonly SeenRecovery[];
  readonly facts?: Partial<Facts>;
  readonly options?: JsonObject;
}

/** i-2, which followed i-1 in epoch 1 until r1 came to nothing; i-1 is open again. */
const list = ({ replication = {}, recoveries = [fruitless], facts, options }: Given = {}) =>
  wants(
    replica({ ...left, ...replication }),
    { state: noted(), arbiter: arbiter(recoveries), ...writer({}), ...facts },
    undefined,
    options,
  );

const stays = ['wait until replication from 10.0.0.1 runs'];

describe('a replica that a recovery without a successor stopped', () => {
  it('replicates again once the primary is writable', () => {
    const back = list();
    expect(told(back)).toEqual([
      'mysql/role/state.note/stranded',
      'mysql/role/sql.run/follow',
      'mysql/role/state.note/following',
      'wait until replication from 10.0.0.1 is seen',
    ]);
    expect(statementsOf(back, '/follow').at(-1)).toBe('START SLAVE');
    expect(becauseOf(back, '/follow')).toBe(
      'recovery r1 stopped it, and led to no epoch, and the primary is writable',
    );
  });

  it('applies first what it received: a start would delete that', () => {
    const relay = { file: 'relay.2', position: 858, sourceFile: 'binlog.2', sourcePosition: 562 };
    const first = list({ replication: { received: 'pending', relay } });
    expect(told(first)).toEqual([
      'mysql/role/state.note/stranded',
      'mysql/role/sql.run/apply',
      'wait until the relay log from 10.0.0.1 is applied',
    ]);
    expect(statementsOf(first, '/apply')[0]).toContain("RELAY_LOG_FILE='relay.2'");

    // By then nothing but the note tells why it stands there.
    const state = noted({}, { 'mysql.stranded': { recovery: 'r1' } });
    const applied = { sql: 'running', error: '' } as const;
    const then = list({ replication: applied, facts: { state } });
    expect(told(then)).toContain('mysql/role/sql.run/follow');
    expect(stepOf(then, '/over')).toMatchObject({ notes: { 'mysql.stranded': {} } });
  });

  it('does so after the next such recovery, too, which came before it ran', () => {
    const newer = recovery('r2', 'i-1', undefined, { endedAt: '2026-01-01 00:09:55' });
    const state = noted({}, { 'mysql.stranded': { recovery: 'r1' } });
    const replication = { error: '' } as const;
    const back = list({ replication, recoveries: [newer, fruitless], facts: { state } });
    expect(told(back)).toContain('mysql/role/sql.run/follow');
  });

  it("is set up once for each such recovery: a later stop is an operator's", () => {
    const following = { epoch: 1, source: '10.0.0.1', credential: tag(), recovery: 'r1' };
    expect(stepOf(list(), '/following')).toMatchObject({ notes: { 'mysql.following': following } });
    // Or it was seen running afterwards, whoever started it.
    const running = list({ replication: { io: 'running', sql: 'running', error: '' } });
    expect(stepOf(running, '/following')).toMatchObject({ notes: { 'mysql.following': following } });
    const state = noted({ recovery: 'r1' });
    expect(told(list({ facts: { state } }))).toEqual(stays);
    const newer = recovery('r2', 'i-1', undefined, { endedAt: '2026-01-01 00:09:55' });
    expect(told(list({ facts: { state }, recoveries: [newer, fruitless] }))).toContain(
      'mysql/role/sql.run/follow',
    );
  });

  it('does so if only its receiver was stopped, by a recovery that never ended', () => {
    const replication = { sql: 'running', error: '' } as const;
    const recoveries = [recovery('r1', 'i-1', undefined, { acknowledged: true })];
    expect(told(list({ replication, recoveries }))).toContain('mysql/role/sql.run/follow');
    expect(told(list({ replication }))).toEqual(stays);
    expect(told(list({ replication: { error: '' }, recoveries }))).toEqual(stays);
  });

  it('stays stopped where the configuration says so, and tells why', () => {
    const kept = list({ options: { restart_replicas: false } });
    expect(told(kept)).toEqual(stays);
    expect(waitOf(kept).because).toMatch(
      /; recovery r1 stopped it, and led to no epoch, and restart_replicas is off$/,
    );
  });
});

describe('a replica stays stopped', () => {
  const { endedAt: _none, ...running } = fruitless;
  const failed = { host: by.addressOf('i-3'), port: 3306 };
  const writers = [by.writerEntry(1, 'i-1', { recoveries: ['r1'] })];
  const roles = known(by.record({ writers, opened: [by.openedEntry(1)] }), by.now);

  it.each<readonly [string, Given]>([
    ['that a person had stopped before: its receiver had no error', { replication: { error: '' } }],
    [
      'whose applier alone had an error',
      { replication: { error: 'Duplicate entry', applierError: 'Duplicate entry' } },
    ],
    ['without any recovery', { recoveries: [] }],
    [
      'that a person stopped, also where an earlier recovery had once done so',
      { replication: { error: '' }, facts: { state: noted({}, { 'mysql.stranded': {} }) } },
    ],
    ['while a recovery runs', { recoveries: [running] }],
    ['while another host is named', { recoveries: [recovery('r2', 'i-1', 'i-3'), fruitless] }],
    ['after the recovery of another server', { recoveries: [{ ...fruitless, failed }] }],
    ['while the arbiter is silent', { facts: { arbiter: unknown('no leader') } }],
    ['while the primary is closed', { facts: writer({ readOnly: true }) }],
    ['while the writer has other data', { facts: writer({ server: 'another' }) }],
    ['while the agent of the primary is silent', { facts: { peers: [by.silent('i-1')] } }],
    ['when an epoch was claimed after it', { facts: { roles } }],
  ])('%s', (_what, given) => {
    expect(told(list(given))).toEqual(stays);
  });
});
