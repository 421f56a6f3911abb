/** What the arguments of `npm test` ask for. */
import { parseArgs } from 'node:util';
import { dueWithin, isLong, type Scenario } from './catalog.ts';
import { check, type Suite, suites, unit } from './suites.ts';

export interface Choice {
  readonly suites: readonly Suite[];
  readonly scenarios: readonly Scenario[];
  /** Whether the catalog gets the results. A default run leaves the checkout as it is. */
  readonly records: boolean;
  /** No scenario begins after this time. */
  readonly minutes?: number;
}

export const usage = `npm test                     the default run: fast suites, then the journeys
npm test -- quick            types, lint and all unit tests
npm test -- NAME…            suites (${suites.map(({ name }) => name).join(', ')}), scenarios or folders of them
npm test -- due --minutes N  the long scenarios that passed longest ago
npm test -- all              everything; it takes hours
npm test -- list             the catalog of scenarios
npm test -- --record         the default run, which also writes its costs to the catalog`;

/** By whole parts of its path, which may be typed as the file's. */
const isNamed = ({ name }: Scenario, given: string): boolean =>
  `/${name}/`.includes(`/${given.replace(/^(\.\/)?test\//, '').replace(/(\.test\.ts|\/)$/, '')}/`);

const parsed = (args: readonly string[]) => {
  try {
    const options = { minutes: { type: 'string' }, record: { type: 'boolean' } } as const;
    return parseArgs({ args: [...args], options, allowPositionals: true });
  } catch (error) {
    return `${(error as Error).message.split('. ')[0]}\n\n${usage}`;
  }
};

/** A string is what is wrong with them. */
export const choiceOf = (args: readonly string[], all: readonly Scenario[]): Choice | string => {
  const given = parsed(args);
  if (typeof given === 'string') return given;
  const { values, positionals: names } = given;
  if (names.includes('due') || values.minutes !== undefined) {
    const minutes = Number(values.minutes);
    if (names.join() !== 'due' || !(minutes > 0))
      return 'due stands alone and needs a time, as in: npm test -- due --minutes 30';
    return { suites: [], scenarios: dueWithin(all, minutes * 60), records: true, minutes };
  }
  if (names.length === 0)
    return { suites, scenarios: all.filter((one) => !isLong(one)), records: values.record === true };
  const suitesOf = (name: string): readonly Suite[] =>
    name === 'quick' ? [check, unit] : suites.filter((suite) => name === 'all' || suite.name === name);
  const scenariosOf = (name: string): readonly Scenario[] =>
    all.filter((one) => name === 'all' || (suitesOf(name).length === 0 && isNamed(one, name)));
  const unknown = names.filter((name) => suitesOf(name).length + scenariosOf(name).length === 0);
  if (unknown.length > 0) return `no suite or scenario ${unknown.join(', ')}\n\n${usage}`;
  return {
    suites: suites.filter((suite) => names.flatMap(suitesOf).includes(suite)),
    scenarios: [...new Set(names.flatMap(scenariosOf))],
    records: true,
  };
};
