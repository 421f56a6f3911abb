/** What the overview says of comparisons: members that differ, those that await one, and when they were last equal. Pure. */

import { showDuration } from '../../lib/quantity.ts';
import { someNames } from '../../lib/some-names.ts';
import { agreedOn } from '../../model/comparison.ts';
import type { Warning } from '../../model/overview.ts';
import { noAction } from '../../model/remedies.ts';
import { type ComparisonReport, comparisonReport } from '../../protocol/terms/comparison-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import type { Finding } from './causes.ts';
import { type Host, type OverviewInput, onHost, problemOf } from './input.ts';
import { haltOf } from './server-problems.ts';

interface Member {
  readonly host: Host;
  readonly report: ComparisonReport;
}

export interface ComparisonEvaluation {
  readonly problems: readonly Finding[];
  readonly warnings: readonly Warning[];
  readonly remarks: readonly string[];
  readonly differing: readonly string[];
}

const rebuild = 'agent rebuild --yes';

const tablesOf = ({ differingTables, differingCount }: ComparisonReport): string =>
  someNames(differingTables, differingCount).replaceAll(/\p{Cc}/gu, '?');

/** The problem of a primary that has what no log has. */
const unloggedOn = (primary: Host, replicas: readonly Member[], service: string): readonly Finding[] => {
  const { server } = serverReport.anyAge(primary, service);
  const compared = replicas.filter(({ report }) => server !== undefined && report.comparedWith === server);
  const names = agreedOn(
    compared.map(({ report }) =>
      report.differingTables.map((name, n) => ({
        name,
        fingerprint: report.differenceFingerprints[n] ?? '',
      })),
    ),
  );
  const [first] = compared;
  if (first === undefined || names.length === 0) return [];
  const because = `it has changes that no binary log has: its replicas agree with each other on ${tablesOf({ ...first.report, differingTables: names, differingCount: undefined })}, and not with it. A failover would lose those changes`;
  const remedy = `${onHost(rebuild, first.host)} # then on each other replica; do not switch over before`;
  return [problemOf(primary, 'degraded', because, remedy)];
};

const differing = ({ host, report }: Member, isPrimary: boolean): readonly Finding[] => {
  if (report.differingTables.length === 0) return [];
  const tables = tablesOf(report);
  if (isPrimary) {
    const because = `it became the primary although it differed from the former one in ${tables}; the replicas compare themselves with it`;
    return [problemOf(host, 'degraded', because, noAction)];
  }
  const because = `its data differs from the primary's in ${tables}, so it is promoted only if no other replica can be`;
  return [problemOf(host, 'degraded', because, onHost(rebuild, host))];
};

/** `comparers`: the members that compare this one's tables. */
const awaiting = (
  { host, report }: Member,
  isPrimary: boolean,
  comparers: readonly Member[],
): readonly Finding[] => {
  if (!report.awaitsComparison) return [];
  const cause = 'its server ended as the primary, and has tables outside InnoDB';
  const [obstacle] = comparers.flatMap((one) => one.report.notCompared ?? []);
  if (obstacle === undefined) {
    const who = isPrimary
      ? 'the replicas compare theirs with them'
      : "its agent compares them with the primary's";
    return [problemOf(host, 'degraded', `${cause}; ${who}`, noAction)];
  }
  const remedy = isPrimary
    ? 'agent switchover --yes # if a table is damaged on it; the replicas also try again'
    : `${onHost(rebuild, host)} # or wait: its agent tries again`;
  return [problemOf(host, 'degraded', `${cause}, which could not be compared: ${obstacle}`, remedy)];
};

const incomplete = ({ host, report }: Member): readonly Warning[] =>
  report.notCompared === undefined || report.awaitsComparison
    ? []
    : [
        {
          kind: 'limits',
          instance: host.member.id,
          because: `the last comparison of ${host.name} with the primary was incomplete: ${report.notCompared}`,
          remedy: onHost('agent compare --here', host),
        },
      ];

const equalRemarks = (members: readonly Member[], now: number): readonly string[] => {
  const equal = members.filter(({ report }) => report.equalAt !== undefined);
  if (equal.length === 0) return [];
  const ago = showDuration(now - Math.min(...equal.map(({ report }) => report.equalAt ?? now)));
  return [
    `agent compare found ${equal.map(({ host }) => host.name).join(', ')} equal to the primary ${ago} ago`,
  ];
};

export const evaluateComparisons = (
  { facts }: Pick<OverviewInput, 'facts'>,
  hosts: readonly Host[],
  primary: Host | undefined,
  service: string,
): ComparisonEvaluation => {
  const members = hosts.map((host) => ({ host, report: comparisonReport.anyAge(host, service) }));
  const replicas = members.filter(({ host }) => host !== primary);
  const awaited = members.flatMap((member) =>
    member.host === primary ? awaiting(member, true, replicas) : awaiting(member, false, [member]),
  );
  const findings = [
    ...(primary === undefined ? [] : unloggedOn(primary, replicas, service)),
    ...members.flatMap((member) => differing(member, member.host === primary)),
    ...awaited,
  ];
  return {
    problems: findings,
    warnings: replicas.flatMap(incomplete),
    differing: members
      .filter(({ report }) => report.differingTables.length > 0)
      .map(({ host }) => host.member.id),
    remarks: equalRemarks(
      replicas.filter(({ host }) => haltOf(host, service) !== 'broken'),
      facts.at.wall,
    ),
  };
};
