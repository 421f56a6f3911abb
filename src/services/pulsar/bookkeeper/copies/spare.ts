/** Decides whether the ledgers can do without one bookie, for a restart or for good. Pure. */

import type { HookCondition } from '../../../../cluster/lifecycle/hook-wait.ts';
import { describeWork } from '../../../../cluster/reports/ledgers.ts';
import type { BaseFacts } from '../../../../engine/profile/profile.ts';
import { counted } from '../../../../lib/style.ts';
import { bookieOn, type Observed } from '../observed.ts';
import { firstTopics } from './census.ts';
import { workOf } from './pace.ts';
import { conditionOf, hasLastCopyOn } from './standing.ts';
import { copiesOf, groupsOn, isConclusive, type LedgerView, ledgerViewOf, type Subject } from './view.ts';

/** Whether missing copies can be made only once this read-only bookie takes writes, which its new settings may bring about. */
const isOnlyTarget = ({ registry, groups = [], standingOf }: LedgerView, id: string): boolean =>
  registry.readOnly.includes(id) &&
  groups.some(
    (group) =>
      conditionOf(group, standingOf) === 'short' &&
      !group.named.includes(id) &&
      registry.writable.every((other) => group.named.includes(other)),
  );

/** Why the bookie may not restart. `othersLack`: another bookie is not registered, or in doubt. */
export const restartObstacle = (view: LedgerView, id: string, othersLack: boolean): string | undefined => {
  const { registry, groups = [], standingOf } = view;
  if (standingOf(id) !== 'up' || isOnlyTarget(view, id)) return undefined;
  const { ledgers } = workOf(groups.filter((group) => hasLastCopyOn(group, standingOf, id)));
  if (ledgers > 0) return `${counted(ledgers, 'ledger has its', 'ledgers have their')} last copy here`;
  if (othersLack && !isConclusive(view)) return 'a ledger may have its last copy here';
  // The auditor also finds entries that a running bookie lacks, which no metadata shows.
  if (registry.underReplicated && groups.every((group) => conditionOf(group, standingOf) === 'whole'))
    return 'ledgers are under-replicated, and are being copied';
  const needed = Math.max(0, ...groups.map(({ ensemble }) => ensemble));
  const isNeeded = othersLack && registry.writable.includes(id) && registry.writable.length === needed;
  return isNeeded ? 'too few bookies would take writes' : undefined;
};

/** Why the bookie's ledgers cannot move to the others yet. Until then it takes writes, which topics need. */
export const drainObstacle = (view: LedgerView, id: string): string | undefined => {
  const { registry, standingOf, doubted } = view;
  const inDoubt = doubted.filter((other) => other !== id);
  if (inDoubt.length > 0) return `the copies on ${inDoubt.join(', ')} are in doubt`;
  const others = registry.writable.filter((other) => other !== id && standingOf(other) === 'up').length;
  const groups = groupsOn(view, id);
  const wide = groups.filter(({ ensemble }) => ensemble > others);
  // One that takes no writes anyway first gives away what it can.
  if (wide.length === 0 || (registry.readOnly.includes(id) && wide.length < groups.length)) return undefined;
  const needed = Math.max(...wide.map(({ ensemble }) => ensemble));
  const [topic] = firstTopics(wide.flatMap(({ topics }) => topics));
  return `its ledgers need ${needed} bookies, and ${counted(others, 'other takes', 'others take')} writes: add a host${topic === undefined ? '' : ` (one is of ${topic})`}`;
};

/** An instance refresh takes the next host as soon as the launch hook lets this one in. Waiting mends no lost ledger. */
export const launchCondition = (
  subject: Subject,
  facts: BaseFacts,
  observed: Observed,
): HookCondition | undefined => {
  const view = ledgerViewOf(subject, facts, observed);
  const copies = view && copiesOf(subject.service, facts, view);
  if (copies?.short === 0 || view?.registry.recovers === false) return undefined;
  return {
    until: 'every ledger has its copies',
    for: ['the bookies'],
    because:
      copies === undefined ? 'they are not counted yet' : describeWork({ ...copies, ledgers: copies.short }),
    left: copies?.short,
  };
};

/** The number of ledgers that still have a copy on this host's bookie. */
export const leftToDrain = (subject: Subject, facts: BaseFacts, observed: Observed): number | undefined => {
  const view = ledgerViewOf(subject, facts, observed);
  const id = bookieOn(observed.volumes);
  return view?.groups === undefined || id === undefined ? undefined : workOf(groupsOn(view, id)).ledgers;
};
