/** What the passes of the cycle and of the roles' loop share: their phases, the sources of their facts, and their time limits. */

import type { Clock } from '../host/clock/port.ts';
import type { CallContext } from '../model/call.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Current } from '../model/current.ts';
import type { Facts } from '../model/facts.ts';
import type { Outcome, Plan } from '../model/plan.ts';
import type { AgentState } from '../model/state.ts';
import type { Verdict } from '../model/verdict.ts';
import type { DesiredStage } from '../model/want.ts';
import type { ApplyDeps } from './apply/stage.ts';
import type { Governor } from './cycle/governor.ts';
import type { Collector } from './facts/collect.ts';
import { heldByShutdown } from './plan/pause.ts';
import type { BoundService } from './profile/bind.ts';
import type { BaseFacts } from './profile/profile.ts';

/** Reports progress during a cycle. Installing a package alone may take too long to show nothing. */
export interface Progress {
  /** A step begins. `words` describes it and contains no secrets. */
  doing(words: string): void;
  /** A pass ended, and another follows. */
  passed(outcome: Outcome): void;
}

export interface ApplyOptions extends Pick<ApplyDeps, 'elsewhere' | 'consent'> {
  readonly doing?: Progress['doing'] | undefined;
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
  readonly apply: (plan: Plan, ctx: CallContext, options?: ApplyOptions) => Promise<Outcome>;
  readonly state: () => AgentState;
  /** The state as it is on disk. */
  readonly saved: () => AgentState;
  /** Whether the last attempt to save it has failed. */
  readonly isUnsaved: () => boolean;
  readonly remember: (facts: Facts) => Promise<void>;
}

/** Facts that only a daemon has: its server's lease, its host's notice, and operators' requests. */
export type OwnFacts = Pick<
  Facts,
  | 'lease'
  | 'failedSwitchover'
  | 'switchover'
  | 'inquiry'
  | 'promotion'
  | 'rebuild'
  | 'dataBytes'
  | 'diskBytesPerSecond'
  | 'notice'
>;

export interface PassDeps {
  readonly clock: Clock;
  readonly config: AgentConfig;
  readonly services: readonly BoundService[];
  readonly collector: Collector;
  readonly engine: Engine;
  readonly governor: Governor;
  /** Called after each reading, so that peers see changes before the cycle ends. Returns whether the status changed. */
  readonly see: (facts: Facts) => boolean;
  readonly own?: () => OwnFacts;
  /** Called at the start of each pass, to discard what the previous pass read of the host. */
  readonly forgetHostReadings?: () => void;
  /** For the `CallContext` of readings. */
  readonly startupMs?: number | undefined;
}

export interface CycleDeps extends PassDeps {
  /** Stages of the whole host, such as those that answer the cloud while it waits for this one. */
  readonly awaited?: (facts: Facts) => readonly DesiredStage[];
  /** `seen`: what the last pass observed, if it still holds. */
  readonly check: (
    base: BaseFacts,
    ctx: CallContext,
    seen?: Facts['observed'],
  ) => Promise<readonly Verdict[]>;
}

/** Timeout for one reading of all external sources, ms. */
const readDeadlineMs = 12_000;

export const readLimits = ({ startupMs }: PassDeps, signal: AbortSignal): CallContext => ({
  signal,
  deadlineMs: readDeadlineMs,
  startupMs,
});

/** Steps have their own timeouts. */
export const unbounded = (signal: AbortSignal): CallContext => ({
  signal,
  deadlineMs: Number.POSITIVE_INFINITY,
});

export const planStages = async (
  { engine }: PassDeps,
  desired: readonly DesiredStage[],
  facts: Facts,
  grants: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<Plan> => {
  const current = await engine.inspect(desired, { signal, deadlineMs: readDeadlineMs });
  const plan = engine.plan(desired, current, facts, grants);
  return facts.notice?.kind === 'shutdown' ? heldByShutdown(plan, desired) : plan;
};
