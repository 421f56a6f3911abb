/** Runs scenarios two at a time, the longest first. A third would take the processor time that their deadlines count on. */
import { longestFirst, runsAlone, type Scenario } from './catalog.ts';
import { lanes } from './suites.ts';

/** Returns those that had not begun when the time was over. */
export const runQueue = async (
  scenarios: readonly Scenario[],
  run: (scenario: Scenario) => Promise<void>,
  minutes = Number.POSITIVE_INFINITY,
): Promise<readonly Scenario[]> => {
  const alone = longestFirst(scenarios).filter(runsAlone);
  const shared = longestFirst(scenarios).filter((one) => !runsAlone(one));
  const end = Date.now() + minutes * 60_000;
  const lane = async (waiting: Scenario[]): Promise<void> => {
    while (Date.now() < end) {
      const next = waiting.shift();
      if (next === undefined) return;
      await run(next);
    }
  };
  await lane(alone);
  await Promise.all(Array.from({ length: lanes }, () => lane(shared)));
  return [...alone, ...shared];
};
