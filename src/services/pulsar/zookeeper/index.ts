/** Profile `zookeeper`: one server of an ensemble. Its slot (server id) stays with its data. */

import type { Profile } from '../../../engine/profile/profile.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { crashesOf } from '../../common/verdict-start.ts';
import { check, cluster } from './check.ts';
import { desired, render } from './desired.ts';
import { mayLeave } from './desired-leaving.ts';
import { launchCondition } from './launch.ts';
import { publishServer } from './members.ts';
import { observe } from './observe.ts';
import type { Observed } from './observed.ts';
import { optionsSchema, problemsOf, type ZookeeperOptions } from './options.ts';
import { portsOf } from './ports.ts';
import { isSpare } from './spare.ts';

export const zookeeperProfile: Profile<ZookeeperOptions, Observed> = {
  name: 'zookeeper',
  summary: "ZooKeeper, of Pulsar's distribution or its own: an ensemble whose servers keep their number",
  options: optionsSchema,
  votes: true,
  validate: problemsOf,
  render,
  listens: ({ options }) => [...Object.values(portsOf(options)), options.admin_port],
  observe,
  desired,
  publish: (input, observed, facts) => ({
    ...publishServer(observed),
    ...crashesOf(observed.unit),
    ...(isSpare(input, facts, observed) && serviceReport.write({ spare: true })),
  }),
  check,
  cluster,
  data: {
    places: ({ options }) => ({ directories: [options.data, options.log ?? options.data] }),
    launchCondition: ({ service }, facts, observed) => launchCondition(service, facts, observed),
    isDrained: ({ service }, facts, observed) => mayLeave(service, facts, observed),
  },
};
