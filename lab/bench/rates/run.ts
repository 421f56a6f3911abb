/** One cluster copies, backs up and restores its data: first without rows, and then with them. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensurePackages } from '../../apt.ts';
import { createBackupDisk, mountBackupDisk, withBackupsByHand } from '../../bed/backup-disk.ts';
import { processesOfUnit } from '../../bed/cgroup.ts';
import { type Host, step } from '../../bed/index.ts';
import { must } from '../../bed/run.ts';
import { mountWithoutBarriers } from '../../bed/volume.ts';
import {
  agentYaml,
  type Cluster,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
  secretName,
  secrets,
  showAwsToAllUnits,
  withoutOrchestrator,
} from '../../cluster/cluster.ts';
import { dataPathOf } from '../../cluster/data-disks.ts';
import { untilAnswered } from '../../cluster/look.ts';
import { primaryHostOf, untilStreamed, write } from '../../cluster/standing.ts';
import { agents } from '../postgresql/manager.ts';
import { memoryMb, sized } from '../size/contenders.ts';
import { gp3 } from '../size/results.ts';
import { batchRows, type Database, spare } from './databases.ts';
import { metered } from './meter.ts';
import { type Pass, type Rates, type Run, readerOf } from './results.ts';

export const tables = 4;
/** On the disk, about. */
const rowBytes = 2_048;
/** The replicas are waited for after so many batches, so that the primary keeps few logs for them. */
const aheadBatches = 32;
const patienceMs = 3_600_000;
const patiently = { timeoutMs: patienceMs };
const lookMs = 10;

interface Stage {
  readonly cluster: Cluster;
  readonly database: Database;
  /** The replica that takes the copies and restores. */
  readonly recipient: Host;
  /** The other one. */
  readonly replica: Host;
  /** Of the disks that are limited. */
  readonly paths: readonly string[];
}

const yamlOf = ({ name }: Database): string =>
  name === 'postgresql'
    ? withBackupsByHand(postgresqlYaml)
    : withBackupsByHand(withoutOrchestrator(agentYaml)).replace('backup: { ', `$&scratch: ${spare}, `);

const form = async (cluster: Cluster, { name, title, setup }: Database, gigabytes: number) => {
  const { bed, aws, hosts } = cluster;
  const isPostgresql = name === 'postgresql';
  const key = { 'backup-encryption': 'the-key-of-the-bench-4f1c9a7d2e8b6035' };
  if (isPostgresql) await aws.world.putSecret(postgresqlSecretName, { ...postgresqlSecrets, ...key });
  else await aws.world.putSecret(secretName, { ...secrets, ...key });
  createBackupDisk(bed);
  for (const host of hosts) {
    if (!isPostgresql) await host.writeFile('/etc/hostkeel/conf.d/10-small.yaml', sized);
    for (const path of [dataPathOf(host), spare])
      await host.attachDisk(path, Math.ceil(4_000 * gigabytes + 4_096));
    await must(['chmod', '1777', join(host.root, spare)]);
    await mountBackupDisk(bed, host);
    await showAwsToAllUnits(host, aws);
  }
  await bed.bootAll();
  await step(`${title}: a cluster of three`, () => agents.untilReady(cluster));
  // PostgreSQL makes a first backup by itself.
  if (isPostgresql) await untilAnswered(await primaryHostOf(hosts), ['backup', 'list'], 0, 'full');
  const columns = 'id INT PRIMARY KEY, k INT NOT NULL, c CHAR(120), pad CHAR(60), note VARCHAR(1600)';
  const creating = Array.from({ length: tables }, (_, n) => [
    `CREATE TABLE bench.sbtest${n} (${columns})`,
    `CREATE INDEX k_${n} ON bench.sbtest${n} (k)`,
  ]);
  await write(hosts, ...setup, 'CREATE SCHEMA bench', ...creating.flat());
};

const fill = async ({ cluster: { hosts }, database }: Stage, gigabytes: number): Promise<void> => {
  const texts = [120, 60, 1_600].map(database.digits).join(', ');
  for (let batch = 0; batch * batchRows * rowBytes < gigabytes * 1e9; batch += 1) {
    const id = `${batch * batchRows} + n`;
    const rows = `SELECT ${id}, ${id}, ${texts} FROM ${database.numbers} ORDER BY n`;
    await write(hosts, `INSERT INTO bench.sbtest${batch % tables} ${rows}`);
    if (batch % aheadBatches === aheadBatches - 1) await untilStreamed(hosts, `batch ${batch}`, patienceMs);
  }
};

const settle = async ({ cluster: { hosts }, database }: Stage): Promise<void> => {
  const primary = await primaryHostOf(hosts);
  await untilStreamed(hosts, `filled ${Date.now()}`, patienceMs);
  await database.settle(primary, true);
  await untilStreamed(hosts, `settled ${Date.now()}`, patienceMs);
  await Promise.all(hosts.filter((host) => host !== primary).map((host) => database.settle(host, false)));
};

/** Leaves no file of the hosts' disks in their memory, and no write of an earlier job on its way. */
const chill = async ({ cluster: { bed }, paths }: Stage): Promise<void> => {
  const evict = `sync -f "$@"; find "$@" -type f -size +1M -exec dd if={} iflag=nocache count=0 status=none ';' || true`;
  await Promise.all(bed.hosts.map((host) => host.run(['sh', '-c', evict, 'sh', ...paths], patiently)));
  await must(['sync', '-f', bed.directory], patiently);
};

const soonAfter = async (what: string, isSo: () => boolean, failed: Promise<unknown>): Promise<void> => {
  let failure: { readonly error: unknown } | undefined;
  failed.catch((error: unknown) => {
    failure = { error };
  });
  for (const end = Date.now() + patienceMs; !isSo(); await sleep(lookMs)) {
    if (failure !== undefined) throw failure.error;
    if (Date.now() > end) throw new Error(`not within an hour: ${what}`);
  }
};

/** From the moment when the data begins to arrive until the recipient's unit has ended. */
const copy = async (stage: Stage): Promise<Run> => {
  const { cluster, database, recipient, paths } = stage;
  await chill(stage);
  const runs = (): boolean => processesOfUnit(cluster.bed.name, recipient.name, database.copyUnit).length > 0;
  const hasBegun = (): boolean => runs() && existsSync(join(recipient.root, database.copyMark));
  const { repository } = database;
  if (repository !== undefined) await recipient.run(['mount', '-t', 'tmpfs', 'none', repository]);
  const command = recipient.run(agents.copyCommand(recipient), patiently);
  const ended = command.then((said) => Promise.reject(new Error(`no copy was seen: ${said}`)));
  await soonAfter('the copy begins', hasBegun, ended);
  const run = await metered(cluster.bed, paths, () => soonAfter('the copy ends', () => !runs(), command));
  if (repository !== undefined) await recipient.run(['umount', '--lazy', repository]);
  await command;
  await untilStreamed(cluster.hosts, `copied ${Date.now()}`, patienceMs);
  await agents.untilReady(cluster);
  return run;
};

const into = `${spare}/data`;

/** Until its files are on the recipient's spare disk. They are removed afterwards. */
const ontoSpare = async (stage: Stage, job: () => Promise<unknown>): Promise<Run> => {
  const { cluster, recipient, paths } = stage;
  await chill(stage);
  const run = await metered(cluster.bed, paths, async () => {
    await job();
    await recipient.run(['sync', '-f', spare], patiently);
  });
  await recipient.run(['rm', '-r', into], patiently);
  return run;
};

const backUp = async (stage: Stage): Promise<Run> => {
  const { cluster, replica, paths } = stage;
  await chill(stage);
  return metered(cluster.bed, paths, () => replica.run(['agent', 'backup', 'now'], patiently));
};

const measurePass = async (stage: Stage, title: string, rounds: number): Promise<Pass> => {
  const { cluster, database, recipient, replica, paths } = stage;
  const timed = (what: string, job: () => Promise<Run>): Promise<Run> =>
    step(`${title}: ${what}`, job).then((run) => {
      console.error(`${title}: ${what} has taken ${run.seconds.toFixed(1)} s`);
      return run;
    });
  await settle(stage);
  const bytes = await database.tableBytes(replica);
  const disks = cluster.hosts.flatMap((host) => paths.map((path) => host.disk(path)));
  await chill(stage);
  for (const disk of disks) await disk.slow(gp3.bytesPerSecond, gp3.iops);
  const restore = () => recipient.run(['agent', 'restore', '--into', into], patiently);
  const limited = {
    copy: await timed('a copy', () => copy(stage)),
    backup: await timed('a backup', () => backUp(stage)),
    restore: await timed('a restore', () => ontoSpare(stage, restore)),
  };
  for (const disk of disks) await disk.mend();
  const donor = cluster.bed.host(readerOf(limited.copy, recipient.name));
  const byAgent: number[] = [];
  const byHand: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const tool = await database.byHand({ bed: cluster.bed, donor, recipient, into });
    byHand.push((await timed('a copy by hand', () => ontoSpare(stage, tool))).seconds);
    byAgent.push((await timed('a copy without a limit', () => copy(stage))).seconds);
  }
  return { bytes, limited, donor: donor.name, recipient: recipient.name, byAgent, byHand };
};

const measureIn = async (cluster: Cluster, database: Database, gigabytes: number, rounds: number) => {
  const { title } = database;
  await form(cluster, database, gigabytes);
  const primary = await primaryHostOf(cluster.hosts);
  const [recipient, replica] = cluster.hosts.filter((host) => host !== primary) as [Host, Host];
  const stage = { cluster, database, recipient, replica, paths: [dataPathOf(primary), spare] };
  const empty = await measurePass(stage, `${title}, no data`, rounds);
  await step(`${title}: filling`, () => fill(stage, gigabytes));
  return { empty, filled: await measurePass(stage, `${title}, ${gigabytes} GB`, rounds) };
};

/** `rounds`: of the copies without a limit. */
export const measureRates = async (database: Database, gigabytes: number, rounds: number): Promise<Rates> => {
  await ensurePackages(['socat']);
  // Otherwise each sync would wait for the machine's one disk, and for the other hosts' writes to it.
  const withBarriers = mountWithoutBarriers();
  try {
    const name = `rates-${database.name}-${process.pid}`;
    const cluster = await layCluster({ name, memoryMb, server: database.name, yaml: yamlOf(database) });
    return await measureIn(cluster, database, gigabytes, rounds).finally(cluster.down);
  } finally {
    withBarriers();
  }
};
