/**
 * Asks the primary and its successor what would block a switchover. The inquiry is published in this agent's status, and
 * not saved.
 */

import { again, poll } from '../../lib/poll.ts';
import type { Inquiry, SwitchoverPlan } from '../../model/switchover.ts';
import { routerNoticeMs } from '../../model/verdict.ts';
import { type Answers, answersTo, checkpointStateOf } from '../../operations/switchover/blockers.ts';
import type { RunningAgent } from '../agent.ts';
import type { Parts } from '../parts.ts';
import { freshMs } from './operation.ts';

export interface InquirerDeps extends Parts<'clock' | 'wakeups'> {
  readonly agent: Pick<RunningAgent, 'facts' | 'status'>;
}

/** Timeouts for the answers, and for blocking clients to be disconnected, ms. */
const patienceMs = { answers: 6_000, ending: 15_000 };
const pollMs = 50;
/** How long the primary may be seen not to work on its checkpoint, ms. */
const idleMs = 30_000;

export class Inquirer {
  readonly #deps: InquirerDeps;
  #current: Inquiry | undefined;
  #checkpointing: Inquiry | undefined;

  constructor(deps: InquirerDeps) {
    this.#deps = deps;
  }

  get current(): Inquiry | undefined {
    return this.#current ?? this.#checkpointing;
  }

  /** Has the primary write its dirty buffers, for as long as that takes. False if it does not, or a later call has replaced this one. */
  async checkpoint({ from, to }: SwitchoverPlan): Promise<boolean> {
    const { clock, wakeups, agent } = this.#deps;
    const id = `${clock.now().wall}-checkpoint`;
    const inquiry = { id, from: from.instance, to: to.instance, checkpoints: true } as const;
    let runningAt = clock.now().mono;
    this.#checkpointing = inquiry;
    wakeups.wake('a switchover needs a checkpoint');
    const isDone = await poll({ everyMs: pollMs, clock }, () => {
      const { facts, status } = agent;
      const now = clock.now().mono;
      const state = facts && status && checkpointStateOf(inquiry, facts, status);
      if (state === 'done') return true;
      if (state === 'running') runningAt = now;
      if (now - (facts?.at.mono ?? now) > freshMs) wakeups.wake('a checkpoint is watched');
      return now - runningAt < idleMs && this.#checkpointing === inquiry ? again : false;
    });
    if (this.#checkpointing === inquiry) this.#checkpointing = undefined;
    return isDone;
  }

  /**
   * Returns what blocks the switchover. With `ends`, both hosts first disconnect the blocking clients, and report those
   * that remain.
   */
  async ask({ from, to }: SwitchoverPlan, ends: boolean, imminent = false): Promise<Answers> {
    const { clock, wakeups } = this.#deps;
    const { wall, mono } = clock.now();
    const inquiry = {
      id: `${wall}`,
      from: from.instance,
      to: to.instance,
      ...(ends ? { ends } : {}),
      ...(imminent ? { imminent } : {}),
    };
    this.#current = inquiry;
    wakeups.wake('a switchover is planned');
    try {
      return await poll({ everyMs: pollMs, clock }, async () => {
        const answers = this.#answers(inquiry);
        const isEnding = ends && answers.blockers.length > 0;
        const isOver = clock.now().mono - mono >= (isEnding ? patienceMs.ending : patienceMs.answers);
        if (!(answers.complete && !isEnding) && !isOver) return again;
        // The primary has seen the inquiry. Routers need one more check to notice it.
        if (imminent && answers.blockers.length === 0) await clock.sleep(routerNoticeMs);
        return answers;
      });
    } finally {
      if (this.#current === inquiry) this.#current = undefined;
      wakeups.wake('a switchover was planned');
    }
  }

  #answers(inquiry: Inquiry): Answers {
    const { facts, status } = this.#deps.agent;
    return facts && status
      ? answersTo(inquiry, facts, status)
      : { complete: false, blockers: [], behind: false };
  }
}
