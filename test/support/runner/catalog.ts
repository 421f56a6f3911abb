/** test/catalog.json: each scenario with what it is about, what it costs, and the commit on which it last passed. */
import { globSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { top } from '../../../lab/bed/paths.ts';
import { defaultScenarios, lanes, suites } from './suites.ts';

export interface Result {
  /** Of the wall clock, in its last run that passed, beside another scenario unless it runs alone. Absent: it has not passed yet. */
  readonly seconds?: number;
  /** `at` is the time of the run. */
  readonly passed?: { readonly commit: string; readonly at: string };
  /** The commit on which it has failed since. */
  readonly failed?: string;
}

/** One test file that needs real servers or hosts. Its name is its path below test/, without `.test.ts`. */
export interface Scenario extends Result {
  readonly name: string;
  readonly about: string;
}

export interface Catalog {
  /** Seconds of each fast suite and of `set-up`, the wait for the rest of it, in a default run from cold caches. */
  readonly before: Readonly<Record<string, number>>;
  readonly scenarios: readonly Scenario[];
}

export const catalogPath = 'test/catalog.json';
export const setUp = 'set-up';

/** For one that has not been measured. */
const assumedSeconds = 180;

export const costOf = ({ seconds }: Result): number => seconds ?? assumedSeconds;
export const fileOf = (name: string): string => `test/${name}.test.ts`;
export const isLong = ({ name }: Scenario): boolean => !defaultScenarios.has(name);

/**
 * A journey keeps the processors busy by itself, and so do Pulsar's JVMs. Beside another scenario their servers fall behind and
 * miss their deadlines, and both take longer than in turn.
 */
export const runsAlone = ({ name }: Scenario): boolean =>
  /^e2e\/(journeys\/|pulsar(-life)?\/|supported\/pulsar)/.test(name);

/** The first sentence of the comment that opens a file. */
export const aboutOf = (source: string): string => {
  const comment = /^\/\*\*(.*?)\*\//s.exec(source)?.[1] ?? '';
  const [sentence = ''] = comment
    .replaceAll(/\s*\n\s*\*?\s*/g, ' ')
    .trim()
    .split(/(?<=\.) (?=[A-Z`])/);
  return sentence;
};

export const storedCatalog = (): Catalog =>
  JSON.parse(readFileSync(join(top, catalogPath), 'utf8')) as Catalog;

/** The scenarios that have a file now, with their stored results. */
export const readCatalog = (): Catalog => {
  const { before, scenarios } = storedCatalog();
  const names = globSync('test/{conformance,e2e,integration}/**/*.test.ts', { cwd: top })
    .map((file) => file.slice('test/'.length, -'.test.ts'.length))
    .toSorted();
  return {
    before,
    scenarios: names.map((name) => ({
      name,
      ...scenarios.find((stored) => stored.name === name),
      about: aboutOf(readFileSync(join(top, fileOf(name)), 'utf8')),
    })),
  };
};

/** A line for each scenario, so that the results of two branches merge. */
export const writeCatalog = ({ before, scenarios }: Catalog): void => {
  const lines = scenarios.map(
    ({ name, seconds, passed, failed, about }) =>
      `    ${JSON.stringify({ name, seconds, passed, failed, about })}`,
  );
  const path = join(top, catalogPath);
  const text = `{\n  "before": ${JSON.stringify(before)},\n  "scenarios": [\n${lines.join(',\n')}\n  ]\n}\n`;
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
};

export interface Run {
  readonly name: string;
  readonly hasPassed: boolean;
  readonly seconds: number;
  /** Absent if the checkout differs from its commit: then the run says nothing about one. */
  readonly commit: string | undefined;
  readonly at: Date;
}

const afterRun = (scenario: Scenario, { hasPassed, seconds, commit, at }: Run): Scenario => {
  if (commit === undefined) return hasPassed ? { ...scenario, seconds } : scenario;
  if (!hasPassed) return { ...scenario, failed: commit };
  const { name, about } = scenario;
  return { name, about, seconds, passed: { commit, at: `${at.toISOString().slice(0, 16)}Z` } };
};

export const withRun = (catalog: Catalog, run: Run): Catalog => ({
  ...catalog,
  scenarios: catalog.scenarios.map((scenario) =>
    scenario.name === run.name ? afterRun(scenario, run) : scenario,
  ),
});

/** The longest begins first: one that began last would run alone. */
export const longestFirst = (scenarios: readonly Scenario[]): readonly Scenario[] =>
  scenarios.toSorted((a, b) => costOf(b) - costOf(a));

/** Until the last of them has ended, if each takes the lane that is free first. */
export const queueSeconds = (scenarios: readonly Scenario[]): number => {
  const ends = Array.from({ length: lanes }, () => 0);
  for (const scenario of longestFirst(scenarios.filter((one) => !runsAlone(one)))) {
    const first = Math.min(...ends);
    ends[ends.indexOf(first)] = first + costOf(scenario);
  }
  return scenarios.filter(runsAlone).reduce((sum, one) => sum + costOf(one), Math.max(...ends));
};

export const defaultRunSeconds = ({ before, scenarios }: Catalog): number =>
  [...suites.map(({ name }) => name), setUp].reduce((sum, name) => sum + (before[name] ?? Number.NaN), 0) +
  queueSeconds(scenarios.filter((scenario) => !isLong(scenario)));

/** The long scenarios that passed longest ago, as many as fit. The first is always taken, or a long one would never be. */
export const dueWithin = (scenarios: readonly Scenario[], seconds: number): readonly Scenario[] => {
  const since = ({ passed, failed }: Scenario): string => (failed === undefined ? (passed?.at ?? '1') : '0');
  const due: Scenario[] = [];
  for (const scenario of scenarios.filter(isLong).toSorted((a, b) => since(a).localeCompare(since(b))))
    if (due.length === 0 || queueSeconds([...due, scenario]) <= seconds) due.push(scenario);
  return due;
};
