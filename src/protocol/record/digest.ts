/** Which members may go on a new list of voters, and the fingerprint by which agents compare their member lists. */
import { sha256 } from '../../lib/sha256.ts';
import type { Lifecycle, Member, MemberList } from '../../model/membership.ts';
import type { Voter } from '../../model/roles.ts';

/**
 * A standby instance still runs its database, so it counts. One that is leaving, gone or in a warm pool does not. One in a
 * state that this version does not know is neither counted nor treated as gone.
 */
const counting: ReadonlySet<Lifecycle> = new Set(['joining', 'active', 'standby']);

/** By code unit, not by locale: every host must sort alike. */
export const byId = (a: Member, b: Member): number => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0);

/** The members that may go on a new list, sorted by id. */
export const countedMembers = (list: MemberList): readonly Member[] =>
  list.members.filter((member) => counting.has(member.lifecycle)).toSorted(byId);

/**
 * Fingerprint of (id, address) of the counted members: 16 hex digits, the same on every host whatever the order
 * of the answer. A member that has no address yet changes it once it gets one.
 */
export const digest = (list: MemberList): string => {
  const pairs = countedMembers(list).map((member) => [member.id, member.address ?? '']);
  return sha256(JSON.stringify(pairs)).slice(0, 16);
};

/** For people: "i-1 (10.0.0.1)". */
export const nameOf = (member: { readonly id: string; readonly address?: string }): string =>
  member.address === undefined ? member.id : `${member.id} (${member.address})`;

export const nameOfVoter = (voter: Voter): string => `${voter.instance} (${voter.address})`;

/** More than half: 2 of 3, 3 of 4. */
export const quorumOf = (count: number): number => Math.floor(count / 2) + 1;
