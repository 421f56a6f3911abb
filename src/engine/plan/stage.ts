/** Plans one stage: its wants in order, up to the first that cannot be met yet. */

import type { PlannedStage, Stop } from '../../model/plan.ts';
import type { Step } from '../../model/step.ts';
import type { Instant } from '../../model/time.ts';
import type { DesiredStage } from '../../model/want.ts';
import { findingOf, keptFiles, proven, settingsFinding, untilLoaded, withPrevious } from './rejected.ts';
import { settle } from './settle.ts';
import { reloadAfter } from './unit-files.ts';
import { emptyStage, type PlanContext, type WantPlan } from './want-plan.ts';
import { planWant } from './wants/index.ts';

/** Lists all missing prerequisites in one message, so that the operator need not find them one by one. */
const unmet = (stage: DesiredStage): Stop | undefined => {
  const [first] = stage.prerequisites;
  if (first === undefined) return undefined;
  return {
    kind: 'refuse',
    exit: first.exit,
    because: `missing: ${stage.prerequisites.map((one) => one.missing).join('; ')}`,
    remedy: stage.prerequisites.map((one) => one.remedy).join('; '),
  };
};

/** Steps are recorded and reported by id, so two with the same id would be taken for one. */
const withUniqueIds = (steps: readonly Step[]): readonly Step[] => {
  const seen = new Map<string, number>();
  return steps.map((step) => {
    const count = (seen.get(step.id) ?? 0) + 1;
    seen.set(step.id, count);
    return count === 1 ? step : { ...step, id: `${step.id}#${count}` };
  });
};

const add = (planned: PlannedStage, part: WantPlan): PlannedStage => ({
  ...planned,
  steps: [...planned.steps, ...(part.steps ?? [])],
  skips: [...planned.skips, ...(part.skips ?? [])],
  pending: [...planned.pending, ...(part.pending ?? [])],
  diffs: [...planned.diffs, ...(part.diffs ?? [])],
  ...(part.awaitsTurn === undefined
    ? {}
    : { awaitsTurn: [...(planned.awaitsTurn ?? []), ...part.awaitsTurn] }),
  ...(part.stop === undefined ? {} : { stop: part.stop }),
});

const planWants = (base: Omit<PlanContext, 'steps'>): PlannedStage => {
  let planned = emptyStage(base.stage);
  for (const want of base.stage.wants) {
    planned = add(planned, planWant(want, { ...base, steps: planned.steps }));
    if (planned.stop !== undefined) break;
  }
  const reload = base.current.online ? reloadAfter(base.stage.name, planned.steps) : [];
  return add(planned, { steps: reload });
};

/** Plans with the files that the service runs with, for as long as it would not run with the configured ones. */
const planWithPrevious = (base: Omit<PlanContext, 'steps'>, at: Instant): PlannedStage => {
  const held = withPrevious(base.stage, base.state);
  const given = untilLoaded(planWants({ ...base, stage: held }), base);
  const planned = settle(given, { ...base, steps: [] }, at);
  const skips = [...keptFiles(base), ...planned.skips];
  return proven({ ...planned, keepsPrevious: true, skips }, base);
};

/** Plans the stage. Adds a second stage that reports its settings if they were refused or rejected. */
export const planStage = (base: Omit<PlanContext, 'steps'>, at: Instant): readonly PlannedStage[] => {
  const { stage } = base;
  const { run, because, deferred } = stage.shouldRun;
  if (!run) return [{ ...emptyStage(stage), skip: because, ...(deferred && { deferred }) }];
  const missing = unmet(stage);
  if (missing !== undefined) return [{ ...emptyStage(stage), stop: missing }];
  const finding = findingOf(base);
  const planned =
    finding === undefined ? settle(planWants(base), { ...base, steps: [] }, at) : planWithPrevious(base, at);
  const unique = { ...planned, steps: withUniqueIds(planned.steps) };
  return finding === undefined ? [unique] : [unique, settingsFinding(stage, finding)];
};
