/**
 * Cleans up in Orchestrator once an epoch is active: acknowledges its recovery, and ends the downtime of servers that came back
 * (the claim, reactivation and follow-up rules in docs/internals/protocol.md). An acknowledged recovery no longer blocks the next
 * one, so a recovery is not acknowledged while its successor may still have to become writable.
 */

import type { ArbiterView, SeenRecovery, SeenServer } from '../../model/arbiter.ts';
import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import type { Want } from '../../model/want.ts';
import { activationOf, highestClaim, replacedByElection } from '../../protocol/record/epochs.ts';
import type { Recovery, TopologyInstance } from './api.ts';
import { type Caller, call, isPlain } from './desired-call.ts';
import { isAutomaticDowntime } from './orders.ts';
import { stampMs } from './stamps.ts';

export interface RecoveriesInput {
  readonly caller: Caller;
  readonly at: Instant;
  readonly incarnation: string;
  readonly record: RoleRecord;
  readonly view: ArbiterView;
  /** The API's raw answers, for the fields that `view` leaves out. */
  readonly recoveries: readonly Recovery[];
  readonly instances: readonly TopologyInstance[];
  /** Whether the process that ran this orphaned recovery may still be running. */
  readonly livesOn: (uid: string) => boolean;
  /** Address of the holder of the highest epoch, if that is active. */
  readonly writer?: string;
}

/** A recovery takes seconds. One that has not ended after this long is stuck; in ms. */
export const stuckMs = 60_000;

/** The hook aborts a recovery of a writable primary after 10 s. Until it is acknowledged, it blocks the next one; in ms. */
const abortedMs = 15_000;

const following = (view: ArbiterView, host: string, visited: readonly string[] = []): readonly string[] => {
  const master = view.servers.find((s) => s.address.host === host)?.master?.host;
  if (master === undefined || visited.includes(master)) return visited;
  return following(view, master, [...visited, master]);
};

/** Whether there are other live servers, and all of them replicate from `host`, directly or indirectly. */
const isFollowed = (view: ArbiterView, host: string): boolean => {
  const others = view.servers.filter((s) => s.alive && s.address.host !== host);
  return others.length > 0 && others.every((s) => following(view, s.address.host).includes(host));
};

const isWritable = ({ servers }: ArbiterView, host: string): boolean =>
  servers.some((s) => s.address.host === host && s.alive && !s.readOnly);

interface Settled {
  readonly because: string;
  /** The epoch that settles the recovery, if any. */
  readonly epoch?: number;
}

/** Settled by the record alone: the recovery's epoch is active or superseded, or another epoch was claimed after it ended. */
const byRecord = (record: RoleRecord, { uid }: SeenRecovery): Settled | 'unsettled' | undefined => {
  const own = record.writers.find((entry) => entry.recoveryUid === uid);
  const top = highestClaim(record);
  if (own !== undefined) {
    if (activationOf(record, own.epoch) !== undefined)
      return { because: `epoch ${own.epoch} is open`, epoch: own.epoch };
    if (top === undefined || top.epoch === own.epoch) return 'unsettled';
    return { because: `epoch ${top.epoch} follows its epoch ${own.epoch}`, epoch: top.epoch };
  }
  const later = record.writers.find((entry) => entry.recoveries.includes(uid));
  return later && { because: `epoch ${later.epoch} was claimed after it had ended`, epoch: later.epoch };
};

const isDecided = ({ record, view }: RecoveriesInput): boolean =>
  view.recoveries.every(
    (r) =>
      r.acknowledged || (r.kind !== 'master' && r.kind !== 'takeover') || byRecord(record, r) !== undefined,
  );

/** An intermediate master died while the primary is alive and writable. Such a recovery starts no epoch. */
const besidePrimary = (input: RecoveriesInput, recovery: SeenRecovery): Settled | undefined => {
  const { view, writer } = input;
  const isBeside = recovery.kind === 'intermediate' && recovery.endedAt !== undefined;
  if (!isBeside || writer === undefined || recovery.failed.host === writer || !isDecided(input))
    return undefined;
  return isWritable(view, writer) ? { because: 'the writer was not concerned' } : undefined;
};

/** A second recovery of a primary that was already replaced changes nothing. The old primary may be back by now, read-only. */
const repeated = (
  { record, view, writer }: RecoveriesInput,
  { kind, failed, successor, endedAt }: SeenRecovery,
): Settled | undefined => {
  const top = highestClaim(record);
  const isMove = kind === 'master' || kind === 'takeover';
  const isDone = isMove && endedAt !== undefined && successor?.host === writer;
  if (top === undefined || writer === undefined || !isDone || failed.host === writer) return undefined;
  return isWritable(view, writer)
    ? { because: `its successor writes already, in epoch ${top.epoch}` }
    : undefined;
};

/** The raft leader died before it moved any server. Once acknowledged, the next leader retries without a block period. */
const withoutLeader = ({ view, livesOn }: RecoveriesInput, recovery: SeenRecovery): Settled | undefined => {
  const { orphaned, successor, failed } = recovery;
  if (orphaned !== true || successor !== undefined || livesOn(recovery.uid)) return undefined;
  const living = view.servers.filter((s) => s.alive && s.address.host !== failed.host);
  const moved =
    living.length === 0 || living.some((s) => living.length === 1 || isFollowed(view, s.address.host));
  return moved ? undefined : { because: 'the leader that ran it died before it moved anybody' };
};

const startOf = (recoveries: readonly Recovery[], uid: string): number =>
  stampMs(recoveries.find((r) => r.UID === uid)?.RecoveryStartTimestamp ?? '');

/**
 * The recovery returned an error or a hook stopped it, so it never ends. All replicas still replicate from the old master, which is alive
 * (the reactivation rule), or from a later primary that is writable. A new raft leader may list such a recovery long afterwards. Both times
 * come from this host's clock.
 */
const cameToNothing = (
  { view, at, recoveries, writer }: RecoveriesInput,
  { uid, kind, failed, successor, endedAt }: SeenRecovery,
): Settled | undefined => {
  if (endedAt !== undefined || successor !== undefined || (kind !== 'takeover' && kind !== 'master'))
    return undefined;
  const isServed = writer !== undefined && isWritable(view, writer);
  const limitMs = failed.host === writer && isServed ? abortedMs : stuckMs;
  if (!(at.wall - startOf(recoveries, uid) > limitMs)) return undefined;
  if (view.servers.some((s) => s.address.host === failed.host && s.alive) && isFollowed(view, failed.host))
    return { because: 'it came to nothing: everybody still follows the old master' };
  return isServed && isFollowed(view, writer)
    ? { because: 'it came to nothing: everybody follows a later primary' }
    : undefined;
};

/**
 * The successor died before it became writable. Orchestrator chooses no other until the recovery is acknowledged. That must not
 * happen before a takeover's successor has claimed or is fenced (the fencing rule): an acknowledged recovery no longer holds the
 * old primary back.
 */
const lostSuccessor = (
  { view, at, recoveries }: RecoveriesInput,
  { uid, successor, endedAt }: SeenRecovery,
): Settled | undefined => {
  const isDead = view.servers.some((s) => s.address.host === successor?.host && !s.alive);
  const age = at.wall - startOf(recoveries, uid);
  if (!isDead || endedAt === undefined || !(age > stuckMs)) return undefined;
  return { because: 'its successor died before it opened' };
};

/** The recovery began after the agents had elected another primary, and the hook has aborted it. */
const overruled = ({ record, writer }: RecoveriesInput, { failed }: SeenRecovery): Settled | undefined => {
  const former = replacedByElection(record);
  const isFormer = record.voters.some(({ members }) =>
    members.some(({ instance, address }) => instance === former && address === failed.host),
  );
  return isFormer && writer !== undefined && writer !== failed.host
    ? { because: 'the agents have elected another primary' }
    : undefined;
};

const settled = (input: RecoveriesInput, recovery: SeenRecovery): Settled | undefined => {
  const known = byRecord(input.record, recovery);
  if (known !== undefined && known !== 'unsettled') return known;
  const lost = lostSuccessor(input, recovery);
  if (known === 'unsettled' || lost !== undefined) return lost;
  return (
    overruled(input, recovery) ??
    besidePrimary(input, recovery) ??
    repeated(input, recovery) ??
    withoutLeader(input, recovery) ??
    cameToNothing(input, recovery)
  );
};

const acknowledge = (input: RecoveriesInput, recovery: SeenRecovery): readonly Want[] => {
  const { uid, acknowledged } = recovery;
  const found = acknowledged || !isPlain(uid) ? undefined : settled(input, recovery);
  if (found === undefined) return [];
  const { because, epoch } = found;
  const { caller, incarnation } = input;
  const noted = epoch === undefined ? {} : { effect: { incarnation, epoch, name: `acknowledge ${uid}` } };
  const path = `ack-recovery/uid/${uid}?comment=${encodeURIComponent(`hostkeel: ${because}`)}`;
  return [call(caller, `acknowledge/${uid}`, path, because, noted)];
};

/**
 * Whether the agent may end this downtime. One set by a recovery lasts a year, and one set for a takeover would keep the server
 * from being the next primary. An operator's downtime is left alone.
 */
const isLost = (instances: readonly TopologyInstance[], { address }: SeenServer): boolean =>
  instances.some(
    ({ Key, DowntimeReason }) =>
      Key.Hostname === address.host && Key.Port === address.port && isAutomaticDowntime(DowntimeReason),
  );

const endDowntime = (
  { caller, incarnation, instances, writer }: RecoveriesInput,
  top: ClaimEntry,
  server: SeenServer,
): readonly Want[] => {
  const { host, port } = server.address;
  const isPrimary = host === writer && !server.readOnly;
  const follows = server.master?.host === writer && server.readOnly;
  const isBack = server.downtimed && server.alive && (isPrimary || follows);
  if (writer === undefined || !isBack || !isLost(instances, server) || !isPlain(host)) return [];
  const because = isPrimary
    ? `it is the primary of epoch ${top.epoch}`
    : `it replicates from the primary of epoch ${top.epoch} again`;
  const effect = { incarnation, epoch: top.epoch, name: `end-downtime ${host}` };
  return [call(caller, `end-downtime/${host}`, `end-downtime/${host}/${port}`, because, { effect })];
};

/** Pure. Only for the agent on the raft leader's host. */
export const recoveriesWants = (input: RecoveriesInput): readonly Want[] => {
  const top = highestClaim(input.record);
  if (top === undefined) return [];
  return [
    ...input.view.recoveries.flatMap((recovery) => acknowledge(input, recovery)),
    ...input.view.servers.flatMap((server) => endDowntime(input, top, server)),
  ];
};
