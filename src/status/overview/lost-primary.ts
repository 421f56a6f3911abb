/** What the overview says of a primary whose agent does not answer: before it is replaced, and after. Pure. */

import { lastKnown } from '../../model/reading.ts';
import { activationOf, lastActivated } from '../../protocol/record/epochs.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import type { Host, OverviewInput } from './input.ts';
import { roughly } from './service-table.ts';

/** By then the lease of a primary without an agent has expired, and its server is fenced, ms. */
const fencedMs = 10_000;
/** A failover that takes longer is held up by something, ms. */
const usualMs = 60_000;

/** A keeper that stands in for its agent asks for a renewal within this time, also on a busy host; ms. */
const renewalMs = 1_500;

/** Whether a primary whose agent does not answer still asks for renewals, as it does through a stall or a restart of that agent. */
export const isStillRenewed = ({ sinceRenewalMs = renewalMs }: OverviewInput): boolean =>
  sinceRenewalMs < renewalMs;

const outageMsOf = ({ facts }: OverviewInput): number | undefined => {
  const outage = facts.election?.outage;
  return outage && facts.at.mono - outage.since;
};

/** Why no server is known to take writes. */
export const silenceText = (
  input: OverviewInput,
  { name, member, isUnreachable, unreachableMs }: Host,
): string => {
  if (member.machine !== undefined) return `the host of the primary ${name} is ${member.machine}`;
  const outage = input.facts.election?.outage;
  const votedMs = outage?.cause === 'silent' ? input.facts.at.mono - outage.causeSince : 0;
  const silentMs = Math.max(unreachableMs ?? 0, votedMs);
  const subject = `the ${isUnreachable ? 'host' : 'agent'} of the primary ${name}`;
  if (silentMs >= fencedMs) return `${subject} has not answered for ${roughly(silentMs)}`;
  return isUnreachable
    ? `${subject} does not answer`
    : `${subject} does not answer, and without it that server goes read-only within seconds`;
};

const isAtWork = ({ status }: Host): boolean =>
  status?.ballot?.lost !== undefined &&
  status.paused !== true &&
  status.serving?.silent === undefined &&
  status.about?.failing !== true &&
  status.about?.stages.some(({ result }) => result === 'failed') !== true;

/** A further sentence while all other voters have given the primary up, and nothing is known to hold them up. */
export const replacingText = (input: OverviewInput, voters: readonly Host[]): string => {
  const isYoung = (outageMsOf(input) ?? usualMs) < usualMs;
  const isAllowed = input.facts.election?.forbidden === undefined;
  return isYoung && isAllowed && voters.length > 1 && voters.every(isAtWork)
    ? ' The agents are choosing its successor.'
    : '';
};

/** Whether a silent host held the epoch before the present primary's, and has not been seen as a replica since. */
export const isFormerPrimary = ({ facts }: OverviewInput, host: Host, service: string): boolean => {
  const record = lastKnown(facts.roles)?.value;
  if (record === undefined || host.status !== undefined) return false;
  const present = lastActivated(record)?.holder.instance;
  const former = record.writers.findLast(
    ({ epoch, holder }) => holder.instance !== present && activationOf(record, epoch) !== undefined,
  );
  if (former?.holder.instance !== host.member.id) return false;
  const hasReturned = record.returned?.some(({ epoch }) => epoch > former.epoch) === true;
  return !hasReturned && serverReport.anyAge(host, service).replicatesFrom === undefined;
};
