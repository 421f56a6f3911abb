/** Five hosts of Pulsar with TLS everywhere and DynamoDB form a cluster, and lose a host with a broker. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { doctor } from '../../../lab/cluster/doctor.ts';
import { operate } from '../../support/journey/steps.ts';
import { beginJourney, form, journey, perLedger, step, untilFlowing } from '../../support/pulsar/journey.ts';
import { untilAtRest } from '../../support/pulsar/rolls.ts';

beginJourney(
  'pulsar-five',
  async ({ aws }) => {
    await aws.world.createTable('hostkeel');
    return {
      store: 'dynamodb',
      tls: { plain: 'closed' },
      tokens: { anonymous: 'refused', super_users: ['admin'] },
    };
  },
  5,
);

step('forms, and its doctor knows the server', async () => {
  await form();
  const [host] = journey.hosts as [Host];
  expect((await doctor(host, 'support')).finding).toMatchObject({
    outcome: 'ok',
    found: expect.stringContaining('pulsar-4.0'),
  });
  expect(await journey.cluster.aws.world.parameters('/hostkeel')).toEqual({});
});

step('goes on without a host, which rejoins when it returns', async () => {
  const [lost, ...others] = journey.hosts as [Host, ...Host[]];
  await lost.pullPlug();
  await untilFlowing(perLedger, others);
  await lost.boot();
  await untilAtRest(journey.hosts);
  await operate(lost, 'check --cluster');
  expect(await operate(lost, 'ledgers')).toContain('0 short of a copy, 0 unreachable, 0 lost');
});
