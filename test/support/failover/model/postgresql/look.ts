/** Turns the model into the facts and the observation that the real driver of PostgreSQL takes. */

import type { Facts } from '../../../../../src/model/facts.ts';
import { defaultTerms } from '../../../../../src/model/lease.ts';
import { known, lastKnown, unknown } from '../../../../../src/model/reading.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import { leaseEnd } from '../../../../../src/protocol/lease/terms.ts';
import { trackElection } from '../../../../../src/protocol/succession/election/outage.ts';
import type { RoleInput } from '../../../../../src/protocol/terms/types.ts';
import { openingNote } from '../../../../../src/services/common/replication/notes.ts';
import { sourceIn } from '../../../../../src/services/postgresql/cluster/connection.ts';
import type { MemberDisk, ServerState } from '../../../../../src/services/postgresql/cluster/observed.ts';
import { positionAt, tipOf } from '../../../../../src/services/postgresql/cluster/position.ts';
import { publishMember } from '../../../../../src/services/postgresql/cluster/present.ts';
import { needsAnswer } from '../../../../../src/services/postgresql/cluster/rejoin.ts';
import { holderReport } from '../../../../../src/services/postgresql/cluster/reports.ts';
import type { Pass } from '../../../../../src/services/postgresql/cluster/steps.ts';
import type { Observed } from '../../../../../src/services/postgresql/observed.ts';
import { optionsSchema } from '../../../../../src/services/postgresql/options.ts';
import * as by from '../../../builders/mysql.ts';
import { orderOf } from '../election.ts';
import { type Node, settingOf, standbyNamesOf, timelineOf } from './server.ts';
import type { PostgresqlWorld } from './world.ts';

/** The model's hosts publish their database under this name. */
export const service = 'mysql';

const sample = by.facts();
const config = by.config({}, { provider: 'aws-asg' });
const unit = by.unit();
const options = optionsSchema.parse({ replication: true });

const stateOf = ({ pg, server, db }: Node): ServerState => {
  const timeline = timelineOf(pg);
  const streams = db.connection !== undefined;
  const history = pg.histories.get(timeline) ?? '';
  const source = server.open ? undefined : sourceIn(pg.loaded);
  const isWaiting = !server.open && !streams && pg.replayed === pg.wal.length;
  return {
    version: '17.2',
    system: '1',
    oldestWal: 0n,
    redo: '0/0',
    redoTimeline: Number.POSITIVE_INFINITY,
    isCheckpointing: false,
    segmentBytes: 16n * 1024n ** 2n,
    isMember: true,
    commitsWait: true,
    hasReplicator: true,
    isReplayPaused: false,
    isStalled: false,
    acknowledgers: 0,
    overridden: [],
    exempt: [],
    unlogged: [],
    slotState: { all: [], canSync: false, sendsFeedback: false, receivesBySlot: false, recentXid: 0 },
    isFull: false,
    tablespaces: [],
    limits: {},
    raised: [],
    slots: [],
    timeline,
    history,
    source,
    streams,
    isWaiting,
    readOnly: !server.open,
    lagSeconds: streams ? 0 : undefined,
    executed: positionAt(timeline, history, BigInt(pg.replayed)),
    later: [...pg.histories]
      .toSorted(([a], [b]) => a - b)
      .flatMap(([next, text]) => (next > timeline && tipOf(positionAt(next, text, 0n))) || []),
    receives: source !== undefined,
    isDrained: isWaiting && source === undefined,
    roleLoaded: settingOf(pg, 'hostkeel.role') ?? '',
    standbyNames: standbyNamesOf(pg),
  };
};

const filesOf = ({ pg: { member, order, roleText, isUnpromoted } }: Node): MemberDisk => ({
  roleText,
  isUnpromoted,
  isLowering: false,
  isRewinding: false,
  fillError: '',
  freeBytes: 0,
  totalBytes: 0,
  member: { kind: 'ok', value: member },
  order: order ? { kind: 'ok', value: order } : { kind: 'absent' },
});

const factsOf = (world: PostgresqlWorld, node: Node, seen: RoleInput): Facts => {
  const { at, self, incarnation, roles, members, peers, claimed, promotion, acknowledged, opening } = seen;
  const top = lastKnown(roles)?.value.writers.at(-1);
  const switchover = orderOf(world, node);
  return {
    ...sample,
    at,
    roles,
    members,
    peers,
    peersAsked: seen.peersAsked ?? at.mono,
    ...(seen.confirmation && { confirmation: seen.confirmation }),
    ...(claimed && { claimed }),
    ...(seen.firstClaim && { firstClaim: seen.firstClaim }),
    ...(promotion && { promotion }),
    ...(switchover && { switchover }),
    ...(node.disk.isPrepared && { notice: { kind: 'root', time: at.wall } }),
    identity: known({ ...self, hostname: node.id, tags: {} }, at),
    secrets: unknown('the model has no logins'),
    stability: { digest: seen.digest, stableForMs: 60_000 },
    writability: { [service]: { open: node.server.open, since: node.server.since } },
    ...(top?.holder.server === node.pg.member.server && {
      lease: {
        kind: 'held',
        because: '',
        epoch: top.epoch,
        start: seen.local.start,
        end: leaseEnd(at.mono, defaultTerms),
      },
    }),
    state: {
      ...emptyState,
      ...(acknowledged && { acknowledged: { ...acknowledged, incarnation } }),
      closed: { incarnation, epochs: node.disk.closed },
      notes: { ...node.pg.notes, ...(opening && { [openingNote(service).key]: { ...opening } }) },
    },
  };
};

/** As observeMember in src/services/postgresql/cluster/observe.ts. */
const observe = (
  world: PostgresqlWorld,
  node: Node,
  { input, facts }: Pick<Pass, 'input' | 'facts'>,
): Observed => {
  const { at } = facts;
  const { up, start } = node.server;
  const server = up
    ? known(world.flaw.server?.(stateOf(node)) ?? stateOf(node), at)
    : unknown<ServerState>('it does not run');
  const shutdown = up ? undefined : (world.flaw.shutdown ?? node.pg.shutdown);
  const { recovery } = node.pg;
  const cluster = {
    files: known(filesOf(node), at),
    server,
    isDown: !up,
    isFilling: false,
    shutdown,
    hasLittleToReplay: recovery?.hasLittleToReplay ?? true,
  };
  const observed = {
    cluster,
    unit: known(
      {
        ...unit,
        invocation: `s${start}`,
        active: up ? 'active' : shutdown || recovery ? 'activating' : 'inactive',
      },
      at,
    ),
    disk: known({ marker: { kind: 'ok', value: { id: '' } }, data: [] }, at),
  } as unknown as Observed;
  const holder = holderReport(input, facts);
  const asked = world.nodes.find(({ id }) => id === holder?.instance);
  if (!holder || !asked || !needsAnswer(input, facts, observed, holder)) return observed;
  const answer = { timeline: timelineOf(asked.pg), flushed: BigInt(asked.pg.wal.length) };
  return {
    ...observed,
    cluster: { ...cluster, primary: world.reaches(node, asked) ? known(answer, at) : unknown('silent') },
  };
};

export const passOf = (world: PostgresqlWorld, node: Node, seen: RoleInput): Pass => {
  const { agent } = node;
  const input = {
    service,
    options: {
      ...options,
      durability: world.option === 'async' ? ('async' as const) : ('lossless' as const),
    },
    config: {
      ...config,
      cluster: { ...config.cluster, ...(seen.unproved && { provider: 'static' as const }) },
      roles: { ...config.roles, provider: seen.roleStore },
    },
  };
  const facts = factsOf(world, node, seen);
  const observed = observe(world, node, { input, facts });
  const own = publishMember(input, observed, facts);
  agent.election = trackElection(agent.election, { ...seen, self: node.id, own, askedAt: agent.proofs.last });
  return {
    stage: service,
    input,
    observed,
    facts: { ...facts, ...(agent.election && { election: agent.election.election }) },
  };
};
