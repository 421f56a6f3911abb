/**
 * Tracks since when each server has been seen writable or read-only (the reactivation and fencing rules in
 * docs/internals/protocol.md). A pass that cannot see a server resets its time, because its state meanwhile is unknown. In memory
 * only, and pure.
 */

import type { Writability } from '../../model/facts.ts';
import { serverReport } from './server-report.ts';

export interface WritabilityBy {
  readonly [service: string]: Writability;
}

/** `published`: each service's own report; one with a role reports `readOnly`. `mono`: taken before the observation. */
export const trackWritability = (
  before: WritabilityBy,
  published: readonly (readonly [service: string, report: object])[],
  mono: number,
): WritabilityBy =>
  Object.fromEntries(
    published.flatMap(([service, reported]) => {
      const { readOnly } = serverReport.decode(reported);
      if (readOnly === undefined) return [];
      const last = before[service];
      const writability = last?.open === !readOnly ? last : { open: !readOnly, since: mono };
      return [[service, writability] as const];
    }),
  );
