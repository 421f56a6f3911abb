/** Profile `router`: HAProxy, with one port for a cluster's primary and one for its replicas. */

import type { Profile } from '../../engine/profile/profile.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { timed } from '../common/check-verdict.ts';
import { desired, filesOf } from './desired.ts';
import { placesOf } from './haproxy.ts';
import { observe } from './observe.ts';
import { optionsSchema, problemsOf, type RouterOptions } from './options.ts';
import { type WithPooler, withPooler } from './pooler/index.ts';
import { verdictsOf } from './verdicts.ts';

export const routerProfile: Profile<RouterOptions, WithPooler> = withPooler({
  name: 'router',
  summary: 'HAProxy, with one port for the primary of a database cluster and one for its replicas',
  options: optionsSchema,
  alone: true,
  validate: problemsOf,
  render: filesOf,
  observe,
  desired,
  publish: () => serviceReport.write({ onlyRoutes: true }),
  check: (input, base, ports, ctx, seen) =>
    timed(input.service, async () => verdictsOf(input, seen ?? (await observe(input, base, ports, ctx)))),
  listens: ({ options }) => [options.primary_port, options.replica_port, options.health_port],
  leaves: (input) => {
    const { unitName, members, standby, folder } = placesOf(input);
    return { units: [unitName], files: [members, standby], folders: [folder] };
  },
  needs: { group: ({ options }) => options.group ?? options.standby?.group },
});
