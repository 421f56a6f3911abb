/** Reads all sources into one immutable `Facts`. What could not be read is unknown, with its last good value. */

import { mergeReading } from '../../cluster/members/reading.ts';
import { stabilityOf, trackStability } from '../../cluster/members/stability.ts';
import type { Machine } from '../../host/machine/port.ts';
import type { CallContext } from '../../model/call.ts';
import { type AgentConfig, hasPeers } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { Identity, Member, MemberList } from '../../model/membership.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import { lastKnown, type Reading, unknown } from '../../model/reading.ts';
import type { RoleRecord, Voter } from '../../model/roles.ts';
import { type AgentState, recordedIn } from '../../model/state.ts';
import { type ClaimedInput, trackClaimed, trackFirstClaim } from '../../protocol/lease/claimed.ts';
import type { RenewalsGranted } from '../../protocol/lease/renewals-granted.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import { highestClaim, knownClaim, lastActivated } from '../../protocol/record/epochs.ts';
import { knownVoters, newestVoters } from '../../protocol/record/voters/listed.ts';
import { trackElection } from '../../protocol/succession/election/outage.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { trackWritability } from '../../protocol/terms/writability.ts';
import type { Cloud } from '../../providers/cloud/port.ts';
import type { OwnNews } from '../../providers/peers/news.ts';
import type { Peers } from '../../providers/peers/port.ts';
import type { Secrets } from '../../providers/secrets/port.ts';
import type { BoundService } from '../profile/bind.ts';
import type { BaseFacts, ServicePorts } from '../profile/profile.ts';
import type { Cached } from './cache.ts';
import type { Freshness } from './freshness.ts';
import { expire, type Kept, keepMemory, type Memory, newMemory } from './memory.ts';
import type { Asking, Following } from './peer-reader.ts';
import { type RecordPorts, RecordReader } from './record.ts';

export interface CollectPorts extends RecordPorts {
  readonly machine: Machine;
  readonly cloud: Cloud;
  readonly secrets: Secrets;
  readonly peers: Peers;
  /** Absent: no agent follows this process. */
  readonly news?: Pick<OwnNews, 'announce' | 'isFollowedFrom'> | undefined;
  readonly proofs: RenewalsGranted;
  readonly service: ServicePorts;
}

/** How long the first pass waits for a source whose last answer was kept, ms. */
const firstMs = 2_000;

/** How a pass of the roles' loop reads. */
export interface Listening {
  readonly fresh: Freshness;
  /** The server may be about to become writable. */
  readonly mayActivate: boolean;
  /** A source that was asked in the background has answered. */
  readonly onAnswer: () => void;
}

/** How long a pass waits for the voters to confirm its epoch, ms. */
const confirmationMs = 700;

type Sources = Pick<BaseFacts, 'host' | 'identity' | 'members' | 'secrets' | 'state'>;

const noIncarnation = unknown<RoleRecord>('the cluster has no incarnation yet: its members are unknown');

/** Whether the cloud has described the member's machine. If not, as in a zone outage, the record has a voter's address. */
const isDescribed = ({ address, machine, forgottenSince }: Member): boolean =>
  address !== undefined || machine !== undefined || forgottenSince !== undefined;

/**
 * The peers to ask: members that are not gone, and every voter whose machine may be running. An instance removed from the
 * group keeps running and may be the primary. Its answer counts until it loses its vote, even for a host that never saw it
 * in a member list.
 */
const askedOf = ({ members, incarnation }: MemberList, { voters }: AgentState): readonly Voter[] => {
  const voting = voters?.incarnation === incarnation ? voters.entry.members : [];
  const isAsked = ({ id, lifecycle, machine }: Member): boolean =>
    lifecycle !== 'gone' || (machine === undefined && voting.some(({ instance }) => instance === id));
  return [
    ...members.flatMap((m) =>
      m.address !== undefined && isAsked(m) ? [{ instance: m.id, address: m.address }] : [],
    ),
    ...voting.filter(({ instance }) => !members.some((m) => m.id === instance && isDescribed(m))),
  ];
};

/** This host holds the highest claim, and that is active or has been acknowledged. */
const mayBeConfirmed = ({ identity, roles, claimed }: BaseFacts): boolean => {
  const record = lastKnown(roles)?.value;
  const top = record && highestClaim(record);
  if (record === undefined || top?.holder.instance !== lastKnown(identity)?.value.instance) return false;
  return claimed !== undefined || top === lastActivated(record);
};

const withElection = (memory: Memory, facts: Facts, askedAt: number): Facts => {
  const { at, identity, published = {}, peers, peersAsked, roles, arbiter } = facts;
  const self = lastKnown(identity)?.value.instance;
  const [service, own] =
    Object.entries(published).find(([, report]) => serverReport.decode(report).elects) ?? [];
  if (self === undefined || service === undefined || own === undefined) return facts;
  memory.election = trackElection(memory.election, {
    at,
    self,
    service,
    own,
    peers,
    peersAsked,
    roles,
    acknowledged: facts.state.acknowledged,
    arbiter,
    askedAt,
  });
  return memory.election === undefined ? facts : { ...facts, election: memory.election.election };
};

/**
 * Adds the facts that derive from this pass and earlier ones, and updates `memory`. `askedAt`: when a primary last asked
 * this agent to renew its lease, ms since boot.
 */
const conclude = (memory: Memory, seen: Facts, services: readonly BoundService[], askedAt: number): Facts => {
  const known = { ...seen, publishedBefore: memory.published };
  const published = services.map((s) => [s.name, s.publish(known)] as const);
  memory.writability = trackWritability(memory.writability, published, seen.at.mono);
  const facts = { ...known, published: Object.fromEntries(published), writability: memory.writability };
  memory.published = facts.published;
  const arbiter = services.map((s) => s.arbiter(facts)).find((view) => view !== undefined);
  const notes = services.flatMap((s) => Object.entries(s.readings?.(facts) ?? {}));
  const readings = notes.length > 0 && Object.fromEntries(notes);
  return withElection(
    memory,
    { ...facts, ...(arbiter && { arbiter }), ...(readings && { readings }) },
    askedAt,
  );
};

export class Collector {
  readonly config: AgentConfig;
  readonly memory: Memory;
  readonly record: RecordReader;
  readonly #ports: CollectPorts;
  readonly #kept: Kept | undefined;

  /**
   * `before`: the collector from before a reload, whose readings are kept. `kept`: for a host that goes on while AWS is unreachable
   * (the store-outage rule in docs/internals/protocol.md).
   */
  constructor(ports: CollectPorts, config: AgentConfig, state: AgentState, before?: Collector, kept?: Kept) {
    this.#ports = ports;
    this.#kept = kept;
    this.config = config;
    const fresh = newMemory(ports.clock, state, kept);
    this.memory = before === undefined ? fresh : keepMemory(before, config, fresh);
    this.record = new RecordReader(ports, config, this.memory);
  }

  /**
   * The latest readings, also during the first pass: a writable server's lease must be renewed before that pass ends. They
   * may come from the previous process. A record from before the host's boot counts only once the store has been tried.
   */
  get latest(): Pick<BaseFacts, 'at' | 'identity' | 'members' | 'secrets' | 'roles' | 'stability'> {
    const { identity, members, secrets, roles } = this.memory;
    const of = <T>({ lastGood }: Cached<T>): Reading<T> => lastGood ?? unknown('it was not read yet');
    const at = this.#ports.clock.now();
    return {
      at,
      identity: of(identity),
      members: of(members),
      secrets: of(secrets),
      roles: roles.wasAsked || this.#kept?.isOfThisBoot ? of(roles) : unknown('it was not read yet'),
      stability: stabilityOf(this.memory.stability, at),
    };
  }

  /** Marks the cached role record as stale, after a create in the store or a hook. */
  expireRoles(): void {
    this.memory.roles.expire();
  }

  expireAll(): void {
    expire(this.memory);
  }

  /** Asks each source whose answer is too old, and all peers, and waits for them. */
  async base(state: AgentState, fresh: Freshness, wake: boolean, ctx: CallContext): Promise<BaseFacts> {
    const { cloud, secrets } = this.#ports;
    const host = await this.#ports.machine.facts(this.config.host.memoryBytes);
    const identity = await this.memory.identity.get(Number.POSITIVE_INFINITY, (c) => cloud.identify(c), ctx);
    // A file costs nothing to read, and without peers no other host reports a change.
    const secretsMs = this.config.secrets.provider === 'file' && !hasPeers(this.config) ? 0 : fresh.secretsMs;
    const read = <T>(source: Cached<T>, maxAgeMs: number, ask: (ctx: CallContext) => Promise<T>) =>
      this.#kept === undefined
        ? source.get(maxAgeMs, ask, ctx)
        : source.getUnlessHung(maxAgeMs, ask, ctx, firstMs);
    const self = lastKnown(identity)?.value;
    const [listed, bundle] = await Promise.all([
      self && read(this.memory.members, fresh.membersMs, (c) => cloud.members(self, c)),
      read(this.memory.secrets, secretsMs, (c) => secrets.bundle(c)),
    ]);
    const members = this.#merged(identity, listed, state);
    const sources = { host, identity, members, secrets: bundle, state };
    const asking = this.#asking(sources);
    const [roles] = await Promise.all([
      this.#readRoles(members, fresh.rolesMs, ctx),
      asking && this.memory.peers.ask(asking, { wake }, ctx),
    ]);
    // The roles' loop may have read the record again meanwhile.
    return this.#withPeers(sources, (roles.kind === 'known' && this.memory.roles.lastGood) || roles);
  }

  /**
   * Takes the last answer of each source and peer, and waits for none. Only a claimant asks, for its confirmation. `before`: what `base`
   * has returned.
   */
  async current(before: BaseFacts, state: AgentState, how: Listening, ctx: CallContext): Promise<BaseFacts> {
    const { cloud, secrets, clock } = this.#ports;
    const { fresh, onAnswer } = how;
    const { host, identity } = before;
    const self = lastKnown(identity)?.value;
    const listed =
      self && this.memory.members.last(fresh.membersMs, (c) => cloud.members(self, c), ctx, onAnswer);
    const bundle = this.memory.secrets.last(fresh.secretsMs, (c) => secrets.bundle(c), ctx, onAnswer);
    const members = this.#merged(identity, listed, state);
    const sources = { host, identity, members, secrets: bundle, state };
    const incarnation = lastKnown(members)?.value.incarnation;
    if (this.record.lacksOwnEntry) await this.#readRoles(members, 0, ctx);
    const lastRoles = (): Reading<RoleRecord> =>
      incarnation === undefined
        ? noIncarnation
        : this.memory.roles.last(fresh.rolesMs, this.record.asking(incarnation), ctx, onAnswer);
    const heard = this.#withPeers(sources, lastRoles());
    const asked = clock.now().mono;
    if (!how.mayActivate || !mayBeConfirmed(heard)) return { ...heard, confirmation: { asked, peers: [] } };
    const peers = await this.#confirm(heard, ctx);
    return { ...this.#withPeers(sources, lastRoles()), confirmation: { asked, peers } };
  }

  /** Asks a store that can confirm an epoch, and otherwise the voters. Returns their answers. */
  async #confirm(facts: BaseFacts, ctx: CallContext): Promise<readonly PeerAnswer[]> {
    const { incarnation = '' } = lastKnown(facts.members)?.value ?? {};
    if (!this.#ports.store(incarnation).lags) {
      const roles = await this.memory.roles.getOrLast(0, this.record.asking(incarnation), ctx);
      if (roles.kind === 'known') return [];
    }
    const asking = this.#asking(facts);
    const voters = knownVoters(facts);
    const peers =
      asking?.peers.filter(({ instance }) => voters.some((one) => one.instance === instance)) ?? [];
    const top = knownClaim(facts);
    const enough = (answers: readonly PeerAnswer[]): boolean =>
      answers.filter(({ status }) => status?.acknowledged === top?.epoch).length + 1 >=
      quorumOf(voters.length);
    const limits = { signal: ctx.signal, deadlineMs: confirmationMs };
    return asking ? this.memory.peers.ask({ ...asking, peers }, { wake: false, enough }, limits) : [];
  }

  /** Adds the peers' newest answers, the entries that came with them, and what follows from both. */
  #withPeers(sources: Sources, read: Reading<RoleRecord>): BaseFacts {
    const { memory, record } = this;
    const others = this.#others(sources);
    const incarnation = lastKnown(sources.members)?.value.incarnation;
    if (incarnation !== undefined) record.hear(memory.peers.entries(others), incarnation);
    const roles = incarnation === undefined ? read : record.complete(read, incarnation);
    const heard = memory.peers.newest(others);
    const unasked = lastKnown(sources.secrets) === undefined && {
      peers: others.map((one) => ({ ...one, because: 'the peer key has not been read yet' })),
    };
    const at = this.#ports.clock.now();
    const seen = {
      ...sources,
      ...heard,
      ...unasked,
      at,
      stability: stabilityOf(memory.stability, at),
      roles,
    };
    const acknowledgements = this.#acknowledgements(seen);
    memory.claimed = acknowledgements && trackClaimed(memory.claimed, acknowledgements);
    memory.firstClaim = acknowledgements && trackFirstClaim(memory.firstClaim, acknowledgements);
    const { claimed, firstClaim } = memory;
    return { ...seen, ...(claimed && { claimed }), ...(firstClaim && { firstClaim }) };
  }

  /**
   * Notes that peers are answered from this state from now on. An acknowledgement counts for t_claim only from then. Until
   * then, this agent's older answer could still have renewed the old primary's lease.
   */
  markPublished({ acknowledged }: AgentState): void {
    this.memory.publishedAck = acknowledged;
  }

  #acknowledgements({ at, identity, members, peers, roles }: BaseFacts): ClaimedInput | undefined {
    const instance = lastKnown(identity)?.value.instance;
    const incarnation = lastKnown(members)?.value.incarnation;
    if (instance === undefined || incarnation === undefined) return undefined;
    const { publishedAck } = this.memory;
    const own =
      publishedAck?.incarnation === incarnation
        ? { acknowledged: publishedAck, lastProof: this.#ports.proofs.lastBelow(publishedAck.epoch) }
        : {};
    const record = lastKnown(roles)?.value;
    const number = record === undefined ? undefined : newestVoters(record)?.number;
    if (number !== undefined && number !== this.memory.listed?.number)
      this.memory.listed = { number, mono: at.mono };
    return {
      record,
      ...(this.memory.listed === undefined ? {} : { listedSince: this.memory.listed.mono }),
      own: { instance, ...own },
      peers,
      cluster: this.config.cluster.name,
      incarnation,
      now: at,
    };
  }

  /**
   * Observes the services. Call after `base`, never in parallel: the arbiter must be asked after the role record was read (the claim rule in
   * docs/internals/protocol.md).
   */
  async observe(base: BaseFacts, services: readonly BoundService[], ctx: CallContext): Promise<Facts> {
    return this.conclude(await this.readServices(base, services, ctx), services);
  }

  /** The part of `observe` that reads. It keeps nothing, so another pass may overtake it. */
  async readServices(base: BaseFacts, services: readonly BoundService[], ctx: CallContext): Promise<Facts> {
    const observed = await Promise.all(
      services.map(async (s) => [s.name, await s.observe(base, this.#ports.service, ctx)] as const),
    );
    return { ...base, observed: Object.fromEntries(observed) };
  }

  /** Without `keeps`, no later pass goes by this one. */
  conclude(seen: Facts, services: readonly BoundService[], keeps = true): Facts {
    return conclude(keeps ? this.memory : { ...this.memory }, seen, services, this.#ports.proofs.last);
  }

  /** Tells the followers that there is news, and wakes the other peers. */
  async announce(facts: Sources, ctx: CallContext): Promise<void> {
    const { news } = this.#ports;
    news?.announce();
    const asking = this.#asking(facts);
    const peers = asking?.peers.filter(({ address }) => news?.isFollowedFrom(address) !== true) ?? [];
    if (asking) await this.memory.peers.ask({ ...asking, peers }, { wake: true }, ctx);
  }

  /** Follows the peers that these facts name. */
  follow(facts: Sources, following: Following): void {
    const asking = this.#asking(facts);
    if (asking) this.memory.peers.follow(asking, following);
  }

  /** `listed`: undefined while this host's identity is unknown. */
  #merged(
    identity: Reading<Identity>,
    listed: Reading<MemberList> | undefined,
    state: AgentState,
  ): Reading<MemberList> {
    const because = `the identity of this host is unknown: ${identity.kind === 'unknown' ? identity.because : ''}`;
    const reading = listed ?? unknown(because, this.memory.merged);
    const { settleMs } = this.config.cluster;
    const merged = mergeReading(this.memory.merged, reading, settleMs, recordedIn(state));
    this.memory.merged = lastKnown(merged);
    this.memory.stability = trackStability(this.memory.stability, merged, this.#ports.clock.now());
    return merged;
  }

  async #readRoles(
    members: Reading<MemberList>,
    maxAgeMs: number,
    ctx: CallContext,
  ): Promise<Reading<RoleRecord>> {
    const incarnation = lastKnown(members)?.value.incarnation;
    if (incarnation === undefined) return noIncarnation;
    const { roles } = this.memory;
    const ask = this.record.asking(incarnation);
    // The copy on disk has only what a reading has shown.
    const ageMs = this.record.isBehind(incarnation) ? 0 : maxAgeMs;
    if (this.#kept === undefined) return roles.get(ageMs, ask, ctx);
    return roles.getUnlessHung(ageMs, ask, ctx, this.#kept.isOfThisBoot ? firstMs : ctx.deadlineMs);
  }

  #others({ identity, members, state }: Sources): readonly Voter[] {
    const self = lastKnown(identity)?.value.instance;
    const list = hasPeers(this.config) ? lastKnown(members)?.value : undefined;
    return (list === undefined ? [] : askedOf(list, state)).filter(({ instance }) => instance !== self);
  }

  /** Undefined until the key has been read. */
  #asking(sources: Sources): Asking | undefined {
    const key = lastKnown(sources.secrets)?.value;
    return key && { client: this.#ports.peers, peers: this.#others(sources), key };
  }
}
