/**
 * Runs one cycle: passes of read, plan and act, repeated until a pass changes nothing or waits for other hosts. The next
 * cycle does what this one could not finish. Progress is carried over only through the saved state.
 */
import type { Collector } from '../facts/collect.ts';
import type { Clock } from '../host/clock/port.ts';
import type { CallContext } from '../model/call.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Current } from '../model/current.ts';
import type { Facts } from '../model/facts.ts';
import type { Outcome, Plan } from '../model/plan.ts';
import type { Selection } from '../model/selection.ts';
import type { AgentState } from '../model/state.ts';
import type { Verdict } from '../model/verdict.ts';
import type { DesiredStage } from '../model/want.ts';
import { onlyUrgent } from '../plan/pause.ts';
import { selected } from '../plan/select.ts';
import type { BoundService } from '../services/bind.ts';
import type { BaseFacts } from '../services/profile.ts';
import { freshnessOf } from './freshness.ts';
import type { Governor } from './governor.ts';
import { PauseNews, wasResumed } from './pause-news.ts';
import { isConverged, type Snapshot } from './snapshot.ts';
import { calm, isNews, trackUrgency, type Urgency } from './urgency.ts';

/** Reports progress during a cycle. Installing a package alone may take too long to show nothing. */
export interface Progress {
  /** A step begins. `words` describes it and contains no secrets. */
  doing(words: string): void;
  /** A pass ended, and another follows. */
  passed(outcome: Outcome): void;
}

/** The phases, handed in by the composition root. */
export interface Engine {
  readonly inspect: (desired: readonly DesiredStage[], ctx: CallContext) => Promise<Current>;
  /** `grants`: units whose governed restart this host may do now. */
  readonly plan: (
    desired: readonly DesiredStage[],
    current: Current,
    facts: Facts,
    grants: ReadonlySet<string>,
  ) => Plan;
  /** Saves the state as it goes. Returns the outcome of this pass. */
  readonly apply: (plan: Plan, ctx: CallContext, doing?: Progress['doing']) => Promise<Outcome>;
  readonly state: () => AgentState;
  readonly remember: (facts: Facts) => Promise<void>;
}

/** Facts that only a daemon has: its server's lease, and operators' requests. */
export type OwnFacts = Pick<Facts, 'lease' | 'failedSwitchover' | 'promotion' | 'rebuild' | 'dataBytes'>;

export interface CycleDeps {
  readonly clock: Clock;
  readonly config: AgentConfig;
  readonly services: readonly BoundService[];
  readonly collector: Collector;
  readonly engine: Engine;
  readonly governor: Governor;
  /** Stages that answer the cloud while it waits for this host. */
  readonly awaited?: (facts: Facts) => readonly DesiredStage[];
  /** `seen`: what the last pass observed, if it still holds. */
  readonly check: (
    base: BaseFacts,
    ctx: CallContext,
    seen?: Facts['observed'],
  ) => Promise<readonly Verdict[]>;
  /** Called after each reading, so that peers see changes before the cycle ends. Returns whether the status changed. */
  readonly see: (facts: Facts) => boolean;
  readonly own?: () => OwnFacts;
  /** Called at the start of each pass, to discard what the previous pass read of the host. */
  readonly anew?: () => void;
}

/** More passes than any chain of wants needs; a cycle that uses them all oscillates, which is a bug of ours. */
const maxPasses = 60;
/** Timeout for one reading of all external sources, ms. */
const readDeadlineMs = 12_000;
/** Timeout for all checks together, ms. */
const checkDeadlineMs = 5_000;
/** Delay between passes while a local service starts, ms: a tenth of the wait so far, or `least` while the primary moves. */
const localPausesMs = { least: 250, most: 1_000 };
/** How long a cycle waits for a local service, ms. Limited because the host reports its state at the end of a cycle. */
const localWaitMs = 15_000;

const localPauseMs = (waitedMs: number, urgent: boolean): number =>
  urgent ? localPausesMs.least : Math.min(Math.max(waitedMs / 10, localPausesMs.least), localPausesMs.most);

const waitsLocally = (plan: Plan): boolean =>
  plan.stages.some((s) => s.stop?.kind === 'wait' && s.stop.scope === 'local' && s.leftOut === undefined);

export class Cycle {
  readonly #deps: CycleDeps;
  /** Whether the last cycle converged: decides how fresh readings must be. */
  #converged = false;
  /** This host's status has changed, so the next request to the peers wakes them. */
  #wakePeers = false;
  #urgency: Urgency = calm;
  readonly #pauses = new PauseNews();
  /** ms since boot: when the last failover hook came. */
  #hookedMono: number | undefined;

  constructor(deps: CycleDeps) {
    this.#deps = deps;
  }

  /** Makes the next pass read every source again, so that it sees what an operator has just done elsewhere. */
  renew(): void {
    this.#deps.collector.expireAll();
  }

  /** Plans what a cycle would do now, without cached readings. */
  async look(signal: AbortSignal): Promise<Plan> {
    this.renew();
    return (await this.#pass(false, signal)).plan;
  }

  /** Facts → desired → plan, and nothing else. */
  async #pass(wake: boolean, signal: AbortSignal): Promise<{ readonly facts: Facts; readonly plan: Plan }> {
    const { collector, services, engine, config, governor } = this.#deps;
    const ctx = { signal, deadlineMs: readDeadlineMs };
    const [members, { pause }] = [engine.state().members?.value.members ?? [], engine.state()];
    const { urgent } = this.#urgency;
    this.#deps.anew?.();
    const fresh = freshnessOf(config, { converged: this.#converged, urgent, members, pause });
    const base = await collector.base(engine.state(), fresh, wake, ctx);
    const read = await collector.observe({ ...base, ...this.#deps.own?.() }, services, ctx);
    const { grants, stages } = governor.read(read);
    const ticket = governor.status?.ticket;
    const facts = ticket === undefined ? read : { ...read, ticket };
    const desired = [
      ...services.flatMap((s) => s.desired(facts)),
      ...stages,
      ...(this.#deps.awaited?.(facts) ?? []),
    ];
    const current = await engine.inspect(desired, ctx);
    return { facts, plan: engine.plan(desired, current, facts, grants) };
  }

  /** Publishes the facts. Returns whether the status shown to peers changed. */
  #tell(facts: Facts): boolean {
    const news = this.#deps.see(facts);
    this.#deps.collector.told(facts.state);
    return news;
  }

  /** `hooked`: a failover hook came since the last cycle. A cycle of a `selection` is cut short while the primary moves. */
  async run(
    signal: AbortSignal,
    progress?: Progress,
    hooked = false,
    selection?: Selection,
  ): Promise<Snapshot> {
    const { clock, engine, collector, governor } = this.#deps;
    const started = clock.now();
    if (hooked) this.#hooked(started.mono);
    let changed = false;
    let actedAt = started.mono;
    for (let pass = 1; ; pass += 1) {
      const wake = this.#wakePeers;
      this.#wakePeers = false;
      const { facts, plan: whole } = await this.#pass(wake, signal);
      await this.#remember(facts, whole, signal);
      this.#wakePeers = [this.#tell(facts), this.#hasten(facts), this.#pauses.isNews(facts)].includes(true);
      const plan = selection === undefined ? whole : selected(whole, selection, facts.state);
      const outcome = await engine.apply(
        plan,
        { signal, deadlineMs: Number.POSITIVE_INFINITY },
        progress?.doing,
      );
      governor.ended(plan, outcome);
      changed ||= outcome.changed;
      const waitedMs = clock.now().mono - actedAt;
      const again =
        outcome.changed ||
        wasResumed(facts.state, engine.state()) ||
        (waitsLocally(plan) && waitedMs < localWaitMs);
      const givesWay = selection !== undefined && this.#urgency.urgent;
      if (!again || givesWay || signal.aborted || pass >= maxPasses) {
        this.#converged = isConverged(outcome);
        // `#tell` comes first so that it always runs: the peers must see the state that this pass ended with.
        this.#wakePeers = this.#tell(facts) || this.#wakePeers;
        await this.#tellPeers(facts, signal);
        const verdicts = await this.#check(facts, plan, signal);
        const durationMs = clock.now().mono - started.mono;
        return {
          at: started,
          facts,
          plan,
          outcome: { ...outcome, changed },
          verdicts,
          durationMs,
          converged: this.#converged,
          urgent: this.#urgency.urgent,
        };
      }
      progress?.passed(outcome);
      if (outcome.changed) {
        actedAt = clock.now().mono;
        collector.expireRoles();
      } else await clock.sleep(localPauseMs(waitedMs, this.#urgency.urgent), signal).catch(() => undefined);
    }
  }

  /**
   * A full disk ends the cycle, but must not keep a server open or hide the facts from peers (the closing rule in
   * docs/roles.md). The collector is not told: an acknowledgement that is not on disk must not count for a claim.
   */
  async #remember(facts: Facts, plan: Plan, signal: AbortSignal): Promise<void> {
    const { engine } = this.#deps;
    try {
      await engine.remember(facts);
    } catch (error) {
      this.#wakePeers = this.#deps.see(facts);
      await engine.apply(onlyUrgent(plan), { signal, deadlineMs: Number.POSITIVE_INFINITY });
      throw error;
    }
  }

  /** A hook runs on one host only, so this agent wakes the others. */
  #hooked(mono: number): void {
    this.#hookedMono = mono;
    this.#wakePeers = true;
    this.#deps.collector.expireRoles();
  }

  /** Updates the urgency. Returns whether there is a new cause that the peers should look at now. */
  #hasten(facts: Facts): boolean {
    const before = this.#urgency;
    this.#urgency = trackUrgency(before, facts, this.#hookedMono);
    return isNews(before, this.#urgency);
  }

  /** The last phase of a cycle: what a client of the services would see now. Only steps call for a second reading. */
  #check(facts: Facts, plan: Plan, signal: AbortSignal): Promise<readonly Verdict[]> {
    const { observed, ...base } = facts;
    const isIdle = plan.stages.every(({ steps }) => steps.length === 0);
    return this.#deps.check(base, { signal, deadlineMs: checkDeadlineMs }, isIdle ? observed : undefined);
  }

  /** Wakes the peers if the cycle ends with a change, so that they need not wait for their own next cycle. */
  async #tellPeers(facts: Facts, signal: AbortSignal): Promise<void> {
    if (!this.#wakePeers || signal.aborted) return;
    this.#wakePeers = false;
    await this.#deps.collector.wakePeers(facts, { signal, deadlineMs: 2_000 });
  }
}
