/**
 * Tracks a rebuild: its progress, whether one may start automatically, and whether the old data may still be needed
 * (docs/mysql/operations.md). Pure.
 */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RebuildDecision, RebuildStep, RebuildView } from '../../../model/rebuild.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import { activationOf, highestClaim } from '../../../protocol/record/epochs.ts';
import { errantNote, joinedNote, openAlterNote, rebuildNote } from '../notes.ts';
import { markerOf, type Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { hasApplierFailed, isPurged } from '../replication/desired/broken.ts';
import { foreignEntries } from './desired/foreign.ts';

/** How long the new server must seem errant to count as broken, in ms. The primary's status may be older than the copy. */
const errantMs = 60_000;

/** The new server has failed with the data that it got, and waiting will not fix that. */
const isBroken = (service: string, { at, state }: Facts, { unit, server }: Observed): boolean => {
  if (server.kind === 'unknown') return unit.kind === 'known' && unit.value.active === 'failed';
  const { replication } = server.value;
  if (replication?.standstill !== undefined) return replication.standstill.cause !== 'alter';
  if (replication?.io === 'running' && replication.sql === 'running') return false;
  const { gtids, since } = errantNote(service).read(state);
  const isErrant = gtids.length > 0 && since !== undefined && at.wall - since >= errantMs;
  const isStopped = replication?.io === 'stopped' || replication?.sql === 'stopped';
  return isErrant || (isStopped && replication.error !== '');
};

/** The applier's error, unless the agent gets past it by itself. */
const hasFailed = (service: string, { state }: Facts, { server }: Observed): boolean => {
  const replication = server.kind === 'known' ? server.value.replication : undefined;
  if (replication === undefined || !hasApplierFailed(replication)) return false;
  return !replication.tableFull && !replication.relayDamaged && openAlterNote(service).isEmpty(state);
};

/**
 * The rebuild in progress. It is noted when the old data is moved aside, and ends when the new server has caught up or has been
 * promoted.
 */
export const rebuildProgress = (
  { service }: Input,
  facts: Facts,
  observed: Observed,
): Pick<RebuildView, 'going'> => {
  const { state, roles } = facts;
  const { of, at } = rebuildNote(service).read(state);
  const server = markerOf(observed)?.server;
  if (of === undefined || at === undefined || server === of) return {};
  // A server that was promoted before it caught up still has the note.
  if (lastKnown(roles)?.value.writers.some(({ holder }) => holder.server === server)) return {};
  const isEmptied =
    server !== undefined ||
    (observed.datadir.kind === 'known' && foreignEntries(observed.datadir.value).length === 0);
  const seen: readonly (readonly [RebuildStep, boolean])[] = [
    ['aside', isEmptied],
    ['filled', server !== undefined],
  ];
  const steps = seen.filter(([, so]) => so).map(([step]) => step);
  const broken = server !== undefined && isBroken(service, facts, observed) ? { broken: true as const } : {};
  const failed = server !== undefined && hasFailed(service, facts, observed) ? { failed: true as const } : {};
  return { going: { of, at, steps, ...broken, ...failed } };
};

/** The server's data was never used, so there is nothing that an operator may want to inspect. */
const hasJustJoined = (
  { service }: Input,
  { state, roles }: Pick<Facts, 'state' | 'roles'>,
  observed: Observed,
): boolean => {
  const { server } = joinedNote(service).read(state);
  // A server that was promoted before it caught up still has the note.
  if (roles.kind === 'unknown' || roles.value.writers.some(({ holder }) => holder.server === server))
    return false;
  return server !== undefined && server === markerOf(observed)?.server;
};

/**
 * The cause for an automatic rebuild. Only one case is surely safe: the primary has purged logs that this server needs, and
 * has every transaction of this server. In any other case an operator may want to inspect the data first.
 */
export const causeOf = (
  input: Input,
  facts: Pick<Facts, 'state' | 'roles'>,
  observed: Observed,
  decision: RebuildDecision,
): Pick<RebuildView, 'cause'> => {
  const isAllowed = input.options.rebuild === 'automatic' || hasJustJoined(input, facts, observed);
  if (!isAllowed || decision.kind !== 'plan') return {};
  const { replication } = lastKnown(observed.server)?.value ?? {};
  const isSafe = replication?.io === 'stopped' && isPurged(replication.error);
  return isSafe && decision.errant?.length === 0 ? { cause: replication.error } : {};
};

/** Whether this server holds the newest epoch and is writable. */
export const isWritablePrimary = (record: RoleRecord, observed: Observed): boolean => {
  const top = highestClaim(record);
  if (top === undefined || activationOf(record, top.epoch) === undefined) return false;
  const isWritable = observed.server.kind === 'known' && !observed.server.value.readOnly;
  return isWritable && top.holder.server === markerOf(observed)?.server;
};
