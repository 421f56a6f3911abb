/**
 * Runs scenarios two at a time, the longest first. The shortest join them as a third while the processors have time over: on a
 * quick machine scenarios mostly wait for timers, and on a slow one a third would take the time that their deadlines count on.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { costOf, longestFirst, type Scenario } from './catalog.ts';
import { busyShare, processors } from './processors.ts';
import { lanes } from './suites.ts';

const spareBelow = 0.75;
/** A scenario is quiet for a moment between two of its steps. */
const lookMs = 5_000;
const shortSeconds = 120;

/** Returns those that had not begun when the time was over. */
export const runQueue = async (
  scenarios: readonly Scenario[],
  run: (scenario: Scenario) => Promise<void>,
  minutes = Number.POSITIVE_INFINITY,
): Promise<readonly Scenario[]> => {
  const waiting = [...longestFirst(scenarios)];
  const end = Date.now() + minutes * 60_000;
  const lane = async (): Promise<void> => {
    while (Date.now() < end) {
      const next = waiting.shift();
      if (next === undefined) return;
      await run(next);
    }
  };
  const spareLane = async (): Promise<void> => {
    while (waiting.length > 0 && Date.now() < end) {
      const before = processors();
      await sleep(lookMs);
      const last = waiting.at(-1);
      if (last === undefined || costOf(last) > shortSeconds || busyShare(before) >= spareBelow) continue;
      waiting.pop();
      await run(last);
    }
  };
  await Promise.all([...Array.from({ length: lanes }, lane), spareLane()]);
  return waiting;
};
