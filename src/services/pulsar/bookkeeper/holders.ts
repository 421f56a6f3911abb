/** Which instance has each bookie's data, by the role record, and whether that data is gone with its host. Pure. */
import { decideOnce } from '../../../cluster/once.ts';
import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity } from '../../../model/membership.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import { encode } from '../../../protocol/record/entries.ts';
import { create } from '../../common/desired-steps.ts';
import { bookieReport } from '../reports.ts';
import { isRegistered, type Registry } from './registry.ts';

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
  { identity, peers }: BaseFacts,
  instance: string,
  own: string | undefined,
): string | undefined =>
  instance === lastKnown(identity)?.value.instance
    ? own
    : bookieReport.anyAge(peerStatus({ peers }, instance), service).bookie;

/**
 * Why a missing bookie's data will not come back; undefined if it may. A terminated machine never runs again. A member that
 * an operator removed from the list has no agent to start the bookie. A host with another registered bookie has other disks.
 */
export const lostBecause = (
  { service, config }: Omit<ProfileInput<unknown>, 'options'>,
  facts: BaseFacts,
  registry: Registry,
  own: string | undefined,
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
  return typeof present === 'string' && present !== id && isRegistered(present, registry)
    ? `${holder}, which had the data of ${id}, has other disks now: those of ${present}`
    : undefined;
};

/** A bookie's name in messages. It includes the host, which operators know better. */
export const nameOfBookie = (service: string, facts: Pick<Facts, 'roles'>, id: string): string => {
  const host = holderOf(service, facts, id);
  return host === undefined ? id : `${host} (${id})`;
};
