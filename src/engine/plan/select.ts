/** Narrows a plan to the stages that an operator chose. Like a pause, it never holds back fencing. */
import { didYouMean } from '../../lib/suggest.ts';
import { OperatorError } from '../../model/errors.ts';
import { type Plan, type PlannedStage, settingsStage } from '../../model/plan.ts';
import type { Selection } from '../../model/selection.ts';
import type { AgentState, StageRecord } from '../../model/state.ts';
import { mayWait } from './pause.ts';

/** Some stages are planned only while they have work. Their records keep their names known. */
const refuseUnknown = ({ stages }: Plan, { only, from }: Selection, state: AgentState): void => {
  const planned = stages.map(({ name }) => name);
  const past = Object.keys(state.stages).filter((name) =>
    stages.some((s) => name.startsWith(`${s.service}/`)),
  );
  const unknown = [...only, ...from].find((name) => !planned.includes(name) && !past.includes(name));
  if (unknown === undefined) return;
  const hint = didYouMean(unknown, planned) || `: stages are ${planned.join(', ') || 'none'}`;
  throw new OperatorError(
    'usage',
    `there is no stage "${unknown}" on this host${hint}`,
    'agent stages shows the stages of the last run, and agent explain those of the next',
  );
};

export const chosenIn = (
  stages: readonly Pick<PlannedStage, 'name' | 'dependsOn'>[],
  { only, from }: Selection,
): ReadonlySet<string> => {
  const onwards = new Set(from);
  // A set's iterator also visits what is added meanwhile.
  for (const name of onwards) for (const s of stages) if (s.dependsOn.includes(name)) onwards.add(s.name);
  return new Set([...only, ...onwards].flatMap((name) => [name, settingsStage(name)]));
};

/** `unit.loaded` only takes a note. */
const hasWork = ({ steps }: PlannedStage): boolean =>
  steps.some((step) => mayWait(step) && step.kind !== 'unit.loaded');

/** Whether the stages that need this one may go ahead without it. A service that is down now is not ready, whatever it was. */
const isReady = (stage: PlannedStage, record: StageRecord | undefined): boolean => {
  const { stop, steps, required } = stage;
  if (!required && record?.result === 'failed') return true;
  if (!hasWork(stage)) return stop === undefined || (stop.kind === 'wait' && stop.apart === true);
  return record?.result === 'completed' && !steps.some(({ kind }) => kind === 'unit.start');
};

/** Narrows the plan to the stages with these names. One that is left out already stays as it is. */
export const leftOutBut = (plan: Plan, chosen: ReadonlySet<string>, state: AgentState): Plan => {
  const lacking = (stage: PlannedStage): readonly string[] => {
    const needed = new Set(stage.dependsOn);
    for (const name of needed)
      for (const next of plan.stages.find((s) => s.name === name)?.dependsOn ?? []) needed.add(next);
    return plan.stages
      .filter(
        (s) =>
          needed.has(s.name) &&
          !chosen.has(s.name) &&
          !(s.leftOut?.ready ?? isReady(s, state.stages[s.name])),
      )
      .map(({ name }) => name);
  };
  const narrowed = (stage: PlannedStage): PlannedStage => {
    if (stage.leftOut !== undefined) return stage;
    const lacks = chosen.has(stage.name) ? lacking(stage) : undefined;
    if (lacks?.length === 0) return stage;
    const ready = isReady(stage, state.stages[stage.name]);
    const leftOut = { ready, held: hasWork(stage), ...(lacks === undefined ? {} : { lacks }) };
    return { ...stage, steps: stage.steps.filter((step) => !mayWait(step)), diffs: [], leftOut };
  };
  return { stages: plan.stages.map(narrowed) };
};

/** Narrows the plan to the selection. Throws an OperatorError (`usage`) for an unknown stage. */
export const selected = (plan: Plan, selection: Selection, state: AgentState): Plan => {
  refuseUnknown(plan, selection, state);
  return leftOutBut(plan, chosenIn(plan.stages, selection), state);
};
