/** Profile `broker`: one broker of a Pulsar cluster. */

import type { Profile } from '../../../engine/profile/profile.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { crashesOf } from '../../common/verdict-start.ts';
import { asZookeeperClient } from '../zookeeper/clients.ts';
import { publishPremises } from './announcing.ts';
import { desired, render } from './desired.ts';
import { brokerReport } from './desired-mending.ts';
import { observe } from './observe.ts';
import type { Observed } from './observed.ts';
import { type BrokerOptions, optionsSchema, portsOf, problemsOf } from './options.ts';
import { placesOf } from './places.ts';

const profile: Profile<BrokerOptions, Observed> = {
  name: 'broker',
  summary: 'a Pulsar broker, once its metadata and enough bookies are there',
  options: optionsSchema,
  validate: problemsOf,
  render,
  listens: ({ options }) => Object.values(portsOf(options)),
  observe,
  desired,
  publish: (_input, { version, unit, lostParts = [], premises }) => ({
    ...serviceReport.write({ version: version.kind === 'known' ? version.value : null }),
    ...brokerReport.write({ canaryLost: lostParts.length > 0 || undefined }),
    ...publishPremises(premises),
    ...crashesOf(unit),
  }),
  // Every host loads the profile, and only those of Pulsar need its checks.
  check: async (input, base, ports, ctx) => (await import('./check.ts')).check(input, base, ports, ctx),
  cluster: async (...given) => (await import('./check.ts')).cluster(...given),
  needs: { secretKeys: () => ['pulsar-client', 'pulsar-admin'] },
};

export const brokerProfile = asZookeeperClient(profile, (options) => placesOf(options).config);
