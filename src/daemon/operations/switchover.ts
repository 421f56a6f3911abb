/**
 * Runs a switchover in the daemon: plans it from a new cycle, starts at most one at a time, and follows it through later
 * cycles. It is kept in memory only. If the agent dies midway, the reactivation and fencing rules in docs/internals/protocol.md apply.
 */

import { errantOf } from '../../engine/profile/bind.ts';
import { messageOf } from '../../lib/message.ts';
import { again, poll } from '../../lib/poll.ts';
import type { SwitchoverOrder } from '../../model/election.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import type {
  Objection,
  SwitchoverAnswer,
  SwitchoverDecision,
  SwitchoverPlan,
} from '../../model/switchover.ts';
import { backlogOf, goneMeanwhile, noCheckpoint } from '../../operations/switchover/blockers.ts';
import { differenceOf } from '../../operations/switchover/comparison.ts';
import { decideSwitchover } from '../../operations/switchover/decide.ts';
import { answerTo, progressOf } from '../../operations/switchover/progress.ts';
import { type SwitchoverReport, switchoverReport } from '../../operations/switchover/report.ts';
import type { Inquirer } from './inquiry.ts';
import { freshMs, identityUnread, type OperationDeps } from './operation.ts';
import { slotLossOf } from './slot-copies.ts';

export interface SwitchoverDeps extends OperationDeps {
  /** If absent, blocking clients are not checked. */
  readonly inquirer?: Pick<Inquirer, 'ask' | 'checkpoint'>;
}

/** How long a failure is announced to peers, ms. After a minute the old primary does not need that (the reactivation rule). */
const failedMs = 60_000;
/** How long a request waits for the primary's checkpoint, before it returns and the switchover goes on without it; ms. */
const briefMs = 5_000;
/** After a long checkpoint, how long an objection may last, and how often it is checked; ms. The successor may have fallen behind. */
const objectionMs = { most: 30_000, every: 1_000 };

/** How long a switchover waits for an agent to check a change that it has just made, and how often it looks; ms. */
const checkMs = { most: 3_000, every: 250 };

/** How long a switchover waits for a moment at which its target has nearly caught up, and how often it asks; ms. */
const catchUpMs = { most: 5_000, every: 100 };

/** The answer to a host that leaves, if the writes moved while its request waited for a cycle. */
export const alreadyMoved: Objection = {
  because: 'this host is no longer the primary',
  remedy: 'none is needed',
};

interface SwitchoverFlags {
  readonly go: boolean;
  readonly force: boolean;
  /** The writes may stall for as long as the successor needs to catch up, and slots that it lacks are given up. */
  readonly takesBacklog: boolean;
  /** Another host's writes stay where they are. */
  readonly onlyFromHere?: boolean;
}

interface Begun {
  readonly plan: SwitchoverPlan;
  readonly mono: number;
  /** When a long checkpoint began, ms since boot. Until there is an order, nothing else has been done. */
  readonly checkpointSince?: number;
  /** The order that is published to the other agents. Absent during a long checkpoint. */
  readonly order?: SwitchoverOrder;
  readonly answered?: { readonly answer: SwitchoverAnswer; readonly mono: number };
  /** The old primary was seen writable again after a failure. */
  readonly undone?: true;
}

export class Switchover {
  readonly #deps: SwitchoverDeps;
  #begun: Begun | undefined;

  constructor(deps: SwitchoverDeps) {
    this.#deps = deps;
  }

  /**
   * The primary's epoch if a switchover from it has just failed. Undefined once that primary is seen writable again: if it
   * becomes read-only after that, this switchover is not the cause.
   */
  failed(): number | undefined {
    const begun = this.#found();
    const { facts, status } = this.#deps.agent;
    if (begun?.answered?.answer.kind !== 'failed' || begun.undone === true) return undefined;
    if (this.#deps.clock.now().mono - begun.answered.mono >= failedMs) return undefined;
    if (facts === undefined || status === undefined) return begun.plan.epoch;
    const { steps } = progressOf(begun.plan, begun.answered, facts, status);
    if (!steps.includes('undone')) return begun.plan.epoch;
    this.#begun = { ...begun, undone: true };
    return undefined;
  }

  /** The order for the agents, until the switchover has a result. */
  order(): SwitchoverOrder | undefined {
    const begun = this.#found();
    return begun?.answered === undefined ? begun?.order : undefined;
  }

  /** The instance that is to become the primary, while a switchover runs. */
  get target(): string | undefined {
    const isMoving = this.#begun?.answered === undefined && !this.#isCheckpointing();
    return isMoving ? this.#begun?.plan.to.instance : undefined;
  }

  /** With `go`, starts it unless it is refused, and does not wait for its end. */
  ask(target: string | undefined, go: boolean, force = false): Promise<SwitchoverReport> {
    return this.#ask(target, { go, force, takesBacklog: force });
  }

  /** For the requester, which starts the switchovers that no operator has asked for. */
  start(target: string | undefined, how: Omit<SwitchoverFlags, 'go'>): Promise<SwitchoverReport> {
    return this.#ask(target, { ...how, go: true });
  }

  async #ask(target: string | undefined, how: SwitchoverFlags): Promise<SwitchoverReport> {
    const { go, force } = how;
    const planned = await this.#plan(target, how);
    if (
      how.onlyFromHere &&
      planned.kind === 'plan' &&
      planned.from.instance !== this.#deps.agent.status?.instance
    )
      return switchoverReport({ kind: 'refuse', reasons: [alreadyMoved] });
    const early = planned.kind === 'plan' && go && !force ? await this.#checkpoint(planned, how) : undefined;
    if (early !== undefined) return early;
    const checked = planned.kind === 'plan' ? await this.#unblocked(planned, how) : planned;
    const decision = this.#isUnderWay(how) ?? checked;
    if (!go || decision.kind !== 'plan') return switchoverReport(decision);
    this.#order(decision, force);
    return this.progress();
  }

  #plan(target: string | undefined, how: SwitchoverFlags): Promise<SwitchoverDecision> {
    const { clock, cycle } = this.#deps;
    return poll({ everyMs: checkMs.every, withinMs: checkMs.most, clock }, async (isOver) => {
      const { facts } = await cycle();
      const planned = this.#isUnderWay(how) ?? decideSwitchover(this.#input(facts, target));
      return planned.kind === 'refuse' && planned.isEarly && !isOver() ? again : planned;
    });
  }

  /** Undefined if the switchover can begin now. After a long checkpoint it begins later, by itself. */
  async #checkpoint(plan: SwitchoverPlan, how: SwitchoverFlags): Promise<SwitchoverReport | undefined> {
    const { clock, inquirer, log } = this.#deps;
    if (!plan.checkpoints || inquirer === undefined) return undefined;
    const { mono } = clock.now();
    const done = inquirer.checkpoint(plan);
    const isBrief = await Promise.race([done, clock.sleep(briefMs)]);
    // A new slot's copy takes some seconds.
    if (isBrief && (how.takesBacklog || (await this.#losses(plan, false)).length === 0)) return undefined;
    const refusal = this.#isUnderWay(how);
    if (refusal !== undefined) return switchoverReport(refusal);
    const begun = { plan, mono, checkpointSince: mono };
    this.#begun = begun;
    log.warn({ epoch: plan.epoch }, `a switchover waits for a checkpoint on ${plan.from.instance}`);
    void done
      .then((isDone) => (isDone ? this.#lastingObjection(begun, how) : noCheckpoint(plan)))
      .catch((error: unknown) => ({ because: messageOf(error), remedy: 'try again' }))
      .then((objection) => {
        if (this.#begun !== begun) return;
        if (objection === undefined) this.#order(plan, false, { checkpointSince: mono });
        else this.#answered({ ...begun, undone: true }, { kind: 'failed', ...objection });
      });
    return this.progress();
  }

  /** Checks a plan again, which may be minutes old. */
  #lastingObjection(begun: Begun, how: SwitchoverFlags): Promise<Objection | undefined> {
    const { clock, cycle } = this.#deps;
    const { epoch, to } = begun.plan;
    return poll({ everyMs: objectionMs.every, withinMs: objectionMs.most, clock }, async (isOver) => {
      const plan = decideSwitchover(this.#input((await cycle()).facts, to.instance));
      if (this.#begun !== begun || (plan.kind === 'plan' && plan.epoch !== epoch))
        return { because: 'the primary has changed meanwhile', remedy: 'try again' };
      const decision = plan.kind === 'plan' ? await this.#unblocked(plan, how) : plan;
      const [objection] = switchoverReport(decision).reasons;
      return objection === undefined || isOver() ? objection : again;
    });
  }

  #isCheckpointing(): boolean {
    return this.#begun?.checkpointSince !== undefined && this.#begun.order === undefined;
  }

  progress(): SwitchoverReport {
    const { agent, clock, wakeups } = this.#deps;
    const { facts, status } = agent;
    if (this.#begun === undefined || facts === undefined || status === undefined)
      throw new OperatorError(
        'failed',
        'this agent has not started a switchover',
        'start one: agent switchover --yes',
      );
    const { plan, mono, answered, checkpointSince } = this.#found() ?? this.#begun;
    const now = clock.now().mono;
    if (now - facts.at.mono > freshMs) wakeups.wake('a switchover is watched');
    const progress = progressOf(plan, answered, facts, status);
    return switchoverReport(plan, {
      ...progress,
      ...(checkpointSince !== undefined && { steps: ['checkpointing', ...progress.steps] }),
      elapsedMs: now - (checkpointSince ?? mono),
      ...(answered === undefined ? {} : { answer: answered.answer }),
    });
  }

  /** The running or finished switchover. */
  #found(): Begun | undefined {
    const begun = this.#begun;
    const { facts, status } = this.#deps.agent;
    if (begun?.order === undefined || begun.answered || facts === undefined || status === undefined)
      return begun;
    const answer = answerTo(begun.order, begun.plan, this.#deps.clock.now().mono - begun.mono, facts, status);
    if (answer !== undefined) this.#answered(begun, answer);
    return this.#begun;
  }

  #input(facts: Facts, target: string | undefined): Parameters<typeof decideSwitchover>[0] {
    const { status: own, assembled } = this.#deps.agent;
    if (own === undefined) throw identityUnread();
    const errant = errantOf(assembled?.services ?? [], facts);
    return { facts, own, errant, ...(target === undefined ? {} : { target }) };
  }

  async #losses(plan: SwitchoverPlan, isForced: boolean): Promise<readonly Objection[]> {
    const { facts, status: own } = this.#deps.agent;
    const differences = facts && own ? differenceOf(plan, { facts, own }) : [];
    return [...differences, ...(await slotLossOf(this.#deps, plan, isForced))];
  }

  /** The plan, unless it would lose data or a slot, or a lock, a long statement or a backlog would stall the writes. */
  async #unblocked(
    plan: SwitchoverPlan,
    { go, force, takesBacklog }: SwitchoverFlags,
  ): Promise<SwitchoverDecision> {
    const losses = await this.#losses(plan, takesBacklog);
    if (losses.length > 0 && !takesBacklog) return { kind: 'refuse', reasons: losses };
    if (go && !takesBacklog) await this.#untilCaughtUp(plan);
    const answers = await this.#deps.inquirer?.ask(plan, go && force, go);
    const { blockers = [], behind = false, rollbacks = [] } = answers ?? {};
    const backlog = behind ? [backlogOf(plan)] : [];
    const reasons = [...(force && !go ? [] : blockers), ...(takesBacklog ? [] : backlog)];
    reasons.push(...goneMeanwhile(plan, this.#deps.agent.facts));
    if (reasons.length > 0) return { kind: 'refuse', reasons };
    const warnings = [
      ...rollbacks,
      ...blockers.map(({ because }) => `${because}; that client is disconnected`),
      ...[...backlog, ...losses].map(({ because }) => because),
    ];
    return { ...plan, sentences: [...warnings, ...plan.sentences] };
  }

  /** Clients notice nothing of this wait. After it, any backlog will do that `stallSeconds` allows. */
  #untilCaughtUp(plan: SwitchoverPlan): Promise<unknown> {
    const { clock, inquirer } = this.#deps;
    return poll({ everyMs: catchUpMs.every, withinMs: catchUpMs.most, clock }, async (isOver) => {
      const answers = await inquirer?.ask(plan, false);
      return answers?.catchesUp && !isOver() ? again : undefined;
    });
  }

  /** Refuses a second switchover until the first has a result. A forced one replaces one that only waits for its checkpoint. */
  #isUnderWay({ force }: SwitchoverFlags): SwitchoverDecision | undefined {
    if (this.#begun === undefined || this.#begun.answered !== undefined) return undefined;
    if (force && this.#isCheckpointing()) return undefined;
    const because = `a switchover to ${this.#begun.plan.to.instance} is under way`;
    return { kind: 'refuse', reasons: [{ because, remedy: 'wait until it has ended' }] };
  }

  #order(plan: SwitchoverPlan, force: boolean, before: Pick<Begun, 'checkpointSince'> = {}): void {
    const { clock, log, wakeups } = this.#deps;
    const { from, to, epoch } = plan;
    const { wall, mono } = clock.now();
    const order = { id: `${wall}-${to.instance}`, epoch, to: to.instance, ...(force ? { force } : {}) };
    this.#begun = { plan, mono, order, ...before };
    log.warn({ epoch }, `a switchover from ${from.instance} to ${to.instance} begins`);
    wakeups.wake('a switchover is ordered');
  }

  #answered(begun: Begun, answer: SwitchoverAnswer): void {
    const { clock, log, wakeups } = this.#deps;
    this.#begun = { ...begun, answered: { answer, mono: clock.now().mono } };
    const { epoch, to } = begun.plan;
    const result = answer.kind === 'done' ? 'is done' : `has failed: ${answer.because}`;
    log.warn({ epoch }, `the switchover to ${to.instance} ${result}`);
    wakeups.wake('a switchover was answered');
  }
}
