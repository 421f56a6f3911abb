/**
 * The bootstrap barrier: decides a cluster's first list of voters, once per incarnation.
 * Invariants: the list is never shorter than expected. Only a list that a majority sees is claimed. A host that is not on
 * the newest list waits to be admitted, because a joiner with a full list of its own would form a second cluster.
 */

import type { AgentConfig } from '../../../model/config.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity, Member, MemberList } from '../../../model/membership.ts';
import type { PeerAnswer } from '../../../model/peer.ts';
import { roleKeys, type VotersEntry } from '../../../model/roles.ts';
import { wait } from '../../../model/wait.ts';
import { countedMembers, digest, nameOf, quorumOf } from '../digest.ts';
import { expectedMembers } from '../expected.ts';
import { spreadOverZones } from '../readers.ts';
import type { VotersDecision } from './listed.ts';
import { lookUpVoters } from './listed.ts';

/** The only facts that the decision depends on. */
export type VotersFacts = Pick<Facts, 'at' | 'identity' | 'members' | 'stability' | 'peers' | 'roles'>;

/** Chooses `count` voters in a group that has more members. */
export type PickVoters = (
  members: readonly Member[],
  count: number,
) => { readonly kind: 'picked'; readonly members: readonly Member[] } | VotersDecision;

/** The delay between the hosts' attempts to claim, so that they normally do not race for the entry; ms. */
const claimStaggerMs = 5_000;

const ipv4 = /^(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)(?:\.(?!$)|$)){4}$/;

/** Finds an address that raft cannot use, or that two members share. */
const addressProblem = (members: readonly Member[]): VotersDecision | undefined => {
  const wrong = members.find((m) => m.address !== undefined && !ipv4.test(m.address));
  if (wrong !== undefined) {
    return {
      kind: 'refuse',
      because: `the address of ${nameOf(wrong)} is not an IPv4 address`,
      remedy: 'give each member its private IPv4 address: raft resolves names only once and knows no IPv6',
      exit: 'config',
    };
  }
  const twice = members.find(
    (m, i) => m.address !== undefined && members.findIndex((o) => o.address === m.address) < i,
  );
  if (twice === undefined) return undefined;
  const same = members.filter((m) => m.address === twice.address).map(nameOf);
  return wait(
    'each member has an address of its own',
    same,
    `${twice.address} is listed for ${same.length} members`,
  );
};

/** Refuses instead of waiting, because the extra members will not leave by themselves. */
const tooLarge = (because: string): VotersDecision => ({
  kind: 'refuse',
  because,
  remedy:
    'set cluster.expected to the size of the group, or make the group smaller: hosts that are not to vote need a group of their own, or cluster.read_replicas: true if they run a database',
  exit: 'refused',
});

/** Undefined if there are exactly as many members as expected, all with addresses, and this host is one of them. */
const incomplete = (
  list: MemberList,
  members: readonly Member[],
  self: Identity,
  expected: number,
): VotersDecision | undefined => {
  const until = `${expected} members have addresses`;
  if (members.length > expected) {
    const found = `${members.length} members are there and ${expected} are expected`;
    if (list.desired > expected) return tooLarge(`${found}, while the group wants ${list.desired}`);
    const because = `${found}: a list made now would be wrong soon`;
    return wait(`exactly ${until}`, members.map(nameOf), because);
  }
  const nameless = members
    .filter((m) => m.address === undefined)
    .map((m) => `${m.id}: no address yet (${m.because})`);
  const missing = expected - members.length;
  if (missing > 0) {
    const more = `${missing} more ${missing === 1 ? 'member' : 'members'} of group ${list.group}`;
    const seen = members.length === 0 ? 'none' : members.map(nameOf).join(', ');
    const because = `${expected} members are expected and ${members.length} are there: ${seen}`;
    return wait(until, [more, ...nameless], because);
  }
  if (nameless.length > 0)
    return wait(until, nameless, `${nameless.length} of ${expected} members have no address`);
  if (members.some((m) => m.id === self.instance && m.address === self.address)) return undefined;
  const own = list.members.find((m) => m.id === self.instance);
  const found =
    own === undefined ? 'not in it' : `there as ${own.address ?? 'without address'}, ${own.because}`;
  const because = `this host, ${self.instance} (${self.address}), is ${found}`;
  return wait('the group lists this host', [`group ${list.group}`], because);
};

/** Why a member's agent does not count as agreeing; undefined when it does. */
const disagreement = (
  member: Member,
  answer: PeerAnswer | undefined,
  list: MemberList,
  cluster: string,
): string | undefined => {
  const status = answer?.status;
  if (status === undefined)
    return `${nameOf(member)}: its agent has not answered (${answer?.because ?? 'not asked yet'})`;
  if (status.instance !== member.id) return `${nameOf(member)}: answered as ${status.instance}`;
  if (status.cluster !== cluster || status.incarnation !== list.incarnation) {
    return `${nameOf(member)}: belongs to ${status.cluster}/${status.incarnation}, not ${cluster}/${list.incarnation}`;
  }
  if (status.digest === '') return `${nameOf(member)}: has no member list yet`;
  const own = digest(list);
  return status.digest === own
    ? undefined
    : `${nameOf(member)}: sees another list (digest ${status.digest}, here ${own})`;
};

/** The list is complete: is it stable, and does a majority see the same? */
const agree = (
  facts: VotersFacts,
  config: AgentConfig,
  list: MemberList,
  members: readonly Member[],
  self: Identity,
): VotersDecision => {
  const { settleMs, name } = config.cluster;
  const stableForMs = facts.stability.digest === digest(list) ? facts.stability.stableForMs : 0;
  const settled = `the member list has not changed for ${settleMs / 1000} s`;
  if (stableForMs < settleMs) {
    return wait(settled, members.map(nameOf), `it changed ${Math.floor(stableForMs / 1000)} s ago`);
  }
  const others = members.filter((m) => m.id !== self.instance);
  const reasons = new Map(
    others.map((m) => [
      m.id,
      disagreement(
        m,
        facts.peers.find((p) => p.instance === m.id),
        list,
        name,
      ),
    ]),
  );
  const against = [...reasons.values()].filter((reason) => reason !== undefined);
  const agreeing = members.length - against.length;
  // A host that does not answer may have the only data, and must not be left off the list.
  const needed = config.cluster.readReplicas ? members.length : quorumOf(members.length);
  if (agreeing < needed) {
    const because = `${agreeing} of ${members.length} agents, this one included, report digest ${digest(list)}`;
    return wait(`${needed} agents report the same member list`, against, because);
  }
  const first = others.filter((m) => m.id < self.instance && reasons.get(m.id) === undefined);
  const turn = first[0];
  if (turn !== undefined && stableForMs < settleMs + first.length * claimStaggerMs) {
    return wait(`${roleKeys.voters(1)} is claimed`, [`${nameOf(turn)}: it is first in line`], 'all is ready');
  }
  return claim(
    facts,
    members,
    `${agreeing} of ${members.length} agents report digest ${digest(list)}, stable for ${Math.floor(stableForMs / 1000)} s`,
  );
};

const claim = (facts: VotersFacts, members: readonly Member[], because: string): VotersDecision => {
  const entry: VotersEntry = {
    v: 1,
    number: 1,
    members: members.map((m) => ({ instance: m.id, address: m.address ?? '' })),
    at: new Date(facts.at.wall).toISOString(),
  };
  return { kind: 'claim', key: roleKeys.voters(1), value: JSON.stringify(entry), because };
};

const byZone: PickVoters = (members, count) => ({ kind: 'picked', members: spreadOverZones(members, count) });

/**
 * The voters that this host may configure. `agreed`: the newest list, with this host on it. `claim`: create this entry; the
 * next reading shows which host was first. Level-triggered: called on each pass (the record rule in docs/internals/protocol.md).
 * Without `pick`, a group that is larger than expected is refused.
 */
export const decideVoters = (
  facts: VotersFacts,
  config: AgentConfig,
  pick = config.cluster.readReplicas && byZone,
): VotersDecision => {
  if (facts.identity.kind === 'unknown') {
    return wait("this host's identity is known", ['identity'], facts.identity.because);
  }
  const self = facts.identity.value;
  const listed = lookUpVoters(facts.roles, self);
  if (listed !== undefined) return listed;
  if (facts.members.kind === 'unknown') {
    return wait('a complete member list is read', ['the member list'], facts.members.because);
  }
  const list = facts.members.value;
  const expected = expectedMembers(config.cluster.expected, list.desired);
  if (expected.kind === 'refuse') return { ...expected, exit: 'refused' };
  const members = countedMembers(list);
  // A single voter may have a store that no other host reads.
  const picks = pick !== undefined && expected.count > 1 && list.desired > expected.count;
  const decision =
    addressProblem(members) ??
    incomplete(list, members, self, picks ? list.desired : expected.count) ??
    agree(facts, config, list, members, self);
  if (!picks || decision.kind !== 'claim') return decision;
  const picked = pick(members, expected.count);
  return picked.kind === 'picked' ? claim(facts, picked.members, decision.because) : picked;
};
