/** Looks up the voters in the role store. Once a list exists there, no host creates another first list. */

import type { Exit } from '../../../model/errors.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity } from '../../../model/membership.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import { type RoleRecord, roleKeys, type VotersEntry } from '../../../model/roles.ts';
import type { Wait } from '../../../model/wait.ts';
import { nameOfVoter } from '../digest.ts';
import { whyUnreadable } from '../unreadable.ts';

export type VotersDecision =
  | { readonly kind: 'agreed'; readonly entry: VotersEntry }
  | { readonly kind: 'claim'; readonly key: string; readonly value: string; readonly because: string }
  | (Wait & {
      /** The cluster's current list. This host is not on it, and may replicate from the primary meanwhile. */
      readonly joins?: VotersEntry;
    })
  | { readonly kind: 'refuse'; readonly because: string; readonly remedy: string; readonly exit: Exit };

/** The list with the highest number. */
export const newestVoters = (record: RoleRecord): VotersEntry | undefined =>
  record.voters.reduce<VotersEntry | undefined>(
    (best, entry) => (best === undefined || entry.number > best.number ? entry : best),
    undefined,
  );

/** As of the last reading of the record, however old. Empty without one. */
export const knownVoters = ({ roles }: Pick<Facts, 'roles'>): VotersEntry['members'] => {
  const record = lastKnown(roles)?.value;
  return (record && newestVoters(record))?.members ?? [];
};

export const voterIds = (facts: Pick<Facts, 'roles'>): readonly string[] =>
  knownVoters(facts).map(({ instance }) => instance);

type Lists = Pick<Facts, 'members' | 'roles'>;

/**
 * An instance's address, from the cloud or else from the newest list of voters. Older lists are not used: a replacement may
 * have that address by now, and be mistaken for the instance.
 */
export const addressOf = ({ members, roles }: Lists, instance: string): string | undefined => {
  const record = lastKnown(roles)?.value;
  return (
    lastKnown(members)?.value.members.find(({ id }) => id === instance)?.address ??
    (record && newestVoters(record)?.members.find((v) => v.instance === instance)?.address)
  );
};

/** For reports about the past: also finds the address of an instance that was replaced long ago. */
export const formerAddressOf = (lists: Lists, instance: string): string | undefined =>
  addressOf(lists, instance) ??
  lastKnown(lists.roles)
    ?.value.voters.flatMap((list) => list.members)
    .find((v) => v.instance === instance)?.address;

/** The key of a list of voters that a newer version wrote, and that this agent cannot read. */
export const foreignVoters = (record: RoleRecord): string | undefined =>
  record.foreign.find((key) => key.startsWith('voters/'));

const place = (entry: VotersEntry, self: Identity): VotersDecision => {
  const key = roleKeys.voters(entry.number);
  const own = entry.members.find((v) => v.instance === self.instance);
  if (own?.address === self.address) return { kind: 'agreed', entry };
  if (own !== undefined) {
    return {
      kind: 'refuse',
      because: `${key} lists ${nameOfVoter(own)}, but this host has the address ${self.address}`,
      remedy: `give this host the address ${own.address} back, or replace it by a new instance`,
      exit: 'refused',
    };
  }
  const replacement = entry.members.find((v) => v.address === self.address);
  const because =
    replacement === undefined
      ? `the cluster already has ${key}: ${entry.members.map(nameOfVoter).join(', ')}`
      : `${key} still lists ${replacement.instance} at this host's address: that instance must be proved gone and removed before this host is added`;
  return {
    kind: 'wait',
    until: `${self.instance} (${self.address}) is admitted to the voters`,
    for: entry.members.filter((v) => v.address !== self.address).map(nameOfVoter),
    because: `this host is not a voter yet; ${because}`,
    joins: entry,
  };
};

/**
 * The decision that follows from the store alone; undefined if the store was read and has no list. Entries never change, so
 * a list read earlier still holds during an outage. An earlier reading without a list proves nothing.
 */
export const lookUpVoters = (roles: Reading<RoleRecord>, self: Identity): VotersDecision | undefined => {
  const record = lastKnown(roles)?.value;
  const foreign = record === undefined ? undefined : foreignVoters(record);
  if (record !== undefined && foreign !== undefined) {
    return {
      kind: 'refuse',
      ...whyUnreadable(record, [foreign]),
      exit: 'refused',
    };
  }
  const entry = record === undefined ? undefined : newestVoters(record);
  if (entry !== undefined) return place(entry, self);
  if (roles.kind === 'known') return undefined;
  return { kind: 'wait', until: 'the role store is read', for: ['the role store'], because: roles.because };
};
