/** Whether replicas keep up with a saturated primary, and what a failover then costs. */

import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensurePackages } from '../../apt.ts';
import { type Host, step } from '../../bed/index.ts';
import { faultsOf, startLoad } from '../../client/load.ts';
import {
  agentYaml,
  type Cluster,
  layCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../cluster/cluster.ts';
import { overviewOf, sql } from '../../cluster/look.ts';
import { primaryHostOf, untilStreamed } from '../../cluster/standing.ts';
import type { Options, Part, Result } from '../part.ts';
import { sysbenchProgram } from '../size/sysbench.ts';
import { tableOf } from '../table.ts';
import { untilReady } from './gaps.ts';

const clients = 32;
const limitSeconds = 10;

const sysbench = async ({ bed }: Cluster, primary: Host): Promise<void> => {
  await ensurePackages(['sysbench']);
  await sql(primary, 'CREATE DATABASE sbtest');
  const { code, stdout } = await bed.execInNamespace([...sysbenchOn(primary), 'prepare']);
  if (code !== 0) throw new Error(stdout);
};

const sysbenchOn = (host: Host): readonly string[] => [
  ...[...sysbenchProgram, 'oltp_write_only', '--mysql-user=root', '--tables=4', '--table-size=100000'],
  `--mysql-socket=/proc/${host.leaderPid()}/root/run/mysqld/mysqld.sock`,
];

const pgbench = ['runuser', '-u', 'postgres', '--', 'pgbench'];

interface Database {
  readonly title: string;
  /** Ends within the database's options. */
  readonly yaml: string;
  fill(cluster: Cluster, primary: Host): Promise<unknown>;
  /** They report their rate each second. */
  startWriters(cluster: Cluster, primary: Host): ChildProcess;
}

const mysqlFamily = (title: string): Database => ({
  title,
  yaml: withoutOrchestrator(agentYaml),
  fill: sysbench,
  startWriters: ({ bed }, primary) =>
    bed.spawnInNamespace([
      ...sysbenchOn(primary),
      `--threads=${clients}`,
      '--time=0',
      '--report-interval=1',
      'run',
    ]),
});

const databases = {
  mariadb: mysqlFamily('MariaDB'),
  mysql: mysqlFamily('MySQL'),
  postgresql: {
    title: 'PostgreSQL',
    yaml: postgresqlYaml,
    fill: (_, primary) => primary.run([...pgbench, '-iq', '-s', '10']),
    startWriters: (_, primary) =>
      primary.spawn([...pgbench, ...`-nN -c ${clients} -T 86400 -P 1`.split(' ')]),
  },
} satisfies Record<string, Database>;

interface Run {
  readonly rate: number;
  /** By the primary's status, s. */
  readonly backlogs: readonly number[];
  readonly gap: number;
}

const saturate = async (cluster: Cluster, database: Database, minutes: number): Promise<Run> => {
  const load = await startLoad(cluster, { idle: false, clients: 1, watchMs: 500 });
  const others = cluster.hosts.filter((host) => host !== load.writer);
  const writers = database.startWriters(cluster, load.writer);
  const backlogs: number[] = [];
  let said = '';
  for (const output of [writers.stdout, writers.stderr])
    output?.on('data', (text) => {
      said += text;
    });
  try {
    for (const end = Date.now() + minutes * 60_000; Date.now() < end;) {
      await sleep(2_000);
      if (writers.exitCode !== null) throw new Error(`the writers have ended: ${said.slice(-1_000)}`);
      const { backlog } = (await overviewOf(load.writer)) ?? {};
      if (backlog !== undefined) backlogs.push(backlog.seconds);
    }
    await load.writer.pullPlug();
  } finally {
    writers.kill('SIGKILL');
  }
  console.error(`backlogs, s: ${backlogs.join(' ')}`);
  await load.untilAcknowledged(Date.now(), others, 900_000);
  const seen = await load.stop(others);
  if (faultsOf(seen).length > 0) throw new Error(faultsOf(seen).join('; '));
  const rates = [...said.matchAll(/(?<=tps: )[\d.]+|[\d.]+(?= tps,)/g)].map(Number);
  return { rate: rates.reduce((a, b) => a + b) / rates.length, backlogs, gap: seen.outageMs / 1_000 };
};

const runOn = async (server: keyof typeof databases, option: string, minutes: number): Promise<Run> => {
  const database: Database = databases[server];
  const yaml = `${database.yaml}      ${option}\n`;
  const cluster = await layCluster({ name: `sat-${server.slice(0, 2)}`, server, yaml, memoryMb: 2_048 });
  try {
    // A host sees the memory of the whole machine.
    for (const host of cluster.hosts)
      await host.writeFile('/etc/hostkeel/conf.d/10-small.yaml', 'host: { memory: 1GiB }\n');
    await cluster.bed.bootAll();
    await untilReady(cluster, true);
    await database.fill(cluster, await primaryHostOf(cluster.hosts));
    await untilStreamed(cluster.hosts, 'filled', 300_000);
    return await step(`${database.title} is saturated`, () => saturate(cluster, database, minutes));
  } finally {
    await cluster.down();
  }
};

const measure = async (server: keyof typeof databases, options: Options): Promise<readonly Result[]> => {
  const minutes = Number.isFinite(options.minutes) ? options.minutes : 5;
  const rows: string[][] = [];
  let most = 0;
  for (const option of ['max_backlog: off', '']) {
    const { rate, backlogs, gap } = await runOn(server, option, minutes);
    most = Math.max(...backlogs);
    const seconds = [most, backlogs.at(-1) ?? Number.NaN, gap].map((one) => one.toFixed(1));
    rows.push([option === '' ? 'defaults' : `\`${option}\``, rate.toFixed(0), ...seconds]);
    if (most <= limitSeconds) break;
  }
  const head = [
    `${minutes} minutes`,
    'transactions a second',
    'largest backlog, s',
    'last backlog, s',
    'gap, s',
  ];
  const budget = {
    what: 'the largest backlog of the last run',
    measured: most,
    allowed: limitSeconds,
    unit: 's',
  };
  return [{ text: tableOf(head, rows), budgets: [budget] }];
};

const method = `\`npm run bench -- saturation\` measures this section and the next two. ${clients} clients write as fast as they can to a new cluster with
\`failover: agents\`: sysbench's \`oltp_write_only\` on 4 × 100,000 rows, or pgbench's \`simple-update\` at scale 10. Then the primary loses its power.
The backlog is what \`agent status\` estimates. The gap is a ledger's, and includes the wait for the lease, as [without load](#time-without-commits).
If the backlog has exceeded ${limitSeconds} s, a second run has a new cluster's default. All hosts share the machine's cores, so a replica applies faster once the primary is off.`;

export const saturation: readonly Part[] = (['mariadb', 'mysql', 'postgresql'] as const).map((server) => ({
  name: `saturation-${server}`,
  title: `A saturated primary: ${databases[server].title}`,
  about: server === 'mariadb' ? method : 'Measured as [MariaDB](#a-saturated-primary-mariadb) is.',
  here: (options) => measure(server, options),
}));
