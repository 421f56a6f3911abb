/** How long clients go without a commit when the primary is lost or moved. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Host, step } from '../../bed/index.ts';
import { faultsOf, startLoad } from '../../client/load.ts';
import {
  agentYaml,
  type Cluster,
  formedCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../cluster/cluster.ts';
import { untilAnswered, untilConverged } from '../../cluster/look.ts';
import { signalServer } from '../../cluster/server.ts';
import { primaryHostOf, untilTopologyIs } from '../../cluster/standing.ts';
import { median } from '../measure.ts';
import { orchestratorName } from '../orchestrator-alone.ts';
import type { Budget, Options, Part, Result } from '../part.ts';
import { spreadCells } from '../spread.ts';
import { tableOf } from '../table.ts';

export interface Move {
  readonly name: string;
  readonly begin: (cluster: Cluster, primary: Host) => Promise<unknown>;
  readonly end?: (cluster: Cluster, primary: Host) => Promise<unknown>;
}

export const moves: readonly Move[] = [
  { name: 'switchover', begin: (_, primary) => primary.run(['agent', 'switchover', '--yes']) },
  { name: 'the server is killed', begin: (_, primary) => signalServer(primary, 'KILL') },
  {
    name: 'the host loses power',
    begin: (_, primary) => primary.pullPlug(),
    end: (_, primary) => primary.boot(),
  },
];

/** Longer than cycles stay urgent after a claim, so that each move finds the agents at rest; ms. */
export const restMs = 5_000;

export const untilReady = async (cluster: Cluster, byAgents: boolean): Promise<void> => {
  await untilConverged(cluster.hosts);
  const primary = await primaryHostOf(cluster.hosts);
  if (!byAgents) await untilTopologyIs(cluster, primary);
  await untilAnswered(primary, ['status'], 0, 'would be survived.');
  await untilAnswered(primary, ['switchover', '--dry-run'], 0, 'move from');
};

/** About what Parameter Store takes, ms. */
const storeMs = { read: 20, write: 60 };

export const slowStore = async ({ aws }: Cluster): Promise<void> => {
  const latency = { service: 'ssm', kind: 'latency', count: 'always' } as const;
  await aws.faults.add({ ...latency, ms: storeMs.read });
  await aws.faults.add({ ...latency, action: 'PutParameter', ms: storeMs.write - storeMs.read });
};

const gapOf = async (cluster: Cluster, move: Move, byAgents: boolean): Promise<number> => {
  const load = await startLoad(cluster, { idle: false, watchMs: 250 });
  await sleep(restMs);
  await move.begin(cluster, load.writer);
  await load.untilAcknowledged(Date.now() + 500, cluster.hosts);
  await move.end?.(cluster, load.writer);
  await untilAnswered(load.writer, ['status'], 0, '2 of 2 replicas stream');
  await untilReady(cluster, byAgents);
  const seen = await load.stop(cluster.hosts);
  if (faultsOf(seen).length > 0) throw new Error(faultsOf(seen).join('; '));
  return seen.outageMs / 1_000;
};

interface Setup {
  readonly name: string;
  readonly options: { readonly server?: 'mysql' | 'postgresql'; readonly yaml: string };
  /** For each of `moves`, s. A killed PostgreSQL is held against Patroni. */
  readonly targets: readonly (number | undefined)[];
}

const withElection = withoutOrchestrator(agentYaml, 'failover: agents');

const setups: readonly Setup[] = [
  {
    name: 'MariaDB',
    options: { yaml: withElection },
    targets: [0.5, 1.2, 4],
  },
  {
    name: 'MariaDB with Orchestrator',
    options: { yaml: agentYaml },
    targets: [0.5, 1.2, 4],
  },
  {
    name: 'MySQL',
    options: { yaml: withElection, server: 'mysql' },
    targets: [0.5, 1.2, 4],
  },
  {
    name: 'PostgreSQL',
    options: { yaml: postgresqlYaml, server: 'postgresql' },
    targets: [1, undefined, 4],
  },
];

/** The gaps of each move, s. */
const gapsOf = async ({ name, options }: Setup, runs: number): Promise<number[][]> => {
  const byAgents = !options.yaml.includes('profile: orchestrator');
  const cluster = await step(name, () => formedCluster({ name: 'gaps', ...options }));
  const gaps = moves.map((): number[] => []);
  try {
    await slowStore(cluster);
    await untilReady(cluster, byAgents);
    for (let run = 1; run <= runs; run += 1)
      for (const [i, move] of moves.entries())
        gaps[i]?.push(await step(`${move.name}, ${run} of ${runs}`, () => gapOf(cluster, move, byAgents)));
    return gaps;
  } finally {
    await cluster.down();
  }
};

const measure = async ({ failovers }: Options): Promise<readonly Result[]> => {
  const rows: string[][] = [];
  const budgets: Budget[] = [];
  for (const setup of setups) {
    const own = await gapsOf(setup, failovers);
    for (const [i, move] of moves.entries()) {
      const what = `${setup.name}, ${move.name}`;
      const allowed = setup.targets[i];
      rows.push([what, ...spreadCells(own[i] ?? [])]);
      if (allowed !== undefined) budgets.push({ what, measured: median(own[i] ?? []), allowed, unit: 's' });
    }
  }
  const table = tableOf(['s', 'least', 'median', 'most'], rows);
  return [{ text: `Runs of each: ${failovers}, with ${orchestratorName()}.\n\n${table}`, budgets }];
};

export const gaps: Part = {
  name: 'gaps',
  title: 'Time without commits',
  about: `The longest time between two acknowledged inserts of three clients, in new clusters with their defaults. Three hosts share one machine. The
emulated role store answers in ${storeMs.read} ms, and takes ${storeMs.write} ms for a write. A killed MariaDB or MySQL is replaced, and a killed PostgreSQL is started again, because it has
little to replay. [A trace](switchover.md#where-the-time-goes) shows where the time goes.`,
  here: measure,
};
