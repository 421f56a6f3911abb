/** What keeps a member from giving up data or commits. */

import { describe, expect, it } from 'vitest';
import { loadConfig } from '../../../../src/config/load.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import { profiles } from '../../../../src/services/index.ts';
import type { MemberFile, ServerState } from '../../../../src/services/postgresql/cluster/observed.ts';
import { publishMember } from '../../../../src/services/postgresql/cluster/present.ts';
import { obstacleOf } from '../../../../src/services/postgresql/cluster/rejoin.ts';
import type { HolderReport } from '../../../../src/services/postgresql/cluster/reports.ts';
import type { Observed } from '../../../../src/services/postgresql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import { main, sourceOf } from '../../config/sample.ts';
import { inputOf, load, running } from './sample.ts';

const cluster = {
  cluster: { name: 'orders', provider: 'aws-asg', expected: 3 },
  roles: { provider: 'ssm', path: '/hostkeel' },
};
const loadMember = (options: object, sections: object = cluster, more: object = {}) => {
  const services = { db: { profile: 'postgresql', options: { replication: true, ...options } }, ...more };
  return loadConfig(
    main,
    profiles,
    sourceOf({
      [main]: JSON.stringify({
        ...sections,
        secrets: { provider: 'file', credentials: '/s.json' },
        services,
      }),
    }),
  );
};

describe('the options of a member', () => {
  it.each([
    [{ synchronous_commit: 'Local' }, 'would lose commits'],
    [{ Synchronous_Standby_Names: '' }, 'managed by the agent'],
    [{ fsync: false }, 'managed by the agent'],
    [{ wal_level: 'minimal' }, 'replicas need'],
  ])('refuse the setting %o', (settings, why) => expect(loadMember({ settings })).rejects.toThrow(why));

  it('need a cluster of an odd size, with no other database', async () => {
    await loadMember({ settings: { synchronous_commit: 'remote_apply' } });
    await expect(loadMember({}, {})).rejects.toThrow('cluster');
    await expect(
      loadMember({}, { ...cluster, cluster: { ...cluster.cluster, expected: 4 } }),
    ).rejects.toThrow('even number');
    await expect(loadMember({}, cluster, { old: { profile: 'mysql' } })).rejects.toThrow(
      'one replicated database',
    );
    await expect(load({ durability: 'lossless' })).rejects.toThrow('replication: true');
  });

  it('are missed in a group, unless separate servers are asked for', async () => {
    expect(JSON.stringify((await loadMember({ replication: undefined })).warnings)).toContain(
      'separate database',
    );
    expect((await loadMember({ replication: false })).warnings).toEqual([]);
  });

  it("refuse MySQL's with a reason", () =>
    expect(loadMember({ failover: 'agents' })).rejects.toThrow(
      'does not apply to postgresql: the agents always elect',
    ));

  it("do not start a member's data as a single server", () => {
    const sample = running();
    sample.disk = { folder: ['data', '.hostkeel-member.json'] };
    expect(sample.stages()[0]?.wants).toMatchObject([
      { kind: 'refuse', because: expect.stringContaining('belongs to a cluster') },
    ]);
  });
});

describe('a server whose WAL the primary lacks', () => {
  const complete = { kind: 'complete' };
  const unproved = { kind: 'unproved' };
  it.each([
    ['is rewound after a proved failover', '1:0/10,2.a:0/30', [complete], 'rewind'],
    ['is copied if pg_rewind would mistake its timeline', '1:0/10,2.a:0/20,3.x:0/21', [complete], 'copy'],
    ['is kept if any failover since was unproved', '1:0/10,2.a:0/30', [unproved, complete], 'errant'],
    ['is kept if there was no failover', '1:0/10,2.a:0/30', [], 'errant'],
    ['is kept if a person promoted it', '1:0/10,2.a:0/20,4:0/21', [complete], 'errant'],
  ])('%s', (_, executed, handovers, kind) => {
    const { facts } = running();
    const opened = handovers.map((handover, at) => ({ epoch: at + 2, handover }));
    const seen = {
      ...facts,
      members: known({}, facts.at),
      roles: known({ writers: [], opened }, facts.at),
    } as unknown as Facts;
    const primary = {
      executed: '1:0/10,2.a:0/20,3.b:0/99',
      entry: { baseGtid: '1:0/10,2.a:0/20' },
    } as HolderReport;
    const own = { member: { phase: 'member' } as MemberFile, server: { executed } as ServerState };
    expect(obstacleOf(inputOf(), seen, own, primary)?.kind).toBe(kind);
  });
});

it.each([
  ['rewind', true],
  ['copy', false],
])('a server that replays its WAL after a %s says that it rejoins: %s', (method, rejoins) => {
  const facts = by.facts('i-2');
  const member = { kind: 'ok', value: { server: 'new', phase: 'member', fill: { method } } };
  const files = known({ member, order: { kind: 'absent' } }, facts.at);
  const observed = { ...running().observed, cluster: { files, server: unknown('it starts'), isDown: true } };
  expect(serverReport.decode(publishMember(inputOf({}), observed as Observed, facts)).rejoins).toBe(rejoins);
});
