/** One cluster grows from size to size. At each it goes through all events, and a replica takes a copy. A second one has the former release. */
import { loadavg } from 'node:os';
import { ensurePackages } from '../../apt.ts';
import { type Image, step } from '../../bed/index.ts';
import { mountWithoutBarriers } from '../../bed/volume.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { primaryHostOf, untilStreamed } from '../../cluster/standing.ts';
import { former } from '../former.ts';
import type { Options } from '../part.ts';
import { slowStore } from '../parts/gaps.ts';
import { memoryOf, replicaOf } from '../postgresql/round.ts';
import { type Contender, throttleData } from './contenders.ts';
import { recoveryFrom, type Stage } from './events.ts';
import {
  type AtSize,
  compared,
  describeRecovery,
  type Event,
  events,
  type Measured,
  titleOf,
} from './results.ts';
import { birthOf, createTable, growTable, tableBytes } from './table.ts';

/** Room for the data and its logs. It also bounds what the three hosts take of the machine's disk. */
const diskMb = (gigabytes: number): number => Math.ceil(1_400 * gigabytes + 3_072);

/** The disks have no limit meanwhile. */
const grow = async (cluster: Cluster, contender: Contender, gigabytes: number): Promise<Stage> => {
  const { hosts } = cluster;
  for (const host of hosts) await host.disk(contender.dataPath(host)).mend();
  const rows = await growTable(hosts, gigabytes * 1e9);
  for (const host of hosts) {
    await host.run(['sync', '--file-system', contender.dataPath(host)]);
    await throttleData(contender, host);
  }
  await contender.manager.untilReady(cluster);
  return { cluster, contender, rows, patienceMs: 180_000 + gigabytes * 60_000 };
};

/** Seconds from the command until the replica has a new row. */
const copy = async ({ cluster, contender: { manager }, patienceMs }: Stage): Promise<number> => {
  const replica = replicaOf(cluster, await primaryHostOf(cluster.hosts));
  const birth = await birthOf(replica);
  const since = Date.now();
  const said = await replica.run(manager.copyCommand(replica), { timeoutMs: patienceMs });
  await untilStreamed(cluster.hosts, `after ${since}`, patienceMs);
  const seconds = (Date.now() - since) / 1_000;
  if ((await birthOf(replica)) === birth) throw new Error(`${replica.name} has kept its files: ${said}`);
  return seconds;
};

const runsOf = (event: Event, { release }: AtSize, repeats: number): number => {
  if (compared.some((one) => one === event)) return repeats;
  return release === undefined ? 1 : 0;
};

const measureSize = async (stage: Stage, found: AtSize, title: string, repeats: number): Promise<void> => {
  const { cluster, contender } = stage;
  const weigh = async (): Promise<void> => {
    for (const host of cluster.hosts) found.memoryMiB.push(await memoryOf(host, contender.manager));
    found.loads.push(loadavg()[0] ?? 0);
  };
  found.bytes = await tableBytes(await primaryHostOf(cluster.hosts));
  for (let run = 1; run <= repeats; run += 1)
    for (const event of events.filter((one) => run <= runsOf(one, found, repeats))) {
      const recovery = await step(`${title}: ${event}, run ${run}`, () => recoveryFrom(event, stage));
      console.error(`${new Date().toISOString()} ${describeRecovery(recovery)}`);
      found.recoveries.push(recovery);
      await weigh();
    }
  if (found.release !== undefined) return;
  found.copySeconds = await step(`${title}: a copy`, () => copy(stage));
  await weigh();
};

/** Fills `sizes`, of which the last is the largest. */
const measureIn = async (
  contender: Contender,
  sizes: readonly AtSize[],
  repeats: number,
  image?: Image,
): Promise<void> => {
  const cluster = await contender.lay(`size-${contender.name}`, image);
  try {
    const { hosts, bed } = cluster;
    const largest = Math.max(...sizes.map(({ gigabytes }) => gigabytes));
    for (const host of hosts) await host.attachDisk(contender.dataPath(host), diskMb(largest));
    await slowStore(cluster);
    await bed.bootAll();
    await step(`${contender.title}: a cluster of three`, () => contender.manager.untilReady(cluster));
    await createTable(hosts);
    for (const found of sizes) {
      const title = `${contender.title}, ${titleOf(found)}`;
      const stage = await step(`${title}: filling`, () => grow(cluster, contender, found.gigabytes));
      await measureSize(stage, found, title, found === sizes.at(-1) ? repeats : 1);
    }
  } finally {
    await cluster.down();
  }
};

const blankAt = (gigabytes: number): AtSize => ({ gigabytes, recoveries: [], memoryMiB: [], loads: [] });

/** A failure ends the run, and keeps what was measured before it. */
export const measureSizes = async (contender: Contender, options: Options): Promise<Measured> => {
  await ensurePackages(['sysbench']);
  const sizes = options.gigabytes.map(blankAt);
  const formerImage = await contender.formerImage?.();
  // Otherwise each sync would wait for the machine's one disk, and for the other hosts' writes to it.
  const withBarriers = mountWithoutBarriers();
  try {
    await measureIn(contender, sizes, options.failovers);
    if (formerImage === undefined) return { sizes };
    const before = { ...blankAt(Math.max(...options.gigabytes)), release: former.name };
    sizes.push(before);
    await measureIn(contender, [before], options.failovers, formerImage);
    return { sizes };
  } catch (error) {
    console.error(error);
    process.exitCode = 1;
    return { sizes, failure: String(error) };
  } finally {
    withBarriers();
  }
};
