/** Runs a guard as the daemon does. */
import type { Guard } from '../../../src/guard/guard.ts';
export const runGuard = async (guard: Guard, signal: AbortSignal): Promise<void> => {
  await Promise.all(Object.values(guard.begin()).map((loop) => loop(signal)));
  await guard.end();
};
