/** A cluster forms with an older Pulsar that its hosts download, and goes to the image's while a client writes and reads. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { bridgeAddress } from '../../support/bed/netns.ts';
import type { Cluster } from '../../support/cluster/cluster.ts';
import { sentenceOf, until, untilConverged } from '../../support/cluster/look.ts';
import { pulsarArchive } from '../../support/pulsar/distribution.ts';
import { downtimesOf, foundBy, layPulsar, untilWell, yaml } from '../../support/pulsar/hosts.ts';
import { startTraffic } from '../../support/pulsar/traffic.ts';

const older = '3.3.6';
const port = 8_099;

let cluster: Cluster;
beforeAll(async () => {
  const archive = await pulsarArchive(older);
  const sha256 = createHash('sha256').update(readFileSync(archive)).digest('hex');
  const version = `version: { url: 'http://${bridgeAddress}:${port}/${basename(archive)}', sha256: '${sha256}' }`;
  const named = yaml
    .replace('heap: 64MiB', `$&, ${version}`)
    .replaceAll(/^( +)heap: \d{3}MiB$/gm, `$&\n$1${version}`);
  cluster = await layPulsar('upgrade', [], named);
  cluster.bed.spawnInNamespace(['python3', '-m', 'http.server', String(port), '--bind', bridgeAddress], {
    cwd: dirname(archive),
  });
}, 900_000);
afterAll(async () => {
  await cluster?.down();
}, 120_000);

const versions = (): Promise<readonly (string | undefined)[]> =>
  Promise.all(cluster.hosts.slice(0, 2).map((host) => foundBy(host, 'broker', 'versions')));

it('forms with the version that the options name, and never starts that of the image', async () => {
  await cluster.bed.bootAll();
  await untilConverged(cluster.hosts, 600_000);
  await untilWell(cluster.hosts);
  expect(await versions()).toEqual([older, older]);
  for (const host of cluster.hosts) expect(await downtimesOf(host, 'hostkeel-zookeeper.service')).toEqual([]);
}, 900_000);

it('changes ZooKeeper, then the bookies, then the brokers, one at a time, and loses no message', async () => {
  const { hosts } = cluster;
  const stop = await startTraffic(
    cluster,
    hosts
      .slice(0, 2)
      .map(({ address }) => address)
      .join(),
  );
  for (const host of hosts) {
    await host.writeFile('/etc/hostkeel/agent.yaml', yaml);
    await host.run(['systemctl', 'reload', 'hostkeel']);
  }
  const restarts = async () => {
    const all = ['zookeeper', 'bookkeeper', 'broker'].flatMap((service) =>
      hosts.map(async (host) =>
        (await downtimesOf(host, `hostkeel-${service}.service`)).map(([from, to]) => ({ service, from, to })),
      ),
    );
    return (await Promise.all(all)).flat().toSorted((a, b) => a.from - b.from);
  };
  const says = async () => (await Promise.all(hosts.map(sentenceOf))).join('; ');
  await until(
    'all eight servers have restarted',
    async () => (await restarts()).length >= 8,
    says,
    900_000,
    5_000,
  );
  await untilConverged(hosts, 300_000);
  await untilWell(hosts);
  const { failures, acknowledged, longest } = await stop();
  console.log(
    `${acknowledged} messages through the upgrade; longest waits in ms: ${JSON.stringify(longest)}`,
  );
  expect(failures).toEqual([]);
  expect(await versions()).toEqual(['4.0.8', '4.0.8']);
  const done = await restarts();
  expect(done.map(({ service }) => service).join(' ')).toBe(
    'zookeeper zookeeper zookeeper bookkeeper bookkeeper bookkeeper broker broker',
  );
  expect(done.filter(({ from }, at) => from < (done[at - 1]?.to ?? 0))).toEqual([]);
}, 1_500_000);
