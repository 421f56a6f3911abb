/** This server's part in durable commits: its agent's notes, and the report that is published (docs/durability.md). Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { formedNow } from '../../../model/formed.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Holder, Origin, RoleRecord } from '../../../model/roles.ts';
import { hasBeenOutdated } from '../../../operations/upgrade/order.ts';
import { type Notes, testimonyOf, unionOf } from '../../../protocol/durability/testimony.ts';
import { lastActivated } from '../../../protocol/record/epochs.ts';
import { addressOf } from '../../../protocol/record/voters/listed.ts';
import type { DurabilityReport } from '../../../protocol/terms/durability-report.ts';
import { type Durability, wantedDurability } from '../../../protocol/terms/origin.ts';
import type { Gtids } from '../../../protocol/terms/types.ts';
import { isStandIn } from '../../common/replication/in-sync.ts';
import { currentNote, isUnattached, witnessNote } from '../../common/replication/notes.ts';
import type { Marker } from '../datadir/marker.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { drainNote, fencedNote } from '../notes.ts';
import type { ServerState } from '../observed.ts';
import type { Input, MysqlOptions } from '../options.ts';
import { serverIdsOf } from './errant.ts';

export const gtidsOf = ({ errant, nameErrant }: Dialect): Gtids => ({
  contains: (a, b) => errant(b, a)?.length === 0,
  lacks: (a, b) => errant(b, a)?.map((gtid) => nameErrant(gtid, b, a)),
});

/** A set without the transactions that originated on that server. A set that cannot be parsed is returned whole. */
export const ofOthers = (
  { errant, madeBy }: Dialect,
  record: RoleRecord,
  { server }: Pick<Holder, 'server'>,
  set: string,
): string => {
  const ids = serverIdsOf(record, server);
  return (
    errant(set, '')
      ?.filter((gtid) => !madeBy(gtid, server, ids))
      .join(',') ?? set
  );
};

export const notesOf = (facts: BaseFacts, service: string): Notes => ({
  witness: currentNote(facts, witnessNote(service)),
  drain: currentNote(facts, drainNote(service)),
});

/** The epoch after which this server's clients were disconnected. */
export const fencedEpoch = (facts: BaseFacts, service: string): number | undefined =>
  currentNote(facts, fencedNote(service))?.epoch;

/** What the server had executed at the first reading after that. Undefined until it is noted. */
export const fencedWith = (facts: BaseFacts, service: string): string | undefined =>
  currentNote(facts, fencedNote(service))?.gtids;

/** Data that has the agent's accounts and no origin stays without one. */
export const originOfData = ({ origin, accounts }: ServerState, marker: Marker): Origin | undefined =>
  origin ??
  (accounts.length > 0
    ? undefined
    : { defaults: formedNow.database, adopted: marker.adopted && marker.restored === undefined });

export const wantedOf = ({ durability }: MysqlOptions, { roles }: BaseFacts): Durability =>
  wantedDurability(durability, lastKnown(roles)?.value);

/** A commit that waits this long has no replica, s. A short statement's commit takes milliseconds. */
const stalledSeconds = 3;

export const isStalled = ({ semiSync }: ServerState): boolean =>
  (semiSync?.waitingSeconds ?? 0) >= stalledSeconds;

const commitsOf = ({ semiSyncSource, semiSync }: ServerState): Durability => {
  if (!semiSyncSource || semiSync?.active !== true) return 'async';
  return semiSync.waitsForever ? 'lossless' : 'semi-sync';
};

export interface Seen {
  readonly dialect: Dialect;
  readonly marker: Marker;
  readonly server: ServerState;
}

const testimony = (service: string, facts: BaseFacts, { dialect, marker, server }: Seen) => {
  const record = lastKnown(facts.roles)?.value;
  const opened = record && lastActivated(record);
  if (record === undefined || opened === undefined || opened.holder.server === marker.server) return {};
  const { replication, executed, semiSync, readOnly } = server;
  // A primary that has lost its data has also lost its own commits.
  const isFormer = opened.holder.instance !== lastKnown(facts.identity)?.value.instance;
  // MySQL lists a commit that still waits only once it is released.
  const isAtRest = readOnly && replication === undefined && semiSync?.waitingSeconds === undefined;
  if (isFormer && isAtRest && isUnattached(facts, service)) return { abstains: opened.epoch };
  // No successor could fetch what an old series cannot apply. All that it has acknowledged is in its witness's note.
  const isStuck =
    Boolean(replication?.applierError) &&
    hasBeenOutdated(facts, service, server.version, opened.epoch) &&
    !isStandIn(facts, service);
  const replica = {
    follows: replication !== undefined && replication.host === addressOf(facts, opened.holder.instance),
    receives: replication !== undefined && replication.io !== 'stopped',
    marks: semiSync?.relayMarks ?? [],
    // What somebody wrote on this replica is not for a successor to have.
    holds: ofOthers(dialect, record, marker, unionOf(executed, isStuck ? '' : replication?.retrieved)),
  };
  return testimonyOf(opened.epoch, replica, notesOf(facts, service), gtidsOf(dialect));
};

export const reportOf = (
  { service, options }: Pick<Input, 'service' | 'options'>,
  facts: BaseFacts,
  seen: Seen,
): DurabilityReport => {
  const { server } = seen;
  const fenced = server.readOnly ? fencedEpoch(facts, service) : undefined;
  return {
    wanted: wantedOf(options, facts),
    capable: server.semiSync !== undefined,
    commits: commitsOf(server),
    acknowledges: server.replication?.io === 'running' && server.semiSync?.acknowledges === true,
    stalled: isStalled(server),
    ...testimony(service, facts, seen),
    ...(fenced === undefined ? {} : { fenced, fencedWith: fencedWith(facts, service) ?? server.executed }),
  };
};
