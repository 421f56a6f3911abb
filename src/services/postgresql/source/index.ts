/** Adds moves by logical replication to the profile of a cluster, as the standby or as the source. */

import type { Profile } from '../../../engine/profile/profile.ts';
import { sourceKey } from '../../../model/source.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { timed } from '../../common/check-verdict.ts';
import { unitPathOf } from '../../common/desired-timer.ts';
import { earlierIn, within } from '../../common/observe.ts';
import { isClosed, serverOf } from '../cluster/reports.ts';
import { readBasicState } from '../cluster/server-state.ts';
import type { Observed } from '../observed.ts';
import type { Input, PostgresqlOptions } from '../options.ts';
import { asked } from '../settings.ts';
import { followUnitOf, isLogical, sourceStage } from './desired.ts';
import type { FollowStatus } from './names.ts';
import { readStatus } from './observe.ts';
import { sourceVerdicts } from './verdict.ts';

interface Seen {
  readonly move?: FollowStatus | undefined;
  readonly hasFollowUnit?: boolean;
}

/** wal_level is not implied by the option: a server with a logical slot does not start once it is lowered. */
const problemsOf = (input: Input): readonly string[] =>
  [
    String(asked(input)['wal_level']).toLowerCase() !== 'logical' &&
      'source: the way back needs settings: { wal_level: logical }',
    input.options.source?.backups !== undefined &&
      'source.backups: logical replication copies from the source itself: leave it out',
    input.options.durability === 'async' &&
      'durability: with async, a failover would lose rows that the source does not send again: leave it out',
    input.options.backup?.begin !== undefined &&
      'source: only an empty cluster can follow one: remove this or backup.begin',
  ].filter((problem) => problem !== false);

/** They describe an open cluster. */
const ofApplications = ['login', 'declared'];

export const withSource = <Own extends Observed>(
  server: Profile<PostgresqlOptions, Own>,
): Profile<PostgresqlOptions, Own & Seen> => ({
  ...server,
  validate: (input) => [...server.validate(input), ...(isLogical(input) ? problemsOf(input) : [])],
  observe: async (input, base, ports, ctx) => {
    const seen = await server.observe(input, base, ports, ctx);
    return {
      ...seen,
      move: await readStatus(input, serverOf(seen), base, ports, ctx).catch(() => undefined),
      hasFollowUnit:
        earlierIn<Seen>(base)?.hasFollowUnit ??
        (await ports.files.exists(unitPathOf(followUnitOf(input))).catch(() => false)),
    };
  },
  desired: (input, facts, seen) => {
    const state = serverOf(seen);
    const isDue = state !== undefined && (seen.hasFollowUnit || (isLogical(input) && !state.readOnly));
    return [...server.desired(input, facts, seen), ...(isDue ? [sourceStage(input, !state.readOnly)] : [])];
  },
  publish: (input, seen, facts) => {
    const {
      direction,
      host = input.options.source?.hosts[0] ?? '',
      lagSeconds,
      seenAt,
      doing,
      problems,
    } = seen.move ?? {};
    const source = {
      host,
      ...(doing !== undefined && problems?.length === 0 && { copying: true as const }),
      ...(lagSeconds !== undefined && { lagSeconds }),
      ...(seenAt && { seenAt }),
    };
    return {
      ...server.publish(input, seen, facts),
      ...(direction === 'in' && serverReport.write({ source })),
      ...(direction === 'none' && serverReport.write({ hasSource: true })),
    };
  },
  check: async (input, base, ports, ctx, seen) => {
    const own = await server.check(input, base, ports, ctx, seen);
    const state = seen
      ? serverOf(seen)
      : await readBasicState(input, ports, within(ctx, 1_000)).catch(() => undefined);
    const status = await readStatus(input, state, base, ports, ctx).catch(() => undefined);
    return [
      ...own.filter(({ check }) => !(isClosed(input, state) && ofApplications.includes(check))),
      ...(await timed(input.service, async () => (status ? sourceVerdicts(status) : []))),
    ];
  },
  logUnits: (input) => [
    ...(server.logUnits?.(input) ?? []),
    ...(isLogical(input) ? [followUnitOf(input)] : []),
  ],
  needs: {
    ...server.needs,
    secretKeys: (input) => [
      ...(server.needs?.secretKeys?.(input) ?? []),
      ...(isLogical(input) ? [sourceKey] : []),
    ],
  },
});
