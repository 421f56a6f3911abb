/** What the arguments of `npm test` ask for. */
import { type Suite, suites } from './suites.ts';

export interface Choice {
  readonly suites: readonly Suite[];
  readonly variations: boolean;
  /** For the closing lines: what this run leaves out although nobody asked for less. */
  readonly left: readonly string[];
}

const flag = '--variations';

const groups = new Map<string, (suite: Suite) => boolean>([
  ['quick', ({ quick }) => quick === true],
  ['all', () => true],
]);

/** A string is what is wrong with them. */
export const choiceOf = (args: readonly string[]): Choice | string => {
  const names = args.filter((arg) => arg !== flag);
  const known = [...groups.keys(), ...suites.map(({ name }) => name)];
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0)
    return `no suite ${unknown.join(', ')}; there are: ${known.join(', ')}, and ${flag}`;
  const isWanted = (suite: Suite): boolean =>
    names.length === 0 ? !suite.onlyNamed : names.some((n) => n === suite.name || groups.get(n)?.(suite));
  const chosen = suites.filter(isWanted);
  const variations = args.includes(flag) || names.includes('all');
  const named = suites
    .filter(({ onlyNamed }) => onlyNamed && names.length === 0)
    .map(({ name }) => `${name.padEnd(12)} not run: npm test -- ${name}`);
  const varied = !variations && chosen.some((suite) => suite.varies);
  const command = ['npm test --', ...names, flag].join(' ');
  return {
    suites: chosen,
    variations,
    left: [...named, ...(varied ? [`variations   not run: ${command}`] : [])],
  };
};

/** What runs at one time: each suite by itself, and last all that share the queue. */
export const stepsOf = (chosen: readonly Suite[]): readonly (readonly Suite[])[] =>
  [
    ...chosen.filter(({ queued }) => !queued).map((suite) => [suite]),
    chosen.filter(({ queued }) => queued),
  ].filter((step) => step.length > 0);
