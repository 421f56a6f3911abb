/** Under a load that the replicas cannot apply, status says what a failover would wait for, and `max_backlog` keeps that below its limit. */

import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import type { Host } from '../../../lab/bed/index.ts';
import { sysbenchProgram } from '../../../lab/bench/size/sysbench.ts';
import { describeSeen, faultsOf, startLoad } from '../../../lab/client/load.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  layCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { createHttp } from '../../../src/host/http/node.ts';
import type { Overview } from '../../../src/model/overview.ts';
import { patiently, reconfigure, rolesOf } from '../../support/postgresql/cluster.ts';

const limitSeconds = 10;
const loadSeconds = Number(process.env['HOSTKEEL_LOAD_SECONDS'] ?? 60);

interface Database {
  readonly yaml: string;
  /** The delay of commits in force, µs. */
  readonly delay: string;
  /**
   * Creates the tables, makes the replicas slow, and returns how to start the writers. These offer several times what a replica applies,
   * but no more, or a fast machine would have a backlog of minutes before the option is set. What is held up stays in their queue.
   */
  readonly prepare: (
    cluster: Cluster,
    primary: Host,
    replicas: readonly Host[],
  ) => Promise<() => ChildProcess>;
}

/** `slowApply`: lets a replica's one applier commit about 60 times a second, on any machine. */
const sysbench =
  (slowApply: string): Database['prepare'] =>
  async ({ bed }, primary, replicas) => {
    await ensurePackages(['sysbench']);
    await sql(primary, 'CREATE DATABASE sbtest');
    const socket = `--mysql-socket=/proc/${primary.leaderPid()}/root/run/mysqld/mysqld.sock`;
    const argv = [
      ...sysbenchProgram,
      'oltp_write_only',
      socket,
      '--mysql-user=root',
      '--tables=4',
      '--table-size=50000',
    ];
    expect(await bed.execInNamespace([...argv, 'prepare'])).toMatchObject({ code: 0 });
    for (const replica of replicas) await sql(replica, `SET GLOBAL ${slowApply}`);
    return () =>
      bed.spawnInNamespace([...argv, '--threads=8', '--rate=180', '--time=0', '--report-interval=10', 'run']);
  };

/** A replay is much cheaper than the work of the primary, so it gets the processor for only a moment in each tenth of a second. */
const slowReplay = `pid=$(runuser -u postgres -- psql -XAtc "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'")
trap 'kill -CONT $pid' EXIT; exec 3<> <(:)
while kill -STOP $pid; do read -t 0.1 -u 3; kill -CONT $pid; read -t 0.003 -u 3; done`;

const pgbench: Database['prepare'] = async (_, primary, replicas) => {
  const argv = ['runuser', '-u', 'postgres', '--', 'pgbench'];
  await primary.run([...argv, '-i', '-s', '1']);
  await primary.writeFile(
    '/run/load.sql',
    '\\set first :client_id * 10000 + random(1, 9000)\nUPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid BETWEEN :first AND :first + 199;\n',
  );
  for (const replica of replicas) {
    await replica.writeFile('/run/slow.sh', slowReplay);
    await replica.run(['systemd-run', '--unit=slow', '--nice=-10', 'bash', '/run/slow.sh']);
  }
  return () => primary.spawn([...argv, ...'-n -f /run/load.sql -c 2 -R 300 -T 3600 -P 10'.split(' ')]);
};

const mysqlYaml = (settings: string): string =>
  `${withoutOrchestrator(agentYaml)}      settings: { innodb_buffer_pool_size: 128M, ${settings} }\n`;

const databases = {
  mariadb: {
    yaml: mysqlYaml('slave_parallel_threads: 0'),
    delay: 'SELECT IF(@@binlog_commit_wait_count, @@binlog_commit_wait_usec, 0)',
    prepare: sysbench('binlog_commit_wait_count = 9, binlog_commit_wait_usec = 12000'),
  },
  mysql: {
    yaml: mysqlYaml('replica_parallel_workers: 1'),
    delay: 'SELECT @@binlog_group_commit_sync_delay',
    prepare: sysbench('binlog_group_commit_sync_delay = 12000'),
  },
  postgresql: { yaml: postgresqlYaml, delay: 'SHOW commit_delay', prepare: pgbench },
} satisfies Record<string, Database>;

const http = createHttp();

/** What `agent status` prints first, without a process for each look. */
const overviewOf = async (host: Host): Promise<Overview> => {
  const socket = `/proc/${host.leaderPid()}/root/run/hostkeel/agent.sock`;
  const limits = { signal: new AbortController().signal, deadlineMs: 10_000 };
  return JSON.parse(
    (await http.request({ method: 'GET', url: 'http://agent/overview', socket }, limits)).body,
  );
};

describe.each(['mariadb', 'mysql', 'postgresql'] as const)('a saturated cluster of %s', (server) => {
  const { yaml, delay, prepare }: Database = databases[server];
  let cluster: Cluster;
  let primary = undefined as unknown as Host;
  let replicas = [] as Host[];
  let writers: ChildProcess | undefined;
  const backlog = async () => (await overviewOf(primary)).backlog?.seconds ?? Number.NaN;
  const delayOn = async (host: Host) => Number(await sql(host, delay));
  const often = { ...patiently, interval: 500 };

  beforeAll(async () => {
    cluster = await layCluster({ name: `backlog-${server.slice(0, 2)}`, server, yaml: hurried(yaml) });
    await cluster.bed.bootAll();
    [primary, ...replicas] = await rolesOf(cluster.hosts);
    writers = (await prepare(cluster, primary, replicas))();
    for (const output of [writers.stdout, writers.stderr])
      output?.on('data', (text) => console.log(`${text}`.trim()));
  });
  afterAll(async () => {
    writers?.kill();
    await cluster?.down();
  });

  if (server !== 'postgresql')
    it('is slowed by default', async () => {
      await expect
        .poll(async () => (await overviewOf(primary)).sentence, often)
        .toContain('Writers are being slowed');
      // The delay begins some seconds after such a surge.
      await expect.poll(backlog, often).toBeLessThan(0.7 * limitSeconds);
      for (const end = Date.now() + 10_000; Date.now() < end; await sleep(1_000))
        expect(await backlog()).toBeLessThanOrEqual(limitSeconds);
    });

  it('has a backlog that status names, and slows nobody with `off`', async () => {
    await reconfigure(cluster.hosts, hurried(`${yaml}      max_backlog: off\n`));
    await expect
      .poll(async () => (await overviewOf(primary)).sentence, often)
      .toMatch(/A failover would wait about .* for orders-\d to apply its backlog\.$/);
    expect(await delayOn(primary)).toBe(0);
  });

  it('slows the writers with the option, and says so', async () => {
    await reconfigure(cluster.hosts, hurried(`${yaml}      max_backlog: ${limitSeconds}s\n`));
    await expect
      .poll(async () => (await overviewOf(primary)).sentence, often)
      .toContain('Writers are being slowed');
    await expect.poll(() => delayOn(primary), often).toBeGreaterThan(0);
    await expect.poll(backlog, often).toBeLessThan(0.7 * limitSeconds);
  });

  it(
    'keeps the backlog below the limit',
    async () => {
      const seen: { seconds: number; lag: number; delayMs: number }[] = [];
      for (const end = Date.now() + loadSeconds * 1_000; Date.now() < end; await sleep(1_000)) {
        const { backlog, members, warnings } = await overviewOf(primary);
        const lag = Math.max(...members.map(({ lagSeconds = 0 }) => lagSeconds));
        if (backlog) seen.push({ seconds: backlog.seconds, lag, delayMs: backlog.commitDelayMs });
        expect(JSON.stringify(warnings ?? [])).not.toContain('commit_');
      }
      console.log(`backlog/lag/delay: ${seen.map((one) => Object.values(one).join('/')).join(' ')}`);
      expect([writers?.exitCode, seen.some(({ delayMs }) => delayMs > 0)]).toEqual([null, true]);
      expect.soft(Math.max(...seen.map(({ seconds }) => seconds))).toBeLessThanOrEqual(limitSeconds);
      // The servers' own figure, which is no apply time, but near it while the load is steady.
      expect(Math.max(...seen.slice(20).map(({ lag }) => lag))).toBeLessThanOrEqual(1.5 * limitSeconds);
    },
    (loadSeconds + 60) * 1_000,
  );

  it('fails over without a loss when the agent dies, and its next run removes the delay', async () => {
    const load = await startLoad(cluster, { idle: false, clients: 1, watchMs: 500 });
    const config = '/etc/hostkeel/agent.yaml';
    await expect.poll(() => delayOn(primary), often).toBeGreaterThan(0);
    console.log((await overviewOf(primary)).sentence);
    // It does not start again without its file.
    await primary.run(['sh', '-c', `mv ${config} /root; systemctl kill --kill-who=main -s KILL hostkeel`]);
    await load.untilAcknowledged(Date.now(), replicas);
    for (const replica of replicas) await replica.exec(['systemctl', 'stop', 'slow']);
    const seen = await load.stop(replicas);
    console.log(describeSeen(server, seen), await primary.journal('hostkeel-close.service'));
    expect(faultsOf(seen)).toEqual([]);
    await primary.run(['sh', '-c', `mv /root/agent.yaml ${config}; systemctl start --no-block hostkeel`]);
    await expect.poll(() => delayOn(primary), often).toBe(0);
    await expect
      .poll(async () => (await overviewOf(primary)).backlog, often)
      .toMatchObject({ seconds: 0, commitDelayMs: 0 });
  });
});
