/**
 * Keeps the roles moving while a cycle waits for a slow step or check. These passes have only the stages that are marked
 * `movesRoles`. They never overlap a pass's reading, and never run a stage that the cycle has yet to end.
 */
import { lastOpened } from '../failover/record/epochs.ts';
import type { Facts } from '../model/facts.ts';
import type { Plan } from '../model/plan.ts';
import { lastKnown } from '../model/reading.ts';
import type { DesiredStage } from '../model/want.ts';
import { selected } from '../plan/select.ts';
import type { BoundService } from '../services/bind.ts';
import type { Beside, CycleDeps } from './cycle-deps.ts';
import { maxPasses, type Passes, unbounded, waitsLocally } from './passes.ts';
import { isConverged } from './snapshot.ts';
import { urgentCycleMs } from './urgency.ts';

/** Work that takes longer than this is slow, ms. */
const slowMs = 1_000;
/** Delay between passes while a stage waits for its own server, ms. */
const localMs = 250;

/** The role stages that may run, and the stages that they need. Those are planned only to see whether they are ready. */
const freeIn = (all: readonly DesiredStage[], busy: ReadonlySet<string>): readonly DesiredStage[] => {
  const roles = all.filter((s) => s.movesRoles && ![s.name, ...s.dependsOn].some((name) => busy.has(name)));
  const needed = all.filter(
    (s) => !s.movesRoles && roles.some(({ dependsOn }) => dependsOn.includes(s.name)),
  );
  return [...needed.map((stage) => ({ ...stage, dependsOn: [] })), ...roles];
};

/** Services that have no part in a failover are not read again. */
const asSeen = (service: BoundService, facts: Facts): BoundService =>
  service.guards || service.arbiter(facts) !== undefined
    ? service
    : { ...service, observe: async () => facts.observed[service.name] };

const hasPrimary = ({ roles }: Facts): boolean => {
  const record = lastKnown(roles)?.value;
  return record !== undefined && lastOpened(record) !== undefined;
};

export interface SlowWork<T> {
  readonly done: Promise<T>;
  /** The facts of the pass that began it. */
  readonly facts: Facts;
  /** The stages of that pass that have not ended. */
  readonly busy: ReadonlySet<string>;
}

export class RolePasses {
  readonly #deps: CycleDeps;
  readonly #passes: Passes;

  constructor(deps: CycleDeps, passes: Passes) {
    this.#deps = deps;
    this.#passes = passes;
  }

  /** Settles as the work does, once no pass runs any more. */
  async during<T>(work: SlowWork<T>, beside: Beside | undefined, signal: AbortSignal): Promise<T> {
    const hasRoles = this.#deps.services.some(({ guards }) => guards) && hasPrimary(work.facts);
    if (beside === undefined || !hasRoles) return work.done;
    const over = new AbortController();
    const running = this.#run(work, beside, AbortSignal.any([over.signal, signal]), signal);
    try {
      return await work.done;
    } finally {
      over.abort();
      await running;
    }
  }

  /** `over` ends only the waits: a pass that has begun goes on to its end, unless the agent stops. Never rejects. */
  async #run(work: SlowWork<unknown>, beside: Beside, over: AbortSignal, signal: AbortSignal): Promise<void> {
    await this.#deps.clock.sleep(slowMs, over).catch(() => undefined);
    let pauseMs = this.#passes.urgent ? 0 : this.#deps.config.timing.formingCycleMs;
    let [changes, hasRun] = [0, false];
    while (!over.aborted) {
      if (await beside.woken(changes < maxPasses ? pauseMs : slowMs, over)) this.#passes.hooked();
      if (over.aborted) break;
      pauseMs = await this.#pass(work, beside, signal).catch((error: unknown) => {
        if (!signal.aborted) beside.failed(error);
        return slowMs;
      });
      [changes, hasRun] = [pauseMs === 0 ? changes + 1 : 0, true];
    }
    if (hasRun) beside.overtook();
  }

  /** Returns the delay before the next pass, ms. */
  async #pass(work: SlowWork<unknown>, beside: Beside, signal: AbortSignal): Promise<number> {
    const { engine, collector, governor } = this.#deps;
    // A stage that ends during the reading may have changed what was read.
    const busy = new Set(work.busy);
    const services = this.#deps.services.map((service) => asSeen(service, work.facts));
    const read = await this.#passes.read(services, true, signal);
    const ticket = governor.status?.ticket;
    const facts = ticket === undefined ? read : { ...read, ticket };
    const desired = freeIn(
      services.flatMap((service) => service.desired(facts)),
      busy,
    );
    const only = desired.filter(({ movesRoles }) => movesRoles).map(({ name }) => name);
    const whole = await this.#passes.plan(desired, facts, new Set(), signal);
    const plan: Plan = { ...selected(whole, { only, from: [] }, facts.state), partial: true };
    await this.#passes.publish({ facts, plan }, signal);
    const outcome = await engine.apply(plan, unbounded(signal));
    beside.passed(outcome);
    this.#passes.converged &&= isConverged(outcome);
    if (outcome.changed) {
      collector.expireRoles();
      return 0;
    }
    await this.#passes.tellPeers(signal);
    return this.#pauseMs(plan);
  }

  #pauseMs(plan: Plan): number {
    const { clock, config } = this.#deps;
    if (waitsLocally(plan)) return localMs;
    const now = clock.now().mono;
    const dues = plan.stages.flatMap(({ stop }) =>
      stop?.kind === 'wait' && stop.due !== undefined && stop.due > now ? [stop.due - now] : [],
    );
    return Math.min(config.timing.formingCycleMs, ...dues, ...(this.#passes.urgent ? [urgentCycleMs] : []));
  }
}
