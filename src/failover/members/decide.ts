/**
 * Whether the voters of a living cluster change now (the record rule in docs/roles.md), from what the agent beside raft's
 * leader sees: a host that is proved gone makes room, one that follows the writer takes its place. Pure.
 */
import { isFields } from '../../lib/json.ts';
import { planMembershipChange } from '../../membership/change.ts';
import type { MembershipChange } from '../../membership/change-view.ts';
import { uncounted } from '../../membership/counts.ts';
import { newestVoters } from '../../membership/listed.ts';
import type { MemberList } from '../../model/membership.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { type Known, known } from '../../model/reading.ts';
import type { RoleRecord, Voter, VotersEntry, WriterEntry } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import { acknowledgedBy, highestWriter, kinOf, openedOf } from '../record/epochs.ts';
import { doubtOf, type RecordInput } from '../role/acknowledge.ts';
import { lagOf, publishedBy, serviceOf, staleAfterMs, successorLagSeconds } from '../role/voters.ts';

export interface MembersInput
  extends Pick<RecordInput, 'cluster' | 'incarnation' | 'peers' | 'acknowledged'> {
  readonly at: Instant;
  /** This host. */
  readonly self: Voter;
  /** What its services tell the others. */
  readonly published?: PeerStatus['services'] | undefined;
  /** Both read in this pass. */
  readonly record: RoleRecord;
  readonly members: Known<MemberList>;
  /** The members stand in the configuration: a person's word is all there is. */
  readonly unproved?: boolean;
  /** How many voters there should be. */
  readonly expected: number;
  /** Address of the server that takes writes, as raft's leader sees it. */
  readonly writer: string;
  /** Addresses of raft's peers, and under which name its service publishes. */
  readonly raft: { readonly service: string; readonly peers: readonly string[] };
  /** Addresses of the servers that raft's leader sees alive: the writer's, and those that follow it. */
  readonly following: readonly string[];
}

/** Other agents of this cluster in this incarnation whose loop comes round. */
const wordsOf = ({ peers, cluster, incarnation }: MembersInput): readonly PeerStatus[] =>
  kinOf(peers, cluster, incarnation).filter(({ ageMs = 0 }) => ageMs <= staleAfterMs);

/** Its agent sees its Orchestrator. */
const runsRaft = ({ raft: { service } }: MembersInput, { services }: PeerStatus): boolean => {
  const raft = services[service]?.['raft'];
  return isFields(raft) && raft['known'] === true;
};

/**
 * In service, or held back by a launch hook until it has a vote; its agent knows the record, and its server has what the writer
 * has.
 */
const isSettled = ({ members, writer }: MembersInput, top: WriterEntry, status: PeerStatus): boolean => {
  const { instance, address, paused, record, acknowledged } = status;
  const member = members.value.members.find((m) => m.id === instance);
  const told = publishedBy({ instance, address, status }, serviceOf(status) ?? '');
  return (
    (member?.lifecycle === 'active' || member?.launching === true) &&
    paused !== true &&
    record === 'read' &&
    acknowledged === top.epoch &&
    told.readOnly === true &&
    told.replicatesFrom === writer &&
    (told.lagSeconds ?? Number.POSITIVE_INFINITY) <= successorLagSeconds
  );
};

const placeOf = ({ instance, address }: PeerStatus): Voter => ({ instance, address });

/**
 * The writer's, and those that are not far behind by the word of their agents. Raft's leader alone does not tell: it sees a server
 * whose replication was stopped alive and below the same writer.
 */
const wholeOf = (
  { following, writer, self, published = {} }: MembersInput,
  words: readonly PeerStatus[],
): readonly string[] => {
  const told = [{ address: self.address, services: published }, ...words];
  return following.filter((address) => {
    if (address === writer) return true;
    const services = told.find((word) => word.address === address)?.services ?? {};
    return lagOf(services) <= successorLagSeconds;
  });
};

/**
 * Who writes keeps its vote, also when it was taken out of the group: the writes are moved first. So does this host while it
 * leads raft: another one has to take it.
 */
const withKept = (members: Known<MemberList>, kept: readonly string[]): Known<MemberList> => {
  const { value } = members;
  const list = value.members.map((m) => (kept.includes(m.id) ? { ...m, lifecycle: 'active' as const } : m));
  return { ...members, value: { ...value, members: list } };
};

/** Undefined while the writes are elsewhere than the record says, or the reading of it is old. */
export const decideMembers = (input: MembersInput): MembershipChange | undefined => {
  const { at, self, record, members, acknowledged, writer, raft, expected } = input;
  const voters = newestVoters(record);
  const top = highestWriter(record);
  if (voters === undefined || top === undefined || doubtOf(input, record) !== undefined) return undefined;
  const { instance: holder } = top.holder;
  // One that was detached before this host came is in no list of members.
  const address =
    members.value.members.find(({ id }) => id === holder)?.address ??
    voters.members.find(({ instance }) => instance === holder)?.address;
  if (openedOf(record, top.epoch) === undefined || address !== writer) return undefined;
  const words = wordsOf(input);
  return planMembershipChange({
    voters,
    uncounted: uncounted(voters, top.epoch, (instance) =>
      acknowledgedBy(instance, words, { instance: self.instance, acknowledged }),
    ),
    members: withKept(members, [holder, self.instance]),
    whole: wholeOf(input, words),
    peers: known(raft.peers, at),
    answering: [self, ...words.filter((status) => runsRaft(input, status)).map(placeOf)],
    settled: words.filter((status) => isSettled(input, top, status)).map(placeOf),
    leads: true,
    expected,
  });
};

/** The list after a change of one member. */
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
