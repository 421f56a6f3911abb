/** Groups with no option and only `peer` form a cluster with TLS, which a later group follows only if the cluster is new. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runChild } from '../../../src/host/processes/child.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { originPath } from '../../../src/services/pulsar/origin/origin.ts';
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
  expect(postureIn(settingsOf(bookies, 'bookkeeper')).speaks).toEqual(['zookeeper']);
  expect(postureIn(settingsOf(brokers, 'broker')).speaks).toEqual(servers);
  expect(settingsOf(brokers, 'client')).toContain('pulsar+ssl://');
  expect(await pulsarClient(distribution, brokers.host(1), 'produce', '-m', 'one', 'kept')).toContain(
    '1 messages successfully produced',
  );
  await brokers.stop();
}, 900_000);

it('refuses further bookies whose secret is another', async () => {
  const strangers = group('bookkeeper', { zookeeper });
  setSecret(strangers, { peer: 'another' });
  expect(await strangers.host(1).pass()).toMatchObject([
    { kind: 'refuse', because: expect.stringContaining('ZooKeeper did not accept its certificate') },
  ]);
}, 60_000);

it('leaves a later group plain if an earlier release made the metadata, though ZooKeeper offers TLS', async () => {
  const shell = ['java', '-cp', `${distribution}/lib/*`, 'org.apache.zookeeper.ZooKeeperMain'];
  const { code } = await runChild([...shell, '-server', ...zookeeper, 'delete', originPath], within(200_000));
  expect(code).toBe(0);
  const later = group('bookkeeper', { zookeeper });
  await later.until('its bookie is started', () => later.host(1).process !== undefined);
  expect(settingsOf(later, 'bookkeeper')).not.toContain('hostkeelSecurity');
  expect([...later.world.store.keys()].join()).not.toContain('origin');
}, 300_000);
