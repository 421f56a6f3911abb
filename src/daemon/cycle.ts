/**
 * One cycle: passes of read, plan, act, read again, until a pass changes nothing or waits for others.
 * What a pass cannot finish, the next cycle does: nothing here is remembered but through the state.
 */
import type { Collector, Freshness } from '../facts/collect.ts';
import type { Clock } from '../host/clock/port.ts';
import { discoveryIntervalMs } from '../membership/discovery.ts';
import type { CallContext } from '../model/call.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Current } from '../model/current.ts';
import type { Facts } from '../model/facts.ts';
import type { Member } from '../model/membership.ts';
import type { Outcome, Plan } from '../model/plan.ts';
import type { AgentState } from '../model/state.ts';
import type { Verdict } from '../model/verdict.ts';
import type { DesiredStage } from '../model/want.ts';
import { onlyUrgent } from '../plan/pause.ts';
import type { BoundService } from '../services/bind.ts';
import type { BaseFacts } from '../services/profile.ts';
import type { Governor } from './governor.ts';
import { isConverged, type Snapshot } from './snapshot.ts';
import { calm, isNews, trackUrgency, type Urgency } from './urgency.ts';

/** Told while a cycle runs: a package's installation alone may take longer than anyone looks at silence. */
export interface Progress {
  /** A step begins; in words, without secrets. */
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
  /** Saves the state as it goes; answers the outcome of this pass. */
  readonly apply: (plan: Plan, ctx: CallContext, doing?: Progress['doing']) => Promise<Outcome>;
  readonly state: () => AgentState;
  readonly remember: (facts: Facts) => Promise<void>;
}

/** What only a daemon can tell: the lease of its server, and what a person asked it for. */
export type OwnFacts = Pick<Facts, 'lease' | 'failedSwitchover' | 'promotion' | 'rebuild' | 'dataBytes'>;

export interface CycleDeps {
  readonly clock: Clock;
  readonly config: AgentConfig;
  readonly services: readonly BoundService[];
  readonly collector: Collector;
  readonly engine: Engine;
  readonly governor: Governor;
  /** What is to be said to the cloud while it waits for this host's word. */
  readonly awaited?: (facts: Facts) => readonly DesiredStage[];
  readonly check: (base: BaseFacts, ctx: CallContext) => Promise<readonly Verdict[]>;
  /** Told after each reading, so that peers see this host's news before the cycle ends; answers whether it is news. */
  readonly see: (facts: Facts) => boolean;
  readonly own?: () => OwnFacts;
  /** Told at the beginning of each pass: what the one before it saw of the host counts no longer. */
  readonly anew?: () => void;
}

/** More passes than any chain of wants needs; a cycle that uses them all oscillates, which is a bug of ours. */
const maxPasses = 60;
/** One reading of everything outside, ms. */
const readDeadlineMs = 12_000;
/** All checks together, ms. */
const checkDeadlineMs = 5_000;
/** Between passes while a local service comes up, ms: a tenth of the time that it has taken, the least while the writes move. */
const localPausesMs = { least: 250, most: 1_000 };
/** ms that a cycle waits for a local service: its end is what the host tells of itself. */
const localWaitMs = 15_000;

const localPauseMs = (waitedMs: number, urgent: boolean): number =>
  urgent ? localPausesMs.least : Math.min(Math.max(waitedMs / 10, localPausesMs.least), localPausesMs.most);

const waitsLocally = (plan: Plan): boolean =>
  plan.stages.some((s) => s.stop?.kind === 'wait' && s.stop.scope === 'local');

/** `members`: the last list. While the writes move, the store is asked in each pass. */
const freshnessOf = (
  config: AgentConfig,
  {
    converged,
    urgent,
    members,
  }: { readonly converged: boolean; readonly urgent: boolean; readonly members: readonly Member[] },
): Freshness => {
  if (urgent) return { membersMs: 5_000, secretsMs: config.timing.discoveryMs, rolesMs: 0 };
  return converged
    ? {
        membersMs: discoveryIntervalMs(config.timing.discoveryMs, members),
        secretsMs: config.timing.discoveryMs,
        rolesMs: config.timing.cycleMs / 2,
      }
    : { membersMs: 2_000, secretsMs: 5_000, rolesMs: 1_000 };
};

export class Cycle {
  readonly #deps: CycleDeps;
  /** Whether the last cycle converged: decides how fresh readings must be. */
  #converged = false;
  /** This host has news: the next question to the peers wakes them. */
  #wakePeers = false;
  #urgency: Urgency = calm;
  /** ms since boot: when the last failover hook came. */
  #hookedMono: number | undefined;

  constructor(deps: CycleDeps) {
    this.#deps = deps;
  }

  /** The next pass asks everybody anew: what a person has just done elsewhere shows. */
  renew(): void {
    this.#deps.collector.expireAll();
  }

  /** What a cycle would do now, from nothing that was read before. */
  async look(signal: AbortSignal): Promise<Plan> {
    this.renew();
    return (await this.#pass(false, signal)).plan;
  }

  /** Facts → desired → plan, and nothing else. */
  async #pass(wake: boolean, signal: AbortSignal): Promise<{ readonly facts: Facts; readonly plan: Plan }> {
    const { collector, services, engine, config, governor } = this.#deps;
    const ctx = { signal, deadlineMs: readDeadlineMs };
    const members = engine.state().members?.value.members ?? [];
    const { urgent } = this.#urgency;
    this.#deps.anew?.();
    const fresh = freshnessOf(config, { converged: this.#converged, urgent, members });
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

  /** Whether that is news to the peers. */
  #tell(facts: Facts): boolean {
    const news = this.#deps.see(facts);
    this.#deps.collector.told(facts.state);
    return news;
  }

  /** `hooked`: a failover hook came since the last cycle. */
  async run(signal: AbortSignal, progress?: Progress, hooked = false): Promise<Snapshot> {
    const { clock, engine, collector, governor } = this.#deps;
    const started = clock.now();
    if (hooked) this.#hooked(started.mono);
    let changed = false;
    let actedAt = started.mono;
    for (let pass = 1; ; pass += 1) {
      const wake = this.#wakePeers;
      this.#wakePeers = false;
      const { facts, plan } = await this.#pass(wake, signal);
      await this.#remember(facts, plan, signal);
      this.#wakePeers = [this.#tell(facts), this.#hasten(facts)].includes(true);
      const outcome = await engine.apply(
        plan,
        { signal, deadlineMs: Number.POSITIVE_INFINITY },
        progress?.doing,
      );
      governor.ended(plan, outcome);
      changed ||= outcome.changed;
      const waitedMs = clock.now().mono - actedAt;
      const again = outcome.changed || (waitsLocally(plan) && waitedMs < localWaitMs);
      if (!again || signal.aborted || pass >= maxPasses) {
        this.#converged = isConverged(outcome);
        // Asked in any case: what it tells the peers now holds what this pass has ended with.
        this.#wakePeers = this.#tell(facts) || this.#wakePeers;
        await this.#tellPeers(facts, signal);
        const verdicts = await this.#check(facts, signal);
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
   * A full disk ends the cycle, but keeps no server open and nobody from hearing of it (the closing rule in docs/roles.md).
   * The collector is not told: an acknowledgement that is not on disk counts for no claim.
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

  /** It came to one host only: the others hear of it by being woken. */
  #hooked(mono: number): void {
    this.#hookedMono = mono;
    this.#wakePeers = true;
    this.#deps.collector.expireRoles();
  }

  /** Whether something has come up that the others had better look at now. */
  #hasten(facts: Facts): boolean {
    const before = this.#urgency;
    this.#urgency = trackUrgency(before, facts, this.#hookedMono);
    return isNews(before, this.#urgency);
  }

  /** The last phase of a cycle: what a client of the services would see now. */
  #check(facts: Facts, signal: AbortSignal): Promise<readonly Verdict[]> {
    const { observed: _, ...base } = facts;
    return this.#deps.check(base, { signal, deadlineMs: checkDeadlineMs });
  }

  /** A cycle that ends with news does not leave the others waiting for their own next cycle. */
  async #tellPeers(facts: Facts, signal: AbortSignal): Promise<void> {
    if (!this.#wakePeers || signal.aborted) return;
    this.#wakePeers = false;
    await this.#deps.collector.wakePeers(facts, { signal, deadlineMs: 2_000 });
  }
}
