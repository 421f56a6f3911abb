/** The loop of the daemon's cycles: journal the hook events, run a cycle, log one sentence if something changed, wait. */

import { selectionWake } from '../engine/cycle/selection-queue.ts';
import type { Snapshot } from '../engine/cycle/snapshot.ts';
import type { Progress } from '../engine/pass-deps.ts';
import { jittered, type Wakeups } from '../host/clock/wakeups.ts';
import type { AgentConfig } from '../model/config.ts';
import { duesIn, type Outcome, urgentRestarts } from '../model/plan.ts';
import type { RunningAgent } from './agent.ts';
import { explain } from './explain.ts';
import type { Parts } from './parts.ts';
import type { Supervision } from './systemd/notify.ts';

export interface LoopDeps extends Parts<'clock' | 'log' | 'board'> {
  readonly wakeups: Wakeups;
  readonly supervision: Supervision;
  readonly random: () => number;
  readonly sentence: (outcome: Outcome) => string;
  /** The current configuration and its cycle. A reload replaces both. */
  readonly present: () => { readonly config: AgentConfig; readonly cycle: Pick<RunningAgent, 'run'> };
  /** Journals the hook events. Never rejects. */
  readonly takeHooks: () => Promise<void>;
  /** Called after each cycle, to update what the host maintains outside its plan. */
  readonly ended: (snapshot: Snapshot) => Promise<void>;
}

/** How soon the next cycle follows. */
interface Next {
  readonly pace: 'rest' | 'forming';
  /** When a wait may be over, monotonic ms. No other host's clock is involved, so the loop wakes exactly then. */
  readonly due?: number;
}

/** The pause after a cycle during which a wait has ended, ms. */
const overdueMs = 250;

const nextOf = ({ urgent, converged, plan, facts }: Snapshot): Next => {
  const dues = duesIn(plan, facts.at.mono);
  const due = dues.length === 0 ? {} : { due: Math.min(...dues) };
  return {
    pace: converged && !urgent && urgentRestarts(plan.stages).length === 0 ? 'rest' : 'forming',
    ...due,
  };
};

export class Loop {
  readonly #deps: LoopDeps;
  #lastSummary = '';

  constructor(deps: LoopDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, present } = this.#deps;
    while (!signal.aborted) {
      const { pace, due = Number.POSITIVE_INFINITY } = await this.#runCycle(signal);
      const { timing } = present().config;
      const untilDue = due - clock.now().mono;
      const pause = jittered(pace === 'rest' ? timing.cycleMs : timing.formingCycleMs, random());
      await this.#waitForNextCycle(Math.min(untilDue > 0 ? untilDue : overdueMs, pause), signal);
    }
  }

  /** Waits for the next full cycle. Cycles of chosen stages run meanwhile, and do not bring it forward. */
  async #waitForNextCycle(ms: number, signal: AbortSignal): Promise<void> {
    const { clock, wakeups, board, present, log, sentence } = this.#deps;
    const until = clock.now().mono + ms;
    for (let left = ms; ; left = until - clock.now().mono) {
      const reasons = await wakeups.wait(left, signal);
      if (reasons.length > 0) log.debug({ reasons, at: clock.now().wall }, 'woken');
      if (!reasons.includes(selectionWake)) return;
      await board.chosen.serve(async (selection) => {
        const snapshot = await present().cycle.run(signal, undefined, selection);
        log.info({ selection }, sentence(snapshot.outcome));
        return snapshot.outcome;
      });
      if (reasons.length > 1 || clock.now().mono >= until) return;
    }
  }

  /** Runs one cycle. A failure never ends the loop: the error is logged, and the next cycle tries again. */
  async #runCycle(signal: AbortSignal): Promise<Next> {
    const { supervision, board, sentence, present, clock } = this.#deps;
    const started = clock.now();
    supervision.turned();
    await this.#deps.takeHooks();
    try {
      const snapshot = await present().cycle.run(signal, this.#progress());
      board.post(snapshot);
      await this.#ended(snapshot);
      const summary = sentence(snapshot.outcome);
      this.#logOutcome(summary, snapshot);
      supervision.cycle(summary, snapshot.converged);
      return nextOf(snapshot);
    } catch (error) {
      if (signal.aborted) return { pace: 'forming' };
      board.failed(started, error);
      const { message, fields } = explain(error);
      this.#deps.log.error(fields, `cycle failed: ${message}`);
      supervision.cycle(`cycle failed: ${message}`, false);
      return { pace: 'forming' };
    }
  }

  async #ended(snapshot: Snapshot): Promise<void> {
    try {
      await this.#deps.ended(snapshot);
    } catch (error) {
      this.#deps.log.error(explain(error).fields, `after the cycle: ${explain(error).message}`);
    }
  }

  /** Only systemd's status line and `agent status` show progress. The log gets one sentence for the whole cycle. */
  #progress(): Progress {
    const { supervision, sentence, board } = this.#deps;
    return {
      doing: (activity) => {
        board.doing = activity;
        supervision.status(`working: ${activity}`);
      },
      // Report a pass only if it waits or failed. Its steps were shown already, and their results are not yet verified.
      passed: (outcome) => {
        const isHeld = outcome.stages.some((s) => s.result === 'waiting' || s.result === 'failed');
        if (!isHeld) return;
        board.doing = sentence(outcome);
        supervision.status(board.doing);
      },
    };
  }

  /** Logs the outcome at info level only if something is new. */
  #logOutcome(summary: string, snapshot: Snapshot): void {
    const { log } = this.#deps;
    const fields = { ms: Math.round(snapshot.durationMs) };
    if (summary !== this.#lastSummary || snapshot.outcome.changed) log.info(fields, summary);
    else log.debug(fields, summary);
    this.#lastSummary = summary;
    for (const stage of snapshot.outcome.stages) {
      if (stage.result === 'failed')
        log.warn({ stage: stage.name, remedy: stage.remedy }, `${stage.name}: ${stage.reason}`);
    }
  }
}
