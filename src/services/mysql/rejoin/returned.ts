/** Finds what an old primary or its read replica has beyond the current primary, while it is as that epoch left it. Pure. */

import { isReader } from '../../../cluster/readers.ts';
import { highestClaim } from '../../../cluster/record/epochs.ts';
import { isProved, type Succession, successionOf } from '../../../cluster/record/handovers.ts';
import { executedWhileWritable, peerOf } from '../../../failover/role/voters.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import { followingNote } from '../notes.ts';
import type { RoleContext } from '../replication/desired/context.ts';
import { type Errant, errantApart, serverIdsOf } from '../replication/errant.ts';
import { primaryFollows } from '../source/dialect.ts';
import { standInOf } from './stand-in.ts';

export interface Returned extends Succession {
  /** What the current primary had executed once it was writable, or else its stand-in. Undefined while no agent reports it. */
  readonly primaryHas: string | undefined;
  /** Undefined without `primaryHas`. */
  readonly errant: readonly Errant[] | undefined;
  /** As far as is known, no replica has acknowledged any of its errant transactions. */
  readonly unacknowledged: boolean;
}

/** Whether a transaction originated on this server. */
export const isOwn = ({ facts, dialect, present: { marker } }: RoleContext, gtid: string): boolean =>
  dialect.madeBy(gtid, marker.server, serverIdsOf(lastKnown(facts.roles)?.value, marker.server));

/** The epochs since the primary from which this server last replicated. */
export const successionOfSource = (
  service: string,
  { state }: Facts,
  record: RoleRecord,
): Succession | undefined => {
  const followed = followingNote(service).read(state).epoch;
  const holder = record.writers.find(({ epoch }) => epoch === followed)?.holder;
  return holder && successionOf(record, holder);
};

/**
 * The state of a replica that was stopped before it turned to a new primary. A primary sends a transaction to all replicas at
 * once, so one that the failover did not wait for may have applied what no other received.
 */
const replicaAheadOf = ({
  input,
  facts,
  dialect,
  present: { server, role },
}: RoleContext): Returned | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  const succession = record && successionOfSource(input.service, facts, record);
  if (record === undefined || top === undefined || succession === undefined) return undefined;
  if (server.replication?.io !== 'stopped' || server.replication.sql !== 'stopped') return undefined;
  const primaryHas = executedWhileWritable(peerOf(role, top.holder.instance), input.service, top);
  const isSure = isProved(record, succession);
  if (primaryHas === undefined)
    return { ...succession, primaryHas, errant: undefined, unacknowledged: isSure };
  const { held, next } = succession;
  const errant = errantApart(dialect, server.executed, primaryHas);
  const isOfSource = ({ gtid }: Errant): boolean =>
    dialect.madeBy(gtid, held.holder.server, serverIdsOf(record, held.holder.server));
  const hasBases = [held, next].every(({ baseGtid }) => role.gtid.contains(primaryHas, baseGtid));
  return {
    ...succession,
    primaryHas,
    errant,
    unacknowledged: isSure && hasBases && errant?.every(isOfSource) === true,
  };
};

/** The state of a former primary that is back. Undefined if it never was a primary, still is, or has replicated since. */
const formerPrimaryOf = (context: RoleContext): Returned | undefined => {
  const { input, facts, dialect, present } = context;
  const { server, role } = present;
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  const succession = record && successionOf(record, role.self);
  if (record === undefined || top === undefined || succession === undefined) return undefined;
  const { held, next } = succession;
  const followed = followingNote(input.service).read(facts.state).epoch;
  if (server.replication !== undefined || (followed ?? 0) > held.epoch) return undefined;
  if (!server.readOnly || server.semiSync?.waitingSeconds !== undefined) return undefined;
  // What it has beyond a standby's primary is the source's, and arrives again.
  if (primaryFollows(input.service, facts)) return undefined;
  const standIns = standInOf(input.service, facts)?.executed;
  const primaryHas =
    executedWhileWritable(peerOf(role, top.holder.instance), input.service, top) ??
    (standIns !== undefined && role.gtid.contains(standIns, top.baseGtid) ? standIns : undefined);
  // Root gets an OK from a read-only MariaDB without any replica.
  const { fenced, fencedWith = server.executed } = role.durability?.report ?? {};
  const isUntouched = fenced !== held.epoch || role.gtid.contains(fencedWith, server.executed);
  const isSure = isUntouched && isProved(record, succession);
  if (primaryHas === undefined)
    return { ...succession, primaryHas, errant: undefined, unacknowledged: isSure };
  const errant = errantApart(dialect, server.executed, primaryHas);
  // The primary may have lost data since its proof, for instance to a restored volume.
  const hasBases = [held, next].every(({ baseGtid }) => role.gtid.contains(primaryHas, baseGtid));
  const unacknowledged = isSure && hasBases && errant?.every(({ gtid }) => isOwn(context, gtid)) === true;
  return { ...succession, primaryHas, errant, unacknowledged };
};

export const returnedOf = (context: RoleContext): Returned | undefined => {
  const former = formerPrimaryOf(context);
  const ahead = former === undefined ? replicaAheadOf(context) : undefined;
  const isAhead = ahead?.unacknowledged === true && Boolean(ahead.errant?.length);
  return former ?? (isAhead || isReader(context.input.config, context.facts) ? ahead : undefined);
};

/** False for a replica that was ahead. */
export const wasPrimary = ({ present }: RoleContext, { held }: Returned): boolean =>
  held.holder.server === present.marker.server;
