/** The daemon's loop: journal the hook events, run a cycle, log one sentence if something changed, wait. */

import type { Progress, RolePassHooks } from '../engine/cycle/cycle-deps.ts';
import { selectionWake } from '../engine/cycle/selection-queue.ts';
import { isConverged, type Snapshot, type StatusBoard } from '../engine/cycle/snapshot.ts';
import { urgentCycleMs } from '../engine/cycle/urgency.ts';
import type { JournaledEvent } from '../failover/hooks/inbox/journal.ts';
import type { InboxWatch } from '../failover/hooks/inbox/watch.ts';
import type { Clock } from '../host/clock/port.ts';
import { jittered, type Wakeups } from '../host/clock/wakeups.ts';
import { messageOf } from '../lib/message.ts';
import type { AgentConfig } from '../model/config.ts';
import { OperatorError } from '../model/errors.ts';
import type { Log } from '../model/log.ts';
import { type Outcome, urgentRestarts } from '../model/plan.ts';
import type { RunningAgent } from './agent.ts';
import type { Supervision } from './systemd/notify.ts';

export interface LoopDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly board: StatusBoard;
  readonly wakeups: Wakeups;
  readonly supervision: Supervision;
  readonly inbox: InboxWatch;
  readonly random: () => number;
  readonly sentence: (outcome: Outcome) => string;
  /** The current configuration and its cycle. A reload replaces both. */
  readonly present: () => { readonly config: AgentConfig; readonly cycle: Pick<RunningAgent, 'run'> };
  readonly journal: () => Promise<readonly JournaledEvent[]>;
  /** Called after each cycle, to update what the host maintains outside its plan. */
  readonly ended: (snapshot: Snapshot) => Promise<void>;
}

const explain = (error: unknown): { readonly message: string; readonly fields: object } => {
  if (error instanceof OperatorError) return { message: error.message, fields: { remedy: error.remedy } };
  return { message: messageOf(error), fields: { err: error } };
};

/** How soon the next cycle follows. */
interface Next {
  readonly pace: 'rest' | 'forming' | 'urgent';
  /** When a wait may be over, monotonic ms. No other host's clock is involved, so the loop wakes exactly then. */
  readonly due?: number;
}

/** The pause after a cycle during which a wait has ended, ms. */
const overdueMs = 250;

const nextOf = ({ urgent, converged, plan, facts }: Snapshot): Next => {
  const dues = plan.stages.flatMap(({ stop }) =>
    stop?.kind === 'wait' && stop.due !== undefined && stop.due > facts.at.mono ? [stop.due] : [],
  );
  const due = dues.length === 0 ? {} : { due: Math.min(...dues) };
  if (urgent) return { pace: 'urgent', ...due };
  return { pace: converged && urgentRestarts(plan.stages).length === 0 ? 'rest' : 'forming', ...due };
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
      const pauses: { readonly [pace in Next['pace']]: number } = {
        rest: timing.cycleMs,
        forming: timing.formingCycleMs,
        urgent: Math.min(urgentCycleMs, timing.formingCycleMs),
      };
      const untilDue = due - clock.now().mono;
      const pause = jittered(pauses[pace], random());
      await this.#waitForNextCycle(Math.min(untilDue > 0 ? untilDue : overdueMs, pause), signal);
    }
  }

  /** Waits for the next full cycle. Cycles of chosen stages run meanwhile, and do not bring it forward. */
  async #waitForNextCycle(ms: number, signal: AbortSignal): Promise<void> {
    const { clock, wakeups, board, present, log, sentence } = this.#deps;
    const until = clock.now().mono + ms;
    const quietly = { doing: () => undefined, passed: () => undefined, beside: this.#rolePassHooks() };
    for (let left = ms; ; left = until - clock.now().mono) {
      const reasons = await wakeups.wait(left, signal);
      if (reasons.length > 0) log.debug({ reasons, at: clock.now().wall }, 'woken');
      if (!reasons.includes(selectionWake)) return;
      const urgent = await board.chosen.serve(async (selection) => {
        const snapshot = await present().cycle.run(signal, quietly, false, selection);
        log.info({ selection }, sentence(snapshot.outcome));
        return snapshot;
      });
      if (urgent || reasons.length > 1 || clock.now().mono >= until) return;
    }
  }

  /** Runs one cycle. A failure never ends the loop: the error is logged, and the next cycle tries again. */
  async #runCycle(signal: AbortSignal): Promise<Next> {
    const { supervision, board, sentence, present, clock } = this.#deps;
    const started = clock.now();
    supervision.turned();
    const hooked = await this.#takeEvents();
    try {
      const snapshot = await present().cycle.run(signal, this.#progress(), hooked);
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
      beside: this.#rolePassHooks(),
    };
  }

  #rolePassHooks(): RolePassHooks {
    const { wakeups, log, board } = this.#deps;
    return {
      woken: async (ms, signal) => {
        await wakeups.overhear(ms, signal);
        return !signal.aborted && this.#takeEvents();
      },
      passed: (outcome) => {
        const steps = outcome.stages.flatMap(({ done }) => done);
        const waits = outcome.stages.filter(({ result }) => result === 'waiting').map(({ reason }) => reason);
        if (!isConverged(outcome)) board.unconverge();
        if (outcome.changed) log.info({ steps, waits }, 'role change in progress');
      },
      overtook: () => wakeups.wake('slow work has ended'),
      failed: (error) =>
        log.error(explain(error).fields, `role pass failed during a slow cycle: ${explain(error).message}`),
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

  /** Journals the hook events; returns whether there were any. On a full disk they stay in the inbox for the next turn. */
  async #takeEvents(): Promise<boolean> {
    const { inbox, journal, log } = this.#deps;
    inbox.ensure();
    try {
      const events = await journal();
      for (const event of events) {
        log.info(
          { id: event.id, values: event.values, invalid: event.invalid },
          `failover hook: ${event.phase}`,
        );
      }
      return events.length > 0;
    } catch (error) {
      log.error(explain(error).fields, `failover events stay in the inbox: ${explain(error).message}`);
      return false;
    }
  }
}
