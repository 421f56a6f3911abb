/** Builders for wants that all profiles share. Pure. */
import type { Step } from '../../model/step.ts';
import type { DirectoryWant, DoWant, FileWant, RefuseWant, WaitWant, Want } from '../../model/want.ts';

export const waitFor = (
  scope: WaitWant['scope'],
  until: string,
  whom: readonly string[],
  because: string,
): WaitWant => ({ kind: 'wait', scope, until, for: whom, because });

export const refuse = (because: string, remedy: string): RefuseWant => ({
  kind: 'refuse',
  exit: 'refused',
  because,
  remedy,
});

/** A refusal that only a change of the configuration or the secret ends. */
export const misconfigured = (because: string, remedy: string): RefuseWant => ({
  ...refuse(because, remedy),
  exit: 'config',
});

type WithoutId<S> = S extends Step ? Omit<S, 'id'> : never;

/** Wants one step. `subject` tells it from the stage's other steps of that kind, and stays the same from plan to plan. */
export const doStep = (stage: string, subject: string, step: WithoutId<Step>): DoWant => ({
  kind: 'do',
  step: { id: `${stage}/${step.kind}/${subject}`, ...step },
});

/** Lets a step that frees space run even when the disk is too full for the agent's state. */
export const evenFull = (want: DoWant): DoWant => ({ ...want, step: { ...want.step, evenFull: true } });

/** Lets a step run even during a pause (the pause rule in docs/internals/protocol.md). */
export const evenPaused = (want: DoWant): DoWant => ({ ...want, step: { ...want.step, evenPaused: true } });

export const stopUnit = (stage: string, unit: string, because: string): DoWant =>
  doStep(stage, unit, { kind: 'unit.stop', unit, because });

/** For a unit whose file has just been written. */
export const loadAndStart = (stage: string, unit: string, because: string): readonly DoWant[] => [
  doStep(stage, unit, { kind: 'systemd.reload', because }),
  doStep(stage, unit, { kind: 'unit.start', unit, because }),
];

export const absent = (path: string, because: string): Want => ({ kind: 'absent', path, because });

/** Keeps no copy for a rollback. */
export const removeForGood = (stage: string, path: string, because: string): DoWant =>
  doStep(stage, path, { kind: 'file.remove', path, lasting: true, because });

/** No rollback of its stage brings an older version back. */
export const lasting = (file: FileWant): FileWant => ({ ...file, lasting: true });

/** A lasting file that only its owner reads. */
export const privateFile = (
  path: string,
  own: Pick<FileWant, 'owner' | 'group'>,
  content: FileWant['content'],
  because: string,
): FileWant => ({ kind: 'file', path, mode: 0o600, ...own, content, lasting: true, because });

export const directoryWant = (path: string, mode: number, owner: string, because: string): DirectoryWant => ({
  kind: 'directory',
  path,
  mode,
  owner,
  group: owner,
  because,
});

/** Owned by root and readable by all: not for secrets. */
export const rootFile = (path: string, content: FileWant['content'], because: string): FileWant => ({
  kind: 'file',
  path,
  mode: 0o644,
  owner: 'root',
  group: 'root',
  content,
  because,
});

export const withConsent = (want: DoWant): DoWant => ({ ...want, step: { ...want.step, withConsent: true } });
