/** A broker's canary under settings with which teams restrict their clients. */
import { afterAll, beforeAll, it } from 'vitest';
import type { JsonObject } from '../../../src/model/json.ts';
import { startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import { brokers, eventually } from '../../support/pulsar/forced.ts';
import { brokerSettings } from '../../support/pulsar/frugal.ts';
import type { Lab } from '../../support/pulsar/lab.ts';

let lab: Lab;
beforeAll(async () => {
  lab = startCluster(await pulsarHome(), [1]);
  await wellAt(lab);
}, 600_000);
afterAll(() => lab.stop());

const restrictions: readonly JsonObject[] = [
  { allowAutoTopicCreation: false, allowAutoSubscriptionCreation: false, isSchemaValidationEnforced: true },
  {
    allowAutoTopicCreationType: 'partitioned',
    brokerDeduplicationEnabled: true,
    subscriptionTypesEnabled: 'Shared',
  },
  { allowAutoTopicCreation: false, systemTopicEnabled: false, topicLevelPoliciesEnabled: false },
  { encryptionRequireOnProducer: true },
];

it.each(restrictions.map((settings, at) => [settings, at] as const))(
  'does not fail with %j',
  async (settings, at) => {
    const host = lab.host(1);
    // Another web port is another broker to Pulsar, whose topic does not exist yet.
    const web_port = Number(host.config.services['broker']?.options['port']) + 30 + at;
    host.configure('broker', { web_port, settings: { ...brokerSettings, ...settings } });
    host.mayRestart = true;
    await host.pass();
    await eventually(host, brokers);
  },
);
