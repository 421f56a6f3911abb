/**
 * Reads from the agents' reports which replicas acknowledge commits and which are witnesses, and says why the others are not.
 * For status, checks and the drill: no role rests on it. Pure.
 */

import type { PeerStatus } from '../../model/peer.ts';
import { endLag, growDisk, noAction, runCycle } from '../../model/remedies.ts';
import { staleAfterMs } from '../../model/report.ts';
import type { ClaimEntry, RoleRecord, Voter } from '../../model/roles.ts';
import { unfitText } from '../../protocol/durability/in-sync/fitness.ts';
import { witnessesOf } from '../../protocol/durability/witnesses.ts';
import { activationOf } from '../../protocol/record/epochs.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { diskReport } from '../../protocol/terms/disk-report.ts';
import { mutedIn, outsideSet } from '../../protocol/terms/in-sync-set.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { successorLagSeconds } from '../../protocol/terms/voters.ts';
import { publishedOf } from '../switchover/snapshot.ts';

export interface Reports {
  readonly record: RoleRecord;
  /** The primary's epoch. */
  readonly top: ClaimEntry;
  readonly service: string;
  readonly statuses: ReadonlyMap<string, PeerStatus>;
  /** Unix ms. */
  readonly now: number;
}

export interface Acknowledger {
  readonly voter: Voter;
  /** Undefined if its agent has not reported. */
  readonly acknowledges: boolean | undefined;
  /** Why it does not acknowledge, or else why it is no witness if it is none. */
  readonly because: string;
  /** What ends that, on its host. */
  readonly remedy: string;
  /** It needs only seconds to acknowledge, and to become a witness. */
  readonly soon: boolean;
}

/** The time that replicas get to turn to a new primary and to report that, ms. */
const settlingMs = 15_000;

const isSettling = ({ record, top, now }: Reports): boolean =>
  now - Date.parse(activationOf(record, top.epoch)?.at ?? top.at) < settlingMs;

const votersOf = ({ record }: Reports): readonly Voter[] => newestVoters(record)?.members ?? [];

/** A voter's status. A stale one, from a hung agent, counts as no answer. */
const statusOf = ({ statuses }: Reports, { instance }: Voter): PeerStatus | undefined => {
  const status = statuses.get(instance);
  return (status?.ageMs ?? 0) > staleAfterMs ? undefined : status;
};

const isDown = (status: PeerStatus | undefined): boolean => status?.serving?.silent === 'down';

const reportOf = (reports: Reports, voter: Voter) => {
  const status = statusOf(reports, voter);
  return isDown(status) ? undefined : serverReport.anyAge(status, reports.service).durability;
};

/** Whether the server has no data yet. A data directory that is being filled has no identity. */
export const lacksData = (reported: ReturnType<typeof publishedOf>): boolean =>
  reported.awaitsData ||
  (reported.blank === true && reported.replicatesFrom === undefined) ||
  (reported.dialect !== undefined && reported.server === undefined && reported.readOnly === undefined);

/** It runs an older series, and acknowledges within seconds if no other replica does. */
const mayStandIn = ({ inSync }: ReturnType<typeof publishedOf>): boolean => inSync?.unfit === 'outdated';

const remedyOf = (reports: Reports, voter: Voter): string => {
  const status = statusOf(reports, voter);
  const reported = publishedOf(reports, voter.instance);
  const halted = status?.serving?.halted ?? reported.halted;
  const lag = status?.serving?.lagSeconds ?? reported.lagSeconds;
  if (status === undefined) return 'systemctl restart --no-block hostkeel';
  if (status.paused === true) return 'agent resume';
  if (reported.inSync?.unfit === 'full') return growDisk;
  if (lacksData(reported)) return noAction;
  if (reported.passive !== undefined) return 'agent upgrade --finish # or --rollback';
  if (halted === 'broken') return 'agent rebuild --yes';
  if (halted === 'stopped') return 'start its replication again';
  return (lag ?? 0) > successorLagSeconds ? endLag : runCycle;
};

const acknowledgerOf = (reports: Reports, voter: Voter): Acknowledger => {
  const say = (acknowledges: boolean | undefined, because: string, soon = false): Acknowledger => ({
    voter,
    acknowledges,
    because,
    remedy: remedyOf(reports, voter),
    soon,
  });
  const status = statusOf(reports, voter);
  const report = reportOf(reports, voter);
  if (status === undefined) return say(undefined, 'its agent does not answer');
  const reported = publishedOf(reports, voter.instance);
  if (lacksData(reported)) return say(false, 'it has no data yet');
  const streams = status.serving?.replica === true;
  if (report === undefined) {
    if (isDown(status)) return say(false, 'its server does not answer');
    // A server that is too busy for its agent's login may still acknowledge.
    if (status.serving?.silent === 'slow') return say(undefined, 'its server does not answer in time');
    // An agent that has not polled its server yet publishes nothing of it.
    return streams || reported.dialect === undefined
      ? say(undefined, 'its agent has not polled its server yet', true)
      : say(false, 'its server does not answer');
  }
  const primary = votersOf(reports).find(({ instance }) => instance === reports.top.holder.instance);
  const acts = status.paused !== true && report.capable;
  // The report may be a cycle old, while `serving` is current.
  const receives = status.serving?.receives !== false;
  if (report.acknowledges && receives && reported.replicatesFrom === primary?.address) {
    const lag = status.serving?.lagSeconds ?? reported.lagSeconds ?? Number.POSITIVE_INFINITY;
    const because = 'it has not caught up since it restarted or began to replicate';
    return say(true, because, acts && lag <= successorLagSeconds);
  }
  if (reported.passive !== undefined)
    return say(false, reported.passive, mayStandIn(reported) && report.witness !== undefined);
  if (mutedIn(reported.inSync?.set, reports.top.epoch).includes(voter.instance)) {
    const { unfit } = reported.inSync ?? {};
    const because =
      unfit === undefined
        ? 'it is about to return to the in-sync set'
        : `it has left the in-sync set, because ${unfitText(unfit)}`;
    // The primary takes a witness back at once if it needs one.
    return say(false, because, receives && report.witness !== undefined);
  }
  const isOutdated = streams && reported.lagSeconds === undefined;
  return acts && (isOutdated || isSettling(reports))
    ? say(undefined, 'it does not acknowledge yet', true)
    : say(false, 'it does not acknowledge');
};

export interface Acknowledgers {
  /** The voters other than the primary. */
  readonly replicas: readonly Acknowledger[];
  /** How many are known to acknowledge. */
  readonly count: number;
  /** Whether as many acknowledge as a lossless commit needs. Undefined: that depends on agents that have not reported. */
  readonly enough: boolean | undefined;
  /** Enough do, or will within seconds. */
  readonly soon: boolean;
}

export const acknowledgersOf = (reports: Reports): Acknowledgers => {
  const { holder, lossless } = reports.top;
  const replicas = votersOf(reports)
    .filter(({ instance }) => instance !== holder.instance)
    .map((voter) => acknowledgerOf(reports, voter));
  const suffice = (counts: (one: Acknowledger) => boolean): boolean =>
    replicas.filter(counts).length >= (lossless?.acks ?? 1);
  const may = suffice(({ acknowledges }) => acknowledges !== false) ? undefined : false;
  return {
    replicas,
    count: replicas.filter(({ acknowledges }) => acknowledges === true).length,
    enough: suffice(({ acknowledges }) => acknowledges === true) || may,
    soon: suffice(({ acknowledges, soon }) => acknowledges === true || soon),
  };
};

/** The voters that a successor would not wait for, by what the agents have stored that would be left. */
const outOf = (reports: Reports): readonly Voter[] => {
  const { record, top, service } = reports;
  const left = new Map(
    votersOf(reports)
      .filter(({ instance }) => instance !== top.holder.instance)
      .map((voter) => [voter.instance, serverReport.anyAge(statusOf(reports, voter), service)]),
  );
  const out = outsideSet(top, newestVoters(record), (instance) => left.get(instance) ?? {});
  return votersOf(reports).filter(({ instance }) => out.includes(instance));
};

/** The replicas that could not acknowledge a successor's commits. One that is only stopped or behind is set up anew for it. */
export const unableReplicas = (reports: Reports): readonly Acknowledger[] =>
  acknowledgersOf(reports).replicas.filter(({ voter, acknowledges, soon }) => {
    const reported = publishedOf(reports, voter.instance);
    const isStuck =
      reportOf(reports, voter) === undefined ||
      lacksData(reported) ||
      statusOf(reports, voter)?.paused === true;
    const cannotWrite =
      reported.inSync?.unfit === 'full' ||
      diskReport.anyAge(statusOf(reports, voter), reports.service).diskStalled;
    return (
      (reported.passive !== undefined && !mayStandIn(reported)) ||
      cannotWrite ||
      (isStuck && acknowledges !== true && !soon)
    );
  });

export interface WitnessCount {
  readonly witnesses: number;
  /** Whether a successor could be proved now. Undefined: not yet, but within seconds. */
  readonly enough: boolean | undefined;
  /** The replicas on which that depends. */
  readonly missing: readonly Acknowledger[];
}

/** Whether a lossless epoch has enough witnesses to prove a successor. */
export const countWitnesses = (reports: Reports): WitnessCount => {
  const { record, top } = reports;
  const { replicas } = acknowledgersOf(reports);
  const witnessOf = (voter: Voter) => reportOf(reports, voter)?.witness;
  const out = outOf(reports);
  const { present, absent, enough } = witnessesOf(record, top, witnessOf, out);
  const witnesses = present.length;
  if (enough) return { witnesses, enough, missing: [] };
  const caughtUp = { epoch: top.epoch, voters: newestVoters(record)?.number ?? 0 };
  const isSoon = (voter: Voter): boolean => replicas.some((one) => one.voter === voter && one.soon);
  const later = witnessesOf(record, top, (voter) => (isSoon(voter) ? caughtUp : witnessOf(voter)), out);
  const lacking = later.enough ? absent : later.absent;
  const missing =
    lacking.length > 0
      ? replicas.filter(({ voter }) => lacking.includes(voter))
      : replicas.map((one) => ({ ...one, because: 'it has not caught up since a voter left' }));
  return { witnesses, enough: later.enough ? undefined : false, missing };
};
