/**
 * Tells the lease guard whether this host's server takes writes, or may start to at any moment. The agent must then hold a
 * lease for it (the lease rule).
 */

import { highestClaim, sameHolder } from '../../../cluster/record/epochs.ts';
import type { GuardOperations, ProfileInput } from '../../../engine/profile/profile.ts';
import { type ActivationNote, takeoverGraceMs } from '../../../failover/role/types.ts';
import type { Facts } from '../../../model/facts.ts';
import type { GuardedView } from '../../../model/lease.ts';
import { lastKnown } from '../../../model/reading.ts';
import { findUnconfigured, settle } from '../existing-server.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { dialectOf } from '../source/dialect.ts';
import { markerOf, noteKeys, parseActivationNote } from './desired/role-input.ts';
import { writeProbe } from './probe.ts';

/**
 * The highest epoch if the record gives it to this server, 0 if another server holds it. An older reading will do, since
 * entries never change. Undefined while the record or the server's identity is not known.
 */
const recordedEpoch = (facts: Facts, observed: Observed): number | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const top = record === undefined ? undefined : highestClaim(record);
  const instance = lastKnown(facts.identity)?.value.instance;
  const server = markerOf(observed)?.server;
  if (top === undefined || instance === undefined || server === undefined) return undefined;
  return sameHolder(top.holder, { instance, server }) ? top.epoch : 0;
};

const isStopped = (unit: Observed['unit']): boolean =>
  unit.kind === 'known' && ['inactive', 'failed'].includes(unit.value.active);

/** Whether the server is writable. If it does not answer, the note about its current start decides. */
const writabilityOf = (
  { server, unit }: Observed,
  phase: ActivationNote['phase'] | undefined,
): boolean | undefined => {
  if (server.kind === 'known') return !server.value.readOnly;
  return !isStopped(unit) && phase !== undefined ? phase === 'open' : undefined;
};

/** Whether the server was observed read-only or stopped. One that runs and does not answer may be writable. */
const isSeenReadOnly = ({ server, unit }: Observed): boolean =>
  server.kind === 'known' ? server.value.readOnly : isStopped(unit);

/**
 * Until when the server may be writable without an epoch (the fencing rule), in ms since boot. A server that a takeover made
 * writable claims its epoch by then.
 */
const unclaimedUntil = (service: string, facts: Facts, opened: number | undefined): number => {
  const seen = facts.writability?.[service];
  const since = seen?.open === true ? seen.since : opened;
  return since === undefined ? facts.at.mono : since + takeoverGraceMs;
};

/**
 * The activation note for this start of the server. A note about an epoch that this agent has ended for good is ignored: a
 * later takeover may have made the server writable again.
 */
const currentActivation = (
  facts: Facts,
  noted: ActivationNote | undefined,
  start: string,
): ActivationNote | undefined => {
  const { closed } = facts.state;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  if (noted?.start !== start) return undefined;
  const isOver = closed?.incarnation === incarnation && closed?.epochs.includes(noted.epoch);
  return isOver === true ? undefined : noted;
};

/** The recorded primary is guarded even while read-only, because any administrator can make it writable. Pure. */
const view = (
  { service, options }: ProfileInput<MysqlOptions>,
  facts: Facts,
  observed: Observed,
  opened?: number,
): GuardedView => {
  const unguarded = opened === undefined && isSeenReadOnly(observed) ? undefined : 'unknown';
  const key = noteKeys.opening(service);
  const noted = parseActivationNote(facts.state.notes[key]);
  // If the unit cannot be read in this pass, assume that it is still the noted start.
  const start = observed.unit.kind === 'known' ? observed.unit.value.invocation : noted?.start;
  if (start === undefined || start === '') return unguarded;
  const opening = currentActivation(facts, noted, start);
  const open = opened === undefined ? writabilityOf(observed, opening?.phase) : true;
  const recorded = recordedEpoch(facts, observed);
  const epoch = Math.max(opening?.epoch ?? 0, recorded ?? 0);
  const mayOpen = open === true || opening?.phase === 'opening' || (recorded ?? 0) > 0;
  // With fast fencing, a server that the arbiter made writable has no time limit.
  const isUnclaimed = epoch === 0 && recorded === 0 && options.fencing === 'strict';
  if (open === undefined || !mayOpen || (epoch === 0 && !isUnclaimed)) return unguarded;
  const { unit, closing } = dialectOf(service, facts, observed);
  const probe = lastKnown(observed.server)?.value.standby ? undefined : writeProbe(options);
  const note = (phase: ActivationNote['phase']) => ({ epoch, start, phase });
  return {
    service,
    epoch,
    ...(isUnclaimed ? { until: unclaimedUntil(service, facts, opened) } : {}),
    start,
    open,
    unit,
    socket: options.socket,
    closing,
    ...(lastKnown(observed.server)?.value.semiSyncSource === true ? { semiSync: true } : {}),
    note: { key, instead: note('open'), value: note('closed') },
    ...(probe === undefined ? {} : { probe }),
  };
};

export const guarded: GuardOperations<MysqlOptions, Observed> = {
  serverToGuard: view,
  readEffectiveOptions: settle,
  findUnmanagedServer: findUnconfigured,
};
