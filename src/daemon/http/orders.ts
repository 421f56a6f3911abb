/** Parses the parameters of a request from its query or body. Only these fields may get into the state. */
import type { PromotionWish } from '../../model/promotion.ts';
import type { PauseRecord } from '../../model/state.ts';

export const wishOf = (query: URLSearchParams): PromotionWish => {
  const target = query.get('to');
  const givesUp = query.get('give-up') === 'yes' ? 'all' : [];
  return target === null ? { givesUp } : { givesUp, target };
};

/** Undefined if the body is not a valid pause record. */
export const pauseOf = (body: string): PauseRecord | undefined => {
  try {
    const { reason, by, since, until } = JSON.parse(body) as Partial<PauseRecord>;
    if (typeof reason !== 'string' || typeof by !== 'string' || typeof since !== 'number') return undefined;
    if (until === undefined) return { reason, by, since };
    return typeof until === 'number' ? { reason, by, since, until } : undefined;
  } catch {
    return undefined;
  }
};

/**
 * In seconds; undefined if the text is no duration. A load balancer with a typo must not send readers to a stale replica.
 */
export const lagLimit = (text: string): number | undefined => {
  const match = /^(\d+)(ms|s|m)?$/.exec(text);
  if (match === null) return undefined;
  return Number(match[1]) * ({ ms: 0.001, s: 1, m: 60 }[match[2] ?? 's'] ?? 1);
};
