/** Reads all sources into one immutable `Facts`. What could not be read is unknown, with its last good value. */

import { mergeReading } from '../../cluster/members/reading.ts';
import { stabilityOf, trackStability } from '../../cluster/members/stability.ts';
import { newestVoters } from '../../cluster/voters/listed.ts';
import { trackElection } from '../../failover/election/outage.ts';
import { type ClaimedInput, trackClaimed, trackFirstClaim } from '../../failover/lease/claimed.ts';
import type { RenewalsGranted } from '../../failover/lease/renewals-granted.ts';
import { serverReport } from '../../failover/role/server-report.ts';
import { trackServers, trackWritability } from '../../failover/role/writability.ts';
import type { Clock } from '../../host/clock/port.ts';
import type { Machine } from '../../host/machine/port.ts';
import type { CallContext } from '../../model/call.ts';
import { type AgentConfig, hasPeers } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { Identity, Member, MemberList } from '../../model/membership.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import { lastKnown, type Reading, unknown } from '../../model/reading.ts';
import type { RoleRecord, Voter } from '../../model/roles.ts';
import { type AgentState, recordedIn } from '../../model/state.ts';
import type { Cloud } from '../../providers/cloud/port.ts';
import type { Peers } from '../../providers/peers/port.ts';
import type { RoleStore } from '../../providers/role-store/port.ts';
import type { Secrets } from '../../providers/secrets/port.ts';
import type { BoundService } from '../profile/bind.ts';
import type { BaseFacts, ServicePorts } from '../profile/profile.ts';
import type { Cached } from './cache.ts';
import { expire, type Kept, keepMemory, type Memory, newMemory } from './memory.ts';

export interface CollectPorts {
  readonly clock: Clock;
  readonly machine: Machine;
  readonly cloud: Cloud;
  readonly secrets: Secrets;
  /** The store below this incarnation's prefix. */
  readonly store: (incarnation: string) => RoleStore;
  readonly decode: (entries: readonly { readonly key: string; readonly value: string }[]) => RoleRecord;
  readonly peers: Peers;
  readonly proofs: RenewalsGranted;
  readonly service: ServicePorts;
}

/**
 * Timeout for a peer's answer, ms. Agents answer from memory, and a host without power never answers. A longer wait would
 * make the pass's other readings too old to act on.
 */
const peerMs = 2_000;

/** How long the first pass waits for a source whose last answer was kept, ms. */
const firstMs = 2_000;

/** Maximum age of each cached reading, ms. */
export interface Freshness {
  readonly membersMs: number;
  readonly secretsMs: number;
  readonly rolesMs: number;
  /** The cloud and the secret are not waited for: see `Cached.getOrLast`. */
  readonly hurried?: true;
}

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
  const servers = trackServers(memory.servers, arbiter, seen.roles, seen.at.mono);
  memory.servers = servers;
  return withElection(
    memory,
    { ...facts, ...(arbiter && { arbiter }), ...(servers && { servers }) },
    askedAt,
  );
};

export class Collector {
  readonly config: AgentConfig;
  readonly memory: Memory;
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

  async base(state: AgentState, fresh: Freshness, wake: boolean, ctx: CallContext): Promise<BaseFacts> {
    const { clock, cloud, secrets } = this.#ports;
    const host = await this.#ports.machine.facts(this.config.host.memoryBytes);
    const get = fresh.hurried ? 'getOrLast' : 'get';
    const identity = await this.memory.identity[get](Number.POSITIVE_INFINITY, (c) => cloud.identify(c), ctx);
    // A file costs nothing to read, and without peers no other host reports a change.
    const secretsMs = this.config.secrets.provider === 'file' && !hasPeers(this.config) ? 0 : fresh.secretsMs;
    const read = <T>(source: Cached<T>, maxAgeMs: number, ask: (ctx: CallContext) => Promise<T>) =>
      this.#kept === undefined || fresh.hurried
        ? source[get](maxAgeMs, ask, ctx)
        : source.getUnlessHung(maxAgeMs, ask, ctx, firstMs);
    const [members, bundle] = await Promise.all([
      this.#readMembers(identity, state, (ask) => read(this.memory.members, fresh.membersMs, ask)),
      read(this.memory.secrets, secretsMs, (c) => secrets.bundle(c)),
    ]);
    const peersAsked = clock.now().mono;
    const [roles, peers] = await Promise.all([
      this.#readRoles(members, fresh.rolesMs, ctx),
      this.#askPeers({ identity, members, secrets: bundle, state }, wake, ctx),
    ]);
    const at = clock.now();
    const stability = stabilityOf(this.memory.stability, at);
    const seen = { at, host, identity, members, stability, peersAsked, peers, secrets: bundle, roles, state };
    const acknowledgements = this.#acknowledgements(seen);
    this.memory.claimed = acknowledgements && trackClaimed(this.memory.claimed, acknowledgements);
    this.memory.firstClaim = acknowledgements && trackFirstClaim(this.memory.firstClaim, acknowledgements);
    const { claimed, firstClaim } = this.memory;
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

  conclude(seen: Facts, services: readonly BoundService[]): Facts {
    return conclude(this.memory, seen, services, this.#ports.proofs.last);
  }

  /** Asks the peers only to wake them. */
  async wakePeers(facts: BaseFacts, ctx: CallContext): Promise<void> {
    await this.#askPeers(facts, true, ctx);
  }

  async #readMembers(
    identity: Reading<Identity>,
    state: AgentState,
    cached: (ask: (ctx: CallContext) => Promise<MemberList>) => Promise<Reading<MemberList>>,
  ): Promise<Reading<MemberList>> {
    const self = lastKnown(identity);
    const reading: Reading<MemberList> =
      self === undefined
        ? unknown(
            `the identity of this host is unknown: ${identity.kind === 'unknown' ? identity.because : ''}`,
            this.memory.merged,
          )
        : await cached((c) => this.#ports.cloud.members(self.value, c));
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
    const list = lastKnown(members);
    if (list === undefined) return unknown('the cluster has no incarnation yet: its members are unknown');
    const store = this.#ports.store(list.value.incarnation);
    const ask = async (c: CallContext) => this.#ports.decode(await store.list(c));
    if (this.#kept === undefined) return this.memory.roles.get(maxAgeMs, ask, ctx);
    return this.memory.roles.getUnlessHung(
      maxAgeMs,
      ask,
      ctx,
      this.#kept.isOfThisBoot ? firstMs : ctx.deadlineMs,
    );
  }

  async #askPeers(
    { identity, members, secrets, state }: Pick<BaseFacts, 'identity' | 'members' | 'secrets' | 'state'>,
    wake: boolean,
    ctx: CallContext,
  ): Promise<readonly PeerAnswer[]> {
    if (!hasPeers(this.config)) return [];
    const self = lastKnown(identity)?.value.instance;
    const list = lastKnown(members)?.value;
    const others = (list === undefined ? [] : askedOf(list, state)).filter((p) => p.instance !== self);
    const key = lastKnown(secrets)?.value;
    if (key === undefined)
      return others.map((p) => ({ ...p, because: 'the peer key has not been read yet' }));
    const brief = { ...ctx, deadlineMs: Math.min(ctx.deadlineMs, peerMs) };
    return this.#ports.peers.ask(others, key, { wake }, brief);
  }
}
