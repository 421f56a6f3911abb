/** MySQL with a keyring: a backup of one host restores on the others. */
import { expect, it, onTestFinished } from 'vitest';
import type { Aws } from '../../../lab/aws/index.ts';
import type { Host } from '../../../lab/bed/index.ts';
import {
  agentYaml,
  formedCluster,
  hurried,
  secretName,
  secrets,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilConverged } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { nextSecond } from '../../support/data/backed.ts';

const yaml = withoutOrchestrator(agentYaml);
const withBackups = hurried(
  withoutOrchestrator(agentYaml, 'backup: { target: /srv/backups, every: never, logs: 1m }'),
  'discovery: 5s',
);

it('verifies and rewinds encrypted tables on hosts that never had the key', async () => {
  const disk = sharedDisk('/srv/backups');
  const prepare = async (host: Host, aws: Aws): Promise<void> => {
    await disk.mountOn(host, aws);
    await host.writeFile('/usr/sbin/mysqld.my', '{"components": "file://component_keyring_file"}');
    const config = { path: '/var/lib/mysql-keyring/keys', read_only: false };
    await host.writeFile('/usr/lib/mysql/plugin/component_keyring_file.cnf', JSON.stringify(config));
  };
  const cluster = await formedCluster({
    name: 'keyring',
    server: 'mysql',
    yaml,
    yamlAtBoot: withBackups,
    prepare,
  });
  onTestFinished(async () => {
    await disk.remove();
    await cluster.down();
  }, 120_000);
  const { hosts } = cluster;
  await untilConverged(hosts, 300_000);
  const writer = await primaryHostOf(hosts);
  // The voter with the lowest id restores in a rewind, so the one with the highest makes the backup.
  const [maker = writer] = hosts
    .filter((host) => host !== writer)
    .toSorted((a, b) => String(b.instanceId).localeCompare(String(a.instanceId)));
  const ok = async (host: Host, ...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await host.exec(['agent', ...args], { timeoutMs: 600_000 });
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  };
  const create = (name: string) =>
    sql(
      writer,
      `CREATE TABLE shop.${name} (id INT PRIMARY KEY) ENCRYPTION='Y'; INSERT INTO shop.${name} VALUES (1)`,
    );
  await sql(writer, 'CREATE DATABASE shop');
  await create('early');
  expect((await agent(writer, 'doctor')).stdout).toContain("shop/early is in this host's keyring");
  await cluster.aws.world.putSecret(secretName, {
    ...secrets,
    'backup-encryption': 'S3cret-backup-key-6e0b47d1c8a3f925',
  });
  expect((await agent(writer, 'doctor')).stdout).not.toContain('keyring');
  await ok(maker, 'backup', 'now');
  await create('late');
  const moment = await nextSecond().then(nextSecond);
  await sql(writer, 'DROP DATABASE shop');
  await ok(writer, 'backup', 'logs');
  await ok(writer, 'backup', 'verify', '--logs');
  await ok(writer, 'rewind', '--to', moment, '--yes', '--timeout', '9m');
  const encrypted = "SELECT COUNT(*) FROM information_schema.innodb_tablespaces WHERE encryption = 'Y'";
  for (const host of hosts)
    expect(await sql(host, `SELECT early.id, late.id, (${encrypted}) FROM shop.early, shop.late`)).toBe(
      '1\t1\t2',
    );
}, 1_800_000);
