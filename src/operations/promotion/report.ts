/** The report of `agent promote`, as text and as JSON: what would happen or what is missing, and the progress. Pure. */
import type { Lacked, PromotionDecision, PromotionProgress, PromotionStep } from '../../model/promotion.ts';
import type { Voter } from '../../model/roles.ts';
import type { Objection } from '../../model/switchover.ts';
import { objectionText } from '../switchover/report.ts';

export interface PromotionReport {
  readonly schema: 'hostkeel/promotion/1';
  readonly decision: PromotionDecision['kind'];
  readonly reasons: readonly Objection[];
  /** The epoch that is to be claimed, or is already held. */
  readonly epoch?: number;
  readonly from?: readonly Voter[];
  readonly to?: Voter;
  readonly givesUp?: readonly Lacked[];
  readonly sentences: readonly string[];
  /** Absent until a promotion has started. */
  readonly begun?: Omit<PromotionProgress, 'result'> & {
    /** `dropped`: the promotion has since been refused, and nothing was claimed. See `reasons`. */
    readonly result?: PromotionProgress['result'] | 'dropped';
    /** ms since it started. */
    readonly elapsedMs: number;
    /** What this host's role is waiting for. */
    readonly waiting?: string;
  };
}

export const promotionReport = (
  decision: PromotionDecision,
  begun?: PromotionReport['begun'],
  dropped: readonly Objection[] = [],
): PromotionReport => {
  const common = { schema: 'hostkeel/promotion/1', decision: decision.kind, sentences: [] } as const;
  const more = begun === undefined ? {} : { begun };
  switch (decision.kind) {
    case 'refuse':
      return { ...common, reasons: decision.reasons };
    case 'unknown':
      return { ...common, reasons: [{ because: decision.because, remedy: decision.remedy }] };
    case 'held':
      return { ...common, reasons: dropped, epoch: decision.epoch, to: decision.to, ...more };
    case 'plan': {
      const { epoch, from, to, givesUp, sentences } = decision;
      return { ...common, reasons: dropped, epoch, from, to, givesUp, sentences, ...more };
    }
  }
};

const name = (voter: Voter | undefined): string =>
  voter === undefined ? '' : `${voter.instance} (${voter.address})`;

/** What each step means. */
export const promotionStepText = (step: PromotionStep, { epoch, to }: PromotionReport): string =>
  ({
    claimed: `${name(to)} has claimed epoch ${epoch}`,
    acknowledged: `a majority of the voters has acknowledged epoch ${epoch}`,
    closed: 'every previous primary is fenced',
    opened: `${name(to)} is writable: it is the primary`,
  })[step];

/** The plan, or everything that is missing. */
export const promotionText = ({ decision, reasons, epoch, to, sentences }: PromotionReport): string => {
  if (decision === 'held') return `${name(to)} holds epoch ${epoch} already: there is nothing to promote`;
  if (decision === 'plan') {
    const title = `${name(to)} would be promoted, because the primary is gone:`;
    return [title, ...sentences.map((sentence, i) => `  ${i + 1}. ${sentence}`)].join('\n');
  }
  const title =
    decision === 'refuse' ? 'no promotion now:' : 'cannot determine now whether a promotion is safe:';
  return [title, ...reasons.map(objectionText)].join('\n');
};
