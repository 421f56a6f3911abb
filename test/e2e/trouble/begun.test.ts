/**
 * All hosts are lost, and a new group begins with what their timers had stored: the newest backup, and the binary logs behind it. That
 * cluster is rewound. Then one of its hosts is replaced, and the new one begins with the newest backup, too.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { agentYaml, type Cluster, hurried, prepareHost } from '../../../lab/cluster/cluster.ts';
import { debian13Image } from '../../../lab/cluster/images.ts';
import { agent, sql, until, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { allowOwn } from '../../../lab/cluster/policy.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf, settledCluster, untilStreamed } from '../../../lab/cluster/standing.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';

const target = '/srv/backups';
const options = `{ backup: { target: ${target}, every: 24h, logs: 1m, begin: latest } }`;
const yaml = hurried(
  agentYaml.replace('profile: mysql\n', `profile: mysql\n    options: ${options}\n`),
  'discovery: 5s',
);

let cluster: Cluster;
const disk = sharedDisk(target);

beforeAll(async () => {
  cluster = await settledCluster({
    name: 'begun',
    image: await debian13Image(),
    yamlAtBoot: yaml,
    prepare: disk.mountOn,
  });
}, 900_000);

afterAll(async () => {
  await disk.remove();
  await cluster?.down();
}, 120_000);

const stored = async (host: Host): Promise<BackupReport> =>
  JSON.parse((await agent(host, 'backup', 'list', '--format', 'json')).stdout) as BackupReport;

/** As their timers do, each at a time of its own. */
const look = async (hosts: readonly Host[], unit: string): Promise<void> => {
  for (const host of hosts) await host.exec(['systemctl', 'start', unit]);
};

/** Writes these rows, and answers their position once it is stored. */
const untilStored = async (writer: Host, rows: string, between: () => Promise<void>): Promise<string> => {
  const position = await sql(
    writer,
    `USE shop; INSERT INTO orders SELECT seq FROM ${rows}; SELECT @@gtid_binlog_pos`,
  );
  await until(
    'the binary logs are stored',
    async () => {
      await between();
      return (await stored(writer)).until?.position === position;
    },
    async () => JSON.stringify(await stored(writer)),
    240_000,
  );
  return position;
};

const lose = async ({ bed, aws, hosts }: Cluster): Promise<void> => {
  await Promise.all(hosts.map((host) => host.pullPlug()));
  for (const { instanceId = '' } of hosts) await aws.world.terminate(instanceId);
  await disk.unmount();
  for (const { name } of hosts) await bed.removeHost(name);
};

const anew = 'orders-anew';

const prepare = async (
  { bed, aws }: Cluster,
  name: string,
  { id, address }: { readonly id: string; readonly address: string },
): Promise<Host> => {
  const host = await bed.addHost({ name, address, instanceId: id });
  await prepareHost(host, aws, yaml);
  await disk.mountOn(host, aws);
  return host;
};

const launchAnew = async (all: Cluster): Promise<readonly Host[]> => {
  const addresses = ['10.77.0.21', '10.77.0.22', '10.77.0.23'];
  const group = await all.aws.world.createGroup({
    name: anew,
    instances: addresses.map((address) => ({ address })),
  });
  const hosts: Host[] = [];
  for (const [i, instance] of group.instances.entries())
    hosts.push(await prepare(all, `anew-${i + 1}`, instance));
  await allowOwn(all.aws, hosts, [anew]);
  await Promise.all(hosts.map((host) => host.boot('started')));
  return hosts;
};

const uptime = "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'uptime'";

let present: readonly Host[] = [];

it('brings back every row up to the last stored binary log, on all hosts of the new group', async () => {
  const writer = await primaryHostOf(cluster.hosts);
  await sql(writer, 'CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY)');
  await sql(writer, 'USE shop; INSERT INTO orders SELECT seq FROM seq_1_to_1000');
  await until(
    'a host has made the first backup',
    async () => {
      await look(cluster.hosts, 'hostkeel-backup');
      return (await stored(writer)).backups.some(({ problem }) => problem === undefined);
    },
    async () => JSON.stringify(await stored(writer)),
    240_000,
  );
  // By the timers alone, which have been counting since the boot. A run by hand would make them start over, so that comes second.
  await untilStored(writer, 'seq_1001_to_1500', () => sleep(2_000));
  const position = await untilStored(writer, 'seq_1501_to_2000', () => look(cluster.hosts, 'hostkeel-logs'));
  await lose(cluster);

  const hosts = await launchAnew(cluster);
  present = hosts;
  // Restored, replayed, and copied twice.
  await untilConverged(hosts, 400_000);
  for (const host of hosts)
    expect(await sql(host, 'SELECT COUNT(*), MAX(id) FROM shop.orders')).toBe('2000\t2000');
  await untilStreamed(hosts, 'after all was lost');
  const [first] = hosts;
  const told = first && (await agent(first, 'failovers')).stdout;
  expect(told).toMatch(new RegExp(`and its binary logs, up to ${position} of `));
  await cluster.aws.assertNoUnknownActions();
}, 900_000);

/** The start of the next second, as a person types it. What was written is before it. */
const nextSecond = async (): Promise<string> => {
  await sleep(1_050 - (Date.now() % 1_000));
  return new Date().toISOString().slice(0, 19);
};

const rewind = (host: Host, ...args: readonly string[]) =>
  host.exec(['agent', 'rewind', ...args], { timeoutMs: 400_000 });

const untilRows = async (hosts: readonly Host[], rows: string): Promise<void> => {
  await untilConverged(hosts, 300_000);
  await untilStreamed(hosts, `after a rewind to ${rows}`);
  for (const host of hosts) expect(await sql(host, 'SELECT COUNT(*) FROM shop.orders')).toBe(rows);
};

let beforeRewind = '';

it('rewinds the live cluster to before a mistake, though its agents are killed on the way', async () => {
  const writer = await primaryHostOf(present);
  const [other = writer] = present.filter((host) => host !== writer);
  await until(
    'a replica has made a backup',
    async () => (await agent(other, 'backup', 'now')).code === 0,
    async () => (await agent(other, 'backup', 'now')).stderr,
  );
  const moment = await nextSecond().then(nextSecond);
  await sql(writer, 'DELETE FROM shop.orders WHERE id > 10; DELETE FROM shop.orders WHERE id > 5');
  beforeRewind = await nextSecond();
  await sql(writer, 'DELETE FROM shop.orders');
  expect(await rewind(writer, '--to', moment)).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('given up: 3 transactions'),
  });
  const ordered = rewind(writer, '--to', moment, '--yes', '--timeout', '6m');
  const killed = present.map(async (host) => {
    const kept = async (): Promise<boolean> =>
      (await host.exec(['sh', '-c', 'ls -d /var/lib/mysql/lost+found/hostkeel-*'])).code === 0;
    await until(`${host.name} has begun to put its data aside`, kept, async () => '', 120_000, 200);
    await host.exec(['systemctl', 'kill', '--kill-whom=main', '--signal=KILL', 'hostkeel']);
  });
  const [{ code, stdout, stderr }] = await Promise.all([ordered, ...killed]);
  expect(code, stdout + stderr).toBe(0);
  await untilRows(present, '2000');
  for (const host of present)
    await host.run(['sh', '-c', 'ls /var/lib/mysql/lost+found/hostkeel-*/shop/orders.ibd']);
  await untilAnswered(writer, ['status'], 0, 'would be survived.');
}, 900_000);

it('undoes a rewind by another, and begins again in the same group when all hosts are lost', async () => {
  const [first] = present;
  if (first === undefined) throw new Error('three hosts are needed');
  const undone = await rewind(first, '--to', beforeRewind, '--yes', '--timeout', '6m');
  expect(undone.code, undone.stdout + undone.stderr).toBe(0);
  await untilRows(present, '5');
  await untilStored(await primaryHostOf(present), 'seq_6_to_2000', () => look(present, 'hostkeel-logs'));
  // Agents that have lost their state find both rewinds in the record, and must not repeat them.
  for (const host of present)
    await host.run(['sh', '-ec', 'systemctl stop hostkeel; rm /var/lib/hostkeel/state.json*']);
  for (const host of present) await host.run(['systemctl', 'start', '--no-block', 'hostkeel']);
  await untilAnswered(first, ['status'], 0, 'takes the writes', 200_000);
  await untilRows(present, '2000');
  await lose({ ...cluster, hosts: present });
  const hosts: Host[] = [];
  for (const n of [1, 2, 3]) {
    const address = `10.77.0.3${n}`;
    hosts.push(
      await prepare(cluster, `again-${n}`, {
        ...(await cluster.aws.world.addInstance(anew, { address })),
        address,
      }),
    );
  }
  present = hosts;
  await Promise.all(hosts.map((host) => host.boot('started')));
  for (const host of hosts) await untilAnswered(host, ['status'], 1, 'agent rewind --to latest', 200_000);
  const begun = await rewind(hosts[0] ?? first, '--to', 'latest', '--yes', '--timeout', '6m');
  expect(begun.code, begun.stdout + begun.stderr).toBe(0);
  await untilRows(hosts, '2000');
}, 1_200_000);

it('replaces a host by one that begins with the newest backup, and asks no other server for a copy', async () => {
  const writer = await primaryHostOf(present);
  const [lost, replica] = present.filter((host) => host !== writer);
  if (lost === undefined || replica === undefined) throw new Error('three hosts are needed');
  const made = async (): Promise<string | undefined> => {
    const { backups, incarnation } = await stored(writer);
    return backups.findLast((one) => one.incarnation === incarnation && one.problem === undefined)?.id;
  };
  await until(
    'a host has made a backup of the new cluster',
    async () => {
      await look(present, 'hostkeel-backup');
      return (await made()) !== undefined;
    },
    async () => JSON.stringify(await stored(writer)),
    240_000,
  );
  await until(
    'its agent has watched it for longer than two clocks may differ',
    async () => Number(await sql(writer, uptime)) > 90,
    () => sql(writer, uptime),
    120_000,
  );
  // Only one that is begun after that counts. A timer may have made the first one before, and may be looking just now.
  await until(
    'a replica has made another',
    async () => (await agent(replica, 'backup', 'now')).code === 0,
    async () => (await agent(replica, 'backup', 'now')).stderr,
  );
  await sql(writer, 'USE shop; INSERT INTO orders SELECT seq FROM seq_2001_to_3000');
  await lost.pullPlug();
  await cluster.aws.world.terminate(lost.instanceId ?? '');
  const address = '10.77.0.24';
  const { id } = await cluster.aws.world.addInstance(anew, { address });
  const joiner = await prepare(cluster, 'anew-4', { id, address });
  await joiner.boot('started');
  const now = [...present.filter((host) => host !== lost), joiner];
  await untilConverged(now, 300_000);
  expect(await sql(joiner, 'SELECT COUNT(*), MAX(id) FROM shop.orders')).toBe('3000\t3000');
  await untilStreamed(now, 'after a host was replaced');
  expect(await joiner.journal('hostkeel.service')).toContain(
    `the copy from backup ${await made()} is complete`,
  );
  for (const host of now)
    expect(await host.journal('hostkeel.service')).not.toContain(`copy of this host's data to ${address}`);
  await cluster.aws.assertNoUnknownActions();
}, 900_000);
