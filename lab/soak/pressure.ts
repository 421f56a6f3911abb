/**
 * `pressure [--minutes N] [--busy N]`: a primary lacks processor time, memory and a fast disk, and its network pauses for one to two
 * seconds again and again. `--busy` adds so many busy processes to the machine. The server must stay the primary, stay writable, and lose
 * no commit. No server may be started again.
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
import { unitOf } from '../cluster/server.ts';
import { keepMachineBusy } from './busy.ts';
import { clusterOf, optionsOf, sharedUsage, untilClusterReady } from './options.ts';
import { removeProcessorGroup, squeeze } from './squeeze.ts';
import { disturbances, lacksIn } from './undisturbed.ts';

const usage = `usage: npm run soak -- pressure [--minutes N] [--busy N] ${sharedUsage}`;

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

const startOf = (host: Host): Promise<string> =>
  host.run(['systemctl', 'show', '--value', '--property=InvocationID', unitOf(host)]);

const problemsUnder = async (
  cluster: Cluster,
  chance: Chance,
  { minutes, busy }: { readonly minutes: number; readonly busy: number },
): Promise<readonly string[]> => {
  // The client on the primary's own host would see it fenced during a pause, too.
  const load = await startLoad(cluster, { local: 1 });
  const primary = load.writer;
  const before = await topEpoch(cluster.aws);
  const starts = await Promise.all(cluster.hosts.map(startOf));
  const release = await squeeze(cluster.bed, primary);
  const calm = keepMachineBusy(busy);
  console.log(`${clock()} ${primary.name} is the primary of epoch ${before.epoch}, and under pressure`);
  const pauses = await pauseAgainAndAgain(cluster, load, chance, minutes);
  const machineLoad = calm();
  const squeezed = await release();
  await load.untilAcknowledged(Date.now(), cluster.hosts);
  await untilConverged(cluster.hosts);
  // The end of the clients leaves rows in doubt.
  const disturbed = disturbances(load.rows(), primary.address);
  const seen = await load.stop(cluster.hosts);
  const after = await topEpoch(cluster.aws);
  const startsAfter = await Promise.all(cluster.hosts.map(startOf));
  console.log(
    `\n${pauses.length} pauses, the longest ${seconds(Math.max(...pauses))}, at a load of ${machineLoad.toFixed(0)}`,
  );
  console.log(
    `out of processor time in ${Math.round(100 * squeezed.throttled)} % of all periods, at the memory limit ${squeezed.atLimit} times`,
  );
  console.log(`${describeBooks(seen.books)}; at most ${seconds(seen.outageMs)} without a commit`);
  return [
    ...(after.epoch === before.epoch
      ? []
      : [`${seen.writer.name} has epoch ${after.epoch}: ${after.reason}`]),
    ...cluster.hosts
      .filter((_, i) => starts[i] !== startsAfter[i])
      .map(({ name }) => `the server of ${name} was started again`),
    ...disturbed,
    ...faultsOf(seen),
    ...lacksIn(squeezed),
  ];
};

/** False if a check failed. */
export const playPressure = async (args: readonly string[]): Promise<boolean> => {
  const options = optionsOf(args, { minutes: '30', busy: '0' }, usage);
  const minutes = Number(options.minutes);
  if (!(minutes > 0)) throw new Error(`--minutes ${options.minutes}: not a number above 0; ${usage}`);
  const busy = Number(options.busy);
  if (!(Number.isInteger(busy) && busy >= 0))
    throw new Error(`--busy ${options.busy}: not a count; ${usage}`);
  console.log(`${machineLine()}\nseed ${options.seed}`);
  const cluster = await clusterOf('pressure', options);
  try {
    await untilClusterReady(cluster, options);
    const problems = await problemsUnder(cluster, chanceOf(options.seed), { minutes, busy });
    for (const problem of problems) console.log(`failed: ${problem}`);
    if (problems.length === 0) console.log('all checks passed');
    return problems.length === 0;
  } finally {
    await cluster.down();
    for (const host of cluster.hosts) removeProcessorGroup(cluster.bed, host);
  }
};
