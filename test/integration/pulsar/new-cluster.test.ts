/** Groups with no option and only `peer` form a cluster that takes only TLS and tokens, and later groups follow it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runChild } from '../../../src/host/processes/child.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { originPath } from '../../../src/services/pulsar/origin/origin.ts';
import { propertiesOf } from '../../../src/services/pulsar/security/desired-settings.ts';
import { pathsOf } from '../../../src/services/pulsar/security/material.ts';
import { postureIn } from '../../../src/services/pulsar/security/posture.ts';
import { within } from '../../support/contract/limits.ts';
import { pulsarClient, startGroup } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { configureAll, roll, servers, setSecret } from '../../support/pulsar/secure.ts';
import { clientPort } from '../../support/zookeeper/lab.ts';

let distribution: string;
let zookeeper: string[];
const groups: Lab[] = [];

const group = (profile: Parameters<typeof startGroup>[1], options: JsonObject = {}): Lab => {
  const lab = startGroup(distribution, profile, options, 1);
  configureAll(lab, servers, { tls: undefined });
  configureAll(lab, ['broker'], { tokens: undefined });
  configureAll(lab, ['pulsar-client'], { role: 'admin' });
  lab.host(1).isPatient = true;
  groups.push(lab);
  return lab;
};

const settingsOf = (lab: Lab, name: string): string =>
  readFileSync(join(lab.host(1).dir, `home/conf/${name}.conf`), 'utf8');

beforeAll(async () => {
  distribution = await pulsarHome();
}, 900_000);
afterAll(() => Promise.all(groups.map((one) => one.stop())));

it('starts each server once, with TLS to all others, and serves a client', async () => {
  const ensemble = group('zookeeper');
  zookeeper = [`${ensemble.host(1).address}:${clientPort}`];
  const bookies = group('bookkeeper', { zookeeper });
  const brokers = group('broker', { zookeeper, ensemble: 1, write_quorum: 1, ack_quorum: 1 });
  for (const one of groups) {
    // The brokers come too early, and must not decide yet.
    await brokers.host(1).pass();
    expect(await roll(one)).toEqual({ restarts: [], stops: [] });
  }
  expect(postureIn(settingsOf(ensemble, 'zookeeper')).accepts).toEqual({ zookeeper: 'secure' });
  expect(postureIn(settingsOf(bookies, 'bookkeeper')).accepts).toEqual({ bookkeeper: 'secure' });
  expect(postureIn(settingsOf(brokers, 'broker'))).toMatchObject({
    accepts: { broker: 'secure', tokens: 'secure' },
    speaks: servers,
  });
  expect(settingsOf(brokers, 'client')).toContain('pulsar+ssl://');
  expect(await pulsarClient(distribution, brokers.host(1), 'produce', '-m', 'one', 'kept')).toContain(
    '1 messages successfully produced',
  );
  await brokers.stop();
}, 900_000);

it('starts no further bookies whose secret is another', async () => {
  const strangers = group('bookkeeper', { zookeeper });
  setSecret(strangers, { peer: 'another' });
  expect(await strangers.host(1).pass()).toMatchObject([
    { kind: 'wait', because: expect.stringContaining('another secret') },
  ]);
}, 60_000);

it('closes a later group too if the metadata has no origin, and ZooKeeper takes only TLS', async () => {
  const paths = pathsOf(
    { config: join(groups[0]?.host(1).dir ?? '', 'home/conf/zookeeper.conf') },
    'zookeeper',
  );
  const secure = propertiesOf({ posture: { accepts: {}, speaks: ['zookeeper'] }, paths });
  const shell = ['java', ...secure, '-cp', `${distribution}/lib/*`, 'org.apache.zookeeper.ZooKeeperMain'];
  const { code } = await runChild([...shell, '-server', ...zookeeper, 'delete', originPath], within(200_000));
  expect(code).toBe(0);
  const later = group('bookkeeper', { zookeeper });
  await later.until('its bookie is started', () => later.host(1).process !== undefined);
  expect(postureIn(settingsOf(later, 'bookkeeper')).accepts).toEqual({ bookkeeper: 'secure' });
}, 300_000);
