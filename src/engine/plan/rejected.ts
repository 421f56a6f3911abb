/**
 * Handles rejected files. A service in use that did not start with its new files keeps the previous ones until different
 * files are wanted.
 */

import { isDeepStrictEqual } from 'node:util';
import { type PlannedStage, type Skip, settingsStage } from '../../model/plan.ts';
import type { AgentState, LoadedRecord, RejectedRecord } from '../../model/state.ts';
import type { Step } from '../../model/step.ts';
import type { DesiredStage, RefuseWant, UnitWant, Want } from '../../model/want.ts';
import { refusalOf } from './validation.ts';
import { emptyStage, type PlanContext, stepId } from './want-plan.ts';

type Finding = Pick<RefuseWant, 'exit' | 'because' | 'remedy'>;

type View = Pick<PlanContext, 'stage' | 'current' | 'state'>;

/** Markers that match no real fingerprint, so whatever is wanted next differs from them. */
export const rolledBack = { cold: 'rolled back', hot: 'rolled back' } as const;

export const runningUnits = ({ wants }: DesiredStage): readonly UnitWant[] =>
  wants.filter((want): want is UnitWant => want.kind === 'unit' && want.running);

const isRead = (want: Want, read: ReadonlySet<string>): want is Extract<Want, { kind: 'file' | 'absent' }> =>
  (want.kind === 'file' || want.kind === 'absent') && read.has(want.path);

const readIn = (stage: DesiredStage): ReadonlySet<string> =>
  new Set(runningUnits(stage).flatMap(({ reads }) => reads));

/** Fingerprints of the wanted files that the stage's services read, by path. */
const wantedFiles = ({ stage, current }: View): RejectedRecord['files'] => {
  const read = readIn(stage);
  const files = stage.wants.filter((want) => isRead(want, read));
  return Object.fromEntries(
    files.map(({ kind, path }) => [path, kind === 'file' ? (current.wanted.get(path) ?? '') : '']),
  );
};

export const hasLoaded = (
  { cold, hot }: Pick<UnitWant, 'cold' | 'hot'>,
  loaded: LoadedRecord | undefined,
): boolean => loaded?.cold === cold && loaded.hot === hot;

const forSame = (view: View): RejectedRecord | undefined => {
  const record = view.state.rejected?.[view.stage.name];
  return record !== undefined && isDeepStrictEqual(record.files, wantedFiles(view)) ? record : undefined;
};

/** The rejection in force, if any: the same files are still wanted, and nothing has shown that they were not the cause. */
export const rejectionOf = (view: View): RejectedRecord | undefined => {
  const record = forSame(view);
  const failures = view.state.stages[view.stage.name]?.failures ?? 0;
  const isOpen = record?.doubtful === true || failures > (record?.failures ?? Number.POSITIVE_INFINITY);
  return isOpen ? undefined : record;
};

/** The stage without the files that its services read. The services run, or start, with the files on disk. */
export const withPrevious = (stage: DesiredStage, { loaded }: AgentState): DesiredStage => {
  const read = readIn(stage);
  const asBefore = (want: Want): Want => {
    if (want.kind !== 'unit') return want;
    const record = loaded[want.name];
    const { cold, hot } = record === undefined || hasLoaded(want, record) ? rolledBack : record;
    return { ...want, cold, hot };
  };
  return { ...stage, wants: stage.wants.filter((want) => !isRead(want, read)).map(asBefore) };
};

export const keptFiles = (view: View): readonly Skip[] =>
  Object.keys(wantedFiles(view)).map((subject) => ({
    subject,
    because: `it stays as it was: see ${settingsStage(view.stage.name)}`,
  }));

const rejectStep = (stage: string, record: RejectedRecord, ask: readonly string[] = []): Step => ({
  id: stepId(stage, 'files.reject', 'settings'),
  kind: 'files.reject',
  because: record.because,
  record,
  ask,
});

/** Whether a service still runs with the new files, waiting for its turn, although the previous ones are back on disk. */
const runsWithNew = ({ stage, state, current }: View): boolean =>
  runningUnits(stage).some((want) => {
    const record = state.loaded[want.name];
    return hasLoaded(want, record) && record?.invocation === current.units.get(want.name)?.invocation;
  });

/** Makes the wait a barrier, without a timeout, until the restart that loads the previous files has happened. */
export const untilLoaded = (planned: PlannedStage, { state }: View): PlannedStage => {
  const { name, stop, pending } = planned;
  const isBack = (state.stages[name]?.changed ?? []).length === 0;
  if (stop?.kind !== 'wait' || pending.length === 0 || !isBack) return planned;
  return { ...planned, stop: { ...stop, scope: 'barrier' } };
};

/**
 * Settles a rejection. Healthy with the previous files: the new ones were at fault. Healthy with the new ones: only slow.
 */
export const proven = (planned: PlannedStage, view: View): PlannedStage => {
  const record = rejectionOf(view);
  if (record?.failures === undefined || planned.stop !== undefined || planned.steps.length > 0)
    return planned;
  if (runsWithNew(view))
    return { ...planned, steps: [rejectStep(planned.name, { ...record, doubtful: true })] };
  if (planned.pending.length > 0) return planned;
  const { failures: _, ...rest } = record;
  return { ...planned, steps: [rejectStep(planned.name, rest)] };
};

/** Records a rejection only for a service in use. Otherwise a retry costs nothing, and the cause may have been another. */
export const rejecting = (
  view: View,
  attempt: Pick<RejectedRecord, 'because' | 'at'> & { readonly failures: number },
  ask: readonly string[],
): readonly Step[] => {
  const { stage, state } = view;
  const { awaited = false, changed = [] } = state.stages[stage.name] ?? {};
  const inUse = awaited || runningUnits(stage).some((unit) => unit.restart !== 'free' || unit.inUse === true);
  if (!inUse) return [];
  // This attempt is one failure. A second one since the last rejection happened with the previous files.
  const before = forSame(view)?.failures ?? attempt.failures;
  const doubtful = attempt.failures > before + 1 ? ({ doubtful: true } as const) : {};
  return [rejectStep(stage.name, { files: wantedFiles(view), changed, ...attempt, ...doubtful }, ask)];
};

const rejection = ({ name, service }: DesiredStage, { changed, because }: RejectedRecord): Finding => ({
  exit: 'config',
  because: `${service} did not come up with the new ${changed.join(', ')}, and keeps the previous: ${because}`,
  remedy: `correct the settings of ${service} (agent config show --origin shows where each is set); to retry the same settings: agent resume --retry ${name}`,
});

/** Why the services of a stage keep their previous files; undefined when they do not. */
export const findingOf = (view: View): Finding | undefined => {
  const record = rejectionOf(view);
  return refusalOf(view.stage, view) ?? (record === undefined ? undefined : rejection(view.stage, record));
};

/**
 * Reports rejected settings as a separate stage on which nothing depends, because the service itself keeps running. While
 * this stage fails the host is not healthy, so no other host gets a turn to restart with such settings.
 */
export const settingsFinding = (stage: DesiredStage, finding: Finding): PlannedStage => ({
  ...emptyStage(stage),
  name: settingsStage(stage.name),
  dependsOn: [],
  stop: { kind: 'refuse', ...finding },
});
