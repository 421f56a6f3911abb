/** The arguments of `npm test` choose suites, and the run says what it left out. */
import { expect, it } from 'vitest';
import { choiceOf, stepsOf } from '../../support/runner/choice.ts';
import { suites } from '../../support/runner/suites.ts';

const chosen = (...args: readonly string[]) => {
  const choice = choiceOf(args);
  if (typeof choice === 'string') throw new Error(choice);
  return { ...choice, suites: choice.suites.map(({ name }) => name) };
};

it('names what the default run leaves out, with its command', () => {
  const { suites: names, variations, left } = chosen();
  expect([names.includes('trouble'), names.includes('pulsar-life'), variations]).toEqual([
    true,
    false,
    false,
  ]);
  expect(left.join('\n')).toMatch(/npm test -- pulsar-life\n.*npm test -- --variations$/s);
});

it('runs types and unit tests for quick, and everything for all', () => {
  expect(chosen('quick')).toEqual({ suites: ['check', 'unit'], variations: false, left: [] });
  expect(chosen('all')).toEqual({ suites: suites.map(({ name }) => name), variations: true, left: [] });
});

it('adds the variations to a suite, or says how', () => {
  expect(chosen('trouble', '--variations')).toEqual({ suites: ['trouble'], variations: true, left: [] });
  expect(chosen('trouble').left).toEqual([expect.stringContaining('npm test -- trouble --variations')]);
});

it('runs the suites on hosts from one queue, after the others', () => {
  const some = suites.filter(({ name }) => ['unit', 'integration', 'pulsar-life', 'trouble'].includes(name));
  const names = (list: typeof some) => stepsOf(list).map((step) => step.map(({ name }) => name));
  expect(names(some)).toEqual([['unit'], ['pulsar-life'], ['integration', 'trouble']]);
  expect(names(some.slice(0, 1))).toEqual([['unit']]);
});

it('refuses a name that it does not know, and lists those that it does', () => {
  expect(choiceOf(['unit', 'quik'])).toMatch(/^no suite quik; there are: quick, all, check, /);
});
