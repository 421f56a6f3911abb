/** The plan of a pass as data: the stages with their steps, and the results of running them. */
import type { Exit } from './errors.ts';
import type { ScheduledRestart, WindowTimes } from './maintenance.ts';
import type { LeftOut } from './selection.ts';
import type { Trial } from './state.ts';
import type { Step } from './step.ts';
import type { RefuseWant, WaitWant } from './want.ts';

export interface Skip {
  readonly subject: string;
  readonly because: string;
  /** For a pending restart: the maintenance window in which it is due. */
  readonly window?: WindowTimes;
  /** For a pending restart: it goes before all others. */
  readonly urgent?: true;
}

export const urgentRestarts = (stages: readonly Pick<PlannedStage, 'pending'>[]): readonly string[] =>
  stages.flatMap(({ pending }) => pending.flatMap(({ subject, urgent }) => (urgent ? [subject] : [])));

export const scheduledRestarts = (
  stages: readonly Pick<PlannedStage, 'pending'>[],
): readonly ScheduledRestart[] =>
  stages.flatMap(({ pending }) =>
    pending.flatMap(({ subject, window }) => (window ? [{ unit: subject, ...window }] : [])),
  );

/** Why a stage stops before it is complete. */
export type Stop =
  | WaitWant
  /** `attempt`: an attempt failed, as opposed to a refusal up front. The next attempt waits longer. */
  | (RefuseWant & { readonly attempt?: true })
  | { readonly kind: 'backoff'; readonly until: number; readonly because: string };

/** Names the stage which reports that a stage's services keep their previous files, because the wanted ones fail. */
export const settingsStage = (stage: string): string => `${stage}/settings`;

export interface PlannedStage {
  readonly name: string;
  readonly service: string;
  readonly dependsOn: readonly string[];
  readonly required: boolean;
  readonly timeoutMs: number;
  /** Set when the stage does not run at all; the reason. */
  readonly skip?: string;
  /** `skip` names changes that come later. */
  readonly deferred?: true;
  readonly steps: readonly Step[];
  readonly skips: readonly Skip[];
  /** What is postponed and why, such as a held restart. It does not stop the stage. */
  readonly pending: readonly Skip[];
  /** Units among the pending whose restart waits for this host's turn. */
  readonly awaitsTurn?: readonly string[];
  /** After the steps, or instead of them. Absent: the stage is as desired once the steps are done. */
  readonly stop?: Stop;
  /** Set for a stage that waits for its own services to come up. */
  readonly trial?: Trial;
  /** The stage's services keep their previous files instead of the wanted ones. */
  readonly keepsPrevious?: true;
  readonly leftOut?: LeftOut;
  /** Unified diff per file that would be written; secrets redacted. */
  readonly diffs: readonly { readonly path: string; readonly diff: string }[];
}

export interface Plan {
  readonly stages: readonly PlannedStage[];
  /** The host has more stages than these. */
  readonly partial?: true;
  /** Clients are waiting for the next pass, so the stages' results reach the disk only with the next note. */
  readonly savesLater?: true;
}

export const waitsLocally = ({ stages }: Plan): boolean =>
  stages.some((s) => s.stop?.kind === 'wait' && s.stop.scope === 'local' && s.leftOut === undefined);

/** When the waits may be over that were not at `plannedAt`, ms since boot. */
export const duesIn = ({ stages }: Plan, plannedAt: number): readonly number[] =>
  stages.flatMap(({ stop }) =>
    stop?.kind === 'wait' && stop.due !== undefined && stop.due > plannedAt ? [stop.due] : [],
  );

export const isEmpty = (plan: Plan): boolean =>
  plan.stages.every((s) => s.steps.length === 0 && s.stop === undefined && s.pending.length === 0);

export interface StageResult {
  readonly name: string;
  readonly service: string;
  readonly required: boolean;
  readonly result: 'completed' | 'failed' | 'waiting' | 'skipped';
  readonly reason: string;
  readonly remedy?: string;
  readonly exit: Exit;
  readonly durationMs: number;
  readonly done: readonly string[];
  readonly waitingFor: readonly string[];
  /** Since when (ms since the Unix epoch) and how long (ms) the stage has waited for one reason. Absent unless it waits. */
  readonly waitingSince?: number;
  readonly waitedMs?: number;
  /** The wait is too young to be a problem. */
  readonly inGrace?: true;
  /** The operator chose other stages for this run. */
  readonly leftOut?: true;
  readonly pending: readonly Skip[];
}

/** How a stage has ended that another loop runs. The whole result is there if it belongs to the same pass. */
export type StageEnding = StageResult | Pick<StageResult, 'result'>;

/** The entry in `waitingFor` of a stage that depends on a waiting stage. */
export const awaitedStage = (name: string): string => `stage ${name}`;

/** The entry in `waitingFor` of a stage that does not go on by itself. */
export const awaitedPerson = 'a person';

/** The stages that wait for something of their own, not for another stage. */
export const waitingStages = (stages: readonly StageResult[]): readonly StageResult[] =>
  stages.filter(
    ({ result, waitingFor }) =>
      result === 'waiting' && !stages.some(({ name }) => waitingFor.includes(awaitedStage(name))),
  );

/** One cycle's result. `report` turns it into a sentence. */
export interface Outcome {
  readonly stages: readonly StageResult[];
  readonly changed: boolean;
}

export const isConverged = (outcome: Outcome): boolean =>
  outcome.stages.every((s) => !s.required || s.result === 'completed' || s.result === 'skipped');
