/** Profile `bookkeeper`: one bookie, whose identity goes with its data. */

import type { Profile } from '../../../engine/profile/profile.ts';
import { known, lastKnown, unknown } from '../../../model/reading.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { crashesOf } from '../../common/verdict-start.ts';
import { bookieReport } from '../reports.ts';
import { asZookeeperClient } from '../zookeeper/clients.ts';
import { launchCondition, leftToDrain } from './copies/spare.ts';
import { publishCopies } from './copies/view.ts';
import { desired, render } from './desired.ts';
import { isDrained, isOutOfService } from './desired-drain.ts';
import { unmendableLedgers } from './doubt/desired.ts';
import { observe } from './observe.ts';
import { bookieOn, type Observed } from './observed.ts';
import { type BookkeeperOptions, optionsSchema, problemsOf } from './options.ts';
import { placesOf, volumesOf } from './places.ts';
import { registryOf } from './registry.ts';

const profile: Profile<BookkeeperOptions, Observed> = {
  name: 'bookkeeper',
  summary: "BookKeeper, of Pulsar's distribution or its own: a bookie that keeps its identity with its data",
  options: optionsSchema,
  validate: problemsOf,
  render,
  listens: ({ options }) => [options.port, options.http_port],
  observe,
  desired,
  publish: (input, observed, facts) => ({
    ...publishCopies(input, facts, observed),
    ...bookieReport.write({
      bookie: bookieOn(observed.volumes) ?? null,
      holds: lastKnown(observed.volumes)?.value.some(({ cookie }) => cookie !== undefined) ?? null,
      doubt: observed.doubt !== undefined || undefined,
      ...((observed.damage?.verification?.unreadable.length ?? 0) > 0 && {
        stalled: true,
        unmendable: unmendableLedgers(input, facts, observed),
      }),
    }),
    ...serviceReport.write({
      version: lastKnown(observed.version)?.value ?? null,
      drained: isDrained(facts, observed) || undefined,
    }),
    ...crashesOf(observed.unit),
  }),
  // Every host loads the profile, and only those of Pulsar need its checks.
  check: async (input, base, ports, ctx) => (await import('./check.ts')).check(input, base, ports, ctx),
  cluster: async (...given) => (await import('./check.ts')).cluster(...given),
  data: {
    places: ({ options }) => ({ directories: volumesOf(options) }),
    launchCondition,
    leftToDrain,
    isDrained: (_input, _facts, { volumes, zookeeper: { nodes } }) => {
      const all = lastKnown(volumes)?.value ?? [];
      const id = bookieOn(volumes);
      return id !== undefined && nodes !== undefined && isOutOfService(all, registryOf(nodes, id));
    },
    recovers: (_input, { at }, { zookeeper: { nodes, problems } }) =>
      nodes === undefined
        ? unknown(`ZooKeeper does not serve: ${problems.join('; ')}`)
        : known(registryOf(nodes).recovers, at),
  },
};

export const bookkeeperProfile = asZookeeperClient(profile, (options) => placesOf(options).config);
