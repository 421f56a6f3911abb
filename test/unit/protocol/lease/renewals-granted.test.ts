/** What an agent remembers of the leases that it helped to prolong: the bound may be late, never early. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { epochAsked, RenewalsGranted } from '../../../../src/protocol/lease/renewals-granted.ts';

describe('the last renewal for an older epoch', () => {
  it('is this agent’s start until a primary asks: the previous agent may have answered until then', () => {
    expect(new RenewalsGranted(1_000).lastBelow(4)).toBe(1_000);
  });

  it('is not moved by the one who asks for its own new epoch', () => {
    const proofs = new RenewalsGranted(1_000);
    proofs.gave(3, 2_000);
    proofs.gave(4, 3_000);
    proofs.gave(4, 9_000);
    expect([proofs.lastBelow(4), proofs.lastBelow(5)]).toEqual([2_000, 9_000]);
  });

  it('is never earlier than an answer that was given, in whatever order epochs are asked for', async () => {
    const asked = fc.array(fc.integer({ min: 1, max: 5 }), { maxLength: 12 });
    await fc.assert(
      fc.property(asked, fc.integer({ min: 1, max: 6 }), (epochs, below) => {
        const proofs = new RenewalsGranted(0);
        for (const [i, epoch] of epochs.entries()) proofs.gave(epoch, i + 1);
        const last = epochs.findLastIndex((epoch) => epoch < below) + 1;
        expect(proofs.lastBelow(below)).toBeGreaterThanOrEqual(last);
      }),
    );
  });
});

it('is asked for by a number alone', () => {
  expect(['4', '0', '-1', '4.5', '1e9', '', 'x', '9'.repeat(16), null].map(epochAsked)).toEqual([
    4,
    ...Array.from({ length: 8 }, () => undefined),
  ]);
});
