/** When a list of voters counts: a majority of it has acknowledged the epoch under its number. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quorumOf } from '../../../../../src/protocol/record/digest.ts';
import { pendingVoterList } from '../../../../../src/protocol/record/voters/in-effect.ts';
import { voters } from '../../../../support/membership/build.ts';

/** By host number: the epoch and the list that it has acknowledged. */
type Told = Readonly<Record<number, readonly [epoch: number, voters: number]>>;

const missing = (list: ReturnType<typeof voters>, told: Told) =>
  pendingVoterList(list, 5, (instance) => {
    const [epoch, number] = told[Number(instance.slice(2))] ?? [];
    return epoch === undefined || number === undefined ? undefined : { epoch, voters: number };
  });

describe('a list of voters takes effect', () => {
  it('by its majority', () => {
    const first = voters([1, 2, 3]);
    expect(missing(first, { 1: [5, 1], 2: [5, 1] })).toBeUndefined();
    expect(missing(first, { 1: [5, 1] })).toEqual({
      until: 'voters/1 is in effect',
      for: ['i-2 (10.0.0.2)', 'i-3 (10.0.0.3)'],
      because: '2 of 3 voters must acknowledge epoch 5 under that list',
    });
  });

  it('even if a removed voter never answers again', () => {
    expect(missing(voters([1, 2, 4], 3), { 1: [5, 3], 4: [5, 3] })).toBeUndefined();
  });

  it('without counting acknowledgements of another epoch or list', () => {
    const second = voters([1, 2], 2);
    expect(missing(second, { 1: [5, 2], 2: [4, 2] })?.for).toEqual(['i-2 (10.0.0.2)']);
    expect(missing(second, { 1: [5, 2], 2: [5, 1] })?.for).toEqual(['i-2 (10.0.0.2)']);
  });

  it('is what keeps two lists apart: majorities of neighbours always share a voter', async () => {
    const subset = (size: number) => fc.uniqueArray(fc.nat(size - 1), { minLength: quorumOf(size) });
    const pair = fc.integer({ min: 1, max: 7 }).chain((size) => fc.tuple(subset(size), subset(size + 1)));
    await fc.assert(
      fc.property(pair, ([before, after]) => {
        expect(after.filter((voter) => before.includes(voter)).length).toBeGreaterThan(0);
      }),
    );
  });
});
