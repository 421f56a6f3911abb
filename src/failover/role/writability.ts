/**
 * Tracks since when each server has been seen writable or read-only (the reactivation and fencing rules in
 * docs/internals/protocol.md). A pass that cannot see a server resets its time, because its state meanwhile is unknown. In memory
 * only, and pure.
 */

import { activeEpoch } from '../../cluster/record/epochs.ts';
import type { ArbiterView } from '../../model/arbiter.ts';
import type { SeenServers, Writability } from '../../model/facts.ts';
import type { Reading } from '../../model/reading.ts';
import type { RoleRecord } from '../../model/roles.ts';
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

/**
 * The same for Orchestrator's view. A dead server resets its time. So does a new epoch, because Orchestrator sees an activation
 * only some seconds later.
 */
export const trackServers = (
  before: SeenServers | undefined,
  view: Reading<ArbiterView> | undefined,
  roles: Reading<RoleRecord>,
  mono: number,
): SeenServers | undefined => {
  const epoch = activeEpoch({ roles })?.epoch;
  if (view?.kind !== 'known' || epoch === undefined) return undefined;
  const reported = view.value.servers.flatMap(({ alive, address, readOnly }) =>
    alive ? [[address.host, serverReport.write({ readOnly })] as const] : [],
  );
  return { epoch, by: trackWritability(before?.epoch === epoch ? before.by : {}, reported, mono) };
};
