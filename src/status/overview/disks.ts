/** What the overview says of a stalled disk, and of commits that hang. Pure. */

import { shellWord } from '../../lib/shell.ts';
import type { OverviewMember } from '../../model/overview.ts';
import { diskReport } from '../../protocol/terms/disk-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { type Finding, on } from './causes.ts';
import { type ClusterEvaluation, type Host, onHost, problemOf } from './input.ts';

const reportOf = ({ status }: Host, service: string) => diskReport.anyAge(status, service);

export const isDiskStalled = (host: Host, service: string): boolean => reportOf(host, service).diskStalled;

/** The disk of a server that serves says nothing about the agent's work, except during the checkpoint before a switchover. */
export const withDiskWork = (
  row: Partial<OverviewMember>,
  host: Host,
  service: string,
): Partial<OverviewMember> => {
  const { diskBytesPerSecond, diskStalled } = reportOf(host, service);
  // The rate is an average, which still has the time before the stall.
  if (diskStalled) return { ...row, note: 'its disk is stalled' };
  const { readOnly, lagSeconds, checkpoint } = serverReport.anyAge(host.status, service);
  const serves = row.streams ?? (readOnly === false || lagSeconds !== undefined);
  const isShown = !serves || checkpoint?.running === true;
  return isShown && diskBytesPerSecond !== undefined ? { ...row, diskBytesPerSecond } : row;
};

export const stalledDisks = (hosts: readonly Host[], service: string): readonly Finding[] =>
  hosts
    .filter((host) => isDiskStalled(host, service))
    .map((host) => {
      const thaw = onHost(`fsfreeze --unfreeze ${shellWord(reportOf(host, service).diskPath ?? '/')}`, host);
      const remedy = `${thaw} # if it is not frozen, its volume is impaired: replace the host`;
      return { ...problemOf(host, 'fail', 'its disk is stalled', remedy), is: on([host.member.id], 'disk') };
    });

/** The cause in words, and its remedy. A newer agent may name another one. */
const explained = (host: Host, service: string): readonly [because: string, remedy: string] => {
  const { commitsHang, diskPath } = reportOf(host, service);
  switch (commitsHang) {
    case 'stalled':
      return ['its disk is stalled', 'replace the host'];
    case 'full':
      return ['its disk is full', `grow the volume of ${diskPath} on ${host.name}, or remove what fills it`];
    case 'replicas':
      return ['no replica acknowledges them', 'bring a replica back, or mend its network or disk'];
    case 'lock':
      return ['a client holds a global lock', `end the backup or the session that holds it on ${host.name}`];
    default:
      return [
        'its log is not written in time',
        `wait for the large transaction on ${host.name}, or give its volume more throughput`,
      ];
  }
};

type Summary = Pick<ClusterEvaluation, 'serves' | 'sentence' | 'survives' | 'problems'>;

/** Corrects a summary by what the primary's agent has seen of the clients' commits. */
export const withHangingCommits = (summary: Summary, primary: Host | undefined, service: string): Summary => {
  if (primary === undefined) return summary;
  const { commitsHang, resigned } = reportOf(primary, service);
  // The evaluation of durability names the replicas.
  if (commitsHang === undefined || (commitsHang === 'replicas' && summary.serves === false)) return summary;
  const [because, remedy] = explained(primary, service);
  const problem = {
    ...problemOf(primary, 'fail', `commits hang: ${because}`, remedy),
    after: commitsHang === 'stalled' ? on([primary.member.id], 'disk') : [],
  };
  const next = resigned === undefined ? '' : ' It is being replaced.';
  return {
    serves: false,
    survives: false,
    sentence: `Commits hang on ${primary.name}: ${because}.${next}`,
    problems: [problem, ...summary.problems],
  };
};
