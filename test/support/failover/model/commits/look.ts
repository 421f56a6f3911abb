/** What an agent sees of its server's commits and publishes: as src/services/mysql/replication/durability.ts and observe-witness.ts. */

import type { PeerStatus } from '../../../../../src/model/peer.ts';
import { lastKnown } from '../../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../../src/model/roles.ts';
import { holdLines } from '../../../../../src/protocol/arbiter/hold.ts';
import { unsettled } from '../../../../../src/protocol/arbiter/recoveries.ts';
import type { PrimaryState } from '../../../../../src/protocol/durability/in-sync/evidence.ts';
import { isCurrent, testimonyOf } from '../../../../../src/protocol/durability/testimony.ts';
import { voterReportsOf } from '../../../../../src/protocol/durability/voter-reports.ts';
import { lastRemoval } from '../../../../../src/protocol/durability/witnesses.ts';
import {
  activationOf,
  highestClaim,
  lastActivated,
  replacedByElection,
} from '../../../../../src/protocol/record/epochs.ts';
import type { DurabilityReport } from '../../../../../src/protocol/terms/durability-report.ts';
import { wantedDurability } from '../../../../../src/protocol/terms/origin.ts';
import { serverReport } from '../../../../../src/protocol/terms/server-report.ts';
import type { Gtids, RoleInput } from '../../../../../src/protocol/terms/types.ts';
import { ordersIn } from '../../../../../src/services/common/replication/switchover.ts';
import { addressOf } from '../../../builders/mysql.ts';
import { words } from '../../../builders/role.ts';
import { withBallot, withElection } from '../election.ts';
import { lookOf, statusOf } from '../look.ts';
import { type Database, isMadeBy, type Member } from './database.ts';
import { inSyncReportOf, primaryStateOf } from './in-sync.ts';
import type { CommitWorld } from './world.ts';

/** One observation. Its effects come later, when the server may be in another state. */
export interface Pass {
  readonly input: RoleInput;
  readonly record: RoleRecord | undefined;
  readonly up: boolean;
  readonly isPrepared: boolean;
  readonly db: Readonly<Database>;
  readonly marks: readonly string[];
  /** What the primary's server answered, if it was asked. */
  readonly primaryHas: string | undefined;
  readonly primary: PrimaryState;
}

const gtid: Gtids = { ...words, contains: (a, b) => a === b || words.contains(a, b) };

const sourceAddress = ({ server: { master } }: Member): string | undefined =>
  master === undefined ? undefined : addressOf(`i-${master + 1}`);

const testimony = (world: CommitWorld, member: Member, record: RoleRecord | undefined) => {
  const { server, db } = member;
  const opened = record && lastActivated(record);
  if (opened === undefined || opened.holder.instance === member.id) return {};
  if (db.notes.unattached && !server.open && server.master === undefined && db.waiting.length === 0)
    return { abstains: opened.epoch };
  const replica = {
    follows: sourceAddress(member) === addressOf(opened.holder.instance),
    receives: server.replicates,
    marks: world.commitRules.marks(member),
    holds: [...server.executed, ...server.received].filter((row) => !isMadeBy(member, row)).join(','),
  };
  return testimonyOf(opened.epoch, replica, db.notes, gtid);
};

const reportOf = (world: CommitWorld, member: Member, record: RoleRecord | undefined): DurabilityReport => {
  const { waits, connection, notes } = member.db;
  return {
    wanted: wantedDurability(world.option, record),
    capable: true,
    commits: waits === undefined ? 'async' : waits.forever ? 'lossless' : 'semi-sync',
    acknowledges: connection?.acknowledges === true,
    stalled: false,
    ...testimony(world, member, record),
    ...(member.server.open || notes.fenced === undefined
      ? {}
      : { fencedWith: [...member.server.executed].join(','), ...notes.fenced }),
  };
};

const askPrimary = (
  world: CommitWorld,
  member: Member,
  record: RoleRecord | undefined,
): string | undefined => {
  const top = record && highestClaim(record);
  if (record === undefined || top?.lossless === undefined || !activationOf(record, top.epoch))
    return undefined;
  const { witness } = member.db.notes;
  const isNoted = isCurrent(witness, top.epoch, world.commitRules.marks(member));
  if (member.db.connection === undefined || (isNoted && witness.voters >= lastRemoval(record, top)))
    return undefined;
  const primary = world.members.find(({ id }) => id === top.holder.instance);
  if (primary === undefined || primary === member || !world.reaches(member, primary)) return undefined;
  if (primary.db.locked.includes(member.index)) return undefined;
  const isAcknowledged = world.members.some(
    (one) =>
      one.powered &&
      one.server.master === primary.index &&
      one.db.connection?.acknowledges &&
      world.reaches(one, primary),
  );
  if (primary.db.waiting.length > 0 && !isAcknowledged) return undefined;
  return [...primary.server.executed].filter((row) => !isMadeBy(member, row)).join(',');
};

export const passOf = (world: CommitWorld, member: Member): Pass => {
  const { server, db } = member;
  const seen = lookOf(world, member);
  const record = lastKnown(seen.roles)?.value;
  const { acknowledged, lostIn, isPrepared } = member.disk;
  const forgot = world.commitRules.awaitsSets && (acknowledged === undefined || lostIn !== undefined);
  const source = sourceAddress(member);
  const input: RoleInput = {
    ...seen,
    gtid,
    local: {
      ...seen.local,
      ...(world.setting.noTakeovers && { published: { mysql: { arbiterRight: 'gone' } } }),
      received: server.replicates || server.received.length > 0 ? 'pending' : 'applied',
      ...(source === undefined
        ? {}
        : { source, streams: db.connection !== undefined, retrieved: server.received.join(',') }),
    },
    durability: {
      option: world.option,
      report: reportOf(world, member, record),
      released: member.disk.closed,
      inSync: { ...(db.notes.inSync && { set: db.notes.inSync }), ...(forgot && { forgot }) },
      mostAcks: world.mostAcks,
      servesReplicasEarly: true,
    },
  };
  const marks = world.commitRules.marks(member);
  const primaryHas = askPrimary(world, member, record);
  return {
    input: withElection(world, member, input),
    record,
    up: server.up,
    isPrepared,
    db: { ...db },
    marks,
    primaryHas,
    primary: primaryStateOf(world, member),
  };
};

/** All of it is as old as the look. */
export const statusIn = (member: Member, pass: Pass): PeerStatus => {
  const { input, up, db } = pass;
  const inSync = inSyncReportOf(pass);
  const { local, self, durability } = input;
  const status = statusOf(member, input);
  const told = {
    blank: false,
    executed: local.executed,
    readOnly: !local.open,
    received: local.received,
    ...(local.source === undefined ? {} : { replicatesFrom: local.source }),
    ...(local.streams === true && db.applies ? { lagSeconds: 0 } : {}),
    ...(durability === undefined ? {} : { durability: durability.report }),
  };
  const mysql = {
    ...local.published?.['mysql'],
    server: self.server,
    adopted: false,
    ...(up ? told : {}),
    ...(inSync && { inSync }),
  };
  return withBallot({ ...status, services: { ...status.services, mysql } }, input);
};

/** As src/services/mysql/replication/desired/hold.ts. */
export const holdFileOf = ({ agent, db }: Member, { input, record }: Pass): Database['hold'] => {
  const { arbiter, self } = input;
  const opened = record && lastActivated(record);
  if (record === undefined || opened === undefined) return db.hold;
  const own = { ...serverReport.anyAge(agent.published, 'mysql'), voter: self };
  const view = arbiter?.kind === 'known' ? arbiter.value : undefined;
  const open = view === undefined ? [] : unsettled(record, view);
  const address = addressOf(opened.holder.instance);
  const standings = voterReportsOf(input, own, record, opened);
  const former = replacedByElection(record);
  const elects = input.election !== undefined;
  const isOrdered = ordersIn(input).some(({ epoch }) => epoch === opened.epoch);
  return holdLines(
    {
      opened,
      address,
      replaced: former && addressOf(former),
      standings,
      gtid,
      elects,
      isOrdered,
      outage: input.election?.outage,
    },
    view?.recoveries ?? [],
    (one) => !open.includes(one),
  );
};
