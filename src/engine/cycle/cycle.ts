/**
 * Runs one cycle: passes of read, plan and act, repeated until a pass changes nothing or waits for other hosts. The next
 * cycle does what this one could not finish. Progress is carried over only through the saved state.
 */
import type { Facts } from '../../model/facts.ts';
import type { Outcome, Plan } from '../../model/plan.ts';
import type { Selection } from '../../model/selection.ts';
import type { AgentState } from '../../model/state.ts';
import type { Verdict } from '../../model/verdict.ts';
import { selected } from '../plan/select.ts';
import type { CycleDeps, Progress, RolePassHooks } from './cycle-deps.ts';
import { maxPasses, type Pass, Passes, unbounded, waitsLocally } from './passes.ts';
import { RolePasses } from './role-passes.ts';
import { isConverged, type Snapshot } from './snapshot.ts';

/** Timeout for all checks together, ms. */
const checkDeadlineMs = 5_000;
/** Delay between passes while a local service starts, ms: a tenth of the wait so far, or `urgent` while the primary moves. */
const localPausesMs = { urgent: 100, least: 250, most: 1_000 };
/** How long a cycle waits for a local service, ms. Limited because the host reports its state at the end of a cycle. */
const localWaitMs = 15_000;

const localPauseMs = (waitedMs: number, urgent: boolean): number =>
  urgent ? localPausesMs.urgent : Math.min(Math.max(waitedMs / 10, localPausesMs.least), localPausesMs.most);

/** Whether the pause ended in this pass. The pass was still planned and published as paused, so another must follow. */
const wasResumed = (planned: AgentState, now: AgentState): boolean =>
  planned.pause !== undefined && now.pause === undefined;

export class Cycle {
  readonly #deps: CycleDeps;
  readonly #passes: Passes;
  readonly #roles: RolePasses;

  constructor(deps: CycleDeps) {
    this.#deps = deps;
    this.#passes = new Passes(deps);
    this.#roles = new RolePasses(deps, this.#passes);
  }

  /** Makes the next pass read every source again, so that it sees what an operator has just done elsewhere. */
  renew(): void {
    this.#deps.collector.expireAll();
  }

  /** Plans what a cycle would do now, without cached readings. */
  async plan(signal: AbortSignal): Promise<Plan> {
    this.renew();
    return (await this.#pass(false, signal)).plan;
  }

  /** Only the facts, which no peer is shown. */
  read(signal: AbortSignal): Promise<Facts> {
    return this.#roles.read(false, undefined, signal);
  }

  /** Facts → desired → plan, and nothing else. */
  async #pass(wakes: boolean, signal: AbortSignal, beside?: RolePassHooks): Promise<Pass> {
    const { services, governor } = this.#deps;
    const read = await this.#roles.read(wakes, beside, signal);
    const { grants, stages } = governor.read(read);
    const ticket = governor.status?.ticket;
    const facts = ticket === undefined ? read : { ...read, ticket };
    const desired = [
      ...services.flatMap((s) => s.desired(facts)),
      ...stages,
      ...(this.#deps.awaited?.(facts) ?? []),
    ];
    return { facts, plan: await this.#passes.plan(desired, facts, grants, signal) };
  }

  /** `hooked`: a failover hook came since the last cycle. A cycle of a `selection` is cut short while the primary moves. */
  async run(
    signal: AbortSignal,
    progress?: Progress,
    hooked = false,
    selection?: Selection,
  ): Promise<Snapshot> {
    const { clock, engine, collector, governor } = this.#deps;
    const passes = this.#passes;
    const started = clock.now();
    if (hooked) passes.hooked();
    let changed = false;
    let actedAt = started.mono;
    for (let pass = 1; ; pass += 1) {
      await this.#roles.first(progress?.beside, signal);
      const whole = await this.#pass(true, signal, progress?.beside);
      await passes.publish(whole, signal);
      const { facts } = whole;
      const plan = selection === undefined ? whole.plan : selected(whole.plan, selection, facts.state);
      const outcome = await this.#apply({ facts, plan }, progress, signal);
      governor.ended(plan, outcome);
      // The end of another host's turn must not stay unseen behind a cached reading.
      if (governor.status?.urgent) collector.expireRoles();
      changed ||= outcome.changed;
      const waitedMs = clock.now().mono - actedAt;
      const again =
        outcome.changed ||
        wasResumed(facts.state, engine.state()) ||
        (waitsLocally(plan) && waitedMs < localWaitMs);
      const givesWay = selection !== undefined && passes.urgent;
      if (!again || givesWay || signal.aborted || pass >= maxPasses) {
        passes.converged = isConverged(outcome);
        await passes.notifyPeers(signal);
        // If this pass found the primary moving, finish that first, so that the checks see the result.
        if (!signal.aborted && pass < maxPasses && this.#roles.comeFirst(progress?.beside)) continue;
        const verdicts = await this.#check({ facts, plan }, progress, signal);
        return {
          at: started,
          facts,
          plan,
          outcome: { ...outcome, changed },
          verdicts,
          durationMs: clock.now().mono - started.mono,
          converged: passes.converged,
          urgent: passes.urgent,
        };
      }
      progress?.passed(outcome);
      if (outcome.changed) {
        actedAt = clock.now().mono;
        collector.expireRoles();
      } else await clock.sleep(localPauseMs(waitedMs, passes.urgent), signal).catch(() => undefined);
    }
  }

  #apply({ facts, plan }: Pass, progress: Progress | undefined, signal: AbortSignal): Promise<Outcome> {
    const busy = new Set(plan.stages.map(({ name }) => name));
    const done = this.#deps.engine.apply(plan, unbounded(signal), progress?.doing, (name) =>
      busy.delete(name),
    );
    return this.#roles.during({ done, facts, busy }, progress?.beside, signal);
  }

  /** The last phase of a cycle: what a client of the services would see now. Only steps call for a second reading. */
  #check(
    { facts, plan }: Pass,
    progress: Progress | undefined,
    signal: AbortSignal,
  ): Promise<readonly Verdict[]> {
    const { observed, ...base } = facts;
    const isIdle = plan.stages.every(({ steps }) => steps.length === 0);
    const done = this.#deps.check(
      base,
      { signal, deadlineMs: checkDeadlineMs },
      isIdle ? observed : undefined,
    );
    return this.#roles.during({ done, facts, busy: new Set() }, progress?.beside, signal);
  }
}
