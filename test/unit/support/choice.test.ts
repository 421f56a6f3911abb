/** The arguments of `npm test` choose suites and scenarios. */
import { expect, it } from 'vitest';
import type { Scenario } from '../../support/runner/catalog.ts';
import { testsOf } from '../../support/runner/changed.ts';
import { choiceOf } from '../../support/runner/choice.ts';

const names = [
  'e2e/failover/losses',
  'e2e/failover/second-loss',
  'e2e/journeys/mysql',
  'integration/mysql/mysql',
];
const all: readonly Scenario[] = names.map((name) => ({ name, about: '', seconds: 60 }));

const chosen = (...args: readonly string[]) => {
  const choice = choiceOf(args, all);
  if (typeof choice === 'string') return choice;
  return [...choice.suites, ...choice.scenarios].map(({ name }) => name);
};

it('runs the fast suites and the journeys by default, and leaves the catalog alone unless asked', () => {
  expect(chosen()).toEqual(['check', 'unit', 'contract', 'e2e/journeys/mysql']);
  expect([choiceOf([], all), choiceOf(['--record'], all)]).toMatchObject([
    { records: false },
    { records: true },
  ]);
});

it('runs types and unit tests for quick, and everything for all', () => {
  expect(chosen('quick')).toEqual(['check', 'unit']);
  expect(chosen('all')).toEqual(['check', 'unit', 'contract', ...names]);
});

it.each([
  ['losses', ['e2e/failover/losses']],
  ['test/e2e/failover/losses.test.ts', ['e2e/failover/losses']],
  ['failover/', ['e2e/failover/losses', 'e2e/failover/second-loss']],
  ['mysql', ['e2e/journeys/mysql', 'integration/mysql/mysql']],
])('finds %s by whole parts of a path', (name, found) => {
  expect(chosen(name)).toEqual(found);
});

it('takes only long scenarios as due', () => {
  expect(chosen('due', '--minutes', '9')).toEqual(names.filter((name) => !name.includes('journeys')));
});

it.each([
  [['unit', 'loss'], /^no suite or scenario loss\n.*npm test -- list/s],
  [['due'], /--minutes 30/],
  [['due', '--minutes', 'ten'], /--minutes 30/],
  [['unit', '--minutes', '5'], /due stands alone/],
  [['--variations'], /^Unknown option '--variations'/],
])('refuses %j', (args, message) => {
  expect(chosen(...args)).toMatch(message);
});

it('checks a change by the tests that are changed, import it or mirror its folder', () => {
  const tests = new Map([
    ['test/unit/tls/keys.test.ts', ''],
    ['test/unit/tls/deeper/other.test.ts', ''],
    ['test/unit/cli/keys.test.ts', "import { a } from '../../../src/tls/keys.ts';"],
    ['test/unit/cli/late.test.ts', "await import('../../../src/tls/keys.ts');"],
    ['test/unit/cli/edited.test.ts', ''],
    ['test/unit/cli/other.test.ts', "import { a } from '../../../src/cli/keys.ts';"],
  ]);
  expect(testsOf(['src/tls/keys.ts', 'test/unit/cli/edited.test.ts'], tests)).toEqual([
    'test/unit/tls/keys.test.ts',
    'test/unit/cli/keys.test.ts',
    'test/unit/cli/late.test.ts',
    'test/unit/cli/edited.test.ts',
  ]);
});
