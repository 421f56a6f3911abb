/** What a look tells of a rebuild, the others and the person who watches, and what stays of the old data. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { forgetStages } from '../../../../../src/services/mysql/datadir/desired/removal.ts';
import { rebuild } from '../../../../../src/services/mysql/datadir/rebuild.ts';
import { publish } from '../../../../../src/services/mysql/index.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { noted, replica, wants } from '../../../../support/builders/mysql-follow.ts';
import { host } from '../../../../support/builders/mysql-host.ts';
import {
  inputOf,
  replicating,
  stateWith,
  stepOf,
  told,
  waitOf,
} from '../../../../support/builders/mysql-stages.ts';
import { cluster, errant, order } from '../../../../support/builders/rebuild.ts';

const folder = 'hostkeel-20260101T000000Z';

it('a server that shuts down for its rebuild is seen to, and the plan stands', () => {
  const observed = errant({
    server: unknown('it is down'),
    unit: known(by.unit({ active: 'deactivating' }), by.now),
  });
  expect(rebuild(inputOf(), cluster(), observed)).toMatchObject({
    stopping: true,
    decision: { kind: 'plan' },
  });
  expect(rebuild(inputOf(), cluster(), errant())).not.toHaveProperty('stopping');
});

describe('data that was kept', () => {
  const observed = errant({
    datadir: known(by.datadir({ marker: { kind: 'ok', value: by.marker('i-2') }, kept: [folder] }), by.now),
  });
  const place = `/var/lib/mysql/lost+found/${folder}`;
  const stages = (more: Partial<typeof observed> = {}, given: readonly string[] | undefined = [place]) =>
    forgetStages(inputOf(), cluster({ rebuild: { kind: 'forget', kept: given } }), {
      ...observed,
      ...more,
    });

  it('is found in the data directory, and nothing else there is taken for it', async () => {
    const { files, look } = host();
    files.put('/var/lib/mysql/lost+found', '', { type: 'directory' });
    for (const name of [folder, '#123', 'hostkeel-x'])
      files.put(`/var/lib/mysql/lost+found/${name}`, '', { type: 'directory' });
    expect(await look()).toMatchObject({ datadir: { value: { kept: [folder] } } });
  });

  it('is removed only on request, by a unit that the agent does not wait for', () => {
    expect(forgetStages(inputOf(), cluster(), observed)).toEqual([]);
    expect(stages({}, ['/var/lib/mysql/lost+found/hostkeel-20250101T000000Z'])).toEqual([]);
    const [stage] = stages();
    expect(stage).toMatchObject({ name: 'mysql/kept', required: false });
    expect(stepOf(stage?.wants ?? [], 'remove-kept')).toMatchObject({
      argv: expect.arrayContaining(['/var/lib/mysql', 'lost+found', '/bin/rm', '-rf', '--', folder]),
    });
    expect(told(stages({ removing: true })[0]?.wants ?? [])).toEqual(['wait until the old data is removed']);
  });

  it('is listed in the rebuild status', () => {
    expect(rebuild(inputOf(), cluster(), observed).kept).toEqual([`/var/lib/mysql/lost+found/${folder}`]);
  });
});

describe('a server that is being rebuilt', () => {
  const state = stateWith({ notes: { 'mysql.rebuild': { of: by.serverOf('i-2'), at: 7 } } });
  const going = (datadir = by.emptyDatadir()) =>
    rebuild(inputOf(), cluster({ state }), errant({ datadir: known(datadir, by.now) })).going?.steps;

  it('shows how far it is, by what is on the disk', () => {
    expect(going(by.emptyDatadir({ entries: ['ibdata1'] }))).toEqual([]);
    expect(going()).toEqual(['aside']);
    expect(going(by.marked('i-3'))).toEqual(['aside', 'filled']);
    expect(going(by.marked('i-2'))).toBeUndefined();
  });

  it('may be rebuilt again once it has failed with the new data, and not before', () => {
    const seen = (more: Parameters<typeof errant>[0], errants: JsonObject = {}) =>
      rebuild(
        inputOf(),
        cluster({
          state: stateWith({
            notes: { 'mysql.rebuild': { of: by.serverOf('i-2'), at: 7 }, 'mysql.errant': errants },
          }),
        }),
        errant({ datadir: known(by.marked('i-3'), by.now), ...more }),
      ).going?.broken;
    const server = (replication: Parameters<typeof replicating>[0]) => ({
      server: known(by.server('i-3', { replication: replicating(replication) }), by.now),
    });
    expect(seen(server({}))).toBeUndefined();
    expect(seen(server({ io: 'connecting', error: 'error 2003' }))).toBeUndefined();
    expect(seen(server({ io: 'stopped', sql: 'stopped' }))).toBeUndefined();
    expect(seen(server({ sql: 'stopped', error: 'Duplicate entry' }))).toBe(true);
    const gtids = ['0-2-10'];
    expect(seen({}, { gtids, since: by.now.wall - 59_999 })).toBeUndefined();
    expect(seen({}, { gtids, since: by.now.wall - 60_000 })).toBe(true);
    const failed = {
      server: unknown<never>('it is failed'),
      unit: known(by.unit({ active: 'failed' }), by.now),
    };
    expect(seen(failed)).toBe(true);
  });

  it('and was promoted before it had caught up is not watched for ever', () => {
    const roles = known(
      by.record({ writers: [by.writerEntry(1, 'i-3')], opened: [by.openedEntry(1)] }),
      by.now,
    );
    const observed = errant({ datadir: known(by.marked('i-3'), by.now) });
    expect(rebuild(inputOf(), cluster({ state, roles }), observed)).not.toHaveProperty('going');
  });

  it('is done once it has what the primary has, and not when its threads start', () => {
    const stepsAt = (executed: string, more: JsonObject = {}) => {
      const state = noted({}, { 'mysql.rebuild': { of: 'old', at: 7 }, ...more });
      return told(wants(replica({}, { executed }), { state }, '0-1-5000'));
    };
    const done = 'mysql/role/state.note/rebuilt';
    expect(stepsAt('0-1-5')).not.toContain(done);
    // The last transaction may be the one that stops the applier.
    expect(stepsAt('0-1-4999')).toEqual(['mysql/role/state.note/catch-up']);
    expect(stepsAt('0-1-5000')).toContain(done);
    // A primary under load is always ahead.
    const goal = { 'mysql.catch-up': { server: by.serverOf('i-2'), epoch: 1, needs: '0-1-4990' } };
    expect(stepsAt('0-1-4989', goal)).toEqual([]);
    expect(stepsAt('0-1-4990', goal)).toContain(done);
  });

  it('forgets that it began with a backup once it has caught up', () => {
    const state = noted({}, { 'mysql.joined': { server: by.serverOf('i-2') } });
    const over = (executed: string) =>
      wants(replica({}, { executed }), { state }, '0-1-5000').flatMap((want) =>
        want.kind === 'do' && want.step.id.endsWith('/over') ? [want.step] : [],
      );
    expect(over('0-1-5')).toEqual([]);
    expect(over('0-1-4999')).toMatchObject([{ notes: { 'mysql.joined': {} } }]);
  });

  it('tells the other agents before it does anything', async () => {
    expect(publish(errant({ rebuilds: true }))).toMatchObject({ rebuilds: true });
    expect(publish(errant())).not.toHaveProperty('rebuilds');
    const { look } = host();
    expect(await look({}, { rebuild: order() })).toMatchObject({ rebuilds: true });
  });

  it('learns the size of the copy from the other agents', async () => {
    const { look } = host();
    expect(publish(errant(await look({}, { dataBytes: 7 })))).toMatchObject({ dataBytes: 7 });
  });
});

describe('a replica that cannot resume replication', () => {
  it.each([
    [
      {
        io: 'stopped',
        error:
          "Got fatal error 1236 from source when reading data from binary log: 'the source purged required binary logs'",
      },
      "replication cannot resume from this position: agent rebuild replaces this server's data with the cluster's",
    ],
    [
      {
        io: 'stopped',
        error: "Got fatal error 1236 from master: 'GTID 0-1-3, which is not in the master's binlog'",
      },
      "replication cannot resume from this position: agent rebuild replaces this server's data with the cluster's",
    ],
    [
      { sql: 'stopped', error: 'Duplicate entry', applierError: 'Duplicate entry' },
      "if the cause cannot be fixed, agent rebuild replaces this server's data with the cluster's",
    ],
  ] as const)('names the command: %o', (replication, remedy) => {
    expect(waitOf(wants(replica(replication), { state: noted() })).because).toContain(remedy);
  });

  it.each([
    { io: 'connecting', error: 'error 2003' },
    { io: 'stopped', error: 'Got fatal error 1236: log event entry exceeded max_allowed_packet' },
    { io: 'stopped', error: 'Got fatal error 1236: a slave with the same server_uuid has connected' },
  ] as const)('and one that a person can help otherwise does not: %o', (replication) => {
    expect(waitOf(wants(replica(replication), { state: noted() })).because).not.toContain('rebuild');
  });
});
