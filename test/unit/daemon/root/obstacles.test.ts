/** What keeps a root volume from being replaced: data on it, and a cluster that needs the host. */
import { expect, it } from 'vitest';
import {
  backupObstacle,
  clusterObstacle,
  lossObstacles,
  type RootHost,
} from '../../../../src/daemon/root/obstacles.ts';
import type { Overview } from '../../../../src/model/overview.ts';
import { emptyState } from '../../../../src/model/state.ts';
import * as by from '../../../support/builders/mysql.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';

const places = {
  directories: ['/data', '/data/log'],
  links: '/data',
  savedTransactions: { directory: '/saved', prefix: 'db-' },
};
const web = { dependsOn: [], units: [], files: [], folders: [], found: [], data: [{ path: '/srv/web' }] };

const found = async (arrange: (files: FakeFiles) => unknown, discards: readonly string[] = []) => {
  const files = new FakeFiles(new FakeClock());
  for (const path of ['/data', '/saved', '/srv/web', '/etc/hostkeel'])
    files.put(path, '', { type: 'directory' });
  files.put('/etc/machine-id', 'a', { changedAt: 100 });
  files.mounts.set('/data', 2);
  arrange(files);
  const facts = { ...by.facts(), state: { ...emptyState, services: { web } } };
  const host: RootHost = {
    files,
    facts,
    config: by.config(),
    configPath: '/etc/hostkeel/agent.yaml',
    services: [{ name: 'db', places }, { name: 'web' }],
  };
  const obstacles = await lossObstacles(host, {
    discards,
    newConfiguration: false,
    downtime: false,
    degraded: false,
    forced: false,
  });
  return obstacles.map(({ because }) => because);
};

it('finds nothing where all data has a volume of its own', async () => {
  expect(await found(() => undefined)).toEqual([]);
});

it.each<[string, (files: FakeFiles) => unknown, string]>([
  ['a database', (files) => files.mounts.clear(), '/data holds data of db'],
  [
    'what a link in its data leads to',
    (files) => files.put('/data/space', '', { type: 'link' }).mounts.set('/data/space', 1),
    '/data/space holds data of db',
  ],
  ['a described service', (files) => files.put('/srv/web/upload', 'x'), '/srv/web holds data of web'],
  ['saved transactions', (files) => files.put('/saved/db-1.sql', 'x'), '/saved/db-1.sql holds transactions'],
])('names %s once, and lets only a described service be given up', async (_, arrange, because) => {
  expect(await found(arrange)).toEqual([expect.stringContaining(because)]);
  expect(await found(arrange, ['db', 'web'])).toHaveLength(because.includes('web') ? 0 : 1);
});

it('names the files of the configuration that neither the image nor the user data has written', async () => {
  const written = (times: { readonly [name: string]: number }) => (files: FakeFiles) => {
    for (const path of ['/etc/hostkeel/conf.d', '/var/lib/cloud/instance/sem'])
      files.put(path, '', { type: 'directory' });
    for (const [path, changedAt] of Object.entries(times)) files.put(path, '', { changedAt });
  };
  const times = {
    '/etc/hostkeel/image.yaml': 50,
    '/etc/hostkeel/agent.yaml': 110,
    '/etc/hostkeel/conf.d/hotfix.yaml': 200,
    '/etc/hostkeel/conf.d/.hotfix.yaml.swp': 200,
    '/etc/hostkeel/stored.json': 200,
    '/etc/hostkeel/agent.yaml.example': 200,
  };
  const pathsIn = async (arrange: (files: FakeFiles) => unknown) =>
    (await found(arrange)).map((text) => text.split(' ')[0]);
  expect(
    await pathsIn(written({ ...times, '/var/lib/cloud/instance/sem/config_scripts_user': 120 })),
  ).toEqual(['/etc/hostkeel/conf.d/hotfix.yaml']);
  expect(await pathsIn(written(times))).toEqual([
    '/etc/hostkeel/agent.yaml',
    '/etc/hostkeel/conf.d/hotfix.yaml',
  ]);
});

it('waits for a backup of either database, and for no other job', () => {
  const services = [
    { name: 'orders', backup: {} },
    { name: 'shop', repository: {} },
    { name: 'web' },
  ] as unknown as RootHost['services'];
  const whileHeld = (lock: string) => backupObstacle(services, (name) => name === lock)?.because;
  expect(['backup', 'backup-shop', 'backup-web', 'proof-shop'].map(whileHeld)).toEqual([
    'this host is making a backup of orders',
    'this host is making a backup of shop',
    undefined,
    undefined,
  ]);
});

const member = (name: string, more = {}) =>
  ({ instance: name, name, self: name === 'a', parts: [], state: '', health: 'pass', ...more }) as const;
const three = [member('a'), member('b', { primary: true }), member('c')];
const healthy: Overview = {
  cluster: 'orders',
  outcome: 'pass',
  sentence: '',
  at: 9,
  survives: true,
  members: three,
  problems: [],
};
const { survives: _, ...uncounted } = healthy;

it.each<[string, Overview, string | undefined]>([
  ['a replica of a healthy cluster', healthy, undefined],
  ['a replica where nothing fails over', { ...healthy, survives: false }, undefined],
  ['a primary', { ...healthy, members: [member('a', { primary: true }), member('b')] }, 'primary'],
  ['a replica of a degraded cluster', { ...healthy, outcome: 'degraded' }, 'needed'],
  [
    'a host beside a prepared one',
    { ...healthy, members: [member('a'), member('b', { notice: { kind: 'root', time: 1 } })] },
    'needed',
  ],
  ['a single server', { ...healthy, members: [member('a', { primary: true })] }, 'downtime'],
  [
    'a host of Pulsar whose loss would not be survived',
    { ...healthy, writerless: true, survives: false },
    'downtime',
  ],
  ['a host of Pulsar while the ledgers are counted', { ...uncounted, writerless: true }, 'needed'],
])('says whether the cluster can spare %s', (_title, overview, kind) => {
  expect(clusterObstacle(overview)?.kind).toBe(kind);
});

it('accepts a degraded cluster on request, unless it lacks a replica or could not fail over', () => {
  const streaming = [
    member('a', { streams: true }),
    member('b', { primary: true }),
    member('c', { streams: true }),
  ];
  const degraded: Overview = { ...healthy, outcome: 'degraded', members: streaming };
  expect(clusterObstacle(degraded, true)).toBeUndefined();
  expect(clusterObstacle(degraded)?.kind).toBe('needed');
  for (const more of [{ survives: false }, { members: three }, { outcome: 'fail' }] as const)
    expect(clusterObstacle({ ...degraded, ...more }, true)?.kind).toBe('needed');
});
