/** Asks the primary and its successor what would block a switchover, by this agent's status. In memory only. */
import { type Answers, answersTo } from '../failover/switchover/blockers.ts';
import type { Clock } from '../host/clock/port.ts';
import type { Inquiry, Objection, SwitchoverPlan } from '../model/switchover.ts';
import type { PresentAgent } from './agent.ts';
import type { Wakeups } from './wakeups.ts';

export interface InquirerDeps {
  readonly clock: Clock;
  readonly wakeups: Pick<Wakeups, 'wake'>;
  readonly agent: Pick<PresentAgent, 'facts' | 'status'>;
}

/** How long answers are waited for, and how long for blockers to end; ms. */
const patienceMs = { answers: 4_000, ending: 15_000 };
const pollMs = 50;

export class Inquirer {
  readonly #deps: InquirerDeps;
  #standing: Inquiry | undefined;

  constructor(deps: InquirerDeps) {
    this.#deps = deps;
  }

  get standing(): Inquiry | undefined {
    return this.#standing;
  }

  /** What blocks the switchover. `ends`: the two disconnect it first, and the answer is what is left. */
  async ask({ from, to }: SwitchoverPlan, ends: boolean): Promise<readonly Objection[]> {
    const { clock, wakeups } = this.#deps;
    const { wall, mono } = clock.now();
    const inquiry = { id: `${wall}`, from: from.instance, to: to.instance, ...(ends ? { ends } : {}) };
    this.#standing = inquiry;
    wakeups.wake('a switchover is planned');
    try {
      for (;;) {
        const { complete, blockers } = this.#answers(inquiry);
        const isEnding = ends && blockers.length > 0;
        const isOver = clock.now().mono - mono >= (isEnding ? patienceMs.ending : patienceMs.answers);
        if ((complete && !isEnding) || isOver) return blockers;
        await clock.sleep(pollMs);
      }
    } finally {
      if (this.#standing === inquiry) this.#standing = undefined;
      wakeups.wake('a switchover was planned');
    }
  }

  #answers(inquiry: Inquiry): Answers {
    const { facts, status } = this.#deps.agent;
    return facts && status ? answersTo(inquiry, facts, status) : { complete: false, blockers: [] };
  }
}
