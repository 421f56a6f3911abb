/** One planner for each kind of want. */
import type { Step } from '../../../model/step.ts';
import type { DoWant, Want } from '../../../model/want.ts';
import { reloadAfter } from '../unit-files.ts';
import { planValidation } from '../validation.ts';
import { type PlanContext, refused, type WantPlan } from '../want-plan.ts';
import { planAbsent, planDirectory, planFile } from './file.ts';
import { planArchive, planPackage } from './software.ts';
import { planUnit } from './unit.ts';
import { planUser } from './user.ts';

const belowRoot = ({ because }: Step): WantPlan =>
  refused({
    exit: 'refused',
    because: `${because}, and that needs a command, which would act outside --root`,
    remedy: 'run the agent on the host itself',
  });

/** The cycle may carry out its plan hours later, beside the passes that fence. */
const outsideRoles = ({ id }: Step): WantPlan =>
  refused({
    exit: 'bug',
    because: `${id} would change a server's role outside the roles' loop`,
    remedy: 'report this as a bug, with the log',
  });

const planStep = ({ step, onHost }: DoWant, { stage, current, steps }: PlanContext): WantPlan => {
  const changesRole = step.kind === 'server.activate' || step.kind === 'server.close';
  if (changesRole && !stage.movesRoles) return outsideRoles(step);
  if (!current.online) return onHost === true ? belowRoot(step) : { steps: [step] };
  return { steps: [...(step.kind === 'unit.start' ? reloadAfter(stage.name, steps) : []), step] };
};

export const planWant = (want: Want, context: PlanContext): WantPlan => {
  switch (want.kind) {
    case 'package':
      return planPackage(want, context);
    case 'archive':
      return planArchive(want, context);
    case 'user':
      return planUser(want, context);
    case 'directory':
      return planDirectory(want, context);
    case 'file':
      return planFile(want, context);
    case 'absent':
      return planAbsent(want, context);
    case 'unit':
      return planUnit(want, context);
    case 'judge':
      return planValidation(want, context);
    case 'do':
      return planStep(want, context);
    case 'wait':
      return { stop: want };
    case 'refuse': {
      const { exit, because, remedy } = want;
      return { stop: { kind: 'refuse', exit, because, remedy } };
    }
  }
};
