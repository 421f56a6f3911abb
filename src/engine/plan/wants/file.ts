/** Plans wanted files and directories, and files that must be absent. Each step says how content, mode and owner differ. */
import { unifiedDiff } from '../../../lib/diff.ts';
import type { FileState } from '../../../model/files.ts';
import { describeText, hasSecret } from '../../../model/secret.ts';
import type { AbsentWant, DirectoryWant, FileWant } from '../../../model/want.ts';
import { hasLoaded, runningUnits } from '../rejected.ts';
import { type PlanContext, refused, skipped, stepId, type WantPlan } from '../want-plan.ts';

const octal = (mode: number | undefined): string => (mode ?? 0).toString(8).padStart(4, '0');

interface ModeAndOwner {
  readonly mode: number;
  readonly owner: string;
  readonly group: string;
}

/** How mode and owner differ, in words. */
const permissionDrift = (state: FileState, want: ModeAndOwner): readonly string[] => [
  ...(state.mode === want.mode ? [] : [`mode is ${octal(state.mode)} instead of ${octal(want.mode)}`]),
  ...(state.owner === want.owner && state.group === want.group
    ? []
    : [`owner is ${state.owner}:${state.group} instead of ${want.owner}:${want.group}`]),
];

const drift = (state: FileState, want: FileWant, sha256: string | undefined): readonly string[] => {
  if (state.type === 'absent') return ['it is not there'];
  if (state.type !== 'file') return [`it is a ${state.type === 'link' ? 'symbolic link' : state.type}`];
  return [...(state.sha256 === sha256 ? [] : ['content differs']), ...permissionDrift(state, want)];
};

/** Characters. A longer file has no diff worth reading. */
const longestShown = 256 * 1024;

const diffOf = (want: FileWant, state: FileState): string => {
  if (hasSecret(want.content)) return 'content differs (holds secrets)';
  const before = state.type === 'absent' ? undefined : state.text;
  if (state.type !== 'absent' && (before === undefined || before.length > longestShown))
    return 'content differs (the present one is not shown)';
  const diff = unifiedDiff(want.path, before, describeText(want.content));
  // A file that only its owner may read may hold secrets that are no longer wanted.
  return state.type === 'file' && ((state.mode ?? 0) & 0o044) === 0
    ? diff.replaceAll(/\n-[^\n]*/g, '\n-[redacted]')
    : diff;
};

const inTheWay = (path: string, what: string): WantPlan =>
  refused({ exit: 'refused', because: `${path} is ${what}`, remedy: `look at ${path} and move it away` });

/**
 * Whether a unit last ran with the wanted settings, and a file of them is gone, as on a new root volume beside the kept state.
 * What is on disk then is nothing to roll back to.
 */
const hasLostFiles = ({ stage, current, state }: PlanContext): boolean => {
  const read = runningUnits(stage).flatMap((unit) =>
    hasLoaded(unit, state.loaded[unit.name]) ? unit.reads : [],
  );
  return stage.wants.some(
    (want) =>
      want.kind === 'file' && read.includes(want.path) && current.files.get(want.path)?.type === 'absent',
  );
};

export const planFile = (want: FileWant, context: PlanContext): WantPlan => {
  const { stage, current } = context;
  const state = current.files.get(want.path) ?? { path: want.path, type: 'absent' };
  const sha256 = current.wanted.get(want.path);
  if (state.type === 'directory')
    return inTheWay(want.path, 'a directory where a file is wanted; nothing is deleted');
  const differs = drift(state, want, sha256);
  if (differs.length === 0) return skipped(want.path, 'content, mode and owner are as wanted');
  const { path, mode, owner, group, content } = want;
  const lasting = want.lasting === true || hasLostFiles(context) ? ({ lasting: true } as const) : {};
  const because = `${differs.join(', ')}; wanted: ${want.because}`;
  const id = stepId(stage.name, 'file.write', path);
  const sameContent = state.type === 'file' && state.sha256 === sha256;
  const shown = {
    path,
    // Computed lazily, because most plans are applied without being shown.
    get diff() {
      return diffOf(want, state);
    },
  };
  return {
    steps: [{ id, kind: 'file.write', because, path, mode, owner, group, content, ...lasting }],
    diffs: sameContent ? [] : [shown],
  };
};

export const planDirectory = (want: DirectoryWant, { stage, current }: PlanContext): WantPlan => {
  const { path, mode, owner, group } = want;
  const state = current.files.get(path) ?? { path, type: 'absent' };
  if (state.type !== 'absent' && state.type !== 'directory')
    return inTheWay(path, `a ${state.type} where a directory is wanted; nothing is deleted`);
  const differs = state.type === 'absent' ? ['it is not there'] : permissionDrift(state, want);
  if (differs.length === 0) return skipped(path, 'mode and owner are as wanted');
  const because = `${differs.join(', ')}; wanted: ${want.because}`;
  const id = stepId(stage.name, 'directory.ensure', path);
  return { steps: [{ id, kind: 'directory.ensure', because, path, mode, owner, group }] };
};

export const planAbsent = (want: AbsentWant, { stage, current }: PlanContext): WantPlan => {
  const { path } = want;
  const type = current.files.get(path)?.type ?? 'absent';
  if (type === 'absent') return skipped(path, 'it is not there, as wanted');
  if (type === 'directory')
    return inTheWay(path, 'a directory where nothing is wanted; directories are not deleted');
  const because = `it is there; not wanted: ${want.because}`;
  return { steps: [{ id: stepId(stage.name, 'file.remove', path), kind: 'file.remove', because, path }] };
};
