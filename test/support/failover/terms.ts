/** Which terms of lease and fence wait hold at all (the lease rule in docs/internals/protocol.md). */
import type { LeaseTerms } from '../../../src/model/lease.ts';

const durations = (terms: LeaseTerms): readonly (readonly [name: string, ms: number])[] => {
  const { drift: _, named: __, gated: ___, ...rest } = terms;
  return Object.entries(rest);
};

/** Why these terms would not be safe, or would fence a healthy primary; undefined when they hold. */
export const checkTerms = (terms: LeaseTerms): string | undefined => {
  const wrong = durations(terms).find(([, ms]) => !Number.isFinite(ms) || ms < 0);
  if (wrong !== undefined) return `${wrong[0]} is ${wrong[1]}: a duration is 0 ms or longer`;
  const { pollMs, deadlineMs, pauseMs, leaseMs, noticeMs, closeMs, staleMs, marginMs, drift } = terms;
  if (!(drift >= 0 && drift <= 0.01)) return `drift is ${drift}: a share between 0 and 0.01`;
  const least = 2 * (pollMs + deadlineMs) + pauseMs;
  if (leaseMs < least)
    return `leaseMs is ${leaseMs}: below ${least} = 2 (pollMs + deadlineMs) + pauseMs one lost renewal fences a healthy primary`;
  // What the formula leaves to the margin: the drift while fencing and over C, and what is of second order.
  const skew = Math.ceil((closeMs + staleMs) * drift + (leaseMs + noticeMs) * drift ** 2);
  return marginMs < skew ? `marginMs is ${marginMs}: below ${skew} the drift is not covered` : undefined;
};
