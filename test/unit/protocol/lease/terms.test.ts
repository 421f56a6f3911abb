/** The arithmetic of the lease rule over clocks, drifts, pauses and delays: an old writer is silent before the new one opens. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { LeaseTerms } from '../../../../src/model/lease.ts';
import { defaultTerms, longestTerms } from '../../../../src/model/lease.ts';
import { fenceEnd, lastAcknowledgement, leaseEnd, termsOf } from '../../../../src/protocol/lease/terms.ts';
import { checkTerms } from '../../../support/failover/terms.ts';

const ms = (max: number): fc.Arbitrary<number> => fc.double({ min: 0, max, noNaN: true });

const terms: fc.Arbitrary<LeaseTerms> = fc
  .record({
    pollMs: fc.integer({ min: 1, max: 3_000 }),
    deadlineMs: fc.integer({ min: 1, max: 3_000 }),
    pauseMs: fc.integer({ min: 0, max: 1_000 }),
    leaseMs: fc.integer({ min: 100, max: 20_000 }),
    noticeMs: fc.integer({ min: 0, max: 5_000 }),
    closeMs: fc.integer({ min: 0, max: 5_000 }),
    staleMs: fc.integer({ min: 0, max: 5_000 }),
    marginMs: fc.integer({ min: 0, max: 2_000 }),
    drift: ms(0.01),
  })
  .filter((t) => checkTerms(t) === undefined);

/** Shares of each bound that a history uses up, and how far the two clocks run apart. */
const histories = fc.record({
  terms: fc.oneof(fc.constantFrom(defaultTerms, termsOf({ terms: longestTerms })), terms),
  /** When the last proof was asked for, true ms before the last instant at which one could still succeed. */
  askedBefore: fc.oneof(fc.constant(0), ms(10_000)),
  fromStore: fc.boolean(),
  noticed: fc.oneof(fc.constant(1), ms(1)),
  closing: fc.oneof(fc.constant(1), ms(1)),
  /** −1: the old writer's clock is slowest and the new one's fastest. */
  skew: fc.oneof(fc.constant(-1), fc.double({ min: -1, max: 1, noNaN: true })),
  /** Until the claimant learns of the majority, true ms. */
  learned: fc.oneof(fc.constant(0), ms(5_000)),
  offsets: fc.tuple(fc.integer({ min: 0, max: 1e9 }), fc.integer({ min: 0, max: 1e9 })),
});

interface Clock {
  readonly offset: number;
  readonly rate: number;
}
const local = ({ offset, rate }: Clock, trueMs: number): number => offset + trueMs * rate;
const trueOf = ({ offset, rate }: Clock, localMs: number): number => (localMs - offset) / rate;

describe('the fence wait', () => {
  it('ends after the last acknowledgement of every older primary', async () => {
    await fc.assert(
      fc.property(histories, (h) => {
        const apart = (h.skew * h.terms.drift) / 2;
        const old: Clock = { offset: h.offsets[0], rate: 1 + apart };
        const fresh: Clock = { offset: h.offsets[1], rate: 1 - apart };
        const majority = 20_000;
        const t0 = local(old, majority + (h.fromStore ? h.terms.staleMs : 0) - h.askedBefore);
        const closesAt = leaseEnd(t0, h.terms) + h.terms.noticeMs * h.noticed;
        const silent = trueOf(old, closesAt + h.terms.closeMs * h.closing);
        const claimed = local(fresh, majority + h.learned);
        // 1 µs: the rounding of the test's own clocks.
        expect(silent).toBeLessThanOrEqual(trueOf(fresh, fenceEnd(claimed, h.terms)) + 0.001);
      }),
      { numRuns: 2_000 },
    );
  });

  it('is 5 s with the default terms, and 12 s with the longest', () => {
    expect(fenceEnd(0, defaultTerms)).toBe(5_003);
    expect(fenceEnd(0, termsOf({ terms: longestTerms }))).toBe(12_007);
    expect(lastAcknowledgement(100, { ...defaultTerms, drift: 0 })).toBe(4_600);
  });
});

describe('the lease', () => {
  const shares = fc.record({ terms, first: ms(1), second: ms(1), pause: ms(1) });
  const spent = (h: { terms: LeaseTerms; first: number; second: number; pause: number }) => ({
    answered: h.terms.deadlineMs * h.first,
    renewing: h.terms.deadlineMs * h.second + h.terms.pauseMs * h.pause,
  });

  it('outlives answers at their deadline and a pause, where each renewal waits for the previous one', async () => {
    await fc.assert(
      fc.property(shares, (h) => {
        const { answered, renewing } = spent(h);
        expect(answered + h.terms.pollMs + renewing).toBeLessThanOrEqual(leaseEnd(0, h.terms));
      }),
    );
  });

  it('outlives one lost renewal and a pause, where a renewal is asked for at each poll', async () => {
    await fc.assert(
      fc.property(shares, (h) => {
        const { pollMs, deadlineMs } = h.terms;
        const asked = Math.max(2 * pollMs, pollMs + deadlineMs);
        expect(asked + spent(h).renewing).toBeLessThanOrEqual(leaseEnd(0, h.terms));
      }),
    );
  });
});

describe('the terms', () => {
  it.each([
    [{ leaseMs: 2_899 }, 'leaseMs is 2899: below 2900'],

    [{ marginMs: 1 }, 'marginMs is 1: below 2'],
    [{ drift: 0.02 }, 'drift is 0.02'],
    [{ closeMs: Number.NaN }, 'closeMs is NaN'],
    [{ staleMs: -1 }, 'staleMs is -1'],
  ])('%o are refused', (change, because) => {
    expect(checkTerms({ ...defaultTerms, ...change })).toContain(because);
  });

  it('hold as they are by default', () => {
    expect(checkTerms(defaultTerms)).toBeUndefined();
    expect(checkTerms(termsOf({ terms: longestTerms }))).toBeUndefined();
  });
});
