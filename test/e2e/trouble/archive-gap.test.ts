/** An archived binary log is lost: a member archives it again, and if none has it, a backup starts at once. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { agentYaml, type Cluster, hurried } from '../../../lab/cluster/cluster.ts';
import { agent, sql } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf, settledCluster, untilStreamed } from '../../../lab/cluster/standing.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';

const options = '{ backup: { target: /srv/backups, every: 7d, logs: 1m, verify: never } }';
const yaml = hurried(
  agentYaml.replace('profile: mysql\n', `profile: mysql\n    options: ${options}\n`),
  'discovery: 5s',
);
const patiently = { timeout: 240_000, interval: 2_000 };

const disk = sharedDisk('/srv/backups');
let cluster: Cluster;
let primary: Host;

const backups = async () =>
  (JSON.parse((await agent(primary, 'backup', 'list', '--format', 'json')).stdout) as BackupReport).backups ??
  [];

/** The folders of archived logs, oldest first. */
const archived = async (): Promise<readonly string[]> =>
  (await primary.run(['sh', '-c', 'ls -dtr /srv/backups/*/logs/*/2*-*'])).trim().split('\n');

const archive = (): Promise<void> =>
  vi.waitFor(async () => {
    const { code, stdout, stderr } = await agent(primary, 'backup', 'logs', '--here');
    expect(code, stdout + stderr).toBe(0);
  }, patiently);

/** Inserts a row, and returns the folders that were archived for it. */
const archiveRow = async (id: number): Promise<readonly string[]> => {
  const before = await archived().catch((): readonly string[] => []);
  await sql(primary, `INSERT INTO shop.orders VALUES (${id})`);
  await archive();
  return (await archived()).filter((folder) => !before.includes(folder));
};

/** The timer's run on each host, as five minutes after its last walk. */
const walk = async (): Promise<void> => {
  const script = `sed -Ei 's/"audited": ?[0-9]+/"audited":0/' /var/lib/hostkeel/backup-logs.json; systemctl start hostkeel-logs`;
  for (const host of cluster.hosts) await host.exec(['sh', '-c', script]);
};

beforeAll(async () => {
  cluster = await settledCluster({ name: 'archive-gap', yamlAtBoot: yaml, prepare: disk.mountOn });
  primary = await primaryHostOf(cluster.hosts);
  // The timer may wait a quarter of an hour.
  await vi.waitFor(async () => {
    for (const host of cluster.hosts) await host.exec(['systemctl', 'start', 'hostkeel-backup']);
    expect(await backups()).toHaveLength(1);
  }, patiently);
  await sql(primary, 'CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY)');
  await archiveRow(1);
}, 900_000);

afterAll(async () => {
  await disk.remove();
  await cluster?.down();
}, 120_000);

it('fills a gap from a member, and the rows in it can be restored', async () => {
  const lost = await archiveRow(2);
  await archiveRow(3);
  await primary.run(['rm', '-r', ...lost]);
  await walk();
  const restore = ['restore', '--to', 'latest', '--table', 'shop.orders', '--as', 'restored'];
  const { code, stdout, stderr } = await agent(primary, ...restore);
  expect(code, stdout + stderr).toBe(0);
  expect(await sql(primary, 'SELECT GROUP_CONCAT(id ORDER BY id) FROM shop.restored')).toBe('1,2,3');
  expect(await backups()).toHaveLength(1);
}, 400_000);

it('starts a backup for a gap that no member can fill', async () => {
  const before = await archived();
  await archiveRow(4);
  await untilStreamed(cluster.hosts, 'before the purge');
  // That has written a row too. The gap is made later, by the loss of these logs.
  await archive();
  for (const host of cluster.hosts) {
    const [file] = (await sql(host, 'FLUSH LOCAL BINARY LOGS; SHOW MASTER STATUS')).split('\t');
    const oldest = async () =>
      (await sql(host, `PURGE BINARY LOGS TO '${file}'; SHOW BINARY LOGS`)).split('\t')[0];
    await expect.poll(oldest, patiently).toBe(file);
    // Only the archive's run can start a backup now.
    await host.run(['systemctl', 'stop', 'hostkeel-backup.timer']);
  }
  // A replica's timer may have archived the same row from its own log.
  const lost = (await archived()).filter((folder) => !before.includes(folder));
  await archiveRow(5);
  await primary.run(['rm', '-r', ...lost]);
  await walk();
  await expect.poll(backups, patiently).toHaveLength(2);
}, 600_000);
