/** A Pulsar cluster that release 0.3.0 formed gets the present agent under load, and keeps the defaults that it had. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { parseDocument } from 'yaml';
import type { Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { untilConverged } from '../../../lab/cluster/look.ts';
import { presentDeb } from '../../../lab/package/packages.ts';
import { releasedDeb } from '../../../lab/package/released.ts';
import { layPulsarBed, namespace, type PulsarBed, pulsarYaml } from '../../../lab/pulsar/bed.ts';
import { shortfallsIn, startTraffic, type Traffic } from '../../../lab/pulsar/traffic.ts';
import { untilChecked, untilFlowing, untilHealthy, untilNoticed } from '../../../lab/pulsar/waits.ts';
import { shownOf } from '../../support/failover/restart.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';

const commit = '289bc3a';
const options = { name: 'pulsar-old', secure: false, brokers: 2 };
const patiently = { timeout: 600_000, interval: 2_000 };
const slow = { timeoutMs: 600_000 };
const step = stepsWith(async () => undefined);

let pulsar: PulsarBed;
let traffic: Traffic;
const host = (number: number): Host => pulsar.cluster.bed.host(`orders-${number}`);

/** It says nothing of TLS, which a new cluster would then have. */
const configure = (one: Host): Promise<void> => {
  const yaml = parseDocument(pulsarYaml(options));
  yaml.deleteIn(['services', 'zookeeper', 'options', 'tls']);
  yaml.deleteIn(['services', 'broker', 'options', 'tenants']);
  return one.writeFile('/etc/hostkeel/agent.yaml', String(yaml));
};

const create = (path: string, body: object): Promise<string> =>
  must([
    ...['nsenter', `--net=/proc/${host(1).leaderPid()}/ns/net`],
    ...[
      'curl',
      '-sSL',
      '--noproxy',
      '*',
      '--fail-with-body',
      '-X',
      'PUT',
      `http://127.0.0.1:8080/admin/v2/${path}`,
    ],
    ...['-H', 'Content-Type: application/json', '-d', JSON.stringify(body)],
  ]);

const processes = () =>
  Promise.all(
    (['zookeeper', 'bookkeeper', 'broker'] as const).flatMap((service) =>
      pulsar
        .hostsWith(service)
        .map(async (one) => `${service} ${await shownOf(one, `hostkeel-${service}`, 'InvocationID')}`),
    ),
  );

beforeAll(async () => {
  const debs = { old: await releasedDeb(commit), new: await presentDeb() };
  pulsar = await layPulsarBed(options);
  for (const one of pulsar.cluster.hosts) {
    for (const [name, deb] of Object.entries(debs)) copyFileSync(deb, join(one.root, `srv/${name}.deb`));
    await must(['chroot', one.root, 'dpkg', '--force-unsafe-io', '--install', '/srv/old.deb'], slow);
    await configure(one);
  }
}, 1_800_000);
afterAll(() => pulsar?.cluster.down(), 120_000);

step('the old release forms a cluster', async () => {
  const { bed, hosts } = pulsar.cluster;
  await bed.bootAll('started');
  for (const one of hosts) expect(await operate(one, 'version')).toContain(commit);
  await untilConverged(hosts, slow.timeoutMs);
  await create('tenants/shop', { allowedClusters: ['orders'] });
  await create(`namespaces/${namespace}`, {
    retention_policies: { retentionTimeInMinutes: -1, retentionSizeInMB: -1 },
  });
  traffic = await startTraffic(pulsar, { name: 'kept', everyMs: 500, quick: true });
  await untilFlowing(traffic, {});
});

step('the agents are upgraded one by one, and no server restarts', async () => {
  const before = await processes();
  for (const one of pulsar.cluster.hosts) {
    const old = await shownOf(one, 'hostkeel', 'MainPID');
    await one.run(['dpkg', '--force-unsafe-io', '--install', '/srv/new.deb'], slow);
    await expect.poll(() => shownOf(one, 'hostkeel', 'MainPID'), patiently).not.toBe(old);
    await untilConverged(pulsar.cluster.hosts, slow.timeoutMs);
  }
  await untilChecked(host(1), {});
  await untilHealthy(host(1), {});
  expect(await processes()).toEqual(before);
  await expect.poll(() => shownOf(host(1), 'hostkeel-bookkeeper', 'Restart'), patiently).toBe('always');
});

step('a blank host of the present release joins without TLS, and no message is lost', async () => {
  const lost = host(3);
  await lost.pullPlug();
  await untilNoticed(host(1), lost, {});
  const heir = await pulsar.replace(lost, lost.address);
  await heir.boot('started');
  await untilHealthy(heir, {});
  expect(await heir.readFile('/opt/pulsar/conf/zookeeper.conf')).not.toContain('sslQuorum=true');
  await untilFlowing(traffic, {});
  expect(shortfallsIn(await traffic.finish())).toEqual([]);
});
