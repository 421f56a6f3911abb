/** Decides whether a primary gives way to a host with a better disk (the disk rule in docs/internals/protocol.md). Pure. */

import { lowFreeRatio } from '../../model/disk-space.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import { clusterStatuses, highestClaim } from '../../protocol/record/epochs.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { leftToArbiter } from '../../protocol/succession/election/outage.ts';
import { diskReport } from '../../protocol/terms/disk-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { countWitnesses } from '../drill/acknowledgers.ts';

export interface Room {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** File systems refuse writes a little before their last block. */
const fullBytes = 4 * 1024 ** 2;
const nearlyFullRatio = 0.05;

export const isNearlyFull = ({ freeBytes, totalBytes }: Room): boolean =>
  freeBytes < totalBytes * nearlyFullRatio;

export const isFull = (room: Room): boolean => isNearlyFull(room) && room.freeBytes < fullBytes;

/** What the primary's agent knows. */
export interface DiskInput {
  readonly facts: Pick<Facts, 'at' | 'roles' | 'election' | 'arbiter'>;
  readonly own: Pick<PeerStatus, 'cluster' | 'incarnation'>;
  readonly service: string;
  readonly room: Room;
  /** The other agents' answers of this moment. */
  readonly answers: readonly PeerAnswer[];
}

const roomOf = (status: PeerStatus, service: string): Room => {
  const { diskFreeBytes = 0, diskBytes = Number.POSITIVE_INFINITY } = diskReport.anyAge(status, service);
  return { freeBytes: diskFreeBytes, totalBytes: diskBytes };
};

/** Disks that fill alike never differ by this much, and each further move needs half the room. */
const hasMoreRoom = (other: Room, { freeBytes, totalBytes }: Room): boolean =>
  other.freeBytes >= Math.max(2 * freeBytes, freeBytes + totalBytes * lowFreeRatio.critical);

/** The other voters whose servers answer, and whose disks are not known to be stalled. */
const replicasOf = ({ facts, own, service, answers }: DiskInput): readonly PeerStatus[] => {
  const record = lastKnown(facts.roles)?.value;
  const voters = (record && newestVoters(record))?.members ?? [];
  return clusterStatuses(answers, own.cluster, own.incarnation).filter(
    (status) =>
      voters.some(({ instance }) => instance === status.instance) &&
      serverReport.fresh(status, service).readOnly === true &&
      !diskReport.anyAge(status, service).diskStalled,
  );
};

const mayBePromoted = (status: PeerStatus, service: string): boolean => {
  const { passive, blank, halted } = serverReport.anyAge(status, service);
  return status.paused !== true && passive === undefined && blank === false && halted === undefined;
};

/** The instances to which a primary with a nearly full disk may switch over, the one with the most room first. */
export const roomierHosts = (input: DiskInput): readonly string[] => {
  const { service, room } = input;
  return replicasOf(input)
    .filter((status) => mayBePromoted(status, service) && hasMoreRoom(roomOf(status, service), room))
    .toSorted((a, b) => roomOf(b, service).freeBytes - roomOf(a, service).freeBytes)
    .map(({ instance }) => instance);
};

const failsOver = ({ election, arbiter }: DiskInput['facts']): boolean =>
  election === undefined || election.forbidden === leftToArbiter
    ? arbiter?.kind === 'known' && arbiter.value.enabled === true
    : election.forbidden === undefined;

/** Why a primary whose disk is stalled or full stays all the same. Undefined if a failover would bring commits back. */
export const whyPrimaryStays = (input: DiskInput, trouble: 'stalled' | 'full'): string | undefined => {
  const { facts, service, room } = input;
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  if (record === undefined || top === undefined || !failsOver(facts)) return 'failover is not enabled';
  const replicas = replicasOf(input);
  const better = replicas.filter((status) =>
    trouble === 'full'
      ? hasMoreRoom(roomOf(status, service), room)
      : diskReport.anyAge(status, service).diskTested && !isFull(roomOf(status, service)),
  );
  const needed = quorumOf(newestVoters(record)?.members.length ?? 0);
  if (better.length < needed)
    return `${needed} replicas with a better disk are needed, and ${better.length} can show one`;
  if (!better.some((status) => mayBePromoted(status, service))) return 'no replica may be promoted';
  const statuses = new Map(replicas.map((status) => [status.instance, status]));
  const { enough } = countWitnesses({ record, top, service, statuses, now: facts.at.wall });
  return top.lossless !== undefined && enough !== true ? 'a witness is missing' : undefined;
};
