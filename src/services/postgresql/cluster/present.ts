/** Builds the input of the role decision for a member, and what its agent publishes. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import type { ClaimEntry } from '../../../model/roles.ts';
import { stallSeconds } from '../../../model/switchover.ts';
import { waitsForTwo } from '../../../protocol/durability/terms.ts';
import { activationOf, activeEpoch } from '../../../protocol/record/epochs.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { addressOf, voterIds } from '../../../protocol/record/voters/listed.ts';
import { publishComing } from '../../../protocol/terms/change-over-report.ts';
import type { DurabilityReport } from '../../../protocol/terms/durability-report.ts';
import { wantedDurability } from '../../../protocol/terms/origin.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import type { RoleInput } from '../../../protocol/terms/types.ts';
import { publishDelay } from '../../common/replication/delay.ts';
import type { OwnServer } from '../../common/replication/in-sync.ts';
import { isMuted, publishInSync } from '../../common/replication/in-sync.ts';
import { activationIn, isUnattached, resigningNote } from '../../common/replication/notes.ts';
import { roleInputOf } from '../../common/replication/role-input.ts';
import { declinedOrder, inquiriesIn, ordersIn } from '../../common/replication/switchover.ts';
import { defaultsOf, type Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { refusalToForm } from '../premises/settings.ts';
import { publishSlots } from '../slots/report.ts';
import { sourceIn } from './connection.ts';
import { checkpointReport } from './desired-checkpoint.ts';
import type { MemberFile, ServerState } from './observed.ts';
import { positions } from './position.ts';
import { isFresh } from './rejoin.ts';
import {
  incarnationOf,
  inProtocol,
  isHolder,
  isKnownClosed,
  isPromoting,
  memberDiskOf,
  memberOf,
  memberReport,
  serverOf,
  witnessNoteOf,
} from './reports.ts';
import { quorumNames } from './role-settings.ts';
import type { Pass } from './steps.ts';
import type { Standby } from './testimony.ts';
import { countedPosition, isStray, standbyTestimony } from './testimony.ts';

/** Everything that must be known before the server's role can be decided. */
export interface Present {
  readonly input: Input;
  readonly facts: Facts;
  readonly observed: Observed;
  readonly member: MemberFile;
  readonly server: ServerState;
  readonly role: RoleInput;
}

/** What one stage acts on. */
export type Context = Present & Pass;

/** A source that is written but not loaded yet counts, and so does one that is still loaded. */
const withPendingSource = (server: ServerState, observed: Observed): ServerState => {
  const source = sourceIn(memberDiskOf(observed)?.roleText ?? '');
  return source === undefined || !server.readOnly
    ? server
    : {
        ...server,
        source,
        streams: server.streams && source === server.source,
        receives: true,
        isDrained: false,
      };
};

/** The last epoch in which this server took writes. It has been stopped since, if it is a standby now. */
export const lastHeld = ({ roles }: Facts, server: string | undefined): number | undefined => {
  const record = lastKnown(roles)?.value;
  return record?.writers.findLast(
    ({ holder, epoch }) => holder.server === server && activationOf(record, epoch),
  )?.epoch;
};

const standbyOf = (
  { input, facts, member, server }: Omit<Present, 'role'>,
  { holder }: ClaimEntry,
): Standby => ({
  server: member.server,
  position: server.executed,
  source:
    server.source === undefined
      ? undefined
      : server.source === addressOf(facts, holder.instance)
        ? 'holder'
        : 'other',
  isDrained: server.isDrained,
  // A primary that has lost its data has also lost its own commits.
  isUnattached:
    isUnattached(facts, input.service) && holder.instance !== lastKnown(facts.identity)?.value.instance,
  note: witnessNoteOf(input, facts),
});

const reportOf = (seen: Omit<Present, 'role'>) => {
  const { input, facts, member } = seen;
  const server = inProtocol(seen.server);
  const record = lastKnown(facts.roles)?.value;
  const opened = activeEpoch(facts);
  const isStandby =
    opened !== undefined &&
    opened.holder.server !== member.server &&
    member.phase === 'member' &&
    server.readOnly;
  const self = lastKnown(facts.identity)?.value.instance;
  const fenced = server.readOnly ? lastHeld(facts, member.server) : undefined;
  const wanted = wantedDurability(input.options.durability, record);
  const waits =
    server.leads === undefined ? server.standbyNames !== '' && server.commitsWait : wanted === 'lossless';
  const report: DurabilityReport = {
    wanted,
    capable: true,
    commits: !server.readOnly && waits ? 'lossless' : 'async',
    acknowledges: server.streams && voterIds(facts).some((id) => id === self) && !isMuted(input, facts),
    stalled: server.isStalled,
    ...(isStandby && standbyTestimony(opened, standbyOf(seen, opened))),
    ...(fenced !== undefined && { fenced }),
  };
  // The successor may fork at any moment, and this server could then fetch nothing from it.
  const top = record?.writers.at(-1);
  const isAhead =
    top !== undefined &&
    top.holder.instance !== self &&
    isUnattached(facts, input.service) &&
    member.server === record?.writers.find(({ epoch }) => epoch === fenced)?.holder.server &&
    !positions.contains(top.baseGtid, server.executed);
  const reader = isReader(input.config, facts) ? { passive: 'it is a read replica' } : {};
  const unrewound = isAhead ? { passive: 'it has yet to be rewound' } : reader;
  return {
    report,
    counted: isStandby ? countedPosition(opened, standbyOf(seen, opened)) : server.executed,
    passive:
      isStandby && isStray(server.executed, opened) ? { passive: 'it was promoted by hand' } : unrewound,
  };
};

/** The input of the role decision, or the name of what is still missing. */
export const presentOf = (input: Input, facts: Facts, observed: Observed): Present | string => {
  const { service, options, config } = input;
  const self = lastKnown(facts.identity)?.value;
  const member = memberOf(observed);
  const incarnation = incarnationOf(facts, observed);
  const reading = observed.cluster?.server;
  const start = lastKnown(observed.unit)?.value.invocation;
  if (self === undefined || incarnation === undefined) return 'the identity of this host';
  if (member?.incarnation !== incarnation || member.cluster !== config.cluster.name)
    return "this cluster's data";
  if (reading?.kind !== 'known')
    return `the server's state (${observed.cluster?.isDown ? 'it is not up yet' : reading?.because})`;
  if (!start) return 'the unit of the server';
  const seen = { input, facts, observed, member, server: withPendingSource(reading.value, observed) };
  const server = inProtocol(seen.server);
  const { report, passive } = reportOf(seen);
  const opening = activationIn(facts.state, service);
  const declined =
    (passive.passive && ordersIn(facts).find(({ to }) => to === self.instance)?.id) ??
    declinedOrder(service, facts, server, positions);
  const adopted = member.adopted === true;
  const { closed } = facts.state;
  const role = roleInputOf(input, facts, {
    incarnation,
    self: { instance: self.instance, server: member.server, address: self.address },
    local: {
      open: !server.readOnly,
      blank: member.phase === 'blank',
      executed: server.executed,
      // Minor versions replicate in both directions, so the release series is the major version.
      version: `${Number.parseInt(server.version, 10)} (${server.version})`,
      start,
      adopted,
      ...(member.restored && { restored: 'restored from a backup' }),
      ...(member.copiesSource && { copiesSource: true, restored: 'copied from the source' }),
      ...(observed.cluster?.cutover && { cutover: observed.cluster.cutover }),
      reachable: server.isMember,
      received: server.isDrained || !server.readOnly ? 'applied' : 'pending',
      receives: server.receives,
      ...(server.source !== undefined && { source: server.source, streams: server.streams }),
      ...(declined !== undefined && { declined }),
      ...passive,
      refusesToForm: refusalToForm(options),
    },
    ...(opening && { opening }),
    gtid: positions,
    durability: {
      option: options.durability,
      report,
      // A lower number would tell an agent that has yet to be upgraded to commit asynchronously.
      origin: { defaults: Math.max(3, defaultsOf(observed) ?? 0), adopted },
      released: closed?.incarnation === incarnation ? closed.epochs : [],
      cancellable: true,
      mostAcks: 2,
    },
  });
  return { ...seen, role };
};

/** The primary has claimed the next epoch itself, to change the durability. */
export const hasReclaimed = (facts: Facts, server: string | undefined): boolean =>
  isHolder(facts, server) &&
  activeEpoch(facts)?.holder.server === server &&
  activeEpoch(facts) !== lastKnown(facts.roles)?.value.writers.at(-1);

/** The primary is down on purpose, which starts no election. */
const isRestarting = ({ service }: Input, facts: Facts, observed: Observed): boolean =>
  memberDiskOf(observed)?.isLowering === true ||
  hasReclaimed(facts, memberOf(observed)?.server) ||
  ordersIn(facts).some(({ id }) => id === resigningNote(service).read(facts.state).id);

const isStarting = ({ unit }: Observed): boolean =>
  unit.kind === 'known' && !['inactive', 'failed'].includes(unit.value.active);

/** Rewound data takes no connections until it has replayed the WAL since the common checkpoint. */
const recoversFromRewind = (input: Input, facts: Facts, observed: Observed): boolean => {
  const member = memberOf(observed);
  return (
    member?.fill?.method === 'rewind' &&
    observed.cluster?.isDown === true &&
    isFresh(input, facts, member) &&
    isStarting(observed)
  );
};

const ofPrimary = (present: Present): Published => {
  const { facts, server } = present;
  const list = lastKnown(facts.roles)?.value.voters.at(-1);
  const isInForce =
    list !== undefined &&
    (server.leads !== undefined || ['', quorumNames(present)].includes(server.standbyNames));
  return memberReport.write({
    oldestWal: String(server.oldestWal),
    admitsReplicas: server.hasReplicator,
    ...(isInForce && { waitsForList: list.number }),
  });
};

const ofServer = (present: Present): Published => {
  const { input, facts, role } = present;
  const server = inProtocol(present.server);
  const { report, counted, passive } = reportOf(present);
  const { version = '', blank, received, declined } = role.local;
  const { readOnly, streams, lagSeconds, system, limits } = server;
  const inquiry = inquiriesIn(facts).find(({ checkpoints }) => !checkpoints);
  return {
    ...serverReport.write({
      version,
      blank,
      executed: counted,
      readOnly,
      received,
      streams,
      port: input.options.port,
      replicatesFrom: server.source ?? null,
      lagSeconds: lagSeconds ?? null,
      durability: report,
      ...passive,
      ...(declined !== undefined && { declined }),
      ...(server.isReplayPaused && { halted: 'stopped' }),
      // No client can keep the server from stopping.
      ...(inquiry && {
        blockers: {
          id: inquiry.id,
          found: [],
          behind: (lagSeconds ?? 0) > stallSeconds,
          ...(server.catchesUp && { catchesUp: true }),
        },
      }),
      ...(!present.server.readOnly && { checkpoint: checkpointReport(present) }),
      ...(readOnly && { held: role.paused === true, leased: facts.lease?.kind === 'held' }),
    }),
    ...publishSlots(present),
    ...memberReport.write({ system, limits }),
    ...(!readOnly && ofPrimary(present)),
  };
};

/** What a primary that has shut down will report once it has started again, as far as its successor needs that. */
const afterShutdown = (input: Input, facts: Facts, observed: Observed): Published => {
  const shutdown = observed.cluster?.shutdown;
  const activated = activationIn(facts.state, input.service);
  const opened = activeEpoch(facts);
  if (shutdown === undefined || opened === undefined || activated?.epoch !== opened.epoch) return {};
  const isLast =
    shutdown.start === activated.start &&
    opened.holder.server === memberOf(observed)?.server &&
    isUnattached(facts, input.service) &&
    // The start that lowers the limits writes more WAL.
    memberDiskOf(observed)?.isLowering === false;
  // A server that stays stopped could send nothing to a replica that lacks some of it.
  if (!isLast || !isStarting(observed) || !isKnownClosed(observed)) return {};
  return {
    ...serverReport.write({ executed: shutdown.position, readOnly: true, received: 'applied' }),
    ...memberReport.write({ system: shutdown.system }),
  };
};

const replicaOf = ({ server, role, observed }: Present): OwnServer['replica'] =>
  !role.local.open
    ? {
        passive: role.local.passive,
        streams: server.streams,
        lagSeconds: server.isReplayPaused ? undefined : server.lagSeconds,
        room: memberDiskOf(observed)?.totalBytes ? memberDiskOf(observed) : undefined,
      }
    : undefined;

export const publishMember = (input: Input, observed: Observed, facts: Facts): Published => {
  const member = memberOf(observed);
  const present = presentOf(input, facts, observed);
  const isOrdered = memberDiskOf(observed)?.order.kind === 'ok';
  return {
    ...serviceReport.write({ dataId: observed.login?.dataId ?? null }),
    ...serverReport.write({
      dialect: 'postgresql',
      elects: 'first',
      ...(member && { server: member.server, adopted: member.adopted === true }),
      ...(facts.dataBytes !== undefined && { dataBytes: facts.dataBytes }),
      ...(facts.rebuild?.kind === 'go' && { rebuilds: true }),
      ...(((isOrdered && isUnattached(facts, input.service)) ||
        recoversFromRewind(input, facts, observed)) && { rejoins: true }),
      ...(observed.cluster?.isDown &&
        !isRestarting(input, facts, observed) && {
          down: true,
          starts: isStarting(observed) && observed.cluster.hasLittleToReplay === true,
        }),
    }),
    ...(typeof present === 'string'
      ? afterShutdown(input, facts, observed)
      : !isPromoting(observed) && ofServer(present)),
    ...publishDelay(input, facts, serverOf(observed)?.delaySeconds),
    ...publishComing(
      lastKnown(facts.roles)?.value,
      (record) => ({
        acknowledgements:
          wantedDurability(input.options.durability, record) === 'lossless' && waitsForTwo(record),
      }),
      input.options.maintenance_window,
      facts.at.wall,
    ),
    // The primary alone decides whose acknowledgements count.
    ...publishInSync(input, facts, {
      mute: false,
      unit: observed.unit,
      replica: typeof present === 'string' ? undefined : replicaOf(present),
    }),
  };
};
