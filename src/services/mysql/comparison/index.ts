/** Adds comparisons to the profile: it publishes what `agent compare` has left on this host, and runs it when one is due. */

import type { Profile, ServicePorts } from '../../../engine/profile/profile.ts';
import { comparisonFile, decodeComparisonStatus } from '../../../model/comparison.ts';
import { stateDirectory } from '../../../model/places.ts';
import { earlierIn } from '../../common/observe.ts';
import { perServer } from '../../common/per-server.ts';
import { roleStage } from '../../common/replication/role-stages.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { compareUnit, comparisonStages, grantRequestPath } from './desired.ts';
import { publishComparison, type Seen, standingOf } from './standing.ts';

/** The last reading. A disk that fails must not end a difference. */
const memoryOf = perServer<{ last?: Seen['comparison'] }>(() => ({}));

const observeComparison = async (
  { files, sql }: ServicePorts,
  socket: string,
): Promise<Seen['comparison']> => {
  const memory = memoryOf(sql, socket);
  memory.last = await Promise.all([
    files.read(`${stateDirectory}/${comparisonFile}`),
    files.exists(grantRequestPath),
  ])
    .then(([text, isGrantRequested]) => {
      const status = decodeComparisonStatus(text);
      return status || isGrantRequested ? { isGrantRequested, ...(status && { status }) } : undefined;
    })
    .catch(() => memory.last);
  return memory.last;
};

export const withComparison = (server: Profile<MysqlOptions, Observed>): Profile<MysqlOptions, Seen> => ({
  ...server,
  logUnits: (input) => [...(server.logUnits?.(input) ?? []), compareUnit],
  observe: async (input, base, ports, ctx) => {
    const earlier = earlierIn<Seen>(base);
    const [observed, comparison] = await Promise.all([
      server.observe(input, base, ports, ctx),
      earlier ? earlier.comparison : observeComparison(ports, input.options.socket),
    ]);
    return { ...observed, ...(comparison && { comparison }) };
  },
  desired: (input, facts, seen) => {
    const stages = server.desired(input, facts, seen);
    const standing = standingOf(input.service, facts, seen);
    // A server that is being rewound has no role.
    if (standing === undefined || !stages.some(({ name }) => name === roleStage(input.service)))
      return stages;
    return [...stages, ...comparisonStages(input, facts, seen, standing)];
  },
  publish: (input, seen, facts) => {
    const standing = standingOf(input.service, facts, seen);
    return { ...server.publish(input, seen, facts), ...(standing && publishComparison(facts, standing)) };
  },
});
