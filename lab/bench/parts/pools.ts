/** What applications with real connection pools see of switchovers, behind a router on their own host. */
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { addApplication } from '../../../test/support/router/application.ts';
import { type Host, step } from '../../bed/index.ts';
import { numbersOn, welcome } from '../../client/ledger.ts';
import { onceAllowed, switchover } from '../../client/moved.ts';
import {
  agentYaml,
  type Cluster,
  type ClusterOptions,
  formedCluster,
  withoutOrchestrator,
} from '../../cluster/cluster.ts';
import { sql, until, untilConverged } from '../../cluster/look.ts';
import { primaryHostOf } from '../../cluster/standing.ts';
import { driverOf } from '../../database/index.ts';
import { hasOrchestrator } from '../orchestrator-alone.ts';
import type { Options, Part, Result } from '../part.ts';
import {
  applicationImage,
  applications,
  pace,
  type Running,
  startApplication,
  versionsOn,
} from '../pools/clients.ts';
import { faultsOf, poolsTable } from '../pools/judge.ts';
import { reportFile } from '../report.ts';

interface Kind {
  readonly title: string;
  readonly cluster: Omit<ClusterOptions, 'name'>;
  readonly hasArbiter?: true;
}

const byAgents = withoutOrchestrator(agentYaml);

const kinds: Readonly<Record<string, Kind>> = {
  mariadb: { title: 'Pools on MariaDB, `failover: agents`', cluster: { yamlAtBoot: byAgents } },
  mysql: { title: 'Pools on MySQL, `failover: agents`', cluster: { server: 'mysql', yaml: byAgents } },
  postgresql: { title: 'Pools on PostgreSQL', cluster: { server: 'postgresql' } },
  orchestrator: { title: 'Pools on MariaDB with Orchestrator', cluster: {}, hasArbiter: true },
};

/** So that a switchover meets pools that are at work, not at recovering from the last. */
const untilServed = (pools: readonly Running[]): Promise<void> => {
  const from = pools.map(({ requests }) => requests.length);
  const served = () =>
    pools.map(({ requests }, i) => requests.slice(from[i]).filter(({ code }) => code === undefined).length);
  return until(
    'each pool has 30 more requests acknowledged',
    async () => served().every((count) => count >= 30),
    async () => pools.map(({ name, complaints }) => `${name}: ${complaints()}`).join('\n'),
    60_000,
  );
};

/** The primary goes round the hosts. The command runs on each of the three in turn: on the old primary, the new one and the third. */
const moveOn = async ({ hosts }: Cluster, turn: number): Promise<void> => {
  await untilConverged(hosts);
  const from = hosts.indexOf(await primaryHostOf(hosts));
  const [to, on] = [1, turn].map((ahead) => hosts[(from + ahead) % hosts.length]) as [Host, Host];
  const { code, stdout, stderr } = await onceAllowed(() => switchover(on, to, '--yes'));
  if (code !== 0 || (await primaryHostOf(hosts)) !== to)
    throw new Error(`the switchover to ${to.name} failed with ${code}: ${stdout}${stderr}`);
};

const measureOn = async (
  name: string,
  { title, cluster: options, hasArbiter }: Kind,
  { switchovers, minutes }: Options,
): Promise<string> => {
  const end = Date.now() + minutes * 60_000;
  const image = await step('an image with the pools', applicationImage);
  const cluster = await step('a cluster of three', () =>
    formedCluster({ name: `pools-${name}`, ...options }),
  );
  try {
    const { hosts } = cluster;
    const driver = driverOf(hosts[0] as Host);
    await untilConverged(hosts);
    await welcome(hosts, driver, 'plain');
    const shop = await step("the applications' host", () => addApplication(cluster, image));
    const pools = await Promise.all(applications.map((one) => startApplication(shop, one, driver.name)));
    await untilServed(pools);
    let turn = 0;
    do {
      turn += 1;
      await step(`switchover ${turn} of ${switchovers}`, () => moveOn(cluster, turn));
      await untilServed(pools);
    } while (turn < switchovers && Date.now() < end);
    await Promise.all(pools.map(({ stop }) => stop()));
    const primary = await primaryHostOf(hosts);
    const stored = await numbersOn(primary);
    for (const { name, requests } of pools)
      for (const [fault, found] of Object.entries(faultsOf(requests, stored)))
        if (found.length > 0) {
          console.error(`${name}: ${fault}: ${JSON.stringify(found.slice(0, 10))}`);
          process.exitCode = 1;
        }
    const [version] = /[\d.]+/.exec(await sql(primary, 'SELECT version()')) ?? [];
    const arbiter = hasArbiter && !hasOrchestrator() ? " and Orchestrator's stand-in" : '';
    const when = `${new Date().toISOString().slice(0, 10)}, load ${loadavg()[1]?.toFixed(1)}`;
    const line = `Switchovers: ${turn} (${when}). Server ${version}${arbiter}; ${await versionsOn(shop)}.`;
    return `### ${title}\n\n${line}\n\n${poolsTable(pools, stored)}`;
  } finally {
    await cluster.down();
  }
};

/** What an earlier run has written of this cluster. */
const keptOf = ({ title }: Kind): string | undefined =>
  readFileSync(reportFile, 'utf8')
    .split(/\n+(?=### |<!-- )/)
    .find((text) => text.startsWith(`### ${title}\n`));

const measure = async (options: Options): Promise<readonly Result[]> => {
  const { clusters } = options;
  const names = Object.keys(kinds);
  const stranger = clusters.find((name) => !names.includes(name));
  if (stranger !== undefined) throw new Error(`--cluster ${stranger}: not one of ${names.join(', ')}`);
  const fresh = new Map<Kind, string>();
  for (const [name, kind] of Object.entries(kinds))
    if (clusters.length === 0 || clusters.includes(name))
      fresh.set(kind, await measureOn(name, kind, options));
  return Object.values(kinds)
    .flatMap((kind) => fresh.get(kind) ?? keptOf(kind) ?? [])
    .map((text) => ({ text, budgets: [] }));
};

export const pools: Part = {
  name: 'pools',
  title: 'Connection pools in a switchover',
  about: `\`npm run bench -- pools [--cluster ${Object.keys(kinds).join('|')}] [--switchovers N] [--minutes N]\`: HikariCP and SQLAlchemy run at once, with their defaults, on a Debian 13 host that has a router. Each gets ${1_000 / pace.everyMs} requests a second, and repeats none. Half are an insert with autocommit, half a transaction that stays open for ${pace.workMs} ms.

Any exception fails a request, also one at the release of its connection. The rows on the last primary say what was committed. Read-only is error 1290, 1836 or 25006. The other codes are those of a lost connection. The command fails unless the three columns of faults are 0.`,
  here: measure,
};
