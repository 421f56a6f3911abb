/** The shortest configuration of docs/choosing.md, with only `peer` in the secret, gives a Pulsar cluster that admits no stranger. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Host } from '../../../lab/bed/index.ts';
import { top } from '../../../lab/bed/paths.ts';
import { untilAnswered } from '../../../lab/cluster/look.ts';
import { asOperator } from '../../../lab/cluster/operator.ts';
import { layPulsarBed, type PulsarBed, pulsarYaml } from '../../../lab/pulsar/bed.ts';
import { shortfallsIn, startTraffic } from '../../../lab/pulsar/traffic.ts';
import { untilFlowing } from '../../../lab/pulsar/waits.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';
import { foundBy } from '../../support/pulsar/hosts.ts';
import { restartsOf, untilAtRest } from '../../support/pulsar/rolls.ts';
import { listeningOn, openOn } from '../../support/pulsar/strangers.ts';
import { refusesTheRoleTo } from '../defaults/scenarios/host.ts';

const options = { name: 'pulsar-shortest', secure: true, brokers: 2, memoryMb: 2_048 };
const step = stepsWith(async () => undefined);

let pulsar: PulsarBed;
let first: Host;

/** The manual's services, with the bed's names, directories and small heaps. */
const shortest = (): string => {
  const [, text = ''] =
    /## Pulsar\n.*?```yaml\n(.*?)```/s.exec(readFileSync(join(top, 'docs/choosing.md'), 'utf8')) ?? [];
  const { services } = parse(text);
  const file = parse(pulsarYaml(options));
  for (const name of ['zookeeper', 'bookkeeper', 'broker']) {
    const { racks: _, tenants: __, ...small } = file.services[name].options;
    services[name].options = { ...small, ...services[name].options };
  }
  return stringify({ ...file, services });
};

beforeAll(async () => {
  pulsar = await layPulsarBed(options);
  for (const host of pulsar.cluster.hosts) await host.writeFile('/etc/hostkeel/agent.yaml', shortest());
  first = pulsar.cluster.bed.host('orders-1');
}, 1_800_000);
afterAll(() => pulsar?.cluster.down(), 120_000);

const asking = `fetch(process.argv[1], { headers: process.env.TOKEN ? { authorization: 'Bearer ' + process.env.TOKEN } : {} })
  .then(async (answer) => process.stdout.write(answer.status + ' ' + await answer.text()))`;

/** As a client that verifies the server. */
const get = async (port: number, path: string, role?: string): Promise<string> => {
  const { bed } = pulsar.cluster;
  const env = {
    NODE_EXTRA_CA_CERTS: join(bed.directory, 'ca.pem'),
    TOKEN: role === undefined ? '' : (await first.run(['agent', 'token', role])).trim(),
  };
  const url = `https://${first.address}:${port}${path}`;
  const { stdout, stderr } = await bed.execInNamespace([process.execPath, '-e', asking, url], { env });
  return stdout || stderr;
};

step('three blank hosts form a cluster, and no server starts twice', async () => {
  const { bed, hosts } = pulsar.cluster;
  await bed.bootAll('started');
  await untilAtRest(hosts);
  expect(await untilAnswered(first, ['status'], 0, 'would be survived.')).not.toContain('admit anybody');
  expect(await restartsOf(hosts)).toEqual([]);
  writeFileSync(join(bed.directory, 'ca.pem'), await first.run(['agent', 'authority']));
});

step('no server answers without TLS, and no local user reaches the bookie', async () => {
  const { bed, hosts } = pulsar.cluster;
  for (const host of hosts) expect(await openOn(bed, host)).toEqual([]);
  const ports = [6650, 8080, 6660, 8090, 6651, 8443, 6661, 8453];
  expect(await listeningOn(bed, first, ports)).toEqual([6651, 8443, 6661, 8453]);
});

step('the broker and the proxy go by the role of a token, and the proxy cannot make one', async () => {
  for (const port of [8443, 8453]) {
    expect(await get(port, '/admin/v2/tenants')).toMatch(/^401/);
    expect(await get(port, '/admin/v2/tenants', 'orders')).toMatch(/^40[13]/);
    expect(await get(port, '/admin/v2/tenants', 'admin')).toMatch(/^200 .*"shop"/);
  }
  expect(await get(8443, '/metrics/')).toMatch(/^200/);
  expect(await foundBy(first, 'pulsar-proxy', 'privileges')).toBe('can open ZooKeeper');
});

step("no local user and no server gets the instance's role", async () => {
  await refusesTheRoleTo(pulsar.cluster.hosts, ['nobody', 'pulsar']);
  await refusesTheRoleTo([first], ['pulsar-proxy']);
});

step('each bookie has its zone as its rack', async () => {
  const racks = await get(8443, '/admin/v2/bookies/racks-info', 'admin');
  expect(new Set(racks.match(/eu-west-1[abc]/g)).size).toBe(3);
});

step("Pulsar's client writes and reads with a token from the agent", async () => {
  const traffic = await startTraffic(pulsar, { name: 'first', everyMs: 500, quick: true });
  await untilFlowing(traffic, {}, 3);
  expect(shortfallsIn(await traffic.finish())).toEqual([]);
});

step('the checks and agent fleet wait judge it', async () => {
  const { cluster } = pulsar;
  await untilAnswered(first, ['check', '--cluster'], 0, 'checks passed');
  expect(await operate(first, 'ledgers')).toContain('0 short of a copy');
  const wait = [
    'fleet',
    'wait',
    '--select',
    `asg=${cluster.group.name}`,
    '--for',
    'healthy',
    '--timeout',
    '5m',
  ];
  const { code, stdout, stderr } = await asOperator(cluster, wait);
  expect(code, stdout + stderr).toBe(0);
});
