/**
 * Rebuilds an old primary or a read replica, once its unacknowledged transactions are saved and nothing blocks a rebuild.
 * While the cluster has a primary, the old data is deleted: that needs no spare disk space, and leaves nothing to clean
 * up.
 */

import { messageOf } from '../../lib/message.ts';
import type { RebuildOrder, RebuildView } from '../../model/rebuild.ts';
import type { Objection } from '../../model/switchover.ts';
import type { RebuildReport } from '../../status/reports/rebuild.ts';
import type { OperationDeps } from './operation.ts';

/** Retry delay after the data directory was found unsuitable, ms. Measuring it reads every directory in it. */
const againMs = 60_000;

/** A repair that is blocked for this long is reported to the operator, ms. It still starts once it is unblocked. */
const patienceMs = 600_000;

type Deps = Pick<OperationDeps, 'clock' | 'log'>;

export class SelfRepair {
  readonly #deps: Deps;
  readonly #ask: (discards: boolean) => Promise<RebuildReport>;
  #isAsking = false;
  #objectedSince: number | undefined;
  #unfit: { readonly reasons: readonly Objection[]; readonly mono: number } | undefined;

  /** `ask`: asks for the rebuild as an operator would. */
  constructor(deps: Deps, ask: (discards: boolean) => Promise<RebuildReport>) {
    this.#deps = deps;
    this.#ask = ask;
  }

  /** The order for the next pass while no rebuild has begun. `isAsked`: an operator waits for a preview. */
  order(view: RebuildView | undefined, isAsked: boolean): RebuildOrder | undefined {
    if (view?.repair === undefined) {
      this.#unfit = undefined;
      this.#objectedSince = undefined;
      return isAsked ? { kind: 'look' } : undefined;
    }
    const { decision, repair } = view;
    // An operator may rebuild in cases where the automatic repair would not.
    const preview = isAsked ? ({ kind: 'look' } as const) : ({ kind: 'look', repairs: true } as const);
    if (repair.saved === undefined) return preview;
    const { mono } = this.#deps.clock.now();
    const isDue = mono - (this.#unfit?.mono ?? -againMs) >= againMs;
    if (decision.kind === 'plan' && isDue && !view.removing && !this.#isAsking) void this.#begin(view);
    if (this.#unfit !== undefined)
      return { ...preview, hindered: { reasons: this.#unfit.reasons, lasting: true } };
    if (decision.kind === 'plan' || decision.kind === 'well') return preview;
    const reasons = decision.kind === 'refuse' ? decision.reasons : [decision];
    this.#objectedSince = repair.paused ? mono : (this.#objectedSince ?? mono);
    return { ...preview, hindered: { reasons, lasting: mono - this.#objectedSince >= patienceMs } };
  }

  async #begin({ repair }: RebuildView): Promise<void> {
    const { clock, log } = this.#deps;
    this.#isAsking = true;
    try {
      // The request runs a cycle, which must not start within the one that is asking for its order.
      await Promise.resolve();
      const { begun, unfit, reasons } = await this.#ask(repair?.keeps !== true);
      this.#unfit = unfit ? { reasons, mono: clock.now().mono } : undefined;
      if (begun !== undefined)
        log.warn(
          { ...repair },
          'this old primary has saved its unacknowledged transactions, and rebuilds itself',
        );
    } catch (error) {
      log.warn({}, `the automatic rebuild cannot start now: ${messageOf(error)}`);
    } finally {
      this.#isAsking = false;
    }
  }
}
