/** Pulsar's stored configuration is changed from a machine that is no member, while a client writes and reads. */
import { expect } from 'vitest';
import { idOf, prepareHost } from '../../../lab/cluster/cluster.ts';
import {
  config,
  fileWith,
  identityYaml,
  reloadsOf,
  storeFirst,
  versionOn,
} from '../../support/configuration/stored.ts';
import { tagsOf } from '../../support/pulsar/hosts.ts';
import {
  beginJourney,
  form,
  journey,
  step,
  type Wanted,
  yamlOf,
  zones,
} from '../../support/pulsar/journey.ts';
import { untilAtRest } from '../../support/pulsar/rolls.ts';

beginJourney('stored-pulsar', async () => ({}));

const patiently = { timeout: 600_000, interval: 1_000 };
const apply = (code: number, wanted: Wanted) =>
  config(journey.cluster, code, 'apply', fileWith(journey.cluster, yamlOf(wanted)), '--yes');

step('blank hosts that know only their identity form a cluster', async () => {
  await storeFirst(journey.cluster, journey.hosts, yamlOf({}));
  await form();
  expect(await config(journey.cluster, 0, 'status', '--wait')).toContain('in force on 3 of 3 hosts');
});

step('a setting that breaks a broker stops at the first, and is rolled back', async () => {
  expect(await apply(1, { brokerSettings: { maxProducersPerTopic: 'many' } })).toContain(
    'the hosts keep version 1',
  );
  await untilAtRest(journey.hosts);
  expect((await Promise.all(journey.brokers.map(reloadsOf))).sort()).toEqual([0, 2]);
});

step(
  'one command restarts the brokers with a setting, and a host that is replaced meanwhile gets it',
  async () => {
    const {
      cluster: { aws, bed, group },
      brokers,
      client,
    } = journey;
    const replace = async (): Promise<void> => {
      // A version that loses its first host has failed, so this waits for the second broker's turn.
      await expect.poll(() => Promise.all(brokers.map(versionOn)), patiently).toEqual(['3', '3']);
      const lost = bed.host('orders-3');
      await lost.pullPlug();
      await bed.removeHost(lost.name);
      await aws.world.terminate(idOf(lost));
      const { id } = await aws.world.runInstance({ address: lost.address, tags: tagsOf(3) });
      await aws.world.setZone(id, zones[2]);
      await aws.world.attach(group.name, id);
      const heir = await bed.addHost({ name: 'orders-4', address: lost.address, instanceId: id });
      await prepareHost(heir, aws, identityYaml);
      await heir.boot();
      journey.hosts = [...brokers, heir];
    };
    const [printed] = await Promise.all([
      apply(0, { brokerSettings: { maxProducersPerTopic: 99 } }),
      replace(),
    ]);
    expect(printed).toContain('cost: restarts of broker, one host at a time; about');
    await untilAtRest(journey.hosts);
    expect(await Promise.all(journey.hosts.map(versionOn))).toEqual(['3', '3', '3']);
    for (const { address: broker } of brokers) {
      const { body } = await client.http({ broker, path: '/admin/v2/brokers/configuration/runtime' });
      expect(JSON.parse(body)).toMatchObject({ maxProducersPerTopic: '99' });
    }
  },
);
