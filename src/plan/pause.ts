/** A paused agent looks and reports and changes nothing, but for what keeps two servers from taking writes. */
import type { Plan, PlannedStage } from '../model/plan.ts';
import { type PauseRecord, pauseInForce } from '../model/state.ts';
import type { Step } from '../model/step.ts';
import type { Instant } from '../model/time.ts';

/** What may wait. Neither a pause nor an earlier failure is a reason to leave the rest undone. */
export const mayWait = (step: Step): boolean => step.evenPaused !== true;

const held = (stage: PlannedStage, because: string): PlannedStage => {
  const kept = stage.steps.filter((step) => !mayWait(step));
  const waiting = stage.steps.filter(mayWait);
  if (waiting.length === 0) return stage;
  return {
    ...stage,
    steps: kept,
    pending: [...stage.pending, ...waiting.map((step) => ({ subject: step.id, because }))],
    // What a wait waits for may be one of the steps that are held: nobody's time-out runs meanwhile.
    stop: { kind: 'wait', scope: 'barrier', until: 'agent resume', for: ['a person'], because },
  };
};

/** What may not wait, or makes room, and nothing else: without memory for what it begins, the agent begins nothing. */
export const onlyUrgent = ({ stages }: Plan): Plan => ({
  stages: stages
    .map((stage) => ({ ...stage, steps: stage.steps.filter((step) => !mayWait(step) || step.evenFull) }))
    .filter(({ steps }) => steps.length > 0),
});

/** The plan with everything pending that a pause holds back. */
export const heldByPause = (plan: Plan, pause: PauseRecord | undefined, at: Instant): Plan => {
  const inForce = pauseInForce(pause, at);
  if (inForce === undefined) return plan;
  const because = `paused by ${inForce.by}: ${inForce.reason}`;
  return { stages: plan.stages.map((stage) => held(stage, because)) };
};
