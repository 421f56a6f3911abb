/** How far a rebuild is, whether it is needed without a person, and whether older data may be needed still (docs/failover.md). Pure. */
import { highestWriter, openedOf } from '../../failover/record/epochs.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { RebuildDecision, RebuildStep, RebuildView } from '../../model/rebuild.ts';
import type { RoleRecord } from '../../model/roles.ts';
import type { ProfileInput } from '../profile.ts';
import { isPurged } from './desired/broken.ts';
import { foreignEntries } from './desired/foreign.ts';
import { markerOf, noteKeys } from './desired/role-input.ts';
import type { Observed } from './observed.ts';
import type { MysqlOptions } from './options.ts';

type Input = ProfileInput<MysqlOptions>;

/** For so long the writer has to lack something of the new server: what its agent told may be older than the copy, ms. */
const errantMs = 60_000;

/** The new server has failed with the data that it got, and no waiting mends that. */
const isBroken = (service: string, { at, state }: Facts, { unit, server }: Observed): boolean => {
  if (server.kind === 'unknown') return unit.kind === 'known' && unit.value.active === 'failed';
  const { replication } = server.value;
  if (replication?.io === 'running' && replication.sql === 'running') return false;
  const { gtids, since } = state.notes[noteKeys.errant(service)] ?? {};
  const isErrant = Array.isArray(gtids) && gtids.length > 0 && at.wall - Number(since) >= errantMs;
  const isStopped = replication?.io === 'stopped' || replication?.sql === 'stopped';
  return isErrant || (isStopped && replication.error !== '');
};

/** Noted when the old data is put aside, and forgotten when the new server follows; one that was promoted before has no need to. */
export const goingOf = ({ service }: Input, facts: Facts, observed: Observed): Pick<RebuildView, 'going'> => {
  const { state, roles } = facts;
  const { of, at } = state.notes[noteKeys.rebuild(service)] ?? {};
  const server = markerOf(observed)?.server;
  if (typeof of !== 'string' || typeof at !== 'number' || server === of) return {};
  const record = lastKnown(roles)?.value;
  const writer = record && highestWriter(record)?.holder.server;
  if (server !== undefined && writer === server) return {};
  const isEmptied =
    server !== undefined ||
    (observed.datadir.kind === 'known' && foreignEntries(observed.datadir.value).length === 0);
  const seen: readonly (readonly [RebuildStep, boolean])[] = [
    ['aside', isEmptied],
    ['filled', server !== undefined],
  ];
  const steps = seen.filter(([, so]) => so).map(([step]) => step);
  const broken = server !== undefined && isBroken(service, facts, observed) ? { broken: true as const } : {};
  return { going: { of, at, steps, ...broken } };
};

/** Nobody ever used its data: there is nothing that a person may want to look at. */
const hasJustJoined = (
  { service }: Input,
  { state, roles }: Pick<Facts, 'state' | 'roles'>,
  observed: Observed,
): boolean => {
  const { server } = state.notes[noteKeys.joined(service)] ?? {};
  // Promoted before it had caught up, it keeps the note.
  if (roles.kind === 'unknown' || roles.value.writers.some(({ holder }) => holder.server === server))
    return false;
  return typeof server === 'string' && server === markerOf(observed)?.server;
};

/**
 * Only what is surely safe: the writer has purged what this server needs, and has all that this server has. Whatever else keeps it
 * from following, a person may want to look at its data first.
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

/** The writer of the newest epoch, once that is open. */
export const isOpenWriter = (record: RoleRecord, observed: Observed): boolean => {
  const top = record && highestWriter(record);
  if (top === undefined || openedOf(record, top.epoch) === undefined) return false;
  const isOpen = observed.server.kind === 'known' && !observed.server.value.readOnly;
  return isOpen && top.holder.server === markerOf(observed)?.server;
};
