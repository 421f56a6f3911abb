/** What the primary of a physical standby reports about its source: to its peers, and as the check `source`. Pure. */

import { parseLsn } from '../../../lib/postgresql-wal.ts';
import { docPage } from '../../../model/remedies.ts';
import type { Published } from '../../../model/report.ts';
import type { SourceStatus } from '../../../model/source.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { sourceCheck, sourceLagVerdict } from '../../common/source-verdict.ts';
import type { ServerState } from '../cluster/observed.ts';
import { showLsn } from '../cluster/position.ts';
import { serverOf } from '../cluster/reports.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { candidatesIn, conflictOf, endOf, isPhysical, primaryIn, whyNoCandidate } from './link.ts';

const anew = `form the cluster anew (${docPage('postgresql/region')})`;

/** Why the source's commits do not arrive; undefined while they do. */
export const linkProblem = (input: Input, { cluster }: Observed, server: ServerState): string | undefined => {
  const { outside } = cluster ?? {};
  const primary = outside && primaryIn(outside);
  const candidates = candidatesIn(outside?.servers ?? []);
  const conflict = primary && conflictOf(server, primary);
  if (conflict !== undefined) return `${conflict}: ${anew}`;
  if (server.isReplayPaused)
    return "its replay is paused: agent sql -e 'SELECT pg_catalog.pg_wal_replay_resume()'";
  if (candidates.length === 0) return whyNoCandidate(input, outside);
  if (server.streams) return undefined;
  return candidates.every(({ keepsFrom }) => keepsFrom !== null && parseLsn(keepsFrom) > endOf(server))
    ? `the source no longer keeps the WAL from ${showLsn(endOf(server))}: if that lasts, ${anew}`
    : 'it is connecting';
};

/** After a quiet time the last commit is old, although the standby is only a few records behind. */
const closeBytes = 2 ** 20;

const statusOf = (input: Input, observed: Observed): SourceStatus | undefined => {
  const server = serverOf(observed);
  const contact = observed.cluster?.outside?.contact;
  if (server?.leads === undefined) return undefined;
  const missingBytes = Math.max(0, Number((contact?.end ?? 0n) - endOf(server)));
  const lagSeconds = (missingBytes > closeBytes ? server.commitAge : server.lagSeconds) ?? 0;
  return {
    host: server.source ?? input.options.source?.hosts[0] ?? 'its source',
    physical: true,
    ...(linkProblem(input, observed, server) === undefined && { lagSeconds }),
    ...(contact && { seenAt: contact.at, missingBytes }),
  };
};

export const publishSource = (input: Input, observed: Observed): Published =>
  serverReport.write({ hasSource: isPhysical(input) || undefined, source: statusOf(input, observed) });

export const sourceVerdicts = (input: Input, observed: Observed): readonly CheckVerdict[] => {
  const status = statusOf(input, observed);
  const server = serverOf(observed);
  if (status === undefined || server === undefined) return [];
  const problem = linkProblem(input, observed, server);
  return [
    problem === undefined
      ? sourceLagVerdict(status.host, status.lagSeconds ?? 0)
      : sourceCheck('degraded', 'not following', problem),
  ];
};
