/** The report of `agent cutover`, as JSON and for people. Pure. */
import { objectionText } from '../failover/switchover/report.ts';
import { showMoment } from '../lib/moment.ts';
import { docPage } from '../model/remedies.ts';
import type { Objection } from '../model/switchover.ts';
import { printable } from '../status/overview/text.ts';
import { settingsToAdd } from './accept.ts';

export interface Difference {
  /** A table or another object, an account, or a variable. */
  readonly name: string;
  readonly kind: 'rows' | 'rounded' | 'missing' | 'extra' | 'unknown' | 'definition' | 'grants' | 'variable';
  readonly because: string;
  /** The value in `settings` that carries a variable over. */
  readonly setting?: string;
}

export interface Comparison {
  readonly at: string;
  readonly tables: number;
  /** These stand in the way of a cutover. */
  readonly differences: readonly Difference[];
  readonly accepted?: readonly Difference[];
  /** Variables that differ in a standby of release 0.3.0. */
  readonly warnings?: readonly Difference[];
}

export interface WayBack {
  readonly statements: readonly string[];
  readonly rds: readonly string[];
}

/** What `--source-gone` gives up: all after `position`. */
export interface GivenUp {
  /** When the source last answered, ms since 1970, and how many of its transactions of then are not applied. */
  readonly seenAt?: number | undefined;
  readonly missing?: number | undefined;
  /** Why received transactions cannot be applied. */
  readonly applierError?: string | undefined;
}

export interface CutoverReport {
  readonly schema: 'hostkeel/cutover/1';
  readonly action: 'check' | 'cutover' | 'demote';
  readonly result: 'done' | 'planned' | 'refused' | 'unchanged';
  readonly reasons?: readonly Objection[];
  readonly comparison?: Comparison | undefined;
  /** The last transactions that came from the source. */
  readonly position?: string;
  /** The source's accounts that read_only does not stop. */
  readonly privilegedWriters?: readonly string[];
  readonly givenUp?: GivenUp;
  readonly wayBack?: WayBack;
}

const comparisonLines = (comparison: Comparison): readonly string[] => {
  const { at, tables, differences, accepted = [], warnings = [] } = comparison;
  const linesOf = (some: readonly Difference[], label: string) =>
    some.map(({ name, because }) => `  ${label}${printable(`${name}: ${because}`)}`);
  const rest = accepted.length + warnings.length === 0 ? 'all are equal' : 'all else is equal';
  const settings = settingsToAdd([...differences, ...warnings]);
  return [
    `${tables} tables, the accounts and the variables compared at ${showMoment(Date.parse(at))}: ${differences.length === 0 ? rest : 'there are differences'}`,
    ...linesOf(differences, ''),
    ...linesOf(warnings, 'warning: '),
    ...linesOf(accepted, 'accepted: '),
    ...(settings === '' ? [] : [`To carry the variables over, add on all hosts ${printable(settings)}`]),
  ];
};

const writerLines = ({ privilegedWriters = [] }: CutoverReport): readonly string[] =>
  privilegedWriters.length === 0
    ? []
    : [
        `read_only does not stop these accounts of the source, and what they write after the cutover stays there: ${printable(privilegedWriters.join(', '))}`,
      ];

const givenUpLines = ({ seenAt, missing, applierError }: GivenUp, position = ''): readonly string[] => [
  `Given up: whatever the source committed after ${position} and did not send.`,
  seenAt === undefined
    ? "This host's agent has not seen the source, so how much that is cannot be told."
    : `It last answered at ${showMoment(seenAt)}. Of its transactions until then, ${missing} are not applied here.`,
  ...(applierError
    ? [`Given up too: all that was received after this error: ${printable(applierError)}`]
    : []),
  'If the source comes back, it takes writes: keep its clients away from it.',
];

const wayBackLines = ({ wayBack, givenUp }: CutoverReport): readonly string[] => {
  if (givenUp !== undefined)
    return ['To replicate back, form a new cluster there, with this one as its source.'];
  if (wayBack === undefined)
    return ['The demoted cluster replicates back by itself: see agent status there.'];
  return [
    "To replicate back, run on the former source, with the password of the secret's key source:",
    ...wayBack.statements.map((statement) => `  ${statement};`),
    `On RDS, set replicate-wild-ignore-table to hostkeel.% instead, and run (${docPage('mysql/source')}):`,
    ...wayBack.rds.map((statement) => `  ${statement};`),
  ];
};

const sentences = {
  cutover: {
    done: 'The cluster is writable. Point the clients at it, and remove the option source.',
    planned: 'The cluster would stop following its source, and become writable.',
    unchanged: 'The cluster is writable already.',
    refused: 'The cluster stays a standby:',
  },
  demote: {
    done: 'The cluster is read-only, and follows its source. Run agent cutover there.',
    planned: 'The cluster would refuse all writes, and follow its source.',
    unchanged: 'The cluster is a standby already.',
    refused: 'The cluster stays writable:',
  },
} as const;

export const cutoverText = (report: CutoverReport): string => {
  const { action, result, reasons = [], comparison, givenUp, position } = report;
  return [
    ...(comparison ? comparisonLines(comparison) : []),
    ...(action === 'check' ? [] : [sentences[action][result]]),
    ...reasons.map(objectionText),
    ...writerLines(report),
    ...(givenUp ? givenUpLines(givenUp, position) : []),
    ...(action === 'cutover' && result === 'done' ? wayBackLines(report) : []),
  ].join('\n');
};
