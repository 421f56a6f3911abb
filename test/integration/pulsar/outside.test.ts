/** Clients that cannot reach the brokers' own addresses. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { JsonObject } from '../../../src/model/json.ts';
import { portsOf, pulsarClient, startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import type { Lab, LabPlace } from '../../support/pulsar/lab.ts';
import { type Router, startRouter } from '../../support/pulsar/router.ts';

const proxy = 'pulsar-proxy';
const places = new Map<number, LabPlace>();
const placeOf = (number: number): LabPlace => places.get(number) ?? expect.unreachable();
/** Of a host's ports, as `portsOf` counts them. The fourth number is no host's, and stands for a router. */
const portAt = (number: number, offset: number): number => portsOf({ ...placeOf(1), number }) + offset;

let distribution: string;
let lab: Lab;
const routers: Router[] = [];
beforeAll(async () => {
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1, 2], (place) => {
    places.set(place.number, place);
    const ports = { port: portsOf(place) + 4, web_port: portsOf(place) + 5 };
    return place.number === 3 ? { [proxy]: { home: join(place.dir, 'home'), ...ports, heap: '96MiB' } } : {};
  });
  await wellAt(lab);
}, 600_000);
afterAll(async () => {
  await lab.stop();
  for (const router of routers) router.close();
});

const roundTrip = async (topic: string, ...options: readonly string[]): Promise<void> => {
  const client = (...command: readonly string[]) =>
    pulsarClient(distribution, lab.host(1), ...options, ...command, topic);
  await client('produce', '-m', topic);
  expect(await client('consume', '-s', 'test', '-p', 'Earliest')).toContain(`content:${topic}`);
};
const throughProxy = (topic: string) =>
  roundTrip(topic, '--url', `pulsar://${placeOf(3).address}:${portAt(3, 4)}`);

const outcomes = async (): Promise<string> => {
  const verdicts = await lab.verdicts(3, proxy);
  return ['lookup', 'messages', 'web'].map((check) => verdicts[check]?.outcome).join(' ');
};
const untilProxy = (wanted: string) =>
  lab.until(`the proxy's checks are: ${wanted}`, async () => (await outcomes()) === wanted, 120_000);

const restartWith = async (number: number, service: string, options: JsonObject): Promise<void> => {
  const host = lab.host(number);
  const { starts } = host.service(service);
  host.configure(service, options);
  host.mayRestart = true;
  await lab.until(`${service} restarts`, () => host.service(service).starts > starts);
  host.mayRestart = false;
};

it("carries the messages of Pulsar's client, and the check of the cluster says so", async () => {
  await throughProxy('first');
  const verdict = (await lab.host(3).checkCluster()).find(({ service }) => service === proxy);
  expect(verdict).toMatchObject({ outcome: 'pass', found: '1 of 1 proxies' });
}, 200_000);

it('tells a client that names a listener the address of that listener, while the proxy and the agents go on', async () => {
  const routed = (): number => routers.reduce((sum, router) => sum + router.connections(), 0);
  for (const number of [1, 2]) {
    routers.push(startRouter(portAt(4, number), { host: placeOf(number).address, port: portAt(number, 2) }));
    await restartWith(number, 'broker', {
      listeners: { outside: { host: '127.0.0.1', port: portAt(4, number) } },
    });
    await wellAt(lab);
  }
  await throughProxy('inside');
  expect([routed(), lab.host(3).service(proxy).starts]).toEqual([0, 1]);
  // It begins at a broker's own address, so only the answer to its lookup can lead it to a router.
  await roundTrip('outside', '--listener-name', 'outside');
  expect(routed()).toBeGreaterThan(0);
}, 600_000);

it('blames a broker that hangs, and not the proxy', async () => {
  const { process } = lab.host(2).service('broker');
  process?.freeze(true);
  const { messages } = await lab.verdicts(3, proxy);
  process?.freeze(false);
  expect(messages).toMatchObject({
    outcome: 'unknown',
    because: expect.stringContaining(placeOf(2).address),
  });
  await untilProxy('pass pass pass');
}, 200_000);

it('fails, and holds its restart open, where its settings let no client through', async () => {
  await restartWith(3, proxy, {
    settings: { brokerProxyAllowedIPAddresses: '192.0.2.0/24', proxyLogLevl: 0 },
  });
  await untilProxy('pass fail pass');
  expect(await lab.host(3).pass()).toMatchObject([
    {
      scope: 'local',
      until: 'the proxy serves clients',
      because: 'Target broker cannot be validated.',
    },
  ]);
  expect((await lab.verdicts(3, proxy))['settings']?.because).toContain('did you mean proxyLogLevel?');
}, 300_000);

it('works with a named broker, without ZooKeeper', async () => {
  // The brokers of a lab differ in their ports, and named ones have one.
  await lab.host(2).service('broker').process?.stop();
  lab.host(2).configure('broker', { ensemble: 9 });
  const brokers = { host: placeOf(1).address, port: portAt(1, 2), web_port: portAt(1, 3) };
  await restartWith(3, proxy, { brokers, settings: {} });
  await untilProxy('pass pass pass');
  await throughProxy('named');
}, 300_000);
