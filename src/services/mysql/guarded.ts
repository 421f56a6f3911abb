/**
 * Whether this host's server takes writes, or may from one moment to the next: then its agent keeps it on a lease (the
 * lease rule).
 */

import { highestWriter, sameHolder } from '../../failover/record/epochs.ts';
import { type OpeningNote, takeoverGraceMs } from '../../failover/role/types.ts';
import type { Facts } from '../../model/facts.ts';
import type { GuardedView } from '../../model/lease.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Guarding, ProfileInput } from '../profile.ts';
import { markerOf, noteKeys, openingNote } from './desired/role-input.ts';
import { dialects } from './dialect/index.ts';
import type { Observed } from './observed.ts';
import type { MysqlOptions } from './options.ts';
import { writeProbe } from './probe.ts';
import { settle, unspoken } from './standing.ts';

/**
 * The epoch that the record gives to this very server, 0 when the highest is another's; an older reading still counts,
 * since entries never change. Undefined while either is not known.
 */
const recordedEpoch = (facts: Facts, observed: Observed): number | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const top = record === undefined ? undefined : highestWriter(record);
  const instance = lastKnown(facts.identity)?.value.instance;
  const server = markerOf(observed)?.server;
  if (top === undefined || instance === undefined || server === undefined) return undefined;
  return sameHolder(top.holder, { instance, server }) ? top.epoch : 0;
};

const isStopped = (unit: Observed['unit']): boolean =>
  unit.kind === 'known' && ['inactive', 'failed'].includes(unit.value.active);

/** Whether it is open, as far as it is seen: a server that does not answer is what was noted of its start. */
const openness = (
  { server, unit }: Observed,
  phase: OpeningNote['phase'] | undefined,
): boolean | undefined => {
  if (server.kind === 'known') return !server.value.readOnly;
  return !isStopped(unit) && phase !== undefined ? phase === 'open' : undefined;
};

/** Seen, not concluded: what is silent may be open. */
const isSeenClosed = ({ server, unit }: Observed): boolean =>
  server.kind === 'known' ? server.value.readOnly : isStopped(unit);

/** Until when it may be open without an epoch (the closing rule), ms since boot: opened by a takeover, it claims by then. */
const unclaimedUntil = (service: string, facts: Facts, opened: number | undefined): number => {
  const seen = facts.openness?.[service];
  const since = seen?.open === true ? seen.since : opened;
  return since === undefined ? facts.at.mono : since + takeoverGraceMs;
};

/**
 * What was noted of this start of the server. An epoch that this agent has closed for good says nothing any more: its
 * server may be open again by a takeover back.
 */
const currentOpening = (
  facts: Facts,
  noted: OpeningNote | undefined,
  start: string,
): OpeningNote | undefined => {
  const { closed } = facts.state;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  if (noted?.start !== start) return undefined;
  const isOver = closed?.incarnation === incarnation && closed?.epochs.includes(noted.epoch);
  return isOver === true ? undefined : noted;
};

/** The record's writer is guarded closed as well: anybody may open it. Pure. */
const view = (
  { service, options }: ProfileInput<MysqlOptions>,
  facts: Facts,
  observed: Observed,
  opened?: number,
): GuardedView => {
  const nobody = opened === undefined && isSeenClosed(observed) ? undefined : 'unknown';
  const key = noteKeys.opening(service);
  const noted = openingNote(facts.state.notes[key]);
  // A unit that cannot be asked for once is taken for the one that was noted.
  const start = observed.unit.kind === 'known' ? observed.unit.value.invocation : noted?.start;
  if (start === undefined || start === '') return nobody;
  const opening = currentOpening(facts, noted, start);
  const open = opened === undefined ? openness(observed, opening?.phase) : true;
  const recorded = recordedEpoch(facts, observed);
  const epoch = Math.max(opening?.epoch ?? 0, recorded ?? 0);
  const mayOpen = open === true || opening?.phase === 'opening' || (recorded ?? 0) > 0;
  // With fast fencing the arbiter's opening has no end.
  const isUnclaimed = epoch === 0 && recorded === 0 && options.fencing === 'strict';
  if (open === undefined || !mayOpen || (epoch === 0 && !isUnclaimed)) return nobody;
  const { unit, closing } = dialects[observed.dialect];
  const probe = writeProbe(options);
  const note = (phase: OpeningNote['phase']) => ({ epoch, start, phase });
  return {
    service,
    epoch,
    ...(isUnclaimed ? { until: unclaimedUntil(service, facts, opened) } : {}),
    start,
    open,
    unit,
    socket: options.socket,
    closing,
    note: { key, instead: note('open'), value: note('closed') },
    ...(probe === undefined ? {} : { probe }),
  };
};

export const guarded: Guarding<MysqlOptions, Observed> = { view, settle, unspoken };
