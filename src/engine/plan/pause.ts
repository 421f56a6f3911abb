/** Applies a pause to a plan. A paused agent reads and reports, but changes only what prevents two writable servers. */

import { awaitedPerson, type Plan, type PlannedStage } from '../../model/plan.ts';
import { type PauseRecord, pauseInForce } from '../../model/state.ts';
import type { Step } from '../../model/step.ts';
import type { Instant } from '../../model/time.ts';
import type { DesiredStage } from '../../model/want.ts';

/** Whether a step may be held back. All other steps run despite a pause or an earlier failure. */
export const mayWait = (step: Step): boolean => step.evenPaused !== true;

/** The stage with every step that may wait turned into a pending one. */
export const heldBy = (
  stage: PlannedStage,
  because: string,
  until: string,
  remedy?: string,
): PlannedStage => {
  const kept = stage.steps.filter((step) => !mayWait(step));
  const waiting = stage.steps.filter(mayWait);
  if (waiting.length === 0) return stage;
  return {
    ...stage,
    steps: kept,
    pending: [...stage.pending, ...waiting.map((step) => ({ subject: step.id, because }))],
    // The stage may be waiting for one of the held steps. A barrier keeps its timeout from running meanwhile.
    stop: { kind: 'wait', scope: 'barrier', until, for: [awaitedPerson], because, ...(remedy && { remedy }) },
  };
};

/** Only the steps that may not wait or that free disk space. An agent that cannot save its state starts nothing else. */
export const onlyUrgent = ({ stages }: Plan): Plan => ({
  stages: stages
    .map((stage) => ({ ...stage, steps: stage.steps.filter((step) => !mayWait(step) || step.evenFull) }))
    .filter(({ steps }) => steps.length > 0),
  partial: true,
});

/** The plan with every step that a pause holds back turned into a pending one. */
export const heldByPause = (plan: Plan, pause: PauseRecord | undefined, at: Instant): Plan => {
  const inForce = pauseInForce(pause, at);
  if (inForce === undefined) return plan;
  const because = `paused by ${inForce.by}: ${inForce.reason}`;
  const resume = 'agent resume';
  return { stages: plan.stages.map((stage) => heldBy(stage, because, resume, resume)) };
};

/** Holds all stages but the role stages during a shutdown. Units cannot start then, which would look like bad new settings. */
export const heldByShutdown = (plan: Plan, desired: readonly DesiredStage[]): Plan => ({
  ...plan,
  stages: plan.stages.map((stage) =>
    desired.some(({ name, movesRoles }) => name === stage.name && movesRoles)
      ? stage
      : heldBy(stage, 'this host is shutting down', 'the next boot'),
  ),
});
