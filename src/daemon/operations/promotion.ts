/**
 * Runs `agent promote` in the daemon, from the request to its end. The order is kept in memory only. It lasts until its
 * epoch is claimed, it is refused, or ten minutes have passed. After the claim, the role record drives the rest, even after
 * a crash.
 */

import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import type { PromotionDecision, PromotionOrder, PromotionRequest } from '../../model/promotion.ts';
import type { Objection } from '../../model/switchover.ts';
import { promotionProgress } from '../../operations/promotion/progress.ts';
import { type PromotionReport, promotionReport } from '../../operations/promotion/report.ts';
import { freshMs, type OperationDeps } from './operation.ts';

export interface PromotionDeps extends OperationDeps {
  /** What this host's role is waiting for. */
  readonly waiting: () => string | undefined;
}

/** Lifetime of an order, ms. Applying the received transactions may take a while. */
const orderMs = 600_000;
/** How long a refusal must last to drop the order, ms. One slow voter should not make the operator ask again. */
const patienceMs = 10_000;

type AcceptedPromotion = Extract<PromotionDecision, { kind: 'plan' | 'held' }>;

interface Begun {
  readonly going: AcceptedPromotion;
  readonly mono: number;
  readonly order?: PromotionOrder;
  /** Since when the promotion has been refused, ms since boot. */
  readonly refusedSince?: number;
  /** Why the order was dropped. */
  readonly dropped?: readonly Objection[];
}

const paused: Objection = { because: 'the agent of this host is paused', remedy: 'resume it: agent resume' };
const orderExpired: Objection = {
  because: `no epoch was claimed within ${orderMs / 60_000} minutes`,
  remedy: 'see what this host is waiting for (agent explain), then try again',
};

export class Promotion {
  readonly #deps: PromotionDeps;
  #begun: Begun | undefined;

  constructor(deps: PromotionDeps) {
    this.#deps = deps;
  }

  /** The order for the next pass. It is checked again against the last pass's facts. */
  order(): PromotionOrder | undefined {
    const begun = this.#begun;
    const { facts } = this.#deps.agent;
    if (begun?.order === undefined || facts === undefined) return undefined;
    const now = this.#deps.clock.now().mono;
    if (now - begun.mono >= orderMs) return this.#drop(begun, [orderExpired]);
    const decision = this.#decide(facts, { givesUp: begun.order.givesUp });
    if (decision.kind === 'held') return this.#drop(begun, []);
    if (decision.kind === 'plan' && decision.epoch !== begun.going.epoch) return this.#drop(begun, []);
    const { refusedSince: _, ...rest } = begun;
    const since = decision.kind === 'refuse' ? (begun.refusedSince ?? now) : undefined;
    if (decision.kind === 'refuse' && now - (since ?? now) >= patienceMs)
      return this.#drop(begun, decision.reasons);
    this.#begun = since === undefined ? rest : { ...rest, refusedSince: since };
    return begun.order;
  }

  /** With `go`, starts it unless it is refused, and does not wait for its end. */
  async ask(request: PromotionRequest, go: boolean): Promise<PromotionReport> {
    // The primary's instance may have been stopped a moment ago, and EC2 is normally read only once a minute.
    this.#deps.agent.assembled?.cycle.renew();
    const { facts } = await this.#deps.cycle();
    const decision = this.#decide(facts, request);
    if (!go || (decision.kind !== 'plan' && decision.kind !== 'held')) return promotionReport(decision);
    this.#begin(decision);
    return this.progress();
  }

  progress(): PromotionReport {
    const { agent, clock, wakeups } = this.#deps;
    const { facts, status } = agent;
    if (this.#begun === undefined || facts === undefined || status === undefined)
      throw new OperatorError(
        'failed',
        'this agent has not begun a promotion since it started',
        'check progress: agent failovers; or try again: agent promote --writer-gone',
      );
    const { going, mono, dropped } = this.#begun;
    const now = clock.now().mono;
    if (now - facts.at.mono > freshMs) wakeups.wake('a promotion is watched');
    const progress = promotionProgress(going.epoch, facts, status);
    const isDropped = dropped !== undefined && dropped.length > 0 && !progress.steps.includes('claimed');
    const waiting = this.#deps.waiting();
    const begun = {
      ...progress,
      ...(isDropped ? { result: 'dropped' as const } : {}),
      elapsedMs: now - mono,
      ...(waiting === undefined ? {} : { waiting }),
    };
    return promotionReport(going, begun, isDropped ? dropped : []);
  }

  #decide(facts: Facts, request: PromotionRequest): PromotionDecision {
    const { agent } = this.#deps;
    const decision = agent.assembled?.services
      .map((s) => s.decidePromotion(facts, request))
      .find((one) => one !== undefined);
    if (decision === undefined)
      return {
        kind: 'refuse',
        reasons: [
          { because: 'this host runs no database cluster', remedy: 'run the command on a database host' },
        ],
      };
    if (agent.status?.paused !== true || decision.kind === 'unknown' || decision.kind === 'held')
      return decision;
    const reasons = decision.kind === 'refuse' ? decision.reasons : [];
    return { kind: 'refuse', reasons: [...reasons, paused] };
  }

  #begin(going: AcceptedPromotion): void {
    const { clock, log, wakeups } = this.#deps;
    const { epoch, to } = going;
    const begun = { going, mono: clock.now().mono };
    if (going.kind === 'held') {
      this.#begun = begun;
      return;
    }
    this.#begun = { ...begun, order: { epoch: epoch - 1, givesUp: going.givesUp.map(({ set }) => set) } };
    log.warn(
      { epoch, givesUp: going.givesUp },
      `an operator is promoting ${to.instance}: the primary is gone`,
    );
    wakeups.wake('a promotion was asked for');
  }

  #drop({ order: _, ...begun }: Begun, reasons: readonly Objection[]): undefined {
    this.#begun = { ...begun, dropped: reasons };
    const why = reasons.map(({ because }) => because).join('; ');
    if (why !== '') this.#deps.log.warn({ epoch: begun.going.epoch }, `the promotion is canceled: ${why}`);
  }
}
