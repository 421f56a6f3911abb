/** The text output of `agent status`. */

import { withNames } from '../../cluster/members/names.ts';
import { columns } from '../../lib/columns.ts';
import { showDuration } from '../../lib/quantity.ts';
import { counted, type Style } from '../../lib/style.ts';
import type { OverviewReport } from '../../model/overview.ts';
import { waitingStages } from '../../model/plan.ts';
import { commonBuildDay } from '../overview/images.ts';
import { overviewLines, printable } from '../overview/text.ts';
import { shownOutcome } from './check.ts';
import { clusterPauseLines } from './cluster-pause.ts';
import { stageLines } from './outcome.ts';
import { peerLines } from './peers.ts';
import { freshnessText, type MemberReport, type StatusReport } from './status.ts';

const memberRow = (m: MemberReport): readonly string[] => [
  m.id,
  m.address ?? 'no address yet',
  m.lifecycle,
  m.because,
  m.self ? 'this host' : '',
];

const memberLines = ({ members }: StatusReport): readonly string[] => {
  const of = members.desired === undefined ? '' : ` of ${members.desired} wanted`;
  const group = members.group === undefined ? '' : ` in ${members.group}`;
  const stable = members.digest === '' ? '' : `, unchanged for ${showDuration(members.stableForMs)}`;
  return [
    `members: ${members.list.length}${of}${group}${stable}${freshnessText(members)}`,
    ...columns(members.list.map(memberRow), 2),
  ];
};

const peersLines = (report: StatusReport, style: Style): readonly string[] => {
  const reachable = report.peers.filter((p) => p.heard).length;
  return [`peers: ${reachable} of ${report.peers.length} reachable`, ...peerLines(report, style, 2)];
};

const leaseLines = ({ roles: { lease } }: StatusReport, style: Style): readonly string[] => {
  if (lease === undefined) return [];
  return [`lease: ${lease.held ? style.good('held') : style.bad('none')}: ${lease.because}`];
};

const roleLines = (report: StatusReport, style: Style): readonly string[] => {
  const { roles } = report;
  if (roles.epoch === undefined || roles.writer === undefined)
    return [`primary: none yet${freshnessText(roles)}`];
  const state = roles.opened === true ? style.good('active') : style.warn('not active yet');
  const voters = roles.voters === undefined ? '' : `, voters ${roles.voters.join(', ')}`;
  const primary = `primary: ${roles.writer.instance}, epoch ${roles.epoch}, ${state}${voters}${freshnessText(roles)}`;
  return [primary, ...leaseLines(report, style)];
};

const pauseLines = ({ paused }: StatusReport, style: Style): readonly string[] => {
  if (paused === undefined) return [];
  const end = paused.until === undefined ? '' : `, until ${new Date(paused.until).toISOString()}`;
  return [
    `${style.warn('paused')} by ${paused.by} since ${new Date(paused.since).toISOString()}${end}: ${paused.reason}`,
  ];
};

const refusedLines = ({ refusedConfiguration }: StatusReport, style: Style): readonly string[] =>
  refusedConfiguration === undefined
    ? []
    : [`${style.bad('configuration refused')}, the previous one is in force: ${refusedConfiguration}`];

const imageLines = ({ image }: StatusReport, style: Style): readonly string[] => {
  if (image === undefined) return [];
  const { findings } = image;
  if (findings.length === 0) return [`image: ${image.image}, as it was made`];
  const count = style.warn(counted(findings.length, 'difference'));
  return [
    `image: ${image.image}, ${count} when this host was started`,
    ...findings.map(({ subject, found }) => `  ${subject}: ${found}`),
  ];
};

const checkLines = ({ checks = [] }: StatusReport, style: Style): readonly string[] =>
  checks.map(
    ({ service, check, outcome, because }) =>
      `check ${service}/${check}: ${shownOutcome(outcome, style)}: ${because}`,
  );

const selfLine = ({ self }: StatusReport): string => {
  const place = self.zone === undefined ? '' : `, ${self.zone}`;
  const who =
    self.instance === undefined ? 'not known' : `${self.instance} (${self.address ?? 'no address'})${place}`;
  return `this host: ${who}${freshnessText(self)}`;
};

/** Notes that only this host knows, and that do not affect the cluster's health. */
const remarks = ({ pending, image, stages }: StatusReport): readonly string[] => [
  ...waitingStages(stages).flatMap(({ name, required, reason }) =>
    required ? [] : [`here, ${name} ${reason}`],
  ),
  ...pending
    .filter(({ window }) => window === undefined)
    .map(({ subject, because }) => `pending here: ${subject}: ${because}`),
  ...(image?.findings ?? []).map(
    ({ subject, found }) => `differs from the image ${image?.image}: ${subject}: ${found}`,
  ),
];

/** `host`: undefined until this host's first cycle has ended. */
export const statusOverviewText = (
  overview: OverviewReport,
  host: StatusReport | undefined,
  style: Style,
): string => {
  const { members, alone, checkedMs, page } = overview;
  const names = Object.fromEntries(members.map(({ instance, name }) => [instance, name]));
  const remarkLines = [...(host === undefined ? [] : remarks(host)), ...(overview.remarks ?? [])].map(
    (line) => printable(withNames(line, names)),
  );
  const built = commonBuildDay(members);
  const foot = [
    ...(members.length === 0 || alone ? [] : ['* this host']),
    ...(overview.zones?.survives === true ? ['survives the loss of a zone'] : []),
    ...(built === undefined ? [] : [`image of ${built}`]),
    ...(checkedMs === undefined ? [] : [`checks up to ${Math.ceil(checkedMs / 1_000)} s old`]),
    `live: ${page}`,
  ];
  return `${[...overviewLines(overview, style), '', ...remarkLines, style.dim(foot.join(' · '))].join('\n')}\n`;
};

/** This host in full detail. `now`: Unix time in ms, to say how long ago the cycle was. */
export const statusText = (
  report: StatusReport,
  style: Style,
  now: number,
  { alone = false, writerless = alone }: { readonly alone?: boolean; readonly writerless?: boolean } = {},
): string => {
  const ago = showDuration(now - report.at);
  const state = report.converged ? style.good('as configured') : style.warn('not as configured yet');
  const secret =
    report.secrets.name === undefined || (alone && report.secrets.name === 'none')
      ? 'none'
      : `${report.secrets.name} ${report.secrets.version ?? ''}`.trim();
  return `${[
    `this host is ${state}, last cycle ${ago} ago, took ${showDuration(report.durationMs)}`,
    `  ${report.sentence}`,
    ...refusedLines(report, style),
    ...pauseLines(report, style),
    ...clusterPauseLines(report.clusterPause, style),
    selfLine(report),
    ...imageLines(report, style),
    ...(alone ? [] : memberLines(report)),
    ...(report.peers.length === 0 ? [] : peersLines(report, style)),
    ...(writerless ? [] : roleLines(report, style)),
    `secrets: ${secret}${freshnessText(report.secrets)}`,
    ...checkLines(report, style),
    `stages: ${counted(report.stages.length, 'stage')}`,
    ...report.stages.flatMap((s) => stageLines(s, style)),
  ].join('\n')}\n`;
};
