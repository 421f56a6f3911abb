/** PostgreSQL under the agents against PostgreSQL under Patroni, round by round in turn. */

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

/** The closest rival runs next to the agents, because the machine's speed drifts. */
const managers = [agents, patroniShortest, patroniDefaults];

/** The rounds of each of `managers`. */
type Measured = readonly (readonly Round[])[];

/** The hosts are off before and after. */
const roundOf = async (cluster: Cluster, manager: Manager): Promise<Round> => {
  await bootUnder(cluster, manager, managers);
  const round = await measureRound(cluster, manager);
  await Promise.all(cluster.hosts.map((host) => host.pullPlug()));
  return round;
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
    const [own = [], ...others] = measured.map((rounds) =>
      rounds.map((r) => r.recoveries[i]?.gapSeconds ?? Number.NaN),
    );
    const ratioTo = (other: readonly number[]): number =>
      median(own.map((gap, round) => gap / (other[round] ?? Number.NaN)));
    const what = `${event}: the gap against the better one of Patroni`;
    return {
      what,
      measured: Math.max(...others.map(ratioTo)),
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

const versionsOn = async ({ bed }: Cluster): Promise<string> => {
  const admin = `--admindir=${bed.host('orders-1').root}/var/lib/dpkg`;
  const versions = await must(['dpkg-query', admin, '--show', 'postgresql-17', 'patroni', 'etcd-server']);
  return versions.trim().replaceAll('\t', ' ').replaceAll('\n', ', ');
};

const measure = async ({ failovers }: Options): Promise<readonly Result[]> => {
  const image = await withAgent(await withPatroni(await postgresqlPackages()));
  await using beds = new AsyncDisposableStack();
  const contenders: { manager: Manager; cluster: Cluster; rounds: Round[] }[] = [];
  for (const [i, manager] of managers.entries()) {
    const cluster = await layCluster({ name: `patroni-${i}`, server: 'postgresql', image });
    beds.defer(cluster.down);
    await slowStore(cluster);
    contenders.push({ manager, cluster, rounds: [] });
  }
  for (let round = 0; round < failovers; round += 1)
    for (const { manager, cluster, rounds } of round % 2 === 0 ? contenders : contenders.toReversed())
      rounds.push(await roundOf(cluster, manager));
  const measured = contenders.map(({ rounds }) => rounds);
  const installed = await versionsOn(contenders[0]?.cluster as Cluster);
  const text = `Rounds: ${failovers}, with ${installed}. ${faultsFor(measured)}\n\n${tableFor(measured)}`;
  return [{ text, budgets: budgetsFor(measured) }];
};

export const patroni: Part = {
  name: 'patroni',
  title: 'PostgreSQL against Patroni',
  about: `\`npm run bench -- patroni --failovers N\`: each contender has three Debian 13 hosts, which run only during its round. They take turns, round by round. Every commit waits for one of two replicas.

- **Patroni** has \`synchronous_mode: quorum\`, strict, with \`pg_rewind\` and no TLS. Its etcd runs on the same hosts, and is never led from the primary's.
  "Shortest" is the least that it accepts (\`ttl: 20\`, \`loop_wait: 1\`, \`retry_timeout: 3\`), and \`wal_retrieve_retry_interval = 100ms\`.
- **The agents** have their defaults, and replicate over TLS. Their role store is emulated, with [the delays of AWS](#time-without-commits).
- **The gap** is the longest time between two acknowledged inserts of three clients, which ask the servers who takes writes.
  Each event comes at a random moment. A crash kills all of the server's processes, and the server may stay the primary.
- **Whole again** is from the event, or the power's return, until a new row is on all three servers.
- **Commits** are pgbench's inserts of 100 bytes for ${burstSeconds} s. **Memory** is the RSS on the primary's host of the agent, or of Patroni and etcd.`,
  here: measure,
};
