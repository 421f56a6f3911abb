/** The report of `agent cutover`, as JSON and for people. Pure. */

import { showMoment } from '../lib/moment.ts';
import { docPage } from '../model/remedies.ts';
import type { Objection } from '../model/switchover.ts';
import { objectionText } from '../operations/switchover/report.ts';
import { printable } from '../status/overview/text.ts';
import { settingsToAdd } from './accept.ts';

export interface Difference {
  /** A table or another object, an account, or a variable. */
  readonly name: string;
  readonly kind:
    | 'rows'
    | 'missing'
    | 'extra'
    | 'unknown'
    | 'definition'
    | 'grants'
    | 'variable'
    | 'view'
    | 'sequence'
    | 'counter'
    | 'left-behind';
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
  /** An AUTO_INCREMENT that is behind, and what the way back would leave behind. */
  readonly warnings?: readonly Difference[];
}

/**
 * The former source has none of the agent's tables and accounts, and would stop at a change of one. A filter on the grant tables
 * skips all statements about accounts.
 */
export const ignoredTables = ['hostkeel.%', 'mysql.%'];

export interface WayBack {
  readonly statements: readonly string[];
  readonly rds: readonly string[];
}

/** What `--source-gone` gives up: all after `position`. */
export interface GivenUp {
  /** When the source last answered, ms since 1970, and how many of its transactions of then are not applied. */
  readonly seenAt?: number | undefined;
  readonly missing?: number | undefined;
  /** In place of `missing`, for a physical standby. */
  readonly missingBytes?: number | undefined;
  /** Why received transactions cannot be applied. */
  readonly applierError?: string | undefined;
}

export interface CutoverReport {
  readonly schema: 'hostkeel/cutover/1';
  readonly action: 'check' | 'cutover' | 'demote' | 'detach';
  /** Absent where the standby is read-only by itself. */
  readonly replication?: 'logical';
  readonly result: 'done' | 'planned' | 'refused' | 'unchanged';
  readonly reasons?: readonly Objection[];
  readonly comparison?: Comparison | undefined;
  /** The last transactions that came from the source. */
  readonly position?: string;
  /** The source's accounts that read_only does not stop. */
  readonly privilegedWriters?: readonly string[];
  readonly givenUp?: GivenUp;
  readonly wayBack?: WayBack;
  readonly logical?: {
    /** How long both sides were closed. */
    readonly pauseMs: number;
    readonly followsBack: boolean;
    /** The statements that open the closed side without the other. */
    readonly reopening: readonly string[];
    /** What then keeps a side that returns from writing into it. */
    readonly unlinking: readonly { readonly database: string; readonly statement: string }[];
  };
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

const writerLines = ({ privilegedWriters = [], replication }: CutoverReport): readonly string[] =>
  privilegedWriters.length === 0
    ? []
    : [
        `${replication ? 'These roles can still connect to the closed side' : 'read_only does not stop these accounts of the source'}, and what they write after the cutover stays there: ${printable(privilegedWriters.join(', '))}`,
      ];

const missingText = ({ missing, missingBytes }: GivenUp): string => {
  if (missingBytes !== undefined)
    return ` Of its WAL until then, ${missingBytes} bytes are not applied here.`;
  return missing === undefined ? '' : ` Of its transactions until then, ${missing} are not applied here.`;
};

const givenUpLines = ({ seenAt, applierError, ...rest }: GivenUp, position = ''): readonly string[] => [
  `Given up: whatever the source committed after ${position} and did not send.`,
  seenAt === undefined
    ? "This host's agent has not seen the source, so how much that is cannot be told."
    : `It last answered at ${showMoment(seenAt)}.${missingText(rest)}`,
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
    ...(wayBack.statements.some((statement) => statement.includes("'AUTHORITY'"))
      ? ['AUTHORITY is the path of a file there with the output of agent authority.']
      : []),
    `On RDS, set replicate-wild-ignore-table to ${ignoredTables.join()} instead, and run (${docPage('mysql/source')}):`,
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
  detach: {
    done: 'Neither side follows the other any more. A side that is closed stays so.',
    planned: 'Replication would end for good, and its slots and publications would be dropped.',
    unchanged: 'Neither side follows the other.',
    refused: 'Replication goes on:',
  },
} as const;

const handedOverLines = (
  { action }: CutoverReport,
  { pauseMs, followsBack, reopening, unlinking }: NonNullable<CutoverReport['logical']>,
): readonly string[] => {
  const pause = `Writes stopped for at most ${(pauseMs / 1_000).toFixed(1)} s.`;
  if (action === 'demote')
    return [
      `The source is writable again, and this cluster follows it. ${pause} Point the clients at the source.`,
    ];
  return [
    `The cluster is writable, and the source is closed. ${pause} Point the clients at the cluster.`,
    ...(followsBack
      ? [
          'The source follows it. To go back: agent cutover --demote. To stay: agent cutover --detach, then remove the option source.',
        ]
      : []),
    'Should this cluster be lost, these statements open the source:',
    ...['BEGIN READ WRITE', ...reopening, 'COMMIT'].map((statement) => `  ${printable(statement)};`),
    ...unlinking.map(({ database, statement }) =>
      printable(`Then, in its database ${database}: ${statement};`),
    ),
    `Before clients write there, advance its sequences: see "If the cluster is lost" in ${docPage('postgresql/source')}.`,
  ];
};

const plannedLogical = {
  cutover: 'The source would be closed, and its sessions ended. This cluster would become writable.',
  demote: 'This cluster would be closed, and its sessions ended. The source would become writable.',
  detach: sentences.detach.planned,
};

const resultLines = (report: CutoverReport): readonly string[] => {
  const { action, result, replication, logical } = report;
  if (action === 'check') return result === 'refused' ? ['The tables cannot be compared:'] : [];
  if (logical) return handedOverLines(report, logical);
  return [
    replication && result === 'planned' && !report.givenUp
      ? plannedLogical[action]
      : sentences[action][result],
  ];
};

export const cutoverText = (report: CutoverReport): string => {
  const { action, result, reasons = [], comparison, givenUp, position } = report;
  return [
    ...(comparison ? comparisonLines(comparison) : []),
    ...resultLines(report),
    ...reasons.map(objectionText),
    ...writerLines(report),
    ...(givenUp ? givenUpLines(givenUp, position) : []),
    ...(action === 'cutover' && result === 'done' && !report.logical ? wayBackLines(report) : []),
  ].join('\n');
};
