/** Holds the agent's state in memory and saves it to disk. Changes apply one at a time; an unchanged state is not saved. */
import { isDeepStrictEqual } from 'node:util';
import type { AgentState } from '../../model/state.ts';
import type { StateStore } from './port.ts';

export type Change = (state: AgentState) => AgentState;

/** When the promise of `update` resolves, the change is on disk. */
export interface StateHolder {
  readonly now: () => AgentState;
  /** The state that is on disk. Only this may be reported to other agents. */
  readonly saved: () => AgentState;
  /** Whether the last attempt to save has failed. */
  readonly hasFailed: () => boolean;
  readonly update: (change: Change) => Promise<void>;
  /** Changes the state in memory. The next `update` saves it. */
  readonly amend: (change: Change) => void;
}

/** Changes that arrive during a save are written together by the next save. */
export const stateHolder = (store: StateStore, initial: AgentState): StateHolder => {
  let state = initial;
  let saved = initial;
  let hasFailed = false;
  let running: Promise<void> | undefined;
  let next: Promise<void> | undefined;

  const save = async (): Promise<void> => {
    const snapshot = state;
    hasFailed &&= !isDeepStrictEqual(snapshot, saved);
    if (isDeepStrictEqual(snapshot, saved)) return;
    await store.save(snapshot).catch((error: unknown) => {
      hasFailed = true;
      throw error;
    });
    hasFailed = false;
    saved = snapshot;
  };
  const run = (): Promise<void> => {
    running = save().finally(() => {
      running = undefined;
    });
    return running;
  };
  const queue = (): Promise<void> => {
    // Checked first: no other save may start between the end of one save and the start of the queued one.
    if (next !== undefined) return next;
    if (running === undefined) return run();
    next = running
      .catch(() => undefined)
      .then(() => {
        next = undefined;
        return run();
      });
    return next;
  };
  return {
    now: () => state,
    saved: () => saved,
    hasFailed: () => hasFailed,
    update(change) {
      state = change(state);
      return queue();
    },
    amend(change) {
      state = change(state);
    },
  };
};
