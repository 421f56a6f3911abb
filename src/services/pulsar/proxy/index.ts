/** Profile `pulsar-proxy`: one address for clients that cannot reach the brokers. */

import type { Profile } from '../../../engine/profile/profile.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { portsOf } from '../broker/options.ts';
import { proxyReport } from '../reports.ts';
import { asZookeeperClient } from '../zookeeper/clients.ts';
import { desired, render } from './desired.ts';
import { type Observed, openPortsOf } from './observed.ts';
import { optionsSchema, type ProxyOptions, problemsOf } from './options.ts';
import { placesOf } from './places.ts';

const profile: Profile<ProxyOptions, Observed> = {
  name: 'pulsar-proxy',
  summary: "Pulsar's proxy, for clients that cannot reach the brokers",
  options: optionsSchema,
  validate: problemsOf,
  render,
  listens: ({ options }) => Object.values(portsOf(options)),
  // Every host loads the profile, and only those with a proxy talk to one.
  observe: async (input, base, ports, ctx) =>
    (await import('./observe.ts')).observe({ input, base, ports, ctx }),
  desired,
  publish: (_input, observed) => ({
    ...serviceReport.write({ version: observed.version ?? null }),
    ...proxyReport.write({
      ...openPortsOf(observed),
      runs: observed.unit.kind === 'known' ? observed.unit.value.active === 'active' : null,
    }),
  }),
  check: async (input, base, ports, ctx) => (await import('./check.ts')).check(input, base, ports, ctx),
  cluster: async (...given) => (await import('./check.ts')).cluster(...given),
  needs: { secretKeys: () => ['pulsar-client', 'pulsar-admin'] },
};

export const pulsarProxyProfile = asZookeeperClient(profile, (options) => placesOf(options).config);
