/**
 * `pressure [--minutes N]`: a primary lacks processor time, memory and a fast disk, and its network pauses for one to two seconds
 * again and again. It must stay the primary, stay writable, and lose no commit.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Chance, chanceOf } from '../../test/support/failover/model/chance.ts';
import type { Host } from '../bed/index.ts';
import { machineLine } from '../bench/machine.ts';
import { describeBooks } from '../client/books.ts';
import { faultsOf, type Load, startLoad } from '../client/load.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { untilConverged } from '../cluster/look.ts';
import { topEpoch } from '../cluster/record.ts';
import { clusterOf, optionsOf, sharedUsage, untilClusterReady } from './options.ts';
import { removeProcessorGroup, squeeze } from './squeeze.ts';
import { disturbances, lacksIn } from './undisturbed.ts';

const usage = `usage: npm run soak -- pressure [--minutes N] ${sharedUsage}`;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
const clock = (): string => new Date().toISOString().slice(11, 23);

/** Cuts the host off. Returns how long it lasted, ms: a busy machine is late to end it. */
const pauseNetwork = async ({ bed, hosts }: Cluster, host: Host, ms: number): Promise<number> => {
  const others = hosts.filter((other) => other !== host).map(({ name }) => name);
  const asked = performance.now();
  await bed.partition([host.name], [...others, 'bridge']);
  const began = performance.now();
  // The healing takes about as long.
  await sleep(Math.max(0, ms - (began - asked)));
  await bed.heal();
  return performance.now() - began;
};

/** Ends early once the clients were disturbed. Returns the lengths of the pauses, ms. */
const pauseAgainAndAgain = async (
  cluster: Cluster,
  load: Load,
  chance: Chance,
  minutes: number,
): Promise<readonly number[]> => {
  const pauses: number[] = [];
  await sleep(5_000);
  for (const end = Date.now() + minutes * 60_000; Date.now() < end;) {
    const at = clock();
    const ms = await pauseNetwork(cluster, load.writer, 1_000 + chance.number(1_000));
    console.log(`${pauses.push(ms)}. ${at} the network pauses for ${seconds(ms)}`);
    await sleep(5_000 + chance.number(10_000));
    if (disturbances(load.rows(), load.writer.address).length > 0) break;
  }
  return pauses;
};

const problemsUnder = async (
  cluster: Cluster,
  chance: Chance,
  minutes: number,
): Promise<readonly string[]> => {
  // The client on the primary's own host would see it fenced during a pause, too.
  const load = await startLoad(cluster, { local: 1 });
  const primary = load.writer;
  const before = await topEpoch(cluster.aws);
  const release = await squeeze(cluster.bed, primary);
  console.log(`${clock()} ${primary.name} is the primary of epoch ${before.epoch}, and under pressure`);
  const pauses = await pauseAgainAndAgain(cluster, load, chance, minutes);
  const squeezed = await release();
  await load.untilAcknowledged(Date.now(), cluster.hosts);
  await untilConverged(cluster.hosts);
  // The end of the clients leaves rows in doubt.
  const disturbed = disturbances(load.rows(), primary.address);
  const seen = await load.stop(cluster.hosts);
  const after = await topEpoch(cluster.aws);
  console.log(`\n${pauses.length} pauses, the longest ${seconds(Math.max(...pauses))}`);
  console.log(
    `out of processor time in ${Math.round(100 * squeezed.throttled)} % of all periods, at the memory limit ${squeezed.atLimit} times`,
  );
  console.log(`${describeBooks(seen.books)}; at most ${seconds(seen.outageMs)} without a commit`);
  return [
    ...(after.epoch === before.epoch
      ? []
      : [`${seen.writer.name} has epoch ${after.epoch}: ${after.reason}`]),
    ...disturbed,
    ...faultsOf(seen),
    ...lacksIn(squeezed),
  ];
};

/** False if a check failed. */
export const playPressure = async (args: readonly string[]): Promise<boolean> => {
  const options = optionsOf(args, { minutes: '30' }, usage);
  const minutes = Number(options.minutes);
  if (!(minutes > 0)) throw new Error(`--minutes ${options.minutes}: not a number above 0; ${usage}`);
  console.log(`${machineLine()}\nseed ${options.seed}`);
  const cluster = await clusterOf('pressure', options);
  try {
    await untilClusterReady(cluster, options);
    const problems = await problemsUnder(cluster, chanceOf(options.seed), minutes);
    for (const problem of problems) console.log(`failed: ${problem}`);
    if (problems.length === 0) console.log('all checks passed');
    return problems.length === 0;
  } finally {
    await cluster.down();
    for (const host of cluster.hosts) removeProcessorGroup(cluster.bed, host);
  }
};
