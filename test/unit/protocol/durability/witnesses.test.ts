/** Whether the witnesses that report are enough to prove a successor. */
import { describe, expect, it } from 'vitest';
import type { ClaimEntry } from '../../../../src/model/roles.ts';
import { lastRemoval, witnessesOf } from '../../../../src/protocol/durability/witnesses.ts';
import { firstEpoch } from '../../../support/builders/lossless.ts';
import { record, votersEntry, writerEntry } from '../../../support/builders/mysql.ts';

/** Each list is the digits of its hosts. */
const listed = (...lists: readonly string[]) =>
  record({
    voters: lists.map((list, i) => ({ ...votersEntry([...list].map((n) => `i-${n}`)), number: i + 1 })),
  });

/** `caughtUp`: for each witness, the list under which it last had all of the primary's transactions. */
const judged = (
  lists: readonly string[],
  caughtUp: { [id: string]: number },
  opened: ClaimEntry = firstEpoch,
) => {
  const { enough, doubted } = witnessesOf(listed(...lists), opened, ({ instance }) => {
    const voters = caughtUp[instance];
    return voters === undefined ? undefined : { epoch: 1, voters };
  });
  return enough ? 'enough' : doubted.map(({ instance }) => instance);
};

describe('the witnesses', () => {
  it('are all other voters where one acknowledgement sufficed', () => {
    expect(judged(['123'], { 'i-2': 1, 'i-3': 1 })).toBe('enough');
    expect(judged(['123'], { 'i-2': 1 })).toEqual(['i-3']);
    expect(judged(['12345'], { 'i-2': 1, 'i-3': 1, 'i-5': 1 })).toEqual(['i-4']);
  });

  it('may lack one voter where two had to acknowledge', () => {
    const two = writerEntry(1, 'i-1', { lossless: { acks: 2 } });
    expect(judged(['12345'], { 'i-2': 1, 'i-3': 1, 'i-5': 1 }, two)).toBe('enough');
    expect(judged(['12345'], { 'i-2': 1, 'i-3': 1 }, two)).toEqual(['i-4', 'i-5']);
  });

  it('prove nothing of an async epoch, or of another epoch than theirs', () => {
    expect(judged(['123'], { 'i-2': 1, 'i-3': 1 }, writerEntry(1, 'i-1'))).not.toBe('enough');
    expect(judged(['123'], { 'i-2': 1, 'i-3': 1 }, { ...firstEpoch, epoch: 2 })).toEqual(['i-2', 'i-3']);
  });

  it('include a voter that was added during the epoch', () => {
    expect(judged(['123', '1234'], { 'i-2': 1, 'i-3': 1 })).toEqual(['i-4']);
  });

  it('speak for a voter that left only if one of them has caught up since', () => {
    expect(judged(['1234', '123'], { 'i-2': 1, 'i-3': 1 })).toEqual(['i-2', 'i-3']);
    expect(judged(['1234', '123'], { 'i-2': 1, 'i-3': 2 })).toBe('enough');
  });
});

describe('the last removal of a voter', () => {
  it('is the newest list that is shorter than the previous one', () => {
    expect(lastRemoval(listed('123', '12', '124', '14', '145'), firstEpoch)).toBe(4);
  });

  it('does not count if the epoch was claimed under that list or a later one', () => {
    expect(lastRemoval(listed('123', '12', '124'), { ...firstEpoch, voters: 2 })).toBe(0);
  });
});
