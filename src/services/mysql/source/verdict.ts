/** What the primary of a standby reports about its source: to its peers, and as the check `source`. Pure. */

import { lastKnown } from '../../../model/reading.ts';
import { docPage } from '../../../model/remedies.ts';
import type { Published } from '../../../model/report.ts';
import type { SourceStatus } from '../../../model/source.ts';
import { maxLagSeconds } from '../../../model/verdict.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import { dialects } from '../dialect/index.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';

/** Why the source cannot be followed; undefined while replication runs. */
export const linkProblem = ({ source }: MysqlOptions, { server, outside }: Observed): string | undefined => {
  const link = lastKnown(server)?.value.standby?.link;
  if (source === undefined) return 'the option source was removed before agent cutover: put it back';
  const { servers = [], failures = [] } = outside?.survey ?? {};
  // Replication that was set up without a verification runs on, but cannot be set up again.
  const unverified = servers.length === 0 && failures.find(({ isUnverified }) => isUnverified);
  if (unverified) return unverified.because;
  if (link?.io === 'running' && link.sql === 'running') return undefined;
  if (link?.error) return `${link.error} (${docPage('mysql/source')})`;
  return (servers.length === 0 ? failures[0]?.because : undefined) ?? 'it is connecting';
};

const statusOf = (options: MysqlOptions, observed: Observed): SourceStatus | undefined => {
  const { server, outside, dialect } = observed;
  if (server.kind === 'unknown' || server.value.readOnly || server.value.standby === undefined)
    return undefined;
  const { link } = server.value.standby;
  const contact = outside?.lastContact;
  const streams = link?.io === 'running' && link.sql === 'running';
  const lacks = contact?.servers.map(
    (one) => dialects[dialect].behind(server.value.executed, one.executed) ?? 0,
  );
  return {
    host: link?.host ?? options.source?.hosts[0] ?? 'its source',
    ...(streams && link.lagSeconds !== undefined && { lagSeconds: link.lagSeconds }),
    ...(contact && lacks && { seenAt: contact.at, missing: Math.max(...lacks) }),
  };
};

export const publishSource = (options: MysqlOptions, observed: Observed): Published =>
  serverReport.write({ hasSource: options.source && true, source: statusOf(options, observed) });

/** MySQL replicates on without an error. A commit that still waits on the source is not yet in its position. */
const surplus = ({ dialect, outside }: Observed): readonly string[] => {
  const { servers = [], before = '' } = outside?.survey ?? {};
  if (servers.every(({ readOnly }) => readOnly)) return [];
  return dialects[dialect].errant(before, servers.map(({ executed }) => executed).join(',')) ?? [];
};

export const sourceVerdicts = (options: MysqlOptions, observed: Observed): readonly CheckVerdict[] => {
  const status = statusOf(options, observed);
  if (status === undefined) return [];
  const expected = `at most ${maxLagSeconds} s behind the source`;
  const say = defineCheck('source', 'member', expected, 'that the tables are equal');
  const { host, lagSeconds = 0 } = status;
  const problem = linkProblem(options, observed);
  const more = surplus(observed);
  if (more.length > 0)
    return [
      say(
        'degraded',
        'diverged',
        `this cluster has ${more.join(', ')}, which the source lacks (${docPage('mysql/source')})`,
      ),
    ];
  if (problem !== undefined) return [say('degraded', 'not following', problem)];
  return [
    {
      ...say(
        lagSeconds > maxLagSeconds ? 'degraded' : 'pass',
        `${lagSeconds} s`,
        `it replicates from ${host}`,
      ),
      measure: {
        name: 'source_lag_seconds',
        help: 'How far a standby is behind its source.',
        value: lagSeconds,
      },
    },
  ];
};
