/** What a commit costs with `durability: lossless`: against `async`, and against the server's own semi-sync. */
import { join } from 'node:path';
import { changeDurability } from '../../../test/support/failover/durability.ts';
import { type Host, step } from '../../bed/index.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { sql, until } from '../../cluster/look.ts';
import { primaryHostOf, untilStreamed, write } from '../../cluster/standing.ts';
import type { Burst, Rate } from '../commits-process.ts';
import { median, pairwise } from '../measure.ts';
import type { Part, Result } from '../part.ts';
import { tableOf } from '../table.ts';

const crowds = [1, 8, 64] as const;
const modes = ['lossless', 'async', 'semi-sync by hand'] as const;
type Mode = (typeof modes)[number];

const rounds = 3;
const burstMs = 2_500;
const account = { user: 'bench', password: 'client-of-the-bench' } as const;

interface Run extends Rate {
  readonly mode: Mode;
  readonly clients: number;
}

const counter = async (host: Host, name: string): Promise<number> =>
  Number((await sql(host, `SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_${name}'`)).split('\t')[1]);

export const createTable = ({ hosts }: Cluster) =>
  write(
    hosts,
    'CREATE DATABASE IF NOT EXISTS bench',
    'CREATE TABLE IF NOT EXISTS bench.commits (n BIGINT AUTO_INCREMENT PRIMARY KEY, v CHAR(100))',
    `CREATE USER IF NOT EXISTS '${account.user}'@'%' IDENTIFIED BY '${account.password}'`,
    `GRANT INSERT ON bench.* TO '${account.user}'@'%'`,
  );

export const emptyTable = async ({ hosts }: Cluster): Promise<void> => {
  await write(hosts, 'TRUNCATE bench.commits');
  await untilStreamed(hosts, `before ${Date.now()}`);
};

export const rateOf = async ({ bed, hosts }: Cluster, clients: number): Promise<Rate> => {
  const plan: Burst = {
    login: { host: (await primaryHostOf(hosts)).address, ...account },
    clients,
    ms: burstMs,
  };
  const argv = [process.execPath, join(import.meta.dirname, '../commits-process.ts'), JSON.stringify(plan)];
  const { code, stdout, stderr } = await bed.execInNamespace(argv);
  if (code !== 0) throw new Error(`the clients ended with ${code}: ${stderr}`);
  return JSON.parse(stdout) as Rate;
};

/** The server's own count has to show that the commits waited, or did not. */
const burst = async (cluster: Cluster, mode: Mode, clients: number): Promise<Run> => {
  const primary = await primaryHostOf(cluster.hosts);
  await emptyTable(cluster);
  const before = await counter(primary, 'yes_tx');
  const rate = await rateOf(cluster, clients);
  const waited = (await counter(primary, 'yes_tx')) - before;
  if (mode === 'async' ? waited > 0 : waited < rate.commits)
    throw new Error(`${mode}: ${waited} of ${rate.commits} commits waited for a replica`);
  return { ...rate, mode, clients };
};

const switchSemiSync = async (hosts: readonly Host[], value: 'ON' | 'OFF'): Promise<void> => {
  const primary = await primaryHostOf(hosts);
  const replicas = hosts.filter((host) => host !== primary);
  const acknowledge = `STOP SLAVE IO_THREAD; SET GLOBAL rpl_semi_sync_slave_enabled = ${value}; START SLAVE IO_THREAD`;
  await sql(primary, 'SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC');
  await sql(primary, `SET GLOBAL rpl_semi_sync_master_enabled = ${value}`);
  for (const replica of replicas) await sql(replica, acknowledge);
  if (value === 'OFF') return;
  const clients = (): Promise<number> => counter(primary, 'clients');
  await until(
    'all replicas acknowledge',
    async () => (await clients()) === replicas.length,
    async () => String(await clients()),
  );
};

/** On an async cluster. Agents that are not paused would undo it. */
const byHand = async <T>({ hosts }: Cluster, measure: () => Promise<T>): Promise<T> => {
  await Promise.all(hosts.map((host) => host.run(['agent', 'pause', '--reason', 'semi-sync by hand'])));
  await switchSemiSync(hosts, 'ON');
  const measured = await measure();
  await switchSemiSync(hosts, 'OFF');
  await Promise.all(hosts.map((host) => host.run(['agent', 'resume'])));
  return measured;
};

/** It begins and ends lossless. */
const round = async (cluster: Cluster): Promise<readonly Run[]> => {
  const bursts = async (mode: Mode): Promise<readonly Run[]> => {
    const runs: Run[] = [];
    for (const clients of crowds) runs.push(await burst(cluster, mode, clients));
    return runs;
  };
  const lossless = await bursts('lossless');
  await changeDurability(cluster, 'async');
  const others = [...(await byHand(cluster, () => bursts('semi-sync by hand'))), ...(await bursts('async'))];
  await changeDurability(cluster, 'lossless');
  return [...lossless, ...others];
};

const resultOf = (runs: readonly Run[]): Result => {
  const of = (mode: Mode, clients: number, what: keyof Rate = 'perSecond'): readonly number[] =>
    runs.filter((run) => run.mode === mode && run.clients === clients).map((run) => run[what]);
  const rows = crowds.flatMap((clients) =>
    modes.map((mode) => [
      mode,
      String(clients),
      median(of(mode, clients)).toFixed(0),
      median(of(mode, clients, 'medianMs')).toFixed(2),
      median(of(mode, clients, 'slowMs')).toFixed(2),
      mode === 'lossless' ? '' : pairwise(of('lossless', clients), of(mode, clients)).toFixed(2),
    ]),
  );
  const head = ['', 'clients', 'commits a second', 'median, ms', '99 % within, ms', 'lossless reaches, ×'];
  const budgets = crowds.map((clients) => ({
    what: `commits a second of semi-sync by hand against lossless, clients: ${clients}`,
    measured: pairwise(of('semi-sync by hand', clients), of('lossless', clients)),
    allowed: 1 / 0.95,
    unit: '×',
  }));
  return { text: tableOf(head, rows), budgets };
};

export const commits: Part = {
  name: 'commits',
  title: 'Commits',
  about:
    `One cluster of three MariaDB hosts changes its durability in turn; medians of ${rounds} rounds of ${burstMs / 1000} s each. Each ` +
    'client inserts one row of 100 bytes after the other. "By hand" is the async cluster with its agents paused and the ' +
    "server's semi-sync switched on, with `AFTER_SYNC` and otherwise its defaults. Hosts and clients share one machine's " +
    'processors and disk, with no network between them: between zones, add their round trip to each commit that waits.',
  grouped: async (cluster) => {
    await createTable(cluster);
    const runs: Run[] = [];
    for (let i = 1; i <= rounds; i += 1)
      runs.push(...(await step(`commits, round ${i} of ${rounds}`, () => round(cluster))));
    return [resultOf(runs)];
  },
};
