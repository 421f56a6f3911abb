/** Finds what an old primary or its read replica has beyond the current primary, while it is as that epoch left it. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import { highestClaim } from '../../../protocol/record/epochs.ts';
import { isProved, type Succession, successionOf } from '../../../protocol/record/handovers.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { executedForRepair, peerOf } from '../../../protocol/terms/voters.ts';
import type { Marker } from '../datadir/marker.ts';
import { followingNote } from '../notes.ts';
import type { RoleContext } from '../replication/desired/context.ts';
import type { Errant } from '../replication/errant.ts';
import { primaryFollows } from '../source/dialect.ts';
import { beyondSuccessor, primaryGtidsOf } from './unacknowledged.ts';

export interface Returned extends Succession {
  /** What the current primary had executed once it was writable, or else its stand-in. Undefined while no agent reports it. */
  readonly primaryHas: string | undefined;
  /** Undefined without `primaryHas`. */
  readonly errant: readonly Errant[] | undefined;
  /** As far as is known, no replica has acknowledged any of its errant transactions. */
  readonly unacknowledged: boolean;
}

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
  const primaryHas = executedForRepair(peerOf(role, top.holder.instance), input.service, top);
  const isSure = isProved(record, succession);
  if (primaryHas === undefined)
    return { ...succession, primaryHas, errant: undefined, unacknowledged: isSure };
  const { errant, isOwn } = beyondSuccessor(dialect, record, succession, server.executed, primaryHas);
  return { ...succession, primaryHas, errant, unacknowledged: isSure && isOwn };
};

/** The epochs since this data was the primary's. A rollback gives it a new identity, even if that then fails. */
export const successionOfData = (
  record: RoleRecord,
  instance: string,
  { server, former = server }: Marker,
): Succession | undefined => {
  const hasHeld = record.writers.some(({ holder }) => holder.server === server);
  return successionOf(record, { instance, server: hasHeld ? server : former });
};

/** The state of a former primary that is back. Undefined if it never was a primary, still is, or has replicated since. */
const formerPrimaryOf = (context: RoleContext): Returned | undefined => {
  const { input, facts, dialect, present } = context;
  const { server, role } = present;
  const record = lastKnown(facts.roles)?.value;
  const succession = record && successionOfData(record, role.self.instance, present.marker);
  if (record === undefined || succession === undefined) return undefined;
  const { held } = succession;
  const followed = followingNote(input.service).read(facts.state).epoch;
  if (server.replication !== undefined || (followed ?? 0) > held.epoch) return undefined;
  if (!server.readOnly || server.semiSync?.waitingSeconds !== undefined) return undefined;
  // What it has beyond a standby's primary is the source's, and arrives again.
  if (primaryFollows(input.service, facts)) return undefined;
  const primaryHas = primaryGtidsOf(input.service, facts, dialect, succession);
  // Root gets an OK from a read-only MariaDB without any replica.
  const { fenced, fencedWith = server.executed } = role.durability?.report ?? {};
  const isUntouched = fenced !== held.epoch || role.gtid.contains(fencedWith, server.executed);
  const isSure = isUntouched && isProved(record, succession);
  if (primaryHas === undefined)
    return { ...succession, primaryHas, errant: undefined, unacknowledged: isSure };
  const { errant, isOwn } = beyondSuccessor(dialect, record, succession, server.executed, primaryHas);
  return { ...succession, primaryHas, errant, unacknowledged: isSure && isOwn };
};

export const returnedOf = (context: RoleContext): Returned | undefined => {
  const former = formerPrimaryOf(context);
  const ahead = former === undefined ? replicaAheadOf(context) : undefined;
  const isAhead = ahead?.unacknowledged === true && Boolean(ahead.errant?.length);
  return former ?? (isAhead || isReader(context.input.config, context.facts) ? ahead : undefined);
};

/** False for a replica that was ahead. */
export const wasPrimary = ({ present }: RoleContext, { held }: Returned): boolean =>
  [present.marker.server, present.marker.former].includes(held.holder.server);
