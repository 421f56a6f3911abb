/**
 * Decommissions a bookie whose host is gone for good, or now has other disks. Autorecovery copies its ledgers, but its
 * cookie would stay in ZooKeeper, and it would count as missing for ever. So the role record notes which instance has each
 * bookie's data. Once the group is complete without that bookie, another host makes the remaining copies and removes the
 * cookie. Pure.
 */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import { hasService } from '../../../model/report.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { countedMembers } from '../../../protocol/record/digest.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { waitFor } from '../../common/desired-steps.ts';
import { bookieReport } from '../reports.ts';
import { type LedgerView, ledgerViewOf } from './copies/view.ts';
import { canCopyFrom, copyingWants, isEmptied } from './desired-copying.ts';
import { lostBecause } from './holders.ts';
import { bookieOn, type Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { lostUnit } from './places.ts';
import { isRegistered } from './registry.ts';

type Input = ProfileInput<BookkeeperOptions>;

/** The bookies of the group's other members. Undefined if a member does not answer, has no bookie yet, or is missing. */
const bookiesOfOthers = (
  service: string,
  { identity, members, peers }: Facts,
): readonly string[] | undefined => {
  const self = lastKnown(identity)?.value.instance;
  const counted = members.kind === 'known' ? countedMembers(members.value) : [];
  if (members.kind === 'unknown' || counted.length < members.value.desired) return undefined;
  const others = counted.filter(({ id }) => id !== self);
  const statuses = others.map(({ id }) => peerStatus({ peers }, id));
  if (statuses.includes(undefined)) return undefined;
  const running = statuses.filter((status) => hasService(status, service));
  const named = running.flatMap((status) => bookieReport.anyAge(status, service).bookie ?? []);
  return named.length === running.length ? named : undefined;
};

interface Lost {
  readonly id: string;
  readonly because: string;
}

/**
 * The lost bookie that this host should decommission. Waits until every member has a registered bookie, because a
 * replacement may still come up with the lost host's disks. Only the host whose bookie id sorts first does it.
 */
const nextToDecommission = (input: Input, facts: Facts, view: LedgerView, own: string): Lost | undefined => {
  const { registry } = view;
  const { known, recovers, underReplicated } = registry;
  const others = bookiesOfOthers(input.service, facts);
  if (!recovers || others === undefined) return undefined;
  const present = [own, ...others].toSorted();
  if (present[0] !== own || !present.every((id) => isRegistered(id, registry))) return undefined;
  // Once autorecovery is at work, it makes the copies. Its list never empties while a ledger is lost.
  const isDue = (id: string): boolean => (underReplicated ? isEmptied(view, id) : canCopyFrom(view, id));
  const away = known.filter((id) => !isRegistered(id, registry) && isDue(id));
  return away
    .map((id) => ({ id, because: lostBecause(input, facts, registry, own, id) }))
    .find((lost): lost is Lost => lost.because !== undefined);
};

/** An optional stage, present only while there is a lost bookie to decommission. */
export const lostStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { volumes, recoveringEnded } = observed;
  const view = ledgerViewOf(input, facts, observed);
  const { service } = input;
  const own = bookieOn(volumes);
  if (view === undefined || own === undefined) return [];
  const lost = nextToDecommission(input, facts, view, own);
  if (lost === undefined) return [];
  const { id, because } = lost;
  const last = recoveringEnded === undefined ? '' : `; the last attempt failed: ${recoveringEnded}`;
  const until = `nothing needs ${id} any more, and it is out of service`;
  return [
    sideStage({ service, name: `${service}/lost`, timeoutMs: 300_000, because }, [
      ...copyingWants(input, lostUnit, id, view, because),
      waitFor('barrier', until, [lostUnit.unitName], `${because}${last}`),
    ]),
  ];
};
