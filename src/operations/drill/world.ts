/** The simulated cluster of a drill, built from the agents' current reports, and the effect of each decision on it. Pure. */

import type { ArbiterView } from '../../model/arbiter.ts';
import type { Block, DrillSettings } from '../../model/drill.ts';
import type { SwitchoverOrder } from '../../model/election.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import { known, lastKnown, unknown } from '../../model/reading.ts';
import type { ReportPatch } from '../../model/report.ts';
import type { RoleRecord, VotersEntry } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import { unionOf } from '../../protocol/durability/testimony.ts';
import { type Claimed, trackClaimed } from '../../protocol/lease/claimed.ts';
import { digest } from '../../protocol/record/digest.ts';
import { decodeRecord } from '../../protocol/record/entries.ts';
import type { ServerReport } from '../../protocol/terms/server-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import type { ActivationNote, RoleDecision, RoleInput } from '../../protocol/terms/types.ts';
import { publishedOf, type SwitchoverSnapshot } from '../switchover/snapshot.ts';

/** The view of the cluster from which a drill is decided. */
export interface DrillSnapshot extends SwitchoverSnapshot {
  /** The cluster has an Orchestrator, and the agents would elect in its place. */
  readonly backstop?: Backstop;
}

export interface Backstop {
  /** Why Orchestrator would not recover the primary. */
  readonly reason: Block;
  /** Orchestrator's own view. Absent while it does not answer. */
  readonly arbiter?: SwitchoverSnapshot;
  /** The agents would not have waited for Orchestrator in any case. */
  readonly goFirst: boolean;
}

type ServerPatch = ReportPatch<typeof serverReport>;

/** The successor rule's input for a simulated server. One that does not answer has no report, and takes no part in the rule. */
const durabilityOf = (
  { durability: report, inSync }: ServerReport,
  { closedEpochs }: PeerStatus,
): Pick<RoleInput, 'durability'> =>
  report === undefined
    ? {}
    : { durability: { option: report.wanted, report, released: closedEpochs, ...(inSync && { inSync }) } };

/** The server once it has applied its relay log. */
const applied = ({ executed, durability }: ServerReport): ServerPatch => ({
  executed: unionOf(executed, durability?.received?.gtids),
});

/** The change to what the server's agent publishes. `reportOf`: what another agent publishes. Undefined for other decisions. */
const durableEffect = (
  reported: ServerReport,
  decision: RoleDecision,
  reportOf: (instance: string) => ServerReport,
): ServerPatch | undefined => {
  const { durability: report } = reported;
  if (report === undefined) return undefined;
  switch (decision.kind) {
    case 'disconnect':
      return { durability: { ...report, fenced: decision.epoch } };
    case 'require-acks':
      return { durability: { ...report, commits: 'lossless' } };
    case 'drain': {
      // The hook holds Orchestrator back until each replica has applied its relay log, so that is one step here.
      const received = { gtids: '', ...report.received, epoch: decision.epoch, final: true };
      return { ...applied(reported), durability: { ...report, received } };
    }
    case 'fetch':
      return { executed: unionOf(reported.executed, reportOf(decision.from.instance).executed) };
    default:
      return undefined;
  }
};

export interface DrillWorld {
  readonly facts: Facts;
  readonly settings: DrillSettings;
  readonly service: string;
  readonly list: VotersEntry;
  /** Simulated time. It starts at the time of the facts. */
  readonly at: Instant;
  readonly record: RoleRecord;
  readonly view: ArbiterView;
  /** The cluster has no arbiter. `lost`: the epoch whose holder all agents have lost. `order`: a switchover. */
  readonly byAgents?: { readonly lost?: number; readonly order?: SwitchoverOrder };
  /** With `byAgents`: the cluster has an arbiter, which is unreachable. */
  readonly isBackstop?: true;
  /** The cluster has an arbiter, for which the agents do not wait. */
  readonly skipsArbiter?: true;
  /** The statuses of the hosts that take part, by instance id. */
  readonly statuses: ReadonlyMap<string, PeerStatus>;
  readonly notes: ReadonlyMap<string, ActivationNote>;
  readonly claimed: ReadonlyMap<string, Claimed>;
}

/** No server restarts during a drill. */
const start = 'now';

export const answerOf = (status: PeerStatus): PeerAnswer => {
  const { instance, address } = status;
  return { instance, address, status };
};

const receivedOf = (text: string | undefined): RoleInput['local']['received'] =>
  text === 'applied' || text === 'pending' ? text : 'unknown';

const localOf = (world: DrillWorld, id: string): RoleInput['local'] => {
  const { readOnly, blank, executed, adopted, received, replicatesFrom } = publishedOf(world, id);
  const since = world.facts.at.mono;
  return {
    open: readOnly === false,
    blank: blank !== false,
    executed: executed ?? '',
    start,
    adopted,
    reachable: true,
    received: receivedOf(received),
    receives: replicatesFrom !== undefined,
    ...(replicatesFrom === undefined ? {} : { source: replicatesFrom }),
    ...(readOnly === false ? { openSince: since } : { closedSince: since }),
  };
};

const gtidsOf = (lacks: NonNullable<DrillSettings['lacks']>) => ({
  contains: (a: string, b: string) => lacks(a, b)?.length === 0,
  lacks,
});

/** The other voters, including those that do not answer. */
const peersOf = ({ list, statuses }: DrillWorld, id: string): readonly PeerAnswer[] =>
  list.members.flatMap(({ instance, address }): readonly PeerAnswer[] => {
    if (instance === id) return [];
    const status = statuses.get(instance);
    return [status === undefined ? { instance, address, because: 'it takes no part' } : answerOf(status)];
  });

const electionOf = (
  { byAgents, isBackstop, skipsArbiter, facts }: DrillWorld,
  { paused }: PeerStatus,
): Partial<RoleInput> => {
  const { lost, order } = byAgents ?? {};
  const since = facts.at.mono;
  const outage = lost && {
    epoch: lost,
    since,
    cause: 'silent' as const,
    causeSince: since,
    votedAt: since,
    ...(skipsArbiter && { skipsArbiter }),
  };
  const elects = isBackstop || skipsArbiter ? 'backstop' : 'first';
  return {
    election: { elects, hasSeenPrimary: true, ...(outage ? { outage } : {}) },
    ...(isBackstop ? { arbiter: unknown('it does not answer') } : {}),
    ...(order === undefined ? {} : { switchover: order }),
    paused: paused === true,
  };
};

/** The input for this host's role decision. Undefined if the host takes no part. */
export const inputOf = (world: DrillWorld, id: string): RoleInput | undefined => {
  const { facts, settings, service, list, at, record, view, notes } = world;
  const status = world.statuses.get(id);
  if (status === undefined) return undefined;
  const { cluster, incarnation, instance, address, acknowledged: epoch, voters } = status;
  const peers = peersOf(world, id);
  const acknowledged = { epoch, voters };
  const snapshot = { record, own: { instance, acknowledged }, peers, cluster, incarnation, now: at };
  const claimed = trackClaimed(world.claimed.get(id), snapshot);
  const members = lastKnown(facts.members)?.value;
  const opening = notes.get(id);
  return {
    at,
    service,
    cluster,
    incarnation,
    self: { instance, address, server: publishedOf(world, id).server ?? '' },
    local: localOf(world, id),
    roles: known(record, at),
    voters: { kind: 'agreed', entry: list },
    members: facts.members,
    digest: members === undefined ? '' : digest(members),
    peers,
    peersAsked: at.mono,
    acknowledged,
    ...((!world.byAgents || world.skipsArbiter) && { arbiter: known({ ...view, asked: at }, at) }),
    ...(world.byAgents && electionOf(world, status)),
    ...(opening === undefined ? {} : { opening }),
    ...(claimed === undefined ? {} : { claimed }),
    bootstrapTimeoutMs: 0,
    gtid: gtidsOf(settings.lacks ?? ((a, b) => (a === b ? [] : [b]))),
    roleStore: settings.roleStore ?? 'ssm',
    ...durabilityOf(publishedOf(world, id), status),
  };
};

export const withServer = (world: DrillWorld, id: string, patch: ServerPatch): DrillWorld => {
  const status = world.statuses.get(id);
  if (status === undefined) return world;
  const services = {
    ...status.services,
    [world.service]: { ...status.services[world.service], ...serverReport.write(patch) },
  };
  return { ...world, statuses: new Map(world.statuses).set(id, { ...status, services }) };
};

const acknowledging = (world: DrillWorld, id: string, epoch: number, voters: number): DrillWorld => {
  const status = world.statuses.get(id);
  if (status === undefined) return world;
  // Until this moment, the voter was renewing the old primary's lease.
  const reported = { ...status, acknowledged: epoch, voters, lastProofMs: 0 };
  return { ...world, statuses: new Map(world.statuses).set(id, reported) };
};

/** A host reports its own older epochs as released, once it is read-only and has acknowledged a higher one. */
const releasingEpochs = (world: DrillWorld, id: string): DrillWorld => {
  const status = world.statuses.get(id);
  if (status === undefined || publishedOf(world, id).readOnly !== true) return world;
  const closedEpochs = world.record.writers
    .filter(({ epoch, holder }) => holder.instance === id && epoch < status.acknowledged)
    .map(({ epoch }) => epoch);
  if (closedEpochs.every((epoch) => status.closedEpochs.includes(epoch))) return world;
  return { ...world, statuses: new Map(world.statuses).set(id, { ...status, closedEpochs }) };
};

const noted = (world: DrillWorld, id: string, epoch: number): DrillWorld => ({
  ...world,
  notes: new Map(world.notes).set(id, { epoch, start, phase: 'open' }),
});

const seenWritable = (world: DrillWorld, id: string, open: boolean): DrillWorld => {
  const address = world.statuses.get(id)?.address;
  const servers = world.view.servers.map((server) =>
    server.address.host === address ? { ...server, readOnly: !open } : server,
  );
  return { ...world, view: { ...world.view, servers } };
};

/** Returns the same object if the decision changes nothing. */
const effectOf = (world: DrillWorld, id: string, decision: RoleDecision): DrillWorld => {
  switch (decision.kind) {
    case 'create': {
      const { writers, opened } = decodeRecord([decision.entry]);
      const { record } = world;
      const next = {
        writers: [...record.writers, ...writers],
        opened: [...record.opened, ...opened],
      };
      return { ...world, record: { ...record, ...next } };
    }
    case 'acknowledge':
      return acknowledging(world, id, decision.epoch, decision.voters);
    case 'apply':
      return withServer(world, id, {
        ...applied(publishedOf(world, id)),
        received: 'applied',
        replicatesFrom: null,
      });
    case 'close':
    case 'resign':
      return seenWritable(withServer(world, id, { readOnly: true }), id, false);
    case 'open': {
      const open = withServer(world, id, { readOnly: false, replicatesFrom: null });
      return noted(seenWritable(open, id, true), id, decision.epoch);
    }
    case 'serve':
      return decision.noted ? world : noted(world, id, decision.epoch);
    case 'follow':
      return publishedOf(world, id).replicatesFrom === decision.address
        ? world
        : withServer(world, id, { replicatesFrom: decision.address });
    default: {
      const patch = durableEffect(publishedOf(world, id), decision, (other) => publishedOf(world, other));
      return patch === undefined ? world : withServer(world, id, patch);
    }
  }
};

/** Applies one host's decision to the simulated cluster. Returns the same object if nothing changes. */
export const carryOut = (
  world: DrillWorld,
  id: string,
  input: RoleInput,
  decision: RoleDecision,
): DrillWorld => {
  const { claimed } = input;
  const isNew = claimed !== undefined && world.claimed.get(id)?.epoch !== claimed.epoch;
  const next = isNew ? { ...world, claimed: new Map(world.claimed).set(id, claimed) } : world;
  return releasingEpochs(effectOf(next, id, decision), id);
};

/** Advances the simulated time, and nothing else. */
export const later = (world: DrillWorld, ms: number): DrillWorld => ({
  ...world,
  at: { wall: world.at.wall + ms, mono: world.at.mono + ms },
});
