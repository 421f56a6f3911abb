/** ZooKeeper, bookies and brokers in groups of their own form, and then take TLS in the order of docs/pulsar/security.md. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pulsarClient, startGroup, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { configureAll, roll, servers, setSecret, untilWritable } from '../../support/pulsar/secure.ts';
import { clientPort } from '../../support/zookeeper/lab.ts';

let distribution: string;
/** In the order of `servers`. */
const groups: Lab[] = [];
let brokers: Lab;

beforeAll(async () => {
  distribution = await pulsarHome();
  const ensemble = startGroup(distribution, 'zookeeper', {}, 3);
  const zookeeper = ensemble.hosts.map(({ address }) => `${address}:${clientPort}`);
  brokers = startGroup(distribution, 'broker', { zookeeper }, 1);
  groups.push(ensemble, startGroup(distribution, 'bookkeeper', { zookeeper }, 3), brokers);
  for (const group of groups) {
    setSecret(group, { 'pulsar-tls': 'a'.repeat(32) });
    await wellAt(group);
  }
}, 900_000);
afterAll(() => Promise.all(groups.map((group) => group.stop())));

const client = (...command: readonly string[]) =>
  pulsarClient(distribution, brokers.host(1), ...command, 'kept');
const consume = async (count: number) =>
  (await client('consume', '-s', 'all', '-p', 'Earliest', '-n', String(count))).match(/content:\w+/g);

/** One group after the other. Before each restart and after the last, the broker takes a message and every bookie an entry. */
const change = async (plain: 'open' | 'closed'): Promise<void> => {
  for (const group of groups) {
    configureAll(group, servers, { tls: { plain } });
    const { restarts, stops } = await roll(group, () => untilWritable(brokers.host(1)));
    console.log(`${plain}: ${restarts.join(', ')}`);
    expect(stops).toEqual([]);
    await untilWritable(brokers.host(1));
  }
  await client('produce', '-m', plain);
};

/** What the servers of all groups run with, each kind once. */
const foundOfTls = async () => {
  const verdicts = await Promise.all(groups.flatMap(({ hosts }) => hosts.map((host) => host.check())));
  const found = verdicts.flat().flatMap(({ check, found }) => (check === 'tls' ? found : []));
  expect(found).toHaveLength(7);
  return [...new Set(found)];
};

it("serves a client, and the check of the cluster on a broker's host tries all three tiers", async () => {
  await client('produce', '-m', 'subscribed');
  expect(await consume(1)).toEqual(['content:subscribed']);
  const verdicts = await brokers.host(1).checkCluster();
  expect(verdicts.filter(({ outcome }) => outcome !== 'pass')).toEqual([]);
  expect(verdicts.map(({ check }) => check)).toEqual(
    expect.arrayContaining(['zookeeper', 'storage', 'messages']),
  );
}, 200_000);

it('opens TLS for one group after the other', async () => {
  await change('open');
  expect(await foundOfTls()).toEqual(['TLS and plain']);
}, 1_800_000);

it('closes the plain ports, and has every message', async () => {
  await change('closed');
  expect(await foundOfTls()).toEqual(['TLS only']);
  expect(await consume(2)).toEqual(['content:open', 'content:closed']);
}, 1_800_000);
