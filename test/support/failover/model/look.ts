/** What an agent of the model sees in one pass, and what it tells the others. */

import type { MemberList } from '../../../../src/model/membership.ts';
import type { PeerAnswer, PeerStatus } from '../../../../src/model/peer.ts';
import { type Known, known, lastKnown, type Reading, unknown } from '../../../../src/model/reading.ts';
import type { RoleRecord, VotersEntry } from '../../../../src/model/roles.ts';
import type { Instant } from '../../../../src/model/time.ts';
import { trackClaimed, trackFirstClaim } from '../../../../src/protocol/lease/claimed.ts';
import { digest } from '../../../../src/protocol/record/digest.ts';
import { highestClaim } from '../../../../src/protocol/record/epochs.ts';
import { newestVoters } from '../../../../src/protocol/record/voters/listed.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import type { RoleInput } from '../../../../src/protocol/terms/types.ts';
import { addressOf, serverOf } from '../../builders/mysql.ts';
import { words } from '../../builders/role.ts';
import { hasGate } from './gate.ts';
import { type Host, monoOf } from './host.ts';
import { lastAnswers, lastRecord } from './news.ts';
import { heard } from './versions.ts';
import type { World } from './world.ts';

export const began = Date.parse('2026-01-01T00:00:00Z');
const instant = (world: World, host: Host) => ({
  wall: began + world.now,
  mono: monoOf(host, world.now),
});

const executedOf = (host: Host): string => [...host.server.executed].join(',');

/** In a pass what it tells is as old as its look, unless its guard sees the server as told; at rest it is woken by news. */
const ageOf = (world: World, host: Host): number => {
  const { turn, published } = host.agent;
  const told = serverReport.anyAge(published, 'mysql').readOnly;
  const isConfirmed = host.server.up && told === !host.server.open;
  return turn === undefined || isConfirmed ? 0 : Math.max(0, monoOf(host, world.now) - turn.input.at.mono);
};

const lastProofOf = ({ agent }: Host): number => agent.proofs.lastBelow(agent.published.acknowledged);

const answersTo = (world: World, host: Host, other: Host): boolean =>
  other !== host &&
  other.powered &&
  other.agent.alive &&
  !other.deaf &&
  !other.stalled &&
  world.linked(host, other);

/**
 * The question names its epoch. Who answers remembers it, and so does the asker: it is a voter itself. Only the list that it knows
 * is asked.
 */
export const askForLease = (world: World, host: Host, epoch: number): void => {
  if (!world.rules.remembersProofs) return;
  const record = host.agent.record?.value;
  const members = record === undefined ? undefined : newestVoters(record)?.members;
  host.agent.proofs.gave(epoch, monoOf(host, world.now));
  for (const other of world.hosts.filter((o) => answersTo(world, host, o))) {
    const { proofs, published } = other.agent;
    const isAsked = members?.some(({ instance }) => instance === other.id) ?? true;
    if (isAsked && published.acknowledged <= epoch) proofs.gave(epoch, monoOf(other, world.now));
  }
};

export const peersOf = (world: World, host: Host): readonly PeerAnswer[] =>
  world.hosts.flatMap((other): readonly PeerAnswer[] => {
    if (other === host) return [];
    const named = { instance: other.id, address: addressOf(other.id) };
    if (!answersTo(world, host, other)) {
      const isUp = other.powered && world.linked(host, other) && !other.deaf && !other.stalled;
      return [{ ...named, because: 'silent', ...(!isUp && { unreachable: true }) }];
    }
    const lastProofMs = monoOf(other, world.now) - lastProofOf(other);
    const published = { ...other.agent.published, ageMs: ageOf(world, other), lastProofMs };
    const told = other.isNext && !host.isNext ? heard(published, world.rules.next) : { status: published };
    return [{ ...named, ...told }];
  });

export const rolesOf = (world: World, host: Host): Reading<RoleRecord> => {
  const found = world.store.read(host.index, world.now, host.isNext);
  const record = found && (world.rules.heedsNewer ? found : { ...found, foreign: [] });
  return record === undefined
    ? unknown('the role store is away', host.agent.record)
    : known(record, instant(world, host));
};

const membersOf = (world: World): MemberList => ({
  group: 'orders',
  incarnation: 'inc-1',
  desired: world.count,
  members: world.hosts.map((h) => ({
    id: h.id,
    address: addressOf(h.id),
    lifecycle: h.terminated || h.detached ? 'gone' : 'active',
    because: '',
    tags: {},
    ...(h.terminated ? { machine: 'terminated' as const } : h.stopped ? { machine: 'stopped' as const } : {}),
  })),
});

/** More than while the writes move: what EC2 says may be old, and no rule counts on its age. */
const membersMs = 12_000;

/** A hash takes longer than the rest of an observation, and lists are seldom read. */
const digests = new WeakMap<MemberList, string>();
const digestOf = (list: MemberList): string => {
  const found = digests.get(list) ?? digest(list);
  digests.set(list, found);
  return found;
};

const readMembers = (world: World, { agent }: Host, now: Instant): Known<MemberList> => {
  if (agent.members === undefined || now.mono - agent.members.at.mono >= membersMs)
    agent.members = known(membersOf(world), now);
  return agent.members;
};

const localOf = ({ server }: Host): RoleInput['local'] => ({
  open: server.open,
  blank: false,
  executed: [...server.executed].join(','),
  start: `s${server.start}`,
  adopted: false,
  reachable: true,
  received: server.received.length > 0 ? 'pending' : 'applied',
  receives: server.replicates,
  ...(server.open ? { openSince: server.since } : { closedSince: server.since }),
});

const votersOf = ({ id }: Host, entry: VotersEntry | undefined): RoleInput['voters'] => {
  if (entry?.members.some(({ instance }) => instance === id)) return { kind: 'agreed', entry };
  const wait = { kind: 'wait', until: 'it is a voter', for: [], because: '' } as const;
  return entry === undefined ? wait : { ...wait, joins: entry };
};

/** A server that does not answer is thought about as little as one that is down. `asking`: by requests of its own, as for a renewal. */
export const lookOf = (world: World, host: Host, how?: 'asking'): RoleInput => {
  const { agent, disk } = host;
  const now = instant(world, host);
  const listens = how === undefined && !world.rules.isSlow;
  const read = rolesOf(world, host);
  const wasHolder = agent.record && highestClaim(agent.record.value)?.holder.instance === host.id;
  const told = listens ? lastAnswers(world, host, peersOf(world, host)) : undefined;
  const roles = listens ? lastRecord(world, host, read, wasHolder === true) : read;
  const record = lastKnown(roles)?.value;
  const top = record === undefined ? undefined : highestClaim(record);
  const isHolder = top?.holder.instance === host.id;
  // An activation counts on the renewal of its pass.
  if (isHolder) askForLease(world, host, top.epoch);
  const { peers, peersAsked } = told ?? { peers: peersOf(world, host), peersAsked: now.mono };
  const own = {
    instance: host.id,
    acknowledged: world.rules.countsOwn(host),
    lastProof: agent.proofs.lastBelow(world.rules.countsOwn(host)?.epoch ?? 0),
  };
  const common = { cluster: 'orders', incarnation: 'inc-1' };
  const number = record === undefined ? undefined : newestVoters(record)?.number;
  if (number !== undefined && number !== agent.listed?.number) agent.listed = { number, mono: now.mono };
  const listed = agent.listed === undefined ? {} : { listedSince: agent.listed.mono };
  const acknowledgements = { record, own, peers, now, ...common, ...listed };
  const claimed = trackClaimed(agent.claimed, acknowledgements);
  agent.firstClaim = trackFirstClaim(agent.firstClaim, acknowledgements);
  agent.claimed = claimed;
  if (roles.kind === 'known') agent.record = roles;
  const entry = record === undefined ? undefined : newestVoters(record);
  const view = world.arbiter.view(host, now);
  const members = readMembers(world, host, now);
  return {
    ...common,
    at: now,
    service: 'mysql',
    self: { instance: host.id, server: serverOf(host.id), address: addressOf(host.id) },
    local: localOf(host),
    roles,
    voters: votersOf(host, entry),
    members,
    digest: digestOf(members.value),
    peers,
    peersAsked,
    ...(listens && { confirmation: { asked: now.mono, peers: isHolder ? peersOf(world, host) : [] } }),
    ...(disk.acknowledged === undefined ? {} : { acknowledged: disk.acknowledged }),
    ...(disk.acknowledged === undefined && world.rules.heedsLostState && { hasNoState: true }),
    ...(disk.note === undefined ? {} : { opening: disk.note }),
    ...(world.rules.elects === 'first'
      ? {}
      : { arbiter: view === undefined ? unknown('no leader') : known(view, now) }),
    ...(claimed === undefined ? {} : { claimed }),
    ...(agent.firstClaim && { firstClaim: agent.firstClaim }),
    ...agent.ordered,
    ...((hasGate(world, host) || !world.gate.isSeenBeforeClaims) && { hasGate: true }),
    bootstrapTimeoutMs: 900_000,
    gtid: words,
    roleStore: world.rules.roleStore,
  };
};

/** Own epochs that a higher one was acknowledged over before its server was seen read-only. */
export const closedFor = (host: Host, record: RoleRecord | undefined): readonly number[] => {
  const acknowledged = host.disk.acknowledged?.epoch ?? 0;
  if (!host.server.up || host.server.open || record === undefined) return host.disk.closed;
  return record.writers
    .filter(({ epoch, holder }) => holder.instance === host.id && epoch < acknowledged)
    .map(({ epoch }) => epoch);
};

export const statusOf = (host: Host, input: RoleInput): PeerStatus => ({
  ...host.agent.published,
  acknowledged: input.acknowledged?.epoch ?? 0,
  voters: input.acknowledged?.voters ?? 0,
  record: input.acknowledged === undefined ? 'new' : 'read',
  closedEpochs: host.disk.closed,
  services: {
    mysql: host.server.up
      ? {
          server: serverOf(host.id),
          blank: false,
          adopted: false,
          executed: executedOf(host),
          readOnly: !input.local.open,
          received: input.local.received,
          ...(host.server.replicates && host.server.master !== undefined
            ? { replicatesFrom: addressOf(`i-${host.server.master + 1}`), lagSeconds: 0 }
            : {}),
        }
      : { server: serverOf(host.id), adopted: false },
    orchestrator: { raft: { known: input.voters.kind === 'agreed' } },
  },
});
