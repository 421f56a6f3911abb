/**
 * Converges one service of `agent up`, pass after pass. A cycle waits for all stages of a pass. Each service has passes of its
 * own here, so that a slow one holds up only those that depend on it.
 */

import type { Collector } from '../engine/facts/collect.ts';
import type { CycleDeps, Engine } from '../engine/pass-deps.ts';
import type { BoundService } from '../engine/profile/bind.ts';
import type { Clock } from '../host/clock/port.ts';
import { messageOf } from '../lib/message.ts';
import type { CallContext } from '../model/call.ts';
import type { AgentConfig } from '../model/config.ts';
import { OperatorError } from '../model/errors.ts';
import type { Facts } from '../model/facts.ts';
import type { StageResult } from '../model/plan.ts';
import type { SqlClient } from '../model/sql-client.ts';
import type { Verdict } from '../model/verdict.ts';

/** What is built from one configuration. */
export interface Rig {
  readonly config: AgentConfig;
  readonly collector: Pick<Collector, 'base' | 'observe'>;
  readonly engine: Engine;
  readonly sqlClient: (service: BoundService, ctx: CallContext) => Promise<SqlClient | undefined>;
  readonly check: (
    service: BoundService,
    ...rest: Parameters<CycleDeps['check']>
  ) => Promise<readonly Verdict[]>;
}

export interface LaneDeps {
  readonly clock: Clock;
  /** Whether all dependencies of the service are ready. */
  readonly isFree: () => boolean;
  /** What each service published in its last pass. The lanes share it. */
  readonly published: Map<string, object>;
  /** Called when a step begins and when a pass has ended. */
  readonly notify: () => void;
  readonly onBug: (error: unknown) => void;
}

/** Timeout for the readings of a pass, and for its checks, ms. */
const readMs = 12_000;
/** How long a stop waits for a check that is running, ms. A server logs an error for a check that is cut off. */
export const checkGraceMs = 2_000;
/** Delay between passes while something is waited for, ms: a tenth of the wait so far. */
const pausesMs = { least: 10, most: 1_000 };
/** More passes in a row than any chain of wants needs. A service that goes on changing is slowed down. */
const maxPasses = 60;
const fresh = { membersMs: Number.POSITIVE_INFINITY, rolesMs: Number.POSITIVE_INFINITY };

const failureOf = (name: string, error: unknown): StageResult => ({
  name,
  service: name,
  required: true,
  result: 'failed',
  reason: messageOf(error),
  ...(error instanceof OperatorError ? { exit: error.exit, remedy: error.remedy } : { exit: 'bug' }),
  durationMs: 0,
  done: [],
  waitingFor: [],
  pending: [],
});

export class Lane {
  /** The results of the last pass. */
  stages: readonly StageResult[] = [];
  verdicts: readonly Verdict[] = [];
  sqlClient: SqlClient | undefined;
  /** The step that runs now. */
  doing: string | undefined;
  /** Dependents may start. */
  isReady = false;
  /** It has been ready, and nothing was changed or started since. */
  wasReady = false;
  /** Something happened that no finished pass has seen. */
  isStale = true;
  readonly ended: Promise<void>;
  readonly #deps: LaneDeps;
  readonly #stop = new AbortController();
  readonly #stopReading = new AbortController();
  #work: { readonly service: BoundService; readonly rig: Rig };
  #isWoken = false;
  /** Whether the last pass ran all checks, not only those that decide readiness. */
  #isChecked = false;
  #endPause: (() => void) | undefined;
  /** Passes in a row that changed something. */
  #changes = 0;
  /** Since when it waits, ms since boot. */
  #since = 0;

  constructor(service: BoundService, rig: Rig, deps: LaneDeps) {
    this.#work = { service, rig };
    this.#deps = deps;
    // Begins once the caller has made all lanes.
    this.ended = Promise.resolve().then(() => this.#run());
  }

  /** After a reload. A pass that is running is allowed to finish. */
  replace(service: BoundService, rig: Rig): void {
    this.#work = { service, rig };
    this.isReady = false;
    this.wake();
  }

  wake(): void {
    this.#isWoken = true;
    this.isStale = true;
    this.wasReady = false;
    this.#since = this.#deps.clock.now().mono;
    this.#endPause?.();
  }

  /** Ends a step at once, and a check after its grace period. */
  stop(): void {
    this.#stop.abort();
    setTimeout(() => this.#stopReading.abort(), checkGraceMs).unref();
    this.#endPause?.();
  }

  async #run(): Promise<void> {
    this.#since = this.#deps.clock.now().mono;
    while (!this.#stop.signal.aborted) {
      this.#isWoken = false;
      const isFree = this.#deps.isFree();
      this.isReady &&= isFree;
      const pauseMs = isFree ? await this.#runPass() : this.#work.rig.config.timing.cycleMs;
      this.isStale = this.#isWoken || pauseMs === 0;
      this.#deps.notify();
      if (!this.isStale && !this.#stop.signal.aborted) await this.#pause(pauseMs);
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#endPause = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Runs a pass, and returns the delay before the next, ms. */
  async #runPass(): Promise<number> {
    const { service, rig } = this.#work;
    const changed = await this.#pass().catch((error: unknown) => {
      if (!(error instanceof OperatorError) && !this.#stop.signal.aborted) this.#deps.onBug(error);
      this.stages = [failureOf(service.name, error)];
      this.isReady = false;
      return false;
    });
    this.doing = undefined;
    const { mono } = this.#deps.clock.now();
    this.#changes = changed ? this.#changes + 1 : 0;
    if (changed) this.#since = mono;
    if (changed) return this.#changes < maxPasses ? 0 : pausesMs.most;
    const open = this.stages.filter(({ result }) => result === 'waiting' || result === 'failed');
    const { cycleMs, formingCycleMs } = rig.config.timing;
    if (this.isReady && !this.#isChecked) return pausesMs.most;
    if (open.length === 0 && this.verdicts.every(({ outcome }) => outcome !== 'fail')) return cycleMs;
    if (this.stages[0]?.result === 'completed') return formingCycleMs;
    return Math.min(Math.max((mono - this.#since) / 10, pausesMs.least), pausesMs.most);
  }

  /** Facts → desired → plan → apply. Returns whether anything changed. */
  async #pass(): Promise<boolean> {
    const work = this.#work;
    const { service, rig } = work;
    const { collector, engine, config } = rig;
    const { signal } = this.#stop;
    const ctx = { signal: this.#stopReading.signal, deadlineMs: readMs };
    const secretsMs = config.secrets.provider === 'file' ? pausesMs.most : config.timing.formingCycleMs;
    const base = await collector.base(engine.state(), { ...fresh, secretsMs }, false, ctx);
    const facts: Facts = await collector.observe(base, [service], ctx);
    const { published } = this.#deps;
    published.set(service.name, facts.published?.[service.name] ?? {});
    const near = [service.name, ...(config.services[service.name]?.dependsOn ?? [])];
    const visible = Object.fromEntries(near.map((name) => [name, published.get(name) ?? {}]));
    const wanted = service.desired({ ...facts, published: visible });
    // The stages of other services are ready, or this pass would not run.
    const isOwn = (name: string): boolean => wanted.some((stage) => stage.name === name);
    const desired = wanted.map((stage) => ({ ...stage, dependsOn: stage.dependsOn.filter(isOwn) }));
    const plan = engine.plan(desired, await engine.inspect(desired, ctx), facts, new Set());
    signal.throwIfAborted();
    const { stages, changed } = await engine.apply(
      plan,
      { signal, deadlineMs: Number.POSITIVE_INFINITY },
      {
        doing: (step) => {
          this.doing = step.replace(`${service.name}: `, '');
          this.#deps.notify();
        },
      },
    );
    this.sqlClient = await rig.sqlClient(service, ctx);
    const own = stages.find(({ name }) => name === service.name);
    const isMet =
      own?.result === 'completed' || plan.stages.some((s) => s.name === own?.name && s.skip !== undefined);
    // A stage that has just become ready has passed its checks.
    const isDue = isMet && !changed && this.isReady && !this.isStale;
    this.#isChecked = isDue || !isMet;
    this.verdicts = isDue ? await rig.check(service, base, ctx) : [];
    this.stages = own === undefined ? stages : [own, ...stages.filter((stage) => stage !== own)];
    this.isReady = work === this.#work && !changed && (isMet || (own?.result === 'failed' && !own.required));
    this.wasReady = !changed && !this.#isWoken && (isMet || this.wasReady);
    return changed;
  }
}
