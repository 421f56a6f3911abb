/** A rewind that nobody watches ends with a backup, and so does one that is watched to its end. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { agentYaml, type Cluster, hurried, idOf } from '../../../lab/cluster/cluster.ts';
import { agent, sql } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf, settledCluster, untilStreamed } from '../../../lab/cluster/standing.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';

// Without a schedule, no timer makes up for a missing backup.
const options = '{ backup: { target: /srv/backups, every: never } }';
const yaml = hurried(
  agentYaml.replace('profile: mysql\n', `profile: mysql\n    options: ${options}\n`),
  'discovery: 5s',
);
const patiently = { timeout: 200_000, interval: 3_000 };

const disk = sharedDisk('/srv/backups');
let cluster: Cluster;

beforeAll(async () => {
  cluster = await settledCluster({ name: 'unwatched', yamlAtBoot: yaml, prepare: disk.mountOn });
}, 900_000);

afterAll(async () => {
  await disk.remove();
  await cluster?.down();
}, 120_000);

it('systemd cuts neither a crash recovery nor a shutdown short', async () => {
  const show = ['systemctl', 'show', '--value', '--property=TimeoutStartUSec,TimeoutStopUSec', 'mariadb'];
  for (const host of cluster.hosts) expect((await host.run(show)).trim()).toBe('infinity\ninfinity');
});

it('the agents back up the rewound data after the command has ended', async () => {
  const primary = await primaryHostOf(cluster.hosts);
  await sql(primary, 'CREATE DATABASE shop; CREATE TABLE shop.orders (id int PRIMARY KEY) SELECT 1 AS id');
  const backUp = async () =>
    expect(await agent(primary, 'backup', 'now', '--here')).toMatchObject({ code: 0 });
  await vi.waitFor(backUp, patiently);
  const ordered = await agent(primary, 'rewind', '--to', 'latest', '--yes', '--timeout', '1s');
  expect(ordered.code, ordered.stdout + ordered.stderr).toBe(75);
  await vi.waitFor(async () => {
    const { stdout } = await agent(primary, 'backup', 'list', '--format', 'json');
    const { backups } = JSON.parse(stdout) as BackupReport;
    expect(backups.filter(({ incarnation }) => incarnation?.endsWith('-rewind-1'))).toMatchObject([
      { host: expect.not.stringContaining(idOf(await primaryHostOf(cluster.hosts))) },
    ]);
  }, patiently);
  await untilStreamed(cluster.hosts, 'after the rewind');
}, 900_000);

it('the command ends when the next rewind has its backup', async () => {
  const primary = await primaryHostOf(cluster.hosts);
  const rewound = await primary.exec(['agent', 'rewind', '--to', 'latest', '--yes'], { timeoutMs: 600_000 });
  expect(rewound.code, rewound.stdout + rewound.stderr).toBe(0);
  const { backups } = JSON.parse(
    (await agent(primary, 'backup', 'list', '--format', 'json')).stdout,
  ) as BackupReport;
  expect(backups.at(-1)?.incarnation).toMatch(/-rewind-2$/);
  for (const host of cluster.hosts) expect(await sql(host, 'SELECT id FROM shop.orders')).toBe('1');
}, 900_000);
