/**
 * Runs one cycle: passes of read, plan and act, repeated until a pass changes nothing or waits for other hosts. The next
 * cycle does what this one could not finish. Progress is carried over only through the saved state. The role stages of each pass
 * are left to the roles' loop.
 */
import type { Facts } from '../../model/facts.ts';
import {
  isConverged,
  type Outcome,
  type Plan,
  type PlannedStage,
  type StageEnding,
  settingsStage,
  waitsLocally,
} from '../../model/plan.ts';
import type { Selection } from '../../model/selection.ts';
import type { AgentState } from '../../model/state.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { DesiredStage } from '../../model/want.ts';
import { freshnessOf } from '../facts/freshness.ts';
import { type CycleDeps, type Progress, planStages, readLimits, unbounded } from '../pass-deps.ts';
import { onlyUrgent } from '../plan/pause.ts';
import { chosenIn, selected } from '../plan/select.ts';
import { needsConsent } from '../roles/consent.ts';
import { RoleLoop } from '../roles/loop.ts';
import type { RolePass } from '../roles/pass.ts';
import { Publisher } from '../roles/publisher.ts';
import { isRoleStage } from '../roles/stages.ts';
import type { Snapshot } from './snapshot.ts';

/** More passes than any chain of wants needs; a cycle that uses them all oscillates, which is a bug of ours. */
const maxPasses = 60;
/** Timeout for all checks together, ms. */
const checkDeadlineMs = 5_000;
/** Delay between passes while a local service starts, ms: a tenth of the wait so far. */
const localPausesMs = { least: 250, most: 1_000 };
/** How long a cycle waits for a local service, ms. Limited because the host reports its state at the end of a cycle. */
const localWaitMs = 15_000;

const localPauseMs = (waitedMs: number): number =>
  Math.min(Math.max(waitedMs / 10, localPausesMs.least), localPausesMs.most);

/** Whether the pause ended in this pass. The pass was still planned and published as paused, so another must follow. */
const wasResumed = (planned: AgentState, now: AgentState): boolean =>
  planned.pause !== undefined && now.pause === undefined;

/** Whether a stage on which a role stage depends has ended otherwise than that one had assumed. */
const isOutdated = ({ plan, facts }: RolePass, now: AgentState): boolean =>
  plan.stages.some(({ dependsOn }) =>
    dependsOn.some((name) => facts.state.stages[name]?.result !== now.stages[name]?.result),
  );

/** A stage that reports rejected settings is not among the desired ones, and follows the stage that has them. */
const inOrderOf = (desired: readonly DesiredStage[], stages: Plan['stages']): Plan => {
  const places = new Map(
    desired.flatMap(({ name }, i) => [[settingsStage(name), i + 0.5] as const, [name, i] as const]),
  );
  const placeOf = ({ name }: PlannedStage): number => places.get(name) ?? desired.length;
  return { stages: stages.toSorted((a, b) => placeOf(a) - placeOf(b)) };
};

const endingOf = async (name: string, outcome: Promise<Outcome>): Promise<StageEnding> =>
  (await outcome).stages.find((stage) => stage.name === name) ?? { result: 'waiting' };

interface Pass {
  readonly facts: Facts;
  readonly plan: Plan;
  readonly outcome: Outcome;
  /** Its plan did not rest on the host as it now is. */
  readonly isOutdated: boolean;
}

export class Cycle {
  readonly #deps: CycleDeps;
  readonly #roles: RoleLoop;
  readonly #publisher: Publisher;

  constructor(deps: CycleDeps, roles = new RoleLoop(deps.clock)) {
    this.#deps = deps;
    this.#roles = roles;
    this.#publisher = new Publisher(deps);
  }

  /** Makes the next pass read every source again, so that it sees what an operator has just done elsewhere. */
  renew(): void {
    this.#deps.collector.expireAll();
  }

  /** Plans what a cycle would do now, without cached readings. */
  async plan(signal: AbortSignal): Promise<Plan> {
    this.renew();
    const { desired, facts, grants } = this.#desire(await this.read(signal));
    return planStages(this.#deps, desired, facts, grants, signal);
  }

  /** Only the facts, which no peer is shown. */
  async read(signal: AbortSignal): Promise<Facts> {
    const { collector, services } = this.#deps;
    return collector.conclude(await this.#gather(signal), services, !this.#roles.isActive);
  }

  async run(signal: AbortSignal, progress?: Progress, selection?: Selection): Promise<Snapshot> {
    const { clock, collector, governor } = this.#deps;
    const started = clock.now();
    let changed = false;
    let actedAt = started.mono;
    for (let count = 1; ; count += 1) {
      await this.#roles.giveWay(signal);
      const pass = await this.#pass(signal, progress, selection);
      const { facts, plan, outcome } = pass;
      governor.ended(plan, outcome);
      // The end of another host's turn must not stay unseen behind a cached reading.
      if (governor.status?.urgent) collector.expireRoles();
      changed ||= outcome.changed;
      const waitedMs = clock.now().mono - actedAt;
      const again = outcome.changed || pass.isOutdated || (waitsLocally(plan) && waitedMs < localWaitMs);
      if (!again || signal.aborted || count >= maxPasses) {
        const converged = isConverged(outcome);
        this.#roles.converged = converged;
        // The peers must see the state that the last pass ended with.
        this.#publisher.publishAgain(signal);
        await this.#publisher.sent;
        const verdicts = await this.#check(pass, signal);
        const durationMs = clock.now().mono - started.mono;
        const { urgent } = this.#roles;
        return {
          at: started,
          facts,
          plan,
          outcome: { ...outcome, changed },
          verdicts,
          durationMs,
          converged,
          urgent,
        };
      }
      progress?.passed(outcome);
      if (outcome.changed) {
        actedAt = clock.now().mono;
        collector.expireRoles();
      } else if (!pass.isOutdated) await clock.sleep(localPauseMs(waitedMs), signal).catch(() => undefined);
    }
  }

  /** Reads every source and service, without deriving anything. */
  async #gather(signal: AbortSignal): Promise<Facts> {
    const { collector, engine, config, services } = this.#deps;
    const state = engine.state();
    const limits = readLimits(this.#deps, signal);
    const usual = freshnessOf(config, state, this.#roles);
    // Any other host may end the pause of the cluster that this one has begun.
    const fresh = state.pause?.word === undefined ? usual : { ...usual, rolesMs: 0 };
    this.#deps.forgetHostReadings?.();
    const base = await collector.base(state, fresh, false, limits);
    return collector.readServices({ ...base, ...this.#deps.own?.() }, services, limits);
  }

  #desire(read: Facts) {
    const { services, governor, awaited } = this.#deps;
    const { grants, stages } = governor.read(read);
    const { ticket: _, ...rest } = read;
    const ticket = governor.status?.ticket;
    const facts: Facts = ticket === undefined ? rest : { ...rest, ticket };
    const desired = [...services.flatMap((s) => s.desired(facts)), ...stages, ...(awaited?.(facts) ?? [])];
    return { facts, grants, desired };
  }

  async #pass(
    signal: AbortSignal,
    progress: Progress | undefined,
    selection: Selection | undefined,
  ): Promise<Pass> {
    const deps = this.#deps;
    const { engine, services } = deps;
    const { mark } = this.#roles;
    const seen = await this.#gather(signal);
    const chosen =
      selection &&
      ((facts: Facts) =>
        chosenIn(
          services.flatMap((s) => s.desired(facts)),
          selection,
        ));
    const roles = await this.#roles.join(
      { deps, publisher: this.#publisher },
      { seen, mark, chosen },
      signal,
    );
    const { facts, grants, desired } = this.#desire(roles.facts);
    if (facts.ticket?.instance !== roles.facts.ticket?.instance) this.#publisher.publishAgain(signal);
    const own = await planStages(
      deps,
      desired.filter((stage) => !isRoleStage(stage)),
      facts,
      grants,
      signal,
    );
    if (!roles.isSaved) {
      await engine.apply(onlyUrgent(own), unbounded(signal));
      await roles.outcome;
    }
    const whole = inOrderOf(desired, [...roles.plan.stages, ...own.stages]);
    const plan = selection === undefined ? whole : selected(whole, selection, facts.state);
    const units = services.filter(({ guards }) => guards).map((service) => service.mainUnit?.(facts));
    let wasRefused = false;
    const outcome = await engine.apply(plan, unbounded(signal), {
      doing: progress?.doing,
      elsewhere: new Map(roles.plan.stages.map(({ name }) => [name, endingOf(name, roles.outcome)])),
      consent: (step) =>
        needsConsent(step, units)
          ? this.#roles.consent(facts, signal).then((release) => {
              wasRefused ||= release === undefined;
              return release;
            })
          : undefined,
    });
    const changed = outcome.changed || (await roles.outcome).changed;
    const now = engine.state();
    return {
      facts,
      plan,
      outcome: { ...outcome, changed },
      isOutdated: wasRefused || wasResumed(facts.state, now) || isOutdated(roles, now),
    };
  }

  /** The last phase of a cycle: what a client of the services would see now. Only steps call for a second reading. */
  #check({ facts, plan }: Pass, signal: AbortSignal): Promise<readonly Verdict[]> {
    const { observed, ...base } = facts;
    const isIdle = plan.stages.every(({ steps }) => steps.length === 0);
    return this.#deps.check(base, { signal, deadlineMs: checkDeadlineMs }, isIdle ? observed : undefined);
  }
}
