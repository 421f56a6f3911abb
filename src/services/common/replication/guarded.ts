/**
 * Tells the lease guard whether this host's server takes writes, or may start to at any moment. The agent must then hold a
 * lease for it (the lease rule).
 */

import type { Facts } from '../../../model/facts.ts';
import type { Fenceable, GateRule, Guarded, GuardedView } from '../../../model/lease.ts';
import { defaultTerms } from '../../../model/lease.ts';
import { lastKnown } from '../../../model/reading.ts';
import { recordsNoTakeovers } from '../../../protocol/arbiter/right.ts';
import { highestClaim, sameHolder } from '../../../protocol/record/epochs.ts';
import { newestVoters } from '../../../protocol/record/voters/listed.ts';
import { premisesReport, skipsWaitIn } from '../../../protocol/terms/premises-report.ts';
import type { ActivationNote } from '../../../protocol/terms/types.ts';
import { takeoverGraceMs } from '../../../protocol/terms/types.ts';
import type { ServerView } from './driver.ts';
import { activationIn, openingNote } from './notes.ts';

/**
 * The highest epoch if the record gives it to this server, 0 if another server holds it. An older reading will do, since
 * entries never change. Undefined while the record or the server's identity is not known.
 */
const recordedEpoch = (facts: Facts, observed: ServerView): number | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const top = record === undefined ? undefined : highestClaim(record);
  const instance = lastKnown(facts.identity)?.value.instance;
  const server = observed.identity;
  if (top === undefined || instance === undefined || server === undefined) return undefined;
  return sameHolder(top.holder, { instance, server }) ? top.epoch : 0;
};

const isStopped = (unit: ServerView['unit']): boolean =>
  unit.kind === 'known' && ['inactive', 'failed'].includes(unit.value.active);

/** Whether the server is writable. If it does not answer, the note about its current start decides. */
const writabilityOf = (
  { state, unit }: ServerView,
  phase: ActivationNote['phase'] | undefined,
): boolean | undefined => {
  if (state !== undefined) return !state.readOnly;
  return !isStopped(unit) && phase !== undefined ? phase === 'open' : undefined;
};

/** Whether the server was observed read-only or stopped. One that runs and does not answer may be writable. */
const isSeenReadOnly = ({ state, unit }: ServerView): boolean =>
  state !== undefined ? state.readOnly : isStopped(unit);

/**
 * Until when the server may be writable without an epoch (the takeover rule), in ms since boot. A server that a takeover made
 * writable claims its epoch by then. Any other is fenced by the next pass, or after the time of one lease.
 */
const unclaimedUntil = (service: string, facts: Facts, opened: number | undefined): number => {
  const seen = facts.writability?.[service];
  const since = seen?.open === true ? seen.since : opened;
  if (since === undefined) return facts.at.mono;
  return since + (recordsNoTakeovers(lastKnown(facts.roles)?.value) ? defaultTerms.leaseMs : takeoverGraceMs);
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

/**
 * What the terms of that epoch ask of its holder, whichever release has claimed it. While they cannot be read, the holder meets both
 * kinds. `isActivated`: the agent has made the server writable in that epoch.
 */
const gateOf = (
  service: string,
  facts: Facts,
  epoch: number,
  isActivated: boolean,
  gate: GateRule,
): Pick<Guarded, 'gate' | 'needsGate' | 'mayLapse'> => {
  const record = lastKnown(facts.roles)?.value;
  const voters = (record && newestVoters(record)) ?? facts.state.voters?.entry;
  if (epoch === 0 || voters?.members.length === 1) return {};
  const terms = record?.writers.find((claim) => claim.epoch === epoch)?.terms;
  const skipsWait = skipsWaitIn(epoch, premisesReport.own(facts, service).primaryPremises);
  return {
    gate,
    ...((terms === undefined || terms.gated) && { needsGate: true }),
    ...(terms?.gated && isActivated && !skipsWait && { mayLapse: true }),
  };
};

/** The recorded primary is guarded even while read-only, because any administrator can make it writable. */
export const guardedOf = (
  service: string,
  facts: Facts,
  observed: ServerView,
  opened: number | undefined,
  means: Omit<Fenceable, 'start'> & Pick<Guarded, 'semiSync' | 'probe'>,
  gate: GateRule,
): GuardedView => {
  const unguarded = opened === undefined && isSeenReadOnly(observed) ? undefined : 'unknown';
  const { key, value } = openingNote(service);
  const noted = activationIn(facts.state, service);
  // If the unit cannot be read in this pass, assume that it is still the noted start.
  const start = observed.unit.kind === 'known' ? observed.unit.value.invocation : noted?.start;
  if (start === undefined || start === '') return unguarded;
  const opening = currentActivation(facts, noted, start);
  const open = opened === undefined ? writabilityOf(observed, opening?.phase) : true;
  const recorded = recordedEpoch(facts, observed);
  const epoch = Math.max(opening?.epoch ?? 0, recorded ?? 0);
  const mayOpen = open === true || opening?.phase === 'opening' || (recorded ?? 0) > 0;
  const isUnclaimed = epoch === 0 && recorded === 0;
  if (open === undefined || !mayOpen || (epoch === 0 && !isUnclaimed)) return unguarded;
  const note = (phase: ActivationNote['phase']) => value({ epoch, start, phase });
  return {
    service,
    epoch,
    ...(isUnclaimed ? { until: unclaimedUntil(service, facts, opened) } : {}),
    start,
    open,
    ...means,
    ...gateOf(service, facts, epoch, open && opening?.epoch === epoch && opening.phase !== 'closed', gate),
    note: { key, instead: note('open'), value: note('closed') },
  };
};
