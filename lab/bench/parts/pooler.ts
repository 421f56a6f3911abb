/** The pause of a switchover through the pooler, and the pooler's cost, beside Patroni with a PgBouncer that a script pauses. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Host, step, withAgent, withPackages } from '../../bed/index.ts';
import { type Cluster, layCluster } from '../../cluster/cluster.ts';
import { postgresqlPackages } from '../../cluster/images.ts';
import { addPooler, asShop, poolerYaml, startPgbench, throughPooler } from '../../cluster/pooler.ts';
import { primaryHostOf } from '../../cluster/standing.ts';
import { median } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';
import { agents, bootUnder, type Manager } from '../postgresql/manager.ts';
import { patroniShortest, withPatroni } from '../postgresql/patroni.ts';
import { addPgbouncer, pausedSwitchover, throughPgbouncer } from '../postgresql/paused.ts';
import { replicaOf } from '../postgresql/round.ts';
import { spreadCells } from '../spread.ts';
import { tableOf } from '../table.ts';

interface Contender {
  readonly manager: Manager;
  readonly addClient: (cluster: Cluster) => Promise<Host>;
  /** A second client's host, if the first one's pooler resets its connections. */
  readonly addWithoutReset?: (cluster: Cluster) => Promise<Host>;
  readonly through: string;
  readonly switchover: (primary: Host, to: Host, client: Host) => Promise<unknown>;
}

const own: Contender = {
  manager: agents,
  addClient: addPooler,
  addWithoutReset: (cluster) =>
    addPooler(cluster, undefined, 2, poolerYaml.replace('pooler: { ', 'pooler: { reset: false, ')),
  through: throughPooler,
  switchover: agents.switchover,
};
const byHand: Contender = {
  manager: patroniShortest,
  addClient: addPgbouncer,
  through: throughPgbouncer,
  switchover: pausedSwitchover,
};

const burstReads = 4_000;
const bursts = 3;
const ways = ['direct', 'pooled without reset', 'pooled with reset'] as const;
const reads = [1, 8].flatMap((clients) => ways.map((way) => ({ clients, way })));

const readRate = async (client: Host, to: string, clients: number): Promise<number> => {
  const how = [
    '--no-vacuum',
    '--select-only',
    '--protocol=prepared',
    `--client=${clients}`,
    `--transactions=${burstReads / clients}`,
  ];
  return Number(/^tps = ([\d.]+)/m.exec(await client.run(['pgbench', ...how, to], asShop))?.[1]);
};

const pauseOf = async (cluster: Cluster, { manager, through, switchover }: Contender, client: Host) => {
  const primary = await primaryHostOf(cluster.hosts);
  const pgbench = await startPgbench(client, through);
  await sleep(2_000 + Math.random() * 1_000);
  await switchover(primary, replicaOf(cluster, primary), client);
  await manager.untilReady(cluster);
  const { ends, errors } = await pgbench.stop();
  return { seconds: Math.max(...ends.map((at, i) => at - (ends[i - 1] ?? at))) / 1_000, errors };
};

const measureOne = async (cluster: Cluster, contender: Contender, switchovers: number) => {
  await bootUnder(cluster, contender.manager, [agents, patroniShortest]);
  const client = await contender.addClient(cluster);
  await client.run(['pgbench', '--initialize', contender.through], asShop);
  const other = await contender.addWithoutReset?.(cluster);
  const pooled = (host: Host, clients: number) => readRate(host, contender.through, clients);
  const direct = `host=${(await primaryHostOf(cluster.hosts)).address} user=shop`;
  const rateOf = {
    direct: (clients: number) => readRate(client, direct, clients),
    'pooled without reset': (clients: number) => pooled(other ?? client, clients),
    'pooled with reset': async (clients: number) => other && pooled(client, clients),
  };
  // The pools' connections are opened first.
  for (const way of ways) await rateOf[way](8);
  const rates = reads.map((): (number | undefined)[] => []);
  for (let burst = 0; burst < bursts; burst++)
    for (const [i, { clients, way }] of reads.entries()) rates[i]?.push(await rateOf[way](clients));
  await other?.run(['systemctl', 'stop', 'hostkeel']);
  await other?.pullPlug();
  const rounds = [];
  while (rounds.length < switchovers)
    rounds.push(
      await step(`${contender.manager.name}: switchover`, () => pauseOf(cluster, contender, client)),
    );
  const memoryMiB = Number(await client.run(['ps', '-o', 'rss=', '-C', 'pgbouncer'])) / 1_024;
  await Promise.all([client, ...cluster.hosts].map((host) => host.pullPlug()));
  return {
    rates,
    memoryMiB,
    pauses: rounds.map(({ seconds }) => seconds),
    failed: rounds.filter(({ errors }) => errors !== '').length,
  };
};

const spread = (values: readonly (number | undefined)[], digits: number): string => {
  const [least, middle, most] = spreadCells(values, digits);
  return middle === '–' ? middle : `${middle} (${least} to ${most})`;
};

const measure = async ({ switchovers }: Options): Promise<readonly Result[]> => {
  const proxies = ['haproxy', 'pgbouncer'];
  const packages = await withPackages(
    await withPatroni(await postgresqlPackages()),
    'pgbouncer',
    proxies,
    `systemctl disable ${proxies.join(' ')}`,
  );
  const cluster = await layCluster({
    name: 'pooled',
    server: 'postgresql',
    image: await withAgent(packages),
  });
  try {
    // The agents come last: they leave units that would start beside Patroni.
    const theirs = await measureOne(cluster, byHand, switchovers);
    const ours = await measureOne(cluster, own, switchovers);
    const row = (title: string, cell: (one: typeof ours) => string) => [title, cell(ours), cell(theirs)];
    const table = tableOf(
      ['median (least to most)', agents.name, patroniShortest.name],
      [
        row('pause, s', ({ pauses }) => spread(pauses, 1)),
        row('switchovers with an error', ({ failed }) => `${failed} of ${switchovers}`),
        ...reads.map(({ clients, way }, i) =>
          row(`reads a second, ${way}, clients: ${clients}`, ({ rates }) => spread(rates[i] ?? [], 0)),
        ),
        row("PgBouncer's memory, MiB", ({ memoryMiB }) => memoryMiB.toFixed(0)),
      ],
    );
    const measured = median(ours.pauses) / median(theirs.pauses);
    return [
      { text: table, budgets: [{ what: "the pause against Patroni's", measured, allowed: 1, unit: '×' }] },
    ];
  } finally {
    await cluster.down();
  }
};

export const pooler: Part = {
  name: 'pooler',
  title: 'Through the pooler',
  about: `\`npm run bench -- pooler --switchovers N\`: three Debian 13 hosts run each contender in turn, and a fourth runs PgBouncer and pgbench, with prepared statements.

- **The pause** is the longest time between two commits of four clients, at 20 transactions a second.
- **Patroni** has its shortest timers. A script sends PAUSE, asks its API for the switchover, and sends RELOAD and RESUME as soon as the successor is promoted.
- **Reads** are ${bursts} runs of \`pgbench --select-only\` with ${burstReads} reads each. With hostkeel they pass HAProxy too, and every connection has TLS; with Patroni none has.
- **Reset** is \`pooler.reset\`, which the pause is measured with. Single reads are its worst case, because it costs the same for every transaction.`,
  here: measure,
};
