/** PostgreSQL under the agents against PostgreSQL under Patroni, in turn on the same three hosts. */

import { withAgent } from '../../bed/index.ts';
import { must } from '../../bed/run.ts';
import { type Cluster, layCluster } from '../../cluster/cluster.ts';
import { postgresqlPackages } from '../../cluster/images.ts';
import { median } from '../measure.ts';
import type { Budget, Options, Part, Result } from '../part.ts';
import { agents, bootUnder, type Manager } from '../postgresql/manager.ts';
import { patroniDefaults, patroniShortest, withPatroni } from '../postgresql/patroni.ts';
import { burstSeconds, crowds, events, measureRound, type Round } from '../postgresql/round.ts';
import { spreadCells } from '../spread.ts';
import { tableOf } from '../table.ts';
import { slowStore } from './gaps.ts';

const managers = [agents, patroniDefaults, patroniShortest];

/** The rounds of each of `managers`. */
type Measured = readonly (readonly Round[])[];

/** The hosts are off before and after. */
const roundsOf = async (cluster: Cluster, manager: Manager, count: number): Promise<readonly Round[]> => {
  await bootUnder(cluster, manager, managers);
  const rounds: Round[] = [];
  while (rounds.length < count) rounds.push(await measureRound(cluster, manager));
  await Promise.all(cluster.hosts.map((host) => host.pullPlug()));
  return rounds;
};

const tableFor = (measured: Measured): string => {
  const row = (title: string, digits: number, pick: (round: Round) => number | undefined) => [
    title,
    ...measured.map((rounds) => {
      const [least, middle, most] = spreadCells(rounds.map(pick), digits);
      return `${middle} (${least} to ${most})`;
    }),
  ];
  const count = (title: string, of: (round: Round) => unknown) => [
    title,
    ...measured.map((rounds) => String(rounds.filter(of).length)),
  ];
  return tableOf(
    ['median (least to most)', ...managers.map(({ name }) => name)],
    [
      ...events.map((event, i) => row(`${event}: gap, s`, 1, (r) => r.recoveries[i]?.gapSeconds)),
      ...events.map((event, i) => row(`${event}: whole again, s`, 1, (r) => r.recoveries[i]?.wholeSeconds)),
      ...crowds.map((n, i) => row(`commits a second, clients: ${n}`, 0, (r) => r.commitsPerSecond[i])),
      row('memory, MiB', 0, (r) => r.memoryMiB),
      count('crashes that moved the primary', (r) => r.recoveries[events.indexOf('crash')]?.moved),
    ],
  );
};

const budgetsFor = (measured: Measured): readonly Budget[] =>
  events.map((event, i) => {
    const [own = Number.NaN, ...others] = measured.map((rounds) =>
      median(rounds.flatMap((r) => r.recoveries[i]?.gapSeconds ?? [])),
    );
    const what = `${event}: the gap against the better one of Patroni`;
    return {
      what,
      measured: own / Math.min(...others),
      allowed: event === 'power loss' ? 0.5 : 1,
      unit: '×',
    };
  });

const faultsFor = (measured: Measured): string =>
  measured
    .flatMap((rounds, i) =>
      rounds
        .flatMap((r) => r.recoveries)
        .flatMap(({ faults }) => faults.map((fault) => `**${managers[i]?.name}: ${fault}.**`)),
    )
    .join(' ') || 'No acknowledged row was lost, and no two servers took writes at once.';

const measure = async ({ failovers }: Options): Promise<readonly Result[]> => {
  const image = await withAgent(await withPatroni(await postgresqlPackages()));
  const cluster = await layCluster({ name: 'patroni', server: 'postgresql', image });
  try {
    await slowStore(cluster);
    const measured: (readonly Round[])[] = [];
    // The agents come last: they leave units that would start beside Patroni.
    for (const manager of managers.toReversed())
      measured.unshift(await roundsOf(cluster, manager, failovers));
    const host = cluster.bed.host('orders-1');
    const packages = ['postgresql-17', 'patroni', 'etcd-server'];
    const versions = await must([
      'dpkg-query',
      `--admindir=${host.root}/var/lib/dpkg`,
      '--show',
      ...packages,
    ]);
    const installed = versions.trim().replaceAll('\t', ' ').replaceAll('\n', ', ');
    const text = `Rounds: ${failovers}, with ${installed}. ${faultsFor(measured)}\n\n${tableFor(measured)}`;
    return [{ text, budgets: budgetsFor(measured) }];
  } finally {
    await cluster.down();
  }
};

export const patroni: Part = {
  name: 'patroni',
  title: 'PostgreSQL against Patroni',
  about: `\`npm run bench -- patroni --failovers N\`: three Debian 13 hosts run each contender in turn. Every commit waits for one of two replicas.

- **Patroni** has \`synchronous_mode: quorum\`, strict, with \`pg_rewind\` and no TLS. Its etcd runs on the same hosts, and is never led from the primary's.
  "Shortest" is the least that it accepts (\`ttl: 20\`, \`loop_wait: 1\`, \`retry_timeout: 3\`), and \`wal_retrieve_retry_interval = 100ms\`.
- **The agents** have their defaults, and replicate over TLS. Their role store is emulated, with [the delays of AWS](#time-without-commits).
- **The gap** is the longest time between two acknowledged inserts of three clients, which ask the servers who takes writes.
  Each event comes at a random moment. A crash kills all of the server's processes, and the server may stay the primary.
- **Whole again** is from the event, or the power's return, until a new row is on all three servers.
- **Commits** are pgbench's inserts of 100 bytes for ${burstSeconds} s. **Memory** is the RSS on the primary's host of the agent, or of Patroni and etcd.`,
  here: measure,
};
