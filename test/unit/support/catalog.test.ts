/** The catalog of scenarios agrees with the files, the default run with its budget, and each command has a test on hosts. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { top } from '../../../lab/bed/paths.ts';
import { table } from '../../../src/cli/commands/table.ts';
import {
  aboutOf,
  defaultRunSeconds,
  dueWithin,
  queueSeconds,
  readCatalog,
  type Scenario,
  storedCatalog,
  withRun,
} from '../../support/runner/catalog.ts';
import { runQueue } from '../../support/runner/queue.ts';
import { lastRelease, sinceRelease } from '../../support/runner/since-release.ts';
import { budgetMinutes, defaultScenarios } from '../../support/runner/suites.ts';

describe('test/catalog.json', () => {
  const catalog = readCatalog();

  it('has every scenario as its file describes it', () => {
    expect(storedCatalog(), 'remedy: npm test -- list').toEqual(catalog);
    const silent = catalog.scenarios.filter(({ about }) => about === '').map(({ name }) => name);
    expect(silent, 'remedy: open the file with a comment that says what it is about').toEqual([]);
  });

  it('has the cost of all of the default run, which is within its budget', () => {
    const measured = catalog.scenarios.flatMap(({ name, seconds }) => (seconds === undefined ? [] : [name]));
    const unmeasured = [...defaultScenarios.keys()].filter((name) => !measured.includes(name));
    expect(unmeasured, 'remedy: npm test -- NAME').toEqual([]);
    expect(defaultRunSeconds(catalog) / 60, 'remedy: move work to a long scenario').toBeLessThanOrEqual(
      budgetMinutes,
    );
  });
});

it('counts the long scenarios that have passed since the last release', () => {
  const release = lastRelease();
  const passedIn = (minutes: number) => ({
    commit: 'a',
    at: new Date(+release.at + minutes * 60_000).toISOString(),
  });
  const results = [
    { passed: passedIn(1) },
    { passed: passedIn(-1) },
    { passed: passedIn(1), failed: 'b' },
    {},
    {},
  ];
  const scenarios = results.map((result) => ({ name: 'e2e/long', about: '', ...result }));
  expect(sinceRelease([...scenarios, { name: 'e2e/journeys/mysql', about: '' }], release)).toBe(
    `1 of 5 long scenarios have passed since release ${release.version}. Only before it: 1. Never: 2. Failed in their last run: 1.`,
  );
});

/** The ways in which tests call the agent: with a host and a line or words, as an argv, or as an operator. */
const calls = [
  /\b(?:agent|operate|succeeds|untilAnswered)\(\s*[^,\n]+,\s*\[?\s*['`]([a-z-]+)/g,
  /\[\s*'agent',\s*'([a-z-]+)'/g,
  /\boperator\s*\.(?:agent|start)\(\s*'([a-z-]+)'/g,
];

const commandsIn = (source: string): readonly string[] =>
  calls.flatMap((call) => [...source.matchAll(call)].map(([, command = '']) => command));

describe('the commands of agent help', () => {
  it('are found where a test runs them, and not where it expects them in a message', () => {
    const source =
      "operate(one, 'backup now'); host.exec(['agent', 'plan']); expect(said).toContain('agent rebuild')";
    expect(commandsIn(source)).toEqual(['backup', 'plan']);
  });

  it('all have a test on hosts', () => {
    const sources = globSync(join(top, 'test/e2e/**/*.ts')).map((file) => readFileSync(file, 'utf8'));
    const run = new Set(sources.flatMap(commandsIn));
    expect(table.map(({ name }) => name).filter((name) => !run.has(name))).toEqual([]);
  });
});

const scenario = (name: string, seconds: number, day?: number): Scenario => ({
  name,
  about: '',
  seconds,
  ...(day !== undefined && { passed: { commit: 'old', at: `2026-12-0${day}T00:00Z` } }),
});

describe('the queue', () => {
  it('takes as long as its fuller lane', () => {
    expect(queueSeconds([scenario('a', 30), scenario('b', 100), scenario('c', 40)])).toBe(100);
    expect(queueSeconds([scenario('a', 60), scenario('b', 100), scenario('c', 70)])).toBe(130);
  });

  it.each(['e2e/pulsar/x', 'e2e/journeys/x'])('gives %s the whole machine', async (heavy) => {
    const all = [scenario('a', 30), scenario(heavy, 20), scenario('b', 40)];
    const events: string[] = [];
    await runQueue(all, async ({ name }) => {
      events.push(name);
      await Promise.resolve();
      events.push('end');
    });
    expect([events.join(' '), queueSeconds(all)]).toEqual([`${heavy} end b a end end`, 60]);
  });

  it('has first what failed, never passed, or passed longest ago, as far as it fits', () => {
    const failed = { ...scenario('failed', 50, 9), failed: 'new' };
    const all = [
      scenario('recent', 50, 8),
      scenario('long', 500, 2),
      scenario('old', 50, 1),
      scenario('never', 50),
      failed,
    ];
    const due = (seconds: number) => dueWithin(all, seconds).map(({ name }) => name);
    expect(due(1)).toEqual(['failed']);
    expect(due(50)).toEqual(['failed', 'never']);
    expect(due(100)).toEqual(['failed', 'never', 'old', 'recent']);
    expect(due(500)).toEqual(['failed', 'never', 'old', 'long', 'recent']);
  });
});

describe('a run', () => {
  const before = scenario('a', 50, 1);
  const run = {
    name: 'a',
    hasPassed: true,
    seconds: 70,
    commit: 'new',
    at: new Date('2026-12-30T10:11:12Z'),
  };
  const resultOf = (from: Scenario, more: object) =>
    withRun({ before: {}, scenarios: [from] }, { ...run, ...more }).scenarios[0];

  it('that passes replaces the cost and the commit, and ends a failure', () => {
    const passed = { commit: 'new', at: '2026-12-30T10:11Z' };
    expect(resultOf({ ...before, failed: 'x' }, {})).toEqual({ ...before, seconds: 70, passed });
  });

  it('that fails keeps both', () => {
    expect(resultOf(before, { hasPassed: false })).toEqual({ ...before, failed: 'new' });
  });

  it('in a checkout with changes says nothing of a commit', () => {
    expect(resultOf(before, { commit: undefined })).toEqual({ ...before, seconds: 70 });
    expect(resultOf(before, { commit: undefined, hasPassed: false })).toEqual(before);
  });
});

it("a scenario is about the first sentence of its file's opening comment", () => {
  expect(
    aboutOf('/**\n * MySQL 8.0 goes to\n * 8.4. Each test builds on the one before.\n */\n/** No. */'),
  ).toBe('MySQL 8.0 goes to 8.4.');
  expect(aboutOf("import 'x';\n/** No. */")).toBe('');
});
