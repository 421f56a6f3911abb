/** A Pulsar cluster goes from the version of its image to a later one of the same major, while a client writes and reads. */
import { assembledArchive, newer } from '../../support/pulsar/distribution.ts';
import { beginJourney, form, journey, offer, step } from '../../support/pulsar/journey.ts';
import { upgrade } from '../../support/pulsar/upgrade.ts';

beginJourney('pulsar-minor', async () => ({
  tls: { plain: 'closed' },
  tokens: { anonymous: 'refused', super_users: ['admin'] },
}));

step('three blank hosts form a cluster with TLS on every server', form);

step('the upgrade goes to ZooKeeper, the bookies and the brokers, one at a time', async () =>
  upgrade(newer, offer(journey.cluster, await assembledArchive(newer))),
);
