/** What a new host's launch hook waits for. An instance refresh takes the next host as soon as this one is in service. Pure. */
import type { HookCondition } from '../../../cluster/lifecycle/hook-wait.ts';
import { lastKnown } from '../../../model/reading.ts';
import { inQuorum } from './in-force.ts';
import { nameOfHolder, outdatedIn, type Seen } from './members.ts';
import type { Observed } from './observed.ts';
import { unitName } from './places.ts';

export const launchCondition = (
  service: string,
  facts: Seen,
  observed: Observed,
): HookCondition | undefined => {
  const ensemble = inQuorum(service, facts, observed);
  if (ensemble === undefined) return undefined;
  const tickets = lastKnown(facts.roles)?.value.tickets ?? [];
  // A server reports no list while it restarts, or answers late.
  const unreported = ensemble.members
    .filter(
      ({ holder, report }) =>
        report?.ensemble === undefined &&
        (report?.serving ||
          report?.late ||
          tickets.some(
            (t) => t.ended === undefined && t.unit === unitName && t.instance === holder.instance,
          )),
    )
    .map(({ holder }) => holder);
  const awaited = [...outdatedIn(ensemble), ...unreported];
  if (awaited.length === 0) return undefined;
  return {
    until: 'each ZooKeeper server runs with the present list of servers',
    for: awaited.map(nameOfHolder),
    because: 'until then the loss of another host could cost the quorum',
  };
};
