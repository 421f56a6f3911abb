/** The plan and the result of `agent drill --live`, as text and as JSON. Pure. */
import type { Objection } from '../../model/switchover.ts';
import { objectionText } from '../switchover/report.ts';

export interface LiveStep {
  readonly what: 'switchover' | 'switchback' | 'kill' | 'cut';
  /** The longest time between two acknowledged rows, ms. */
  readonly gapMs: number;
  /** The address of the primary afterwards. */
  readonly primary: string;
}

export interface LiveDrillReport {
  readonly schema: 'hostkeel/live-drill/1';
  readonly cluster: string;
  /** ISO 8601. */
  readonly at: string;
  /** `incomplete`: a step failed or was interrupted, and nothing is known to be lost. */
  readonly outcome: 'plan' | 'refused' | 'nothing-lost' | 'lost' | 'incomplete';
  readonly sentences: readonly string[];
  /** Why the drill or its kill is refused, or why it is incomplete. */
  readonly reasons: readonly Objection[];
  readonly steps: readonly LiveStep[];
  /** `missing` is absent if the primary could not be read at the end. */
  readonly rows?: {
    readonly acknowledged: number;
    readonly failed: number;
    readonly missing?: readonly number[];
  };
  /** Where this report is kept. */
  readonly file?: string;
}

const titles: { readonly [what in LiveStep['what']]: string } = {
  switchover: 'switchover',
  switchback: 'switchover back',
  kill: 'server killed',
  cut: 'primary cut off',
};

export const liveStepText = ({ what, gapMs, primary }: LiveStep): string =>
  `${titles[what]}: ${(gapMs / 1_000).toFixed(1)} s without a commit; ${primary} takes the writes`;

const verdictOf = ({ rows }: LiveDrillReport): string => {
  if (rows?.missing === undefined) return 'whether an acknowledged commit was lost is not known';
  const { acknowledged, missing } = rows;
  return missing.length === 0
    ? `nothing was lost: the primary has all ${acknowledged} acknowledged rows`
    : `LOST: the primary lacks ${missing.length} of ${acknowledged} acknowledged rows`;
};

export const liveDrillText = (report: LiveDrillReport): string => {
  const { outcome, sentences, reasons, steps, file } = report;
  const why = reasons.map(objectionText);
  if (outcome === 'refused') return ['no live drill now:', ...why].join('\n');
  if (outcome === 'plan') {
    const plan = [
      'a live drill interrupts the writes of all clients:',
      ...sentences.map((s, i) => `  ${i + 1}. ${s}`),
    ];
    return [...plan, ...(why.length === 0 ? [] : ['no server is killed:', ...why])].join('\n');
  }
  return [
    ...steps.map(liveStepText),
    ...(why.length === 0 ? [] : ['left out:', ...why]),
    verdictOf(report),
    ...(file === undefined ? [] : [`kept in ${file}`]),
  ].join('\n');
};
