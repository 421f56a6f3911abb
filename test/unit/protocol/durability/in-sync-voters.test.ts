/** The states of the voters in the in-sync set, and their stored form. */
import { expect, it } from 'vitest';
import {
  afterTransition,
  listsOf,
  type SetVoter,
  type Transition,
  transitions,
  votersIn,
} from '../../../../src/protocol/durability/in-sync/voters.ts';
import { everyVoter } from '../../../../src/protocol/terms/in-sync-set.ts';

const replicas = ['a', 'b', 'c', 'd'];
const acks = 2;
const start = votersIn(everyVoter(1, 1), replicas);

const after = (voters: readonly SetVoter[], instance: string, ...steps: readonly Transition[]) =>
  steps.reduce((now, step) => afterTransition(now, instance, step, acks), voters);

it.each<[readonly Transition[], object]>([
  [['mute'], { muted: ['a'], unconfirmed: ['a'], leaving: [], out: [] }],
  [['mute', 'leave'], { muted: ['a'], leaving: ['a'], out: [] }],
  [['mute', 'leave', 'exclude'], { muted: ['a'], leaving: [], out: ['a'] }],
  [['mute', 'leave', 'exclude', 'recall'], { muted: ['a'], leaving: [], out: [] }],
  [['mute', 'leave', 'recall', 'admit'], { muted: [], unconfirmed: [], leaving: [], out: [] }],
])('stores %j in the lists that released agents read', (steps, lists) => {
  expect(listsOf(after(start, 'a', ...steps))).toMatchObject(lists);
});

it('lets no voter skip a state', () => {
  expect(() => after(start, 'a', 'mute', 'exclude')).toThrow('a is muted');
  expect(() => after(start, 'a', 'mute', 'leave', 'exclude', 'admit')).toThrow('a is out');
});

it('keeps w replicas that a successor needs, in every state that can be reached, and reads each back', () => {
  const reached = new Map([[JSON.stringify(start), start]]);
  for (const voters of reached.values())
    for (const { instance, state } of voters)
      for (const [name, { from }] of Object.entries(transitions)) {
        if (!from.some((one) => one === state)) continue;
        const step = () => after(voters, instance, name as Transition);
        if (name === 'exclude' && listsOf(voters).out.length === replicas.length - acks)
          expect(step).toThrow('would keep 1 replicas');
        else reached.set(JSON.stringify(step()), step());
      }
  // Four states each, without those in which three or four voters are out.
  expect(reached.size).toBe(4 ** 4 - 4 * 3 - 1);
  for (const voters of reached.values())
    expect(votersIn({ ...everyVoter(1, 1), ...listsOf(voters) }, replicas)).toEqual(voters);
});
