/** The overview for people: a table, one sentence, and what is wrong. Pure. */
import { columns } from '../../lib/columns.ts';
import { showSize } from '../../lib/quantity.ts';
import type { Style } from '../../lib/style.ts';
import { unnamedCluster } from '../../model/config.ts';
import { isDiskWorking, type Overview, type OverviewMember } from '../../model/overview.ts';
import type { Outcome } from '../../model/verdict.ts';
import { type Group, groupsOf } from './groups.ts';
import { builtOn, commonBuildDay } from './images.ts';
import { serviceColumns } from './service-table.ts';

/** Hosts and servers write these texts: none of them may move a terminal's cursor, or begin a line of its own. */
export const printable = (text: string): string => text.replaceAll(/\s*\p{Cc}[\s\p{Cc}]*/gu, ' ');

const colourOf = (outcome: Outcome, style: Style) =>
  ({ pass: style.good, degraded: style.warn, fail: style.bad, unknown: style.warn })[outcome];

/** A cluster that is as it was configured, and would not survive a loss, is not called healthy. */
export const headline = ({
  outcome,
  survives,
  moving,
}: Pick<Overview, 'outcome' | 'survives' | 'moving'>): string => {
  if (moving) return 'changing its primary';
  if (outcome === 'pass') return survives === false ? 'running' : 'healthy';
  return { degraded: 'degraded', fail: 'down', unknown: 'in an unknown state' }[outcome];
};

type Column = readonly [title: string, cell: (member: OverviewMember, overview: Overview) => string];

/** Without a database, which comes first, the numbers need names. */
const versionsOf = ({ parts }: OverviewMember, { writerless }: Overview): string => {
  const versioned = parts.filter(({ version }) => version);
  return versioned.map(({ service, version }) => (writerless ? `${service} ${version}` : version)).join(', ');
};

const rolesOf = ({ parts, formerPrimary }: OverviewMember): string =>
  formerPrimary ? 'former primary' : parts.map(({ role }) => role).join(', ');

/** A pass that waits lists every stage with its reasons. */
const mostDoing = 200;

const doingLine = (doing: string): string =>
  `this host is working: ${doing.length > mostDoing ? `${doing.slice(0, mostDoing)}… (agent explain has the rest)` : doing}`;

export const diskText = (member: OverviewMember): string => {
  if (member.diskBytesPerSecond === undefined) return '';
  return isDiskWorking(member)
    ? `its disk moves ${showSize(member.diskBytesPerSecond)}/s`
    : 'its disk is idle';
};

const table: readonly Column[] = [
  ['HOST', ({ name, self }) => (self ? `${name} *` : name)],
  ['ADDRESS', ({ address }) => address ?? ''],
  ['ROLE', rolesOf],
  ['STATE', ({ state }) => state],
  ['LAG', ({ lagSeconds }) => (lagSeconds === undefined ? '' : `${lagSeconds} s`)],
  ['VERSION', versionsOf],
  ['IMAGE', (member, { members }) => (commonBuildDay(members) ? '' : builtOn(member))],
  ['ZONE', ({ zone }) => zone ?? ''],
  ['NOTE', (member) => [member.note, diskText(member)].filter(Boolean).join('; ')],
];

/** A column that is empty for all members is left out. */
const tableLines = (overview: Overview, style: Style): readonly string[] => {
  const { members } = overview;
  const used = table.filter(([, cell]) => members.some((member) => cell(member, overview) !== ''));
  const rowOf = (member: OverviewMember): readonly string[] =>
    used.map(([title, cell]) => {
      const text = printable(cell(member, overview));
      return title === 'STATE' ? colourOf(member.health, style)(text) : text;
    });
  return members.length === 0
    ? []
    : [...columns([used.map(([title]) => style.strong(title)), ...members.map(rowOf)]), ''];
};

const serviceLines = (overview: Overview, style: Style): readonly string[] => {
  const used = serviceColumns(overview);
  const rows = (overview.services ?? []).map((service) =>
    used.map(([title, cell]) => {
      const text = printable(cell(service));
      return title === 'State' ? colourOf(service.health, style)(text) : text;
    }),
  );
  return rows.length === 0
    ? []
    : [...columns([used.map(([title]) => style.strong(title.toUpperCase())), ...rows]), ''];
};

/** A reason may have statements to run on lines of their own. These stay below its first. */
const paragraph = (head: string, text: string): readonly string[] =>
  text.split('\n').map((line, i) => `${i === 0 ? head : '     '}${printable(line)}`);

export const problemLines = (
  { severity, because, remedy, consequences = [] }: Group,
  style: Style,
): readonly string[] => [
  ...paragraph(`${colourOf(severity, style)(severity === 'fail' ? '!!' : ' !')} `, because),
  ...consequences.flatMap((consequence) => paragraph('   so: ', consequence)),
  ...paragraph('   remedy: ', remedy),
];

export const overviewLines = (overview: Overview, style: Style): readonly string[] => {
  const { cluster, alone, outcome, sentence, problems, doing } = overview;
  const subject = alone && cluster === unnamedCluster ? 'This host' : printable(cluster);
  return [
    ...(alone ? [] : tableLines(overview, style)),
    ...serviceLines(overview, style),
    `${colourOf(outcome, style)(`${subject} is ${headline(overview)}.`)} ${printable(sentence)}`,
    ...(doing === undefined ? [] : [doingLine(printable(doing))]),
    ...(problems.length === 0
      ? []
      : ['', ...groupsOf(overview).flatMap((problem) => problemLines(problem, style))]),
    ...(overview.warnings ?? []).flatMap(({ because, remedy }, i) => [
      ...(i === 0 ? [''] : []),
      ...paragraph(`${style.warn('warning:')} `, because),
      ...paragraph('   remedy: ', remedy),
    ]),
  ];
};
