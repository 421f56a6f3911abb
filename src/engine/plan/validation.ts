/** Has the server validate new settings before they are written. While it refuses one, its files stay unchanged. */
import type { Step, StepKinds } from '../../model/step.ts';
import type { DesiredStage, RefuseWant, ValidatedSetting, ValidationWant } from '../../model/want.ts';
import { type PlanContext, stepId, type WantPlan } from './want-plan.ts';

type View = Pick<PlanContext, 'current' | 'state'>;

export const settingsNotIn = (text: string, { settings }: ValidationWant): readonly ValidatedSetting[] => {
  const present = new Set(text.split('\n'));
  return settings.filter(({ line }) => !present.has(line));
};

/**
 * The settings that the current file lacks. None if there is no file or the server never started: nothing can be lost then.
 */
const newSettings = (want: ValidationWant, { current, state }: View): readonly ValidatedSetting[] => {
  const text = current.files.get(want.path)?.text;
  if (text === undefined || state.loaded[want.unit] === undefined || !current.online) return [];
  return settingsNotIn(text, want);
};

/** The settings that the server refuses; undefined if it refuses none, or was not asked. */
export const refusalOfSettings = (
  settings: readonly ValidatedSetting[],
): Omit<RefuseWant, 'kind'> | undefined => {
  const refused = settings.flatMap(({ place, answer }) =>
    answer?.refused === undefined ? [] : [{ place, error: answer.refused }],
  );
  if (refused.length === 0) return undefined;
  const places = refused.map(({ place }) => place);
  return {
    exit: 'config',
    because: `the server rejects ${refused.map(({ place, error }) => `${place}: ${error}`).join('; ')}`,
    remedy: `correct ${places.join(', ')} (agent config show --origin shows the file and line)`,
  };
};

export const refusalOf = ({ wants }: DesiredStage, view: View): Omit<RefuseWant, 'kind'> | undefined =>
  refusalOfSettings(wants.flatMap((want) => (want.kind === 'judge' ? newSettings(want, view) : [])));

export const validationOf = (
  { ask }: ValidationWant,
  settings: readonly ValidatedSetting[],
): StepKinds['settings.judge'] => ({
  ...ask,
  argv: [...ask.argv, ...settings.map(({ argument }) => argument)],
  lines: settings.map(({ line }) => line),
});

export const planValidation = (want: ValidationWant, context: PlanContext): WantPlan => {
  const settings = newSettings(want, context);
  if (settings.every(({ answer }) => answer !== undefined)) return {};
  const step: Step = {
    id: stepId(context.stage.name, 'settings.judge', want.path),
    kind: 'settings.judge',
    because: want.because,
    ...validationOf(want, settings),
  };
  return {
    steps: [step],
    stop: {
      kind: 'wait',
      scope: 'local',
      until: 'the server has validated its new settings',
      for: [want.unit],
      because: 'rejected settings are not written',
    },
  };
};
