/** What `agent upgrade --check` has found, as JSON and as text. Pure. */
import { showDuration, showSize } from '../../lib/quantity.ts';
import { counted, type Style } from '../../lib/style.ts';

export interface Finding {
  readonly kind:
    | 'setting'
    | 'upgrade'
    | 'replay'
    | 'table'
    | 'view'
    | 'plugin'
    | 'account'
    | 'stored-program'
    | 'reserved-word'
    | 'foreign-key'
    | 'statement';
  /** An error breaks the server, a login or a stored object. A warning depends on what applications send. */
  readonly severity: 'error' | 'warning';
  readonly subject: string;
  readonly because: string;
  readonly remedy: string;
}

export interface ChangedDefault {
  readonly name: string;
  readonly from: string;
  readonly to: string;
}

export type Phase = 'download' | 'restore' | 'upgrade' | 'replay' | 'schema' | 'rows' | 'inspection';

export interface CheckReport {
  readonly schema: 'hostkeel/upgrade-check/1';
  /** Only for PostgreSQL, whose data is moved into a new server. It has no `logs`. */
  readonly service?: string;
  readonly from: string;
  readonly to: string;
  readonly backup: string;
  readonly dataBytes: number;
  /** Absent if the replay failed, or the upgrade before it. */
  readonly logs?: number;
  /** Absent if the upgrade failed. */
  readonly tables?: number;
  /** Of the phases that were completed. */
  readonly tookMs: { readonly [phase in Phase]?: number };
  readonly findings: readonly Finding[];
  readonly defaults: readonly ChangedDefault[];
}

export const hasErrors = ({ findings }: CheckReport): boolean =>
  findings.some(({ severity }) => severity === 'error');

const mostOfKind = 20;

const findingLines = (findings: readonly Finding[], style: Style): readonly string[] =>
  [...Map.groupBy(findings, ({ kind, severity }) => `${kind} ${severity}`).values()].flatMap((some) => [
    ...some
      .slice(0, mostOfKind)
      .flatMap(({ severity, subject, because, remedy }, at, shown) => [
        `${severity === 'error' ? style.bad('error  ') : style.warn('warning')}  ${subject}: ${because}`,
        ...(shown[at + 1]?.remedy === remedy ? [] : [`         remedy: ${remedy}`]),
      ]),
    ...(some.length > mostOfKind
      ? [`         and ${some.length - mostOfKind} more, which --format json lists`]
      : []),
  ]);

export const checkText = (report: CheckReport, style: Style): string => {
  const { from, to, backup, dataBytes, logs, tables, tookMs, findings, defaults } = report;
  const { error = [], warning = [] } = Object.groupBy(findings, ({ severity }) => severity);
  const times = Object.entries(tookMs).map(([phase, ms]) => `${phase} ${showDuration(ms)}`);
  const replay =
    logs === undefined ? 'the replay was not completed' : `${counted(logs, 'binary log')} replayed`;
  const how = report.service === undefined ? `upgraded, ${replay}` : 'restored with its WAL, moved';
  return [
    defaults.length === 0
      ? []
      : [
          'defaults that change, and that this host does not set:',
          ...defaults.map((one) => `  ${one.name}: ${one.from} → ${one.to}`),
        ],
    findingLines([...error, ...warning], style),
    [
      `backup ${backup} (${showSize(dataBytes)}): ${tables === undefined ? 'not upgraded, so its tables and binary logs are unchecked' : `${how}, ${counted(tables, 'table')} checked`}`,
      `took: ${times.join(', ')}`,
      style.strong(
        `${from} → ${to}: ${counted(error.length, 'error')}, ${counted(warning.length, 'warning')}`,
      ),
    ],
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
};
