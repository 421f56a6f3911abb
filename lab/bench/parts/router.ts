/** What a router adds to the time without commits, and to a query. */
import { setTimeout as sleep } from 'node:timers/promises';
import { addApplication } from '../../../test/support/router/application.ts';
import { type Host, step } from '../../bed/index.ts';
import { faultsIn } from '../../client/books.ts';
import { accounts, closeBooks, openLedger, password } from '../../client/ledger.ts';
import { outageOf } from '../../client/pauses.ts';
import { isAcknowledged, type Row } from '../../client/row.ts';
import { agentYaml, type Cluster, formedCluster, withoutOrchestrator } from '../../cluster/cluster.ts';
import { until, untilAnswered } from '../../cluster/look.ts';
import { primaryHostOf } from '../../cluster/standing.ts';
import { median } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';
import { tableOf } from '../table.ts';
import { type Move, moves, restMs, untilReady } from './gaps.ts';

/** When the longest time without a commit ended, ms of the wall clock. */
const resumedAt = (rows: readonly Row[]): number => {
  const times = rows.filter(isAcknowledged).map(({ at }) => at);
  const gap = outageOf(rows);
  return times.find((at, i) => at - (times[i - 1] ?? at) === gap) ?? Number.NaN;
};

/** Both kinds of client see the same move. Times in s. */
const compare = async (cluster: Cluster, router: Host, move: Move) => {
  const direct = await openLedger(cluster, { idle: false, asksServers: true });
  const routed = await openLedger(cluster, { idle: false, router });
  await sleep(restMs);
  await move.begin(cluster, direct.writer);
  const after = Date.now() + 500;
  const isBack = async () =>
    [direct, routed].every(({ rows }) => rows().some((row) => isAcknowledged(row) && row.at > after));
  await until('both kinds of client commit', isBack, async () => move.name);
  const [own, through] = await Promise.all([direct.stop(), routed.stop()]);
  await move.end?.(cluster, direct.writer);
  await untilAnswered(direct.writer, ['status'], 0, '2 of 2 replicas stream');
  await untilReady(cluster, true);
  const faults = faultsIn(await closeBooks(through, await primaryHostOf(cluster.hosts), []), 'lossless');
  if (faults.length > 0) throw new Error(faults.join('; '));
  return {
    direct: outageOf(own.rows) / 1_000,
    routed: outageOf(through.rows) / 1_000,
    later: (resumedAt(through.rows) - resumedAt(own.rows)) / 1_000,
    failed: through.rows.filter(({ outcome }) => outcome === 'unsent').length,
  };
};

const works = [
  { name: '`SELECT 1`', line: 'SELECT 1;', count: 20_000 },
  { name: 'a new connection', line: 'connect;', count: 2_000 },
];

/** µs for each, by the server's own client. */
const latencyOf = async (
  on: Host,
  host: string,
  port: number,
  { line, count }: (typeof works)[number],
): Promise<number> => {
  const client = `mariadb -u${accounts.plain.user} -p${password} -h${host} -P${port}`;
  const script = `began=$(date +%s%N); yes '${line}' | head -n ${count} | ${client} >/dev/null && echo $(($(date +%s%N) - began))`;
  return Number(await on.run(['sh', '-c', script])) / 1_000 / count;
};

const latencies = async (cluster: Cluster, router: Host): Promise<Result> => {
  const { address } = await primaryHostOf(cluster.hosts);
  const rows: string[][] = [];
  for (const work of works) {
    const direct: number[] = [];
    const routed: number[] = [];
    for (let round = 0; round < 5; round++) {
      direct.push(await latencyOf(router, address, 3306, work));
      routed.push(await latencyOf(router, '127.0.0.1', 6446, work));
    }
    rows.push([work.name, ...[direct, routed].map((times) => median(times).toFixed(0))]);
  }
  return {
    text: tableOf(['µs, one client, median of 5 rounds', 'at the server', 'through the router'], rows),
    budgets: [],
  };
};

const measure = async ({ failovers }: Options): Promise<readonly Result[]> => {
  const yamlAtBoot = withoutOrchestrator(agentYaml);
  const cluster = await step('a cluster of three', () => formedCluster({ name: 'router', yamlAtBoot }));
  try {
    await untilReady(cluster, true);
    const router = await addApplication(cluster);
    const found = moves.map((move) => ({ move, runs: [] as Awaited<ReturnType<typeof compare>>[] }));
    for (let run = 1; run <= failovers; run++)
      for (const { move, runs } of found)
        runs.push(await step(`${move.name}, ${run} of ${failovers}`, () => compare(cluster, router, move)));
    const rows = found.map(({ move, runs }) => [
      move.name,
      ...(['direct', 'routed'] as const).map((key) => median(runs.map((run) => run[key])).toFixed(2)),
      Math.max(...runs.map(({ later }) => later)).toFixed(2),
      String(runs.reduce((sum, { failed }) => sum + failed, 0)),
    ]);
    const head = [
      `s, median of ${failovers} runs`,
      'at the server',
      'through the router',
      'longest delay',
      'failed connections',
    ];
    const budgets = found.map(({ move, runs }) => ({
      what: `${move.name}: the router's delay, the median`,
      measured: median(runs.map(({ later }) => later)),
      allowed: 0.5,
      unit: 's',
    }));
    return [{ text: tableOf(head, rows), budgets }, await latencies(cluster, router)];
  } finally {
    await cluster.down();
  }
};

export const router: Part = {
  name: 'router',
  title: 'Through the router',
  about:
    "The time without commits for two kinds of client at once, without Orchestrator. One kind asks every server for `read_only` all the time; the other knows only a router on a fourth host. The router's delay is the time between their first commits on the new primary.",
  here: measure,
};
