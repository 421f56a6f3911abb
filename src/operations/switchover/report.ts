/** The report of `agent switchover`, as text and as JSON: what would happen or why not, and the progress. Pure. */
import type {
  Objection,
  Place,
  SwitchoverAnswer,
  SwitchoverDecision,
  SwitchoverProgress,
  SwitchoverStep,
} from '../../model/switchover.ts';

export interface SwitchoverReport {
  readonly schema: 'hostkeel/switchover/1';
  readonly decision: SwitchoverDecision['kind'];
  /** Why the switchover is refused, or why that could not be decided. */
  readonly reasons: readonly Objection[];
  readonly epoch?: number;
  readonly from?: Place;
  readonly to?: Place;
  readonly sentences: readonly string[];
  /** Absent until a switchover has started. */
  readonly begun?: SwitchoverProgress & {
    /** ms since it started. */
    readonly elapsedMs: number;
    /** Absent while the order stands. */
    readonly answer?: SwitchoverAnswer;
  };
}

export const switchoverReport = (
  decision: SwitchoverDecision,
  begun?: SwitchoverReport['begun'],
): SwitchoverReport => {
  const schema = 'hostkeel/switchover/1';
  if (decision.kind === 'refuse')
    return { schema, decision: 'refuse', reasons: decision.reasons, sentences: [] };
  if (decision.kind === 'unknown') {
    const { because, remedy } = decision;
    return { schema, decision: 'unknown', reasons: [{ because, remedy }], sentences: [] };
  }
  const { epoch, from, to, sentences } = decision;
  const plan = { schema, decision: 'plan', reasons: [], epoch, from, to, sentences } as const;
  return begun === undefined ? plan : { ...plan, begun };
};

const name = (place: Place | undefined): string =>
  place === undefined ? '' : `${place.instance} (${place.address})`;

/** What each step means. */
export const stepText = (step: SwitchoverStep, { from, to }: SwitchoverReport): string =>
  ({
    checkpointing: `${name(from)} writes its dirty buffers first, and stays writable meanwhile`,
    claimed: `the agent of ${name(to)} has claimed the next epoch`,
    opened: `${name(to)} is writable: it is the primary`,
    closed: `the agent of ${name(from)} reports its server read-only`,
    follows: `${name(from)} replicates from ${name(to)}`,
    undone: `${name(from)} is writable again`,
  })[step];

export const objectionText = ({ because, remedy }: Objection): string =>
  `  ${because}\n    remedy: ${remedy}`;

/** The plan, or why there is none. */
export const switchoverText = (report: SwitchoverReport): string => {
  const { decision, reasons, epoch, from, to, sentences } = report;
  if (decision === 'plan') {
    const title = `the writes of epoch ${epoch} move from ${name(from)} to ${name(to)}:`;
    return [title, ...sentences.map((sentence, i) => `  ${i + 1}. ${sentence}`)].join('\n');
  }
  const title =
    decision === 'refuse' ? 'no switchover now:' : 'cannot determine now whether a switchover is safe:';
  return [title, ...reasons.map(objectionText)].join('\n');
};
