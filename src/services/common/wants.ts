/** Builders for wants that all profiles share. Pure. */
import type { DirectoryWant, DoWant, FileWant, RefuseWant, WaitWant } from '../../model/want.ts';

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

/** Lets a step that frees space run even when the disk is too full for the agent's state. */
export const evenFull = (want: DoWant): DoWant => ({ ...want, step: { ...want.step, evenFull: true } });

/** Lets a step run even during a pause (the pause rule in docs/internals/protocol.md). */
export const evenPaused = (want: DoWant): DoWant => ({ ...want, step: { ...want.step, evenPaused: true } });

export const stopUnit = (stage: string, unit: string, because: string): DoWant => ({
  kind: 'do',
  step: { id: `${stage}/unit.stop/${unit}`, kind: 'unit.stop', unit, because },
});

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
