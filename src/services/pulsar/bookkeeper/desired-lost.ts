/**
 * Decommissions a bookie whose host is gone for good, or now has other disks. Autorecovery copies its ledgers, but its
 * cookie would stay in ZooKeeper, and it would count as missing for ever. So the role record notes which instance has each
 * bookie's data. Once the group is complete without that bookie, another host makes the remaining copies and removes the
 * cookie. Pure.
 */
import { countedMembers } from '../../../cluster/members/digest.ts';
import { decideOnce } from '../../../cluster/once.ts';
import { encode } from '../../../cluster/record/entries.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity } from '../../../model/membership.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import { hasService } from '../../../model/report.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { create, waitFor } from '../../common/desired-steps.ts';
import { bookieReport } from '../reports.ts';
import { copyingWants } from './desired-copying.ts';
import { bookieOn, type Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { lostUnit } from './places.ts';
import { isRegistered, type Registry, registryOf } from './registry.ts';

type Input = ProfileInput<BookkeeperOptions>;

/** Cannot clash with a service, because no service name contains a slash. */
const claimOf = (service: string, id: string): string => `${service}/${id}`;

/**
 * Records that this instance has the bookie's data: before its first start, and when the data has moved to another instance.
 * Does not wait for an unreachable role store.
 */
export const holderWants = (
  service: string,
  { at, roles, members }: Facts,
  self: Identity,
  id: string,
): readonly Want[] => {
  const decision = decideOnce({ service: claimOf(service, id), at, self, roles, members });
  if (decision.kind !== 'claim') return [];
  return create(service, encode.once(decision.entry), `it has the data of ${id}: ${decision.because}`);
};

/** The instance that has a bookie's data, according to the role record. */
export const holderOf = (service: string, { roles }: Pick<Facts, 'roles'>, id: string): string | undefined =>
  lastKnown(roles)?.value.once?.findLast((entry) => entry.service === claimOf(service, id))?.instance;

/** Whether an instance has, or had, a bookie's data, according to the role record. */
export const isHolding = (service: string, roles: Facts['roles'], instance: string): boolean =>
  lastKnown(roles)?.value.once?.some(
    (entry) => entry.instance === instance && entry.service.startsWith(claimOf(service, '')),
  ) === true;

/** The bookie on an instance, as its agent reports it; `own` for this host. */
const bookieAt = (
  service: string,
  { identity, peers }: Facts,
  instance: string,
  own: string,
): string | undefined =>
  instance === lastKnown(identity)?.value.instance
    ? own
    : bookieReport.anyAge(peerStatus({ peers }, instance), service).bookie;

/**
 * Why a missing bookie's data will not come back; undefined if it may. A terminated machine never runs again. A member that
 * an operator removed from the list has no agent to start the bookie. A host with another registered bookie has other disks.
 */
const lostBecause = (
  { service, config }: Input,
  facts: Facts,
  registry: Registry,
  own: string,
  id: string,
): string | undefined => {
  const { members } = facts;
  const holder = holderOf(service, facts, id);
  if (holder === undefined || members.kind === 'unknown') return undefined;
  const member = members.value.members.find((m) => m.id === holder);
  if (member?.lifecycle === 'gone') {
    const isOver = member.machine === 'terminated' || config.cluster.provider === 'static';
    return isOver ? `the host of ${id} is gone for good` : undefined;
  }
  const present = bookieAt(service, facts, holder, own);
  return typeof present === 'string' && isRegistered(present, registry)
    ? `${holder}, which had the data of ${id}, has other disks now: those of ${present}`
    : undefined;
};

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
const nextToDecommission = (
  input: Input,
  facts: Facts,
  registry: Registry,
  own: string,
): Lost | undefined => {
  const { known, recovers, underReplicated } = registry;
  const others = bookiesOfOthers(input.service, facts);
  if (!recovers || underReplicated || others === undefined) return undefined;
  const present = [own, ...others].toSorted();
  if (present[0] !== own || !present.every((id) => isRegistered(id, registry))) return undefined;
  const away = known.filter((id) => !isRegistered(id, registry));
  return away
    .map((id) => ({ id, because: lostBecause(input, facts, registry, own, id) }))
    .find((lost): lost is Lost => lost.because !== undefined);
};

/** An optional stage, present only while there is a lost bookie to decommission. */
export const lostStages = (
  input: Input,
  facts: Facts,
  { volumes, zookeeper, recoveringEnded }: Observed,
): readonly DesiredStage[] => {
  const { service } = input;
  const own = bookieOn(lastKnown(volumes)?.value ?? []);
  if (zookeeper.nodes === undefined || own === undefined) return [];
  const lost = nextToDecommission(input, facts, registryOf(zookeeper.nodes, own), own);
  if (lost === undefined) return [];
  const { id, because } = lost;
  const last = recoveringEnded === undefined ? '' : `; the last attempt failed: ${recoveringEnded}`;
  const until = `nothing needs ${id} any more, and it is out of service`;
  return [
    sideStage({ service, name: `${service}/lost`, timeoutMs: 300_000, because }, [
      ...copyingWants(input, lostUnit, id, true, because),
      waitFor('barrier', until, [lostUnit.unitName], `${because}${last}`),
    ]),
  ];
};
