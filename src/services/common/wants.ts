/** Wants that every profile says in the same words. Pure. */
import type { DoWant, RefuseWant, WaitWant } from '../../model/want.ts';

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

/** It makes room on a disk that is too full for the agent's state. */
export const evenFull = (want: DoWant): DoWant => ({ ...want, step: { ...want.step, evenFull: true } });

/** A pause does not hold it back (the pause rule in docs/roles.md). */
export const evenPaused = (want: DoWant): DoWant => ({ ...want, step: { ...want.step, evenPaused: true } });
