/** What a replica says of the commits that it acknowledged. */
import { describe, expect, it } from 'vitest';
import {
  type Notes,
  type Replica,
  testimonyOf,
  unionOf,
} from '../../../../src/protocol/durability/testimony.ts';
import { words } from '../../../support/builders/role.ts';

const noted = { epoch: 1, voters: 2, marks: ['commands 1', 'applier 7'], needs: 'a,b' };
const witness = { epoch: 1, voters: 2 };
const drain = { epoch: 1, resumes: true, gtids: 'a,b', witness };

const says = (replica: Partial<Replica>, notes: Notes, epoch = 1) =>
  testimonyOf(
    epoch,
    { follows: true, receives: true, marks: noted.marks, holds: 'a,b', ...replica },
    notes,
    words,
  );

describe('a replica', () => {
  it('is a witness once it holds what the primary had when the note was made', () => {
    expect(says({ holds: 'a' }, { witness: noted }).witness).toBeUndefined();
    expect(says({ holds: 'a,b,c' }, { witness: noted }).witness).toEqual(witness);
  });

  it('is not a witness without a note of this epoch, and still reports what it received', () => {
    expect(says({}, {})).toEqual({ received: { epoch: 1, gtids: 'a,b', final: false } });
    expect(says({}, { witness: noted }, 2).witness).toBeUndefined();
  });

  it('stays a witness while one mark of its relay log is the same, and no longer', () => {
    expect(says({ marks: ['commands 2', 'applier 7'] }, { witness: noted }).witness).toEqual(witness);
    expect(says({ marks: ['commands 2', 'applier 8'] }, { witness: noted }).witness).toBeUndefined();
  });

  it("says nothing if it never replicated from this epoch's primary", () => {
    expect(says({ follows: false }, {})).toEqual({});
    expect(says({ follows: false }, { drain }, 2)).toEqual({});
  });

  it('is not final when its receiver has stopped, until what it has is noted', () => {
    expect(says({ receives: false }, { drain: { epoch: 1, resumes: true } }).received?.final).toBe(false);
    expect(says({ receives: false }, { drain }).received).toEqual({ epoch: 1, gtids: 'a,b', final: true });
  });

  it('keeps to its note after its relay log was dropped', () => {
    expect(says({ follows: false, marks: ['commands 9'], holds: 'a' }, { witness: noted, drain })).toEqual({
      witness,
      received: { epoch: 1, gtids: 'a,b', final: true },
    });
  });

  it('is no longer final when it receives from the old primary again, or has done so', () => {
    expect(says({ holds: 'a' }, { drain }).received).toEqual({ epoch: 1, gtids: 'a,b', final: false });
    const again = says({ receives: false, holds: 'a,b,c' }, { drain });
    expect(again.received).toEqual({ epoch: 1, gtids: 'a,b,c', final: false });
  });
});

describe('the union of sets', () => {
  it('has each part once, and none that is empty', () => {
    expect(unionOf('a,b', undefined, '', 'b,c')).toBe('a,b,c');
  });
});
