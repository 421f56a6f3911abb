/**
 * Tracks whether the cluster is without a writable primary, and decides when this agent votes that the primary is lost (the
 * election rule in docs/internals/protocol.md). In memory only, and pure.
 */

import type { Ballot, Election, Outage, OutageCause } from '../../../model/election.ts';
import type { Facts } from '../../../model/facts.ts';
import { defaultTerms } from '../../../model/lease.ts';
import { lastKnown } from '../../../model/reading.ts';
import { staleAfterMs } from '../../../model/report.ts';
import type { ClaimEntry, RoleRecord } from '../../../model/roles.ts';
import { arbiter } from '../../arbiter/rules.ts';
import { trackAnnouncement } from '../../durability/announcement.ts';
import { keepReports } from '../../durability/last-reports.ts';
import { activationOf, highestClaim, lastActivated } from '../../record/epochs.ts';
import { clusterPause } from '../../record/pause.ts';
import { newestVoters } from '../../record/voters/listed.ts';
import { changeOverReport } from '../../terms/change-over-report.ts';
import { diskReport } from '../../terms/disk-report.ts';
import type { ElectionInput } from '../../terms/election-input.ts';
import type { ServerReport } from '../../terms/server-report.ts';
import { serverReport } from '../../terms/server-report.ts';
import { peerOf } from '../../terms/voters.ts';

/** How long each cause must have lasted before an agent votes, ms. */
export const patienceMs = {
  /** A server with little to replay is back before a failover would end. This bounds a start that is slow for another reason. */
  starting: 5_000,
  /** The lease, so a pause that the primary would ride out starts no election. */
  silent: defaultTerms.leaseMs,
  /** Its host is up and its server still sends its log, so the next agent may make it writable again. */
  sending: staleAfterMs,
  /** The receivers have given up on the server three seconds earlier. */
  hung: 7_000,
  /** The primary becomes writable again within seconds if it can, and otherwise votes against itself. */
  closed: { holder: 10_000, withHolder: 3_000, others: 15_000 },
  /** After a power cut the primary may only be slower to boot, and may have commits that no replica has. */
  unseen: 60_000,
  /** After a power cut of all hosts the arbiter may only be slow to start. */
  coldStart: 30_000,
} as const;

export const leftToArbiter = 'only Orchestrator replaces a lost primary';
export const notLosslessYet = 'automatic failover begins once commits are lossless';

interface Seen {
  readonly input: ElectionInput;
  readonly top: ClaimEntry;
  readonly isOpened: boolean;
  readonly isOwn: boolean;
  readonly address: string | undefined;
  /** The report about the holder's server. Undefined if its agent is unreachable or stale. */
  readonly report: ServerReport | undefined;
  readonly own: ServerReport;
}

const seenOf = (input: ElectionInput, record: RoleRecord, top: ClaimEntry): Seen => {
  const { instance } = top.holder;
  const isOwn = instance === input.self;
  const own = serverReport.decode(input.own);
  const status = peerOf(input, instance)?.status;
  return {
    input,
    top,
    isOpened: activationOf(record, top.epoch) !== undefined,
    isOwn,
    address: newestVoters(record)?.members.find((voter) => voter.instance === instance)?.address,
    report: isOwn ? own : status && serverReport.fresh(status, input.service),
    own,
  };
};

/**
 * Why the holder takes no writes. Undefined while the holder takes writes, is about to, or is read-only because an operator wants
 * that.
 */
const causeOf = ({ input, top, report, isOpened, isOwn, own }: Seen): OutageCause | undefined => {
  const { resigned } = diskReport.anyAge(peerOf(input, top.holder.instance)?.status, input.service);
  if (resigned === top.epoch) return 'resigned';
  if (report === undefined) return 'silent';
  if (report.down || (report.server ?? top.holder.server) !== top.holder.server) return 'down';
  if (report.readOnly === undefined) return report.full && (isOwn || own.streams) ? undefined : 'hung';
  return !report.readOnly || report.held || (!isOpened && report.leased) ? undefined : 'closed';
};

/** Whether this voter's receiver is connected to the holder. */
const isSentBy = ({ own, address }: Pick<Seen, 'own' | 'address'>): boolean =>
  own.streams === true && own.replicatesFrom === address;

/** When this agent votes, ms since boot. Undefined if time alone will not make it vote. */
const voteDueOf = (
  { input, top, isOwn, address, own, report }: Seen,
  { cause, since, causeSince }: Outage,
  hasVoted: boolean,
): number | undefined => {
  const isSent = isSentBy({ own, address });
  switch (cause) {
    case 'resigned':
      return since;
    case 'down':
      // A restart does not call off an election that has begun.
      return hasVoted || report?.starts !== true ? since : since + patienceMs.starting;
    case 'silent': {
      // A receiver takes longer than this to notice that a host is gone.
      const isUp = isSent && !peerOf(input, top.holder.instance)?.unreachable;
      return Math.max(causeSince, input.askedAt) + (isUp ? patienceMs.sending : patienceMs.silent);
    }
    case 'hung':
      // The holder cannot tell a server that hangs from one that is only slow to accept a connection.
      return isOwn || isSent ? undefined : causeSince + patienceMs.hung;
    case 'closed': {
      const { holder, withHolder, others } = patienceMs.closed;
      const agrees = peerOf(input, top.holder.instance)?.status?.ballot?.lost === top.epoch;
      return causeSince + (isOwn ? holder : agrees ? withHolder : others);
    }
  }
};

const outageOf = (before: Outage | undefined, seen: Seen, cause: OutageCause, lastPassAt: number): Outage => {
  const { input, top, isOwn, own, report } = seen;
  // A primary whose keeper has renewed the lease since was not lost.
  const wasKept =
    before?.cause === 'silent' &&
    before.causeSince === before.since &&
    before.votedAt === undefined &&
    input.askedAt > before.since;
  const last = before?.epoch === top.epoch && !wasKept ? before : undefined;
  // An agent is unreachable since its last sign of life, not since the pass that timed out on it.
  const began =
    cause === 'silent'
      ? Math.min(input.at.mono, Math.max(input.askedAt, wasKept ? 0 : lastPassAt))
      : input.at.mono;
  // A primary stays read-only until a replica has the data.
  const isEmpty = cause === 'closed' && !isOwn && (own.blank !== false || report?.awaitsReplica === true);
  const causeSince = last?.cause === cause && !isEmpty ? last.causeSince : began;
  const wasGivenUp = last?.votedAt !== undefined && (last.cause === 'silent' || last.cause === 'hung');
  const hasFailed = cause === 'down' || wasGivenUp || last?.hasFailed === true;
  // A server that goes on sending is not lost, however long its agent gets no answer, as when systemd stalls.
  const isSending = cause === 'hung' && isSentBy(seen) && last?.votedAt === undefined;
  const earliest = isSending ? input.at.mono - patienceMs.hung : Number.NEGATIVE_INFINITY;
  return {
    epoch: top.epoch,
    since: Math.max(last?.since ?? began, earliest),
    cause,
    causeSince,
    ...(hasFailed && { hasFailed }),
  };
};

/** A replica has drained for this epoch, so its failover had begun before the agents started, and no order forbade it. */
const isUnderWay = ({ own, peers, service }: ElectionInput, { epoch }: ClaimEntry): boolean =>
  [serverReport.decode(own), ...peers.map(({ status }) => serverReport.anyAge(status, service))].some(
    ({ durability }) => {
      const received = durability?.received;
      return received?.epoch === epoch && received.final;
    },
  );

/** Orchestrator recovers neither a primary that is alive and read-only, nor a successor that the agents have chosen. */
const whyNoVote = ({ input, own, top, isOpened, address }: Seen): string | undefined => {
  if (changeOverReport.decode(input.own).awaitsLossless) return notLosslessYet;
  const isChosen = !isOpened && top.elected !== undefined;
  return own.castsNoVote && !isChosen && !arbiter.seesReadOnly(input, address) ? leftToArbiter : undefined;
};

export interface Tracked {
  readonly election: Election;
  /** When this was seen, ms since boot. */
  readonly mono: number;
}

/** Updates the election's state from one pass. Undefined where the agents do not elect, and until the cluster has had a primary. */
export const trackElection = (tracked: Tracked | undefined, snapshot: ElectionInput): Tracked | undefined => {
  const { elects } = serverReport.decode(snapshot.own);
  const record = lastKnown(snapshot.roles)?.value;
  const [top, opened] = record === undefined ? [] : [highestClaim(record), lastActivated(record)];
  if (elects === undefined || record === undefined || top === undefined || opened === undefined)
    return undefined;
  const before = tracked?.election;
  const seen = seenOf(snapshot, record, top);
  const { mono } = snapshot.at;
  const votes = newestVoters(record)?.members.some(({ instance }) => instance === snapshot.self) === true;
  const orders = arbiter.trackOrders(before?.orders, snapshot, seen.address);
  const forbidden = whyNoVote(seen) ?? arbiter.banOn(orders, seen.address, snapshot.at.wall);
  const hasSeenPrimary = before?.hasSeenPrimary === true || seen.report?.readOnly === false;
  const isColdStart =
    !hasSeenPrimary && arbiter.isStarting(before, snapshot) && !isUnderWay(snapshot, opened);
  const cause = causeOf(seen);
  const isServed = top === opened && cause === undefined;
  const election = {
    elects,
    hasSeenPrimary,
    announcement: trackAnnouncement(before?.announcement, snapshot, record, top),
    ...(isColdStart ? { isColdStart } : {}),
    ...(orders && { orders }),
    ...(forbidden === undefined ? {} : { forbidden }),
    ...(!isServed && { lastReports: keepReports(before?.lastReports ?? {}, snapshot, record, opened) }),
  };
  if (cause === undefined) return { election, mono: peerOf(snapshot, top.holder.instance)?.heardAt ?? mono };
  // Time during which failover is forbidden does not count, so that the arbiter has its head start afterwards.
  if (forbidden !== undefined || clusterPause(snapshot.roles, snapshot.at) !== undefined)
    return { election, mono };
  const outage: Outage = {
    ...outageOf(before?.outage, seen, cause, tracked?.mono ?? mono),
    ...(arbiter.isSkipped(snapshot, record, cause, seen.report) && { skipsArbiter: true }),
  };
  const bootMs = opened.lossless === undefined ? patienceMs.unseen : isColdStart ? patienceMs.coldStart : 0;
  const mayBoot = !election.hasSeenPrimary && mono - outage.since < bootMs;
  const votedAt = before?.outage?.epoch === top.epoch ? before.outage.votedAt : undefined;
  const voteDue = votes && !mayBoot ? voteDueOf(seen, outage, votedAt !== undefined) : undefined;
  const vote = voteDue !== undefined && (mono < voteDue ? { voteDue } : { votedAt: votedAt ?? mono });
  return { election: { ...election, outage: { ...outage, ...vote } }, mono };
};

/** The vote that this agent publishes. */
export const ballotOf = ({ outage, hasSeenPrimary, announcement, orders }: Election): Ballot => ({
  ...(outage?.votedAt === undefined ? {} : { lost: outage.epoch }),
  ...(hasSeenPrimary ? {} : { noPrimarySeen: true }),
  ...(announcement && { announced: announcement.heard }),
  ...(orders && { orders }),
});

/** The cluster has had a primary, and has no writable one now or is ordered to move it. */
export const isMoving = ({
  roles,
  election,
  switchover,
  peers,
}: Pick<Facts, 'roles' | 'election' | 'switchover' | 'peers'>): boolean => {
  const record = lastKnown(roles)?.value;
  const opened = record && lastActivated(record);
  if (record === undefined || opened === undefined) return false;
  const isOrdered = [switchover, ...peers.map(({ status }) => status?.switchover)].some(
    (order) => order?.epoch === opened.epoch,
  );
  return isOrdered || election?.outage !== undefined || highestClaim(record) !== opened;
};
