/** The stored Pulsar cluster of release 0.6.0 is upgraded host by host under load, changes over by itself, and loses a host before and after. */

import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { bridgeAddress } from '../../../lab/bed/netns.ts';
import { untilAnswered } from '../../../lab/cluster/look.ts';
import { laySuccessor } from '../../../lab/cluster/successor.ts';
import { presentDeb } from '../../../lab/package/packages.ts';
import { storedCluster } from '../../../lab/package/stored.ts';
import { storedTopic } from '../../../lab/package/stored-pulsar.ts';
import { namespace, type PulsarBed } from '../../../lab/pulsar/bed.ts';
import { shortfallsIn, startTraffic, type Traffic } from '../../../lab/pulsar/traffic.ts';
import { untilChecked, untilFlowing, untilNoticed } from '../../../lab/pulsar/waits.ts';
import { shownOf } from '../../support/failover/restart.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';
import { reconfigure } from '../../support/postgresql/cluster.ts';
import { createPlainly, frugalJava } from '../../support/pulsar/hosts.ts';
import { overlapping, restartsOf, untilAtRest, whileProgressing } from '../../support/pulsar/rolls.ts';
import { openOn } from '../../support/pulsar/strangers.ts';

const commit = '2edc340f';
const patienceMs = 600_000;

let pulsar: PulsarBed;
let deb: string;
let traffic: Traffic;
const step = stepsWith(() => untilFlowing(traffic, {}), 1_800_000);
const hosts = (): readonly Host[] => pulsar.cluster.bed.hosts;
const host = (number: number): Host => pulsar.cluster.bed.host(`orders-${number}`);
const open = (one: Host) => openOn(pulsar.cluster.bed, one);

const upgrade = async (one: Host): Promise<void> => {
  const old = await shownOf(one, 'hostkeel', 'MainPID');
  copyFileSync(deb, join(one.root, 'srv/agent.deb'));
  await one.run(['dpkg', '--force-unsafe-io', '--install', '/srv/agent.deb'], { timeoutMs: patienceMs });
  await expect
    .poll(() => shownOf(one, 'hostkeel', 'MainPID'), { timeout: patienceMs, interval: 2_000 })
    .not.toBe(old);
};

/** The group's image still has the old release. */
const replace = async (lost: Host): Promise<Host> => {
  await lost.pullPlug();
  await untilNoticed(host(1), lost, {});
  const heir = await pulsar.replace(lost, lost.address);
  await heir.boot('started');
  expect(await operate(heir, 'version')).toContain(commit.slice(0, 7));
  return heir;
};

/** The old release does not know the option, so it is gone before another host joins. */
const withShortWatch = async (act: () => Promise<void>): Promise<void> => {
  const yaml = await host(1).run(['cat', '/etc/hostkeel/agent.yaml']);
  await reconfigure(hosts(), yaml.replace('heap: 96MiB', 'heap: 96MiB, client_watch: 10s'));
  await act();
  await reconfigure(hosts(), yaml);
};

const untilSaid = (what: string, code = 0) => untilAnswered(host(1), ['status'], code, what, patienceMs);

const untilClosed = async (): Promise<void> => {
  const hasRule = async (one: Host) =>
    (await one.exec(['nft', 'list', 'table', 'inet', 'hostkeel_bookie'])).code === 0;
  await whileProgressing('all bookies have restarted', hosts(), async () =>
    (await Promise.all(hosts().map(hasRule))).every(Boolean),
  );
  await untilAtRest(hosts());
  for (const one of hosts()) expect(await open(one)).toEqual([]);
};

beforeAll(async () => {
  deb = await presentDeb();
  const cluster = await storedCluster(commit, 'pulsar');
  pulsar = {
    cluster,
    secure: false,
    hostsWith: () => cluster.bed.hosts,
    replace: (lost, address) => laySuccessor(cluster, lost, address),
  };
}, 1_800_000);
afterAll(() => pulsar?.cluster.down(), 120_000);

step('the stored cluster starts, and admits anybody', async () => {
  await pulsar.cluster.bed.bootAll('started');
  await untilAtRest(hosts());
  expect(await open(host(1))).toEqual(['zookeeper', 'bookie', 'admin port']);
  await createPlainly(host(1), namespace);
  traffic = await startTraffic(pulsar, { name: 'kept', everyMs: 1_000, quick: true });
  // An upgraded agent would still find the stranger's closed connections, and leave the servers open.
  const strangers = ['ss', '-Htan', 'dst', bridgeAddress, '( sport = 2181 or sport = 3181 )'];
  await expect.poll(() => host(1).run(strangers), { timeout: 90_000, interval: 2_000 }).toBe('');
});

step('two agents are upgraded, no server restarts, and status says what is coming', async () => {
  const began = Date.now();
  for (const one of [host(1), host(2)]) {
    await upgrade(one);
    await untilAtRest(hosts());
  }
  const said = await untilSaid('the agent has to be upgraded on orders-3');
  expect(said).toMatch(/will change over.*take only TLS.*agent pause --cluster/s);
  expect(await restartsOf(hosts(), began)).toEqual([]);
});

step('the third host is lost, and one of the old release takes its place', async () => {
  await replace(host(3));
  await untilAtRest(hosts());
  await untilSaid('would be survived.');
});

step('nothing changes while the cluster is paused, although the last agent is upgraded', async () => {
  const began = Date.now();
  await operate(host(1), 'pause --cluster --for 1h');
  await upgrade(host(4));
  await expect
    .poll(async () => (await host(1).exec(['agent', 'status'])).stdout, {
      timeout: patienceMs,
      interval: 3_000,
    })
    .toContain('That waits: the cluster or one of its hosts is paused');
  for (const _ of [1, 2]) await untilChecked(host(1), {});
  // No stranger knocks here: the agents would take it for a plain client, and leave the servers open.
  expect(await restartsOf(hosts(), began)).toEqual([]);
});

step('ZooKeeper and the bookies close one at a time after the watch, and the brokers stay open', async () => {
  const began = Date.now();
  await operate(host(1), 'resume --cluster');
  await untilSaid('That waits: the agents watch for plain clients');
  expect(await restartsOf(hosts(), began)).toEqual([]);
  await withShortWatch(untilClosed);
  const restarts = await restartsOf(hosts(), began);
  console.log(restarts.map(({ service, host }) => `${service} ${host}`).join(', '));
  expect(overlapping(restarts)).toEqual([]);
  expect(restarts.map(({ service }) => service)).not.toContain('broker');
  expect(await untilSaid('the brokers admit anybody')).not.toContain('will change over');
});

step('a host of the old release joins, and status reports it until its agent is upgraded', async () => {
  const heir = await replace(host(4));
  await untilSaid(`an outdated agent lets anybody into zookeeper, bookkeeper on ${heir.name}`, 1);
  await untilAnswered(heir, ['status'], 1, '3 of 3 brokers write and read a message', patienceMs);
  await upgrade(heir);
  await untilClosed();
});

stepsWith(async () => undefined)('no message is lost, neither a new one nor a stored one', async () => {
  expect(shortfallsIn(await traffic.finish())).toEqual([]);
  const { topic, subscription, messages, acknowledged } = storedTopic;
  const consume = ['consume', topic, '-s', subscription, '-n', String(messages - acknowledged)];
  const read = await host(1).run(['env', frugalJava, '/opt/pulsar/bin/pulsar-client', ...consume], {
    timeoutMs: patienceMs,
  });
  expect(read.match(/order-\d+/g)).toEqual(
    Array.from({ length: messages - acknowledged }, (_, at) => `order-${acknowledged + at + 1}`),
  );
});
