/** What a host says of the primary's loss while it gets no answer from some replicas. */
import { expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import * as by from '../../../support/builders/mysql.ts';
import { full, overviewIn, placedIn, recordIn, type State } from '../../../support/overview/states.ts';

const hearsAll = { about: { misses: [] } };
const cutFromThird: State = { hosts: { 'i-2': hearsAll, 'i-3': 'silent' } };

const withoutBoth = (answer: object): State => ({
  hosts: { 'i-2': 'silent', 'i-3': 'silent' },
  durability: 'async',
  facts: { peers: ['i-2', 'i-3'].map((id) => ({ ...by.silent(id), ...answer })) },
});

it.each<[string, State, string]>([
  ['another replica reaches the silent one', cutFromThird, 'orders-3'],
  ['the silent hosts are a majority', withoutBoth({ unreachable: true }), 'orders-2, orders-3'],
])('it cannot tell if %s', (_, state, names) => {
  const { survives, sentence, outcome } = overviewIn(state);
  expect(sentence).toContain(`may or may not be survived: this host gets no answer from ${names},`);
  expect([survives, outcome]).toEqual([undefined, 'degraded']);
});

it.each<[string, State, string]>([
  ['no other replica reaches the silent one', { hosts: { 'i-3': 'silent' } }, '1 of 3 agents'],
  ['the hosts answer, and their agents do not run', withoutBoth({ isRefused: true }), '0 of 3 agents'],
  [
    'the silent instance is stopped',
    { ...cutFromThird, ...placedIn('abc', { machine: 'stopped' }) },
    '1 of 3 agents',
  ],
  [
    'only the primary reaches the silent one',
    { self: 'i-2', hosts: { 'i-1': hearsAll, 'i-3': 'silent' } },
    '1 of 3 agents',
  ],
  [
    'too few could vote even with the silent one',
    { hosts: { 'i-2': { about: { ...full.about, misses: [] } }, 'i-3': 'silent' } },
    '0 of 3 agents',
  ],
  [
    'no successor could claim, whoever reaches it',
    {
      ...cutFromThird,
      facts: { roles: unknown('it is down', known(recordIn(), by.now)) },
    },
    'the role store does not answer',
  ],
])('it still denies survival if %s', (_, state, because) => {
  const { survives, sentence } = overviewIn(state);
  expect(sentence).toContain(`would NOT be survived: ${because}`);
  expect(survives).toBe(false);
});
