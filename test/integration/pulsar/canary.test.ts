/** A broker's canary under settings that restrict clients, when its ledgers are lost, and when the broker refuses it. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { JsonObject } from '../../../src/model/json.ts';
import { startCluster } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import { brokers, eventually } from '../../support/pulsar/forced.ts';
import { brokerSettings } from '../../support/pulsar/frugal.ts';
import { hasPassed } from '../../support/pulsar/gate.ts';
import type { LabHost } from '../../support/pulsar/host.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { startSenders } from '../../support/pulsar/senders.ts';

const limitMs = 280_000;
const oneCopy = { ensemble: 1, write_quorum: 1, ack_quorum: 1 };

let distribution: string;
let lab: Lab;
beforeAll(async () => {
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1, 2], undefined, 1);
  lab.host(1).configure('broker', oneCopy);
  await lab.until('the first broker has passed', () => hasPassed(lab.host(1)), limitMs);
}, 600_000);
afterAll(() => lab.stop());

const brokerOf = (host: LabHost) => host.service('broker').process;

/** Each bookie comes back blank, as a new one. */
const loseAllLedgers = async (): Promise<void> => {
  for (const host of lab.hosts) {
    await host.service('bookkeeper').process?.stop();
    for (const part of ['journal', 'ledgers']) rmSync(join(host.dir, part), { recursive: true });
    const notes = Object.entries(host.state.notes).filter(([key]) => !key.startsWith('bookkeeper'));
    host.state = { ...host.state, notes: Object.fromEntries(notes) };
  }
};

const untilPassedAgain = (host: LabHost): Promise<void> => {
  const { starts } = host.service('broker');
  return lab.until('it has passed', () => host.service('broker').starts > starts && hasPassed(host), limitMs);
};

const restrictions: readonly JsonObject[] = [
  { allowAutoTopicCreation: false, allowAutoSubscriptionCreation: false, isSchemaValidationEnforced: true },
  {
    allowAutoTopicCreationType: 'partitioned',
    brokerDeduplicationEnabled: true,
    subscriptionTypesEnabled: 'Shared',
  },
  { allowAutoTopicCreation: false, systemTopicEnabled: false, topicLevelPoliciesEnabled: false },
  { encryptionRequireOnProducer: true },
  {},
];

it.each(restrictions.map((settings, at) => [settings, at] as const))(
  'passes with the settings %j',
  async (settings, at) => {
    const host = lab.host(1);
    // Another web port is another broker to Pulsar, whose topic does not exist yet.
    const web_port = Number(host.config.services['broker']?.options['port']) + 30 + at;
    host.configure('broker', { web_port, settings: { ...brokerSettings, ...settings } });
    host.mayRestart = true;
    await host.pass();
    await eventually(host, brokers, { storage: 'pass: 1 writable bookie' });
  },
  400_000,
);

it('gets a broker ready although the open ledgers and the schema of its canary are lost', async () => {
  const host = lab.host(1);
  await brokerOf(host)?.stop('SIGKILL');
  await loseAllLedgers();
  await untilPassedAgain(host);
  expect(host.steps.join()).toMatch(/schema-__change_events.*topic-__change_events.*topic-canary-/);
}, 400_000);

it('stops a new broker that refuses its canary, so that clients get every new topic', async () => {
  const host = lab.add(2);
  host.configure('broker', { ...oneCopy, settings: { ...brokerSettings, brokerClientTlsEnabled: true } });
  await lab.until('it is stopped', () => brokerOf(host)?.running === false, limitMs);
  expect(await host.pass()).toContainEqual(
    expect.objectContaining({
      kind: 'refuse',
      because: expect.stringContaining('Invalid client configuration'),
    }),
  );
  const senders = startSenders(distribution, lab.hosts, [...'abcdefgh']);
  try {
    await expect.poll(() => senders.haveSent(0), { timeout: limitMs, interval: 500 }).toBe(true);
  } finally {
    senders.stop();
  }
}, 600_000);

it('starts it with corrected settings, although the other broker owns a lost topic that it needs', async () => {
  await loseAllLedgers();
  lab.host(2).configure('broker', { settings: brokerSettings });
  await untilPassedAgain(lab.host(2));
  await lab.until(
    'the other delivers',
    async () => (await lab.verdicts(1, 'broker'))['health']?.outcome === 'pass',
    limitMs,
  );
}, 600_000);
