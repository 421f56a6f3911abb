/** Five hosts: one acknowledgement is enough for MariaDB, so all replicas that are in sync have to tell what they received. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { agentYamlFor, type Cluster } from '../../../lab/cluster/cluster.ts';
import { untilOutOfSync } from '../../../lab/cluster/in-sync.ts';
import { until, untilConverged } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { shellGet } from '../../../lab/cluster/shell-http.ts';
import { settledCluster } from '../../../lab/cluster/standing.ts';
import { isLossless } from '../../support/failover/durability.ts';
import { loseWithUnapplied, releaseInRecovery } from '../../support/failover/unapplied.ts';

let cluster: Cluster;

beforeAll(async () => {
  cluster = await settledCluster({ name: 'five', size: 5, yaml: agentYamlFor(5) });
}, 900_000);

afterAll(() => cluster?.down(), 120_000);

it('leaves its agents at rest while clients write', async () => {
  const cyclesOf = async (host: Host): Promise<number> => {
    const { text } = await shellGet((argv) => host.exec(argv), 'http://127.0.0.1:8700/metrics');
    return Number(/^hostkeel_cycles_total (\d+)/m.exec(text)?.[1]);
  };
  const cycles = async (): Promise<number> =>
    (await Promise.all(cluster.hosts.map(cyclesOf))).reduce((sum, count) => sum + count);
  const load = await startLoad(cluster);
  await Promise.all(cluster.hosts.map((host) => host.run(['agent', 'once'])));
  const before = await cycles();
  await sleep(20_000);
  // Agents that wake each other run a cycle a second each.
  expect((await cycles()) - before).toBeLessThan(4 * cluster.hosts.length);
  expect(faultsOf(await load.stop())).toEqual([]);
}, 120_000);

it('loses no row that one of four replicas had received and not applied, and the old primary rejoins', async () => {
  expect(await isLossless(cluster)).toBe(true);
  const load = await startLoad(cluster);
  const { writer: lost } = load;
  const [keeper, ...others] = cluster.hosts.filter((host) => host !== lost);
  if (keeper === undefined) throw new Error('there is no replica');
  await releaseInRecovery(keeper, await loseWithUnapplied(load, keeper, others));
  await load.untilAcknowledged(Date.now(), [keeper, ...others], 120_000);
  await lost.boot();
  await untilConverged(cluster.hosts, 180_000);
  const seen = await load.stop(cluster.hosts, 120_000);
  console.log(describeSeen('power off among five', seen));
  expect(faultsOf(seen)).toEqual([]);
}, 600_000);

it('loses the primary and ten seconds later a replica, and goes on without both', async () => {
  const load = await startLoad(cluster, { idle: false });
  const others = cluster.hosts.filter((host) => host !== load.writer);
  await load.writer.pullPlug();
  await sleep(10_000);
  const { holder } = await topEpoch(cluster.aws);
  const claimant = cluster.group.instances.find(({ id }) => id === holder)?.address;
  const replica = others.findLast(({ address }) => address !== claimant);
  if (replica === undefined) throw new Error('there is no replica');
  await replica.pullPlug();
  const left = others.filter((host) => host !== replica);
  await load.untilAcknowledged(Date.now(), left, 120_000);
  await Promise.all([load.writer.boot(), replica.boot()]);
  await untilConverged(cluster.hosts, 180_000);
  const seen = await load.stop(cluster.hosts, 120_000);
  console.log(describeSeen('a second loss in a failover', seen));
  expect(faultsOf(seen)).toEqual([]);
}, 600_000);

/** Undefined while the record has no other holder than this one. */
const successorOf = async (holder: string): Promise<Host | undefined> => {
  const top = await topEpoch(cluster.aws);
  const address = cluster.group.instances.find(({ id }) => id === top.holder)?.address;
  return top.holder === holder ? undefined : cluster.hosts.find((host) => host.address === address);
};

it.each<[string, (load: Load, successor: Host) => Promise<unknown>]>([
  [
    'just before its first write',
    () =>
      until(
        'its epoch is activated',
        async () => (await topEpoch(cluster.aws)).opened,
        async () => 'it is not',
      ),
  ],
  [
    'right after its first commit',
    async (load, successor) => {
      await load.untilAcknowledged(0, [successor]);
      // Only on a busy machine is that still to come.
      await untilOutOfSync(
        cluster.hosts.filter((host) => host !== load.writer),
        load.writer,
      );
    },
  ],
])(
  'loses the primary, and its successor %s, and goes on without both',
  async (when, untilThen) => {
    await untilConverged(cluster.hosts);
    const load = await startLoad(cluster, { idle: false });
    const { holder } = await topEpoch(cluster.aws);
    await load.writer.pullPlug();
    const isClaimed = async (): Promise<boolean> => (await successorOf(holder)) !== undefined;
    await until('another host has claimed', isClaimed, async () => (await topEpoch(cluster.aws)).reason);
    const successor = await successorOf(holder);
    if (successor === undefined) throw new Error('there is no successor');
    await untilThen(load, successor);
    await successor.pullPlug();
    const left = cluster.hosts.filter((host) => host !== load.writer && host !== successor);
    await load.untilAcknowledged(Date.now(), left, 120_000);
    await Promise.all([load.writer.boot(), successor.boot()]);
    await untilConverged(cluster.hosts, 180_000);
    const seen = await load.stop(cluster.hosts, 120_000);
    console.log(describeSeen(`a successor lost ${when}`, seen));
    expect(faultsOf(seen)).toEqual([]);
  },
  600_000,
);

it('loses a replica and then the primary, and goes on without both', async () => {
  const load = await startLoad(cluster, { idle: false });
  const [replica, ...left] = cluster.hosts.filter((host) => host !== load.writer);
  if (replica === undefined) throw new Error('there is no replica');
  await replica.pullPlug();
  await untilOutOfSync(left, replica);
  await load.writer.pullPlug();
  await load.untilAcknowledged(Date.now(), left, 120_000);
  const seen = await load.stop(left);
  console.log(describeSeen('two losses among five', seen));
  expect(faultsOf(seen)).toEqual([]);
}, 600_000);
