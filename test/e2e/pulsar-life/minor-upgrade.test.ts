/** A Pulsar cluster with TLS and tokens takes a minor upgrade, while one client writes and reads. */
import { assembledArchive, newer } from '../../support/pulsar/distribution.ts';
import { beginJourney, form, journey, offer, step } from '../../support/pulsar/journey.ts';
import { upgrade } from '../../support/pulsar/upgrade.ts';

beginJourney('minor-pulsar', async () => ({
  tls: { plain: 'closed' },
  tlsOfBrokersOnly: true,
  tokens: { anonymous: 'refused', super_users: ['admin'] },
}));

step('three blank hosts form a cluster', form);

step('a minor upgrade goes to ZooKeeper, the bookies and the brokers, one at a time', async () =>
  upgrade(newer, offer(journey.cluster, await assembledArchive(newer))),
);
