/**
 * Decides, on the coordinator's host, whether the voters of a running cluster change now (the record rule in
 * docs/internals/protocol.md). A host that is proved gone is removed, and one that replicates from the primary takes its place.
 * Pure.
 */

import { raftReport } from '../../cluster/reports/raft.ts';
import type { MemberList } from '../../model/membership.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { type Known, known } from '../../model/reading.ts';
import { staleAfterMs } from '../../model/report.ts';
import type { ClaimEntry, RoleRecord, Voter, VotersEntry } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import { acknowledgedBy, activationOf, clusterStatuses, highestClaim } from '../../protocol/record/epochs.ts';
import { planMembershipChange } from '../../protocol/record/voters/change.ts';
import type { MembershipChange } from '../../protocol/record/voters/change-view.ts';
import { pendingVoterList } from '../../protocol/record/voters/in-effect.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { doubtOf, type RecordInput } from '../../protocol/succession/acknowledge.ts';
import { compareRanks } from '../../protocol/succession/election/candidates.ts';
import { lagOf, serverIn } from '../../protocol/terms/server-report.ts';
import { successorLagSeconds } from '../../protocol/terms/voters.ts';
import { replacementOf } from './replacement.ts';

export interface MembersInput
  extends Pick<RecordInput, 'cluster' | 'incarnation' | 'peers' | 'acknowledged'> {
  readonly at: Instant;
  /** This host. */
  readonly self: Voter;
  /** What this host's services publish to the other agents. */
  readonly published?: PeerStatus['services'] | undefined;
  /** `record` and `members` must both be from this pass. */
  readonly record: RoleRecord;
  readonly members: Known<MemberList>;
  /** The members are static: only the configuration says who is one, and no cloud confirms it. */
  readonly unproved?: boolean;
  /** How many voters there should be. */
  readonly expected: number;
  /** Address of the primary, as the raft leader sees it. */
  readonly writer: string;
  /** Addresses of raft's peers, and the name under which the raft service publishes. Absent in a cluster without raft. */
  readonly raft?: { readonly service: string; readonly peers: readonly string[] };
  /** Addresses of the primary and its replicas, as far as the raft leader sees them alive. */
  readonly following: readonly string[];
}

/** The statuses of the other agents of this cluster and incarnation, without stale ones. */
const freshStatuses = ({ peers, cluster, incarnation }: MembersInput): readonly PeerStatus[] =>
  clusterStatuses(peers, cluster, incarnation).filter(({ ageMs = 0 }) => ageMs <= staleAfterMs);

/** Whether that host's agent sees its Orchestrator, if the cluster has any. */
const runsRaft = ({ raft }: MembersInput, status: PeerStatus): boolean =>
  raft === undefined || raftReport.anyAge(status, raft.service).raft?.known === true;

/**
 * Whether a host is ready to be a voter. It is in service, or a launch hook holds it until it has a vote. Its agent has
 * acknowledged the highest epoch, and its server has caught up with the primary.
 */
const isSettled = ({ members, writer }: MembersInput, top: ClaimEntry, status: PeerStatus): boolean => {
  const { instance, paused, record, acknowledged } = status;
  const member = members.value.members.find((m) => m.id === instance);
  const reported = serverIn(status.services);
  return (
    (member?.lifecycle === 'active' || member?.launching === true) &&
    paused !== true &&
    record === 'read' &&
    acknowledged === top.epoch &&
    reported.delaySeconds === undefined &&
    reported.readOnly === true &&
    reported.replicatesFrom === writer &&
    (reported.lagSeconds ?? Number.POSITIVE_INFINITY) <= successorLagSeconds
  );
};

/**
 * Orders read replicas for a free vote: first those whose zone has the fewest voters that stay, then the newest, which outlasts an
 * instance refresh.
 */
const bestFirst = (
  { members }: MemberList,
  voters: VotersEntry,
  ready: readonly PeerStatus[],
): readonly PeerStatus[] => {
  if (ready.every(({ services }) => serverIn(services).passive === undefined)) return ready;
  const staying = members.filter(
    ({ id, lifecycle }) =>
      !['gone', 'leaving'].includes(lifecycle) && voters.members.some(({ instance }) => instance === id),
  );
  const rankOf = ({ instance }: PeerStatus): readonly number[] => {
    const { zone, launched = 0 } = members.find(({ id }) => id === instance) ?? {};
    return [staying.filter((voter) => voter.zone === zone).length, -launched];
  };
  return ready.toSorted((a, b) => compareRanks(rankOf(a), rankOf(b)));
};

const placeOf = ({ instance, address }: PeerStatus): Voter => ({ instance, address });

/**
 * Addresses of the primary and of the replicas whose agents report little lag. The raft leader's view is not enough: it
 * shows a replica with stopped replication as alive and below the primary.
 */
const caughtUpAddresses = (
  { following, writer, self, published = {} }: MembersInput,
  statuses: readonly PeerStatus[],
): readonly string[] => {
  const reported = [{ address: self.address, services: published }, ...statuses];
  return following.filter((address) => {
    if (address === writer) return true;
    const services = reported.find((status) => status.address === address)?.services ?? {};
    return lagOf(services) <= successorLagSeconds;
  });
};

/**
 * The primary keeps its vote even if it was taken out of the group, because the writes must move first. So does this host
 * while it is the raft leader, because another must take the lead first.
 */
const withKept = (members: Known<MemberList>, kept: readonly string[]): Known<MemberList> => {
  const { value } = members;
  const list = value.members.map((m) => (kept.includes(m.id) ? { ...m, lifecycle: 'active' as const } : m));
  return { ...members, value: { ...value, members: list } };
};

/**
 * The next change of the voters. Undefined while the actual primary is not the recorded one, or the reading of the record is
 * stale.
 */
export const decideMembers = (input: MembersInput): MembershipChange | undefined => {
  const { at, self, record, members, acknowledged, writer, raft, expected } = input;
  const voters = newestVoters(record);
  const top = highestClaim(record);
  if (voters === undefined || top === undefined || doubtOf(input, record) !== undefined) return undefined;
  const { instance: holder } = top.holder;
  // A primary that was detached before this host joined is in no member list.
  const address =
    members.value.members.find(({ id }) => id === holder)?.address ??
    voters.members.find(({ instance }) => instance === holder)?.address;
  if (activationOf(record, top.epoch) === undefined || address !== writer) return undefined;
  const statuses = freshStatuses(input);
  const ready = statuses.filter((status) => isSettled(input, top, status));
  const isHeld = members.value.members.some(({ id, held, retained }) => id === holder && (held || retained));
  return planMembershipChange({
    voters,
    uncounted: pendingVoterList(voters, top.epoch, (instance) =>
      acknowledgedBy(instance, statuses, { instance: self.instance, acknowledged }),
    ),
    members: withKept(members, [holder, self.instance]),
    whole: caughtUpAddresses(input, statuses),
    ...(raft === undefined ? {} : { peers: known(raft.peers, at) }),
    answering: [self, ...statuses.filter((status) => runsRaft(input, status)).map(placeOf)],
    settled: bestFirst(members.value, voters, ready).map(placeOf),
    replacement:
      isHeld && voters.members.length > 1 ? replacementOf(members.value, holder, statuses) : undefined,
    leads: true,
    expected,
  });
};

/** The next list of voters, with one member added or removed. */
export const nextList = (
  { number, members }: VotersEntry,
  { kind, voter }: Extract<MembershipChange, { kind: 'add' | 'remove' }>,
  at: Instant,
): VotersEntry => {
  const others = members.filter(({ instance }) => instance !== voter.instance);
  const next = kind === 'add' ? [...others, voter] : others;
  return {
    v: 1,
    number: number + 1,
    members: next.toSorted((a, b) => (a.instance < b.instance ? -1 : 1)),
    at: new Date(at.wall).toISOString(),
  };
};
