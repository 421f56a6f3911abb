/**
 * Derives the next primary from Orchestrator's recoveries (the claim rule in docs/internals/protocol.md). The newest recovery
 * that moves the primary decides; an older one that names another host no longer counts. Pure.
 */

import type { ArbiterView, SeenRecovery } from '../../model/arbiter.ts';
import { settleRecovery } from '../../model/remedies.ts';
import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import type { Objection } from '../../model/switchover.ts';
import { lastActivated, replacedByElection } from '../record/epochs.ts';
import { addressOf, isHere } from '../terms/address.ts';
import type { RoleInput } from '../terms/types.ts';

/** The recoveries that led to no epoch, and had not ended when any epoch was claimed. Compares UIDs, never clocks. */
export const unsettled = (record: RoleRecord, view: ArbiterView): readonly SeenRecovery[] => {
  const settled = new Set(record.writers.flatMap((entry) => [entry.recoveryUid, ...entry.recoveries]));
  return view.recoveries.filter((recovery) => !settled.has(recovery.uid));
};

/** The successor that a recovery chose, unless the recovery failed. */
export const successorOf = (recovery: SeenRecovery): SeenRecovery['successor'] =>
  recovery.endedAt === undefined || recovery.successful ? recovery.successor : undefined;

/** The recovery has not ended, and is not acknowledged. */
export const isRunning = (recovery: SeenRecovery): boolean =>
  recovery.endedAt === undefined && !recovery.acknowledged;

/** The recovery named a successor, or may still do so. */
const mayMove = (recovery: SeenRecovery): boolean =>
  successorOf(recovery) !== undefined || isRunning(recovery);

/** This holder succeeded another primary, and was its replica until the activation. */
const succeeded = ({ writers }: RoleRecord, { epoch, holder }: ClaimEntry): boolean =>
  writers.some((before) => before.epoch < epoch && before.holder.instance !== holder.instance);

/**
 * The recoveries that move the primary, newest first: those of the recorded primary, or of a successor that never became
 * writable. Orchestrator reports the death of such a successor as an intermediate master's, because the last replica replicates
 * from it. It does the same for a primary that it has not polled since the activation. That counts too, unless an older recovery
 * had already moved the writes away from that primary.
 */
export const movingRecoveries = (
  input: RoleInput,
  record: RoleRecord,
  recoveries: readonly SeenRecovery[],
): readonly SeenRecovery[] => {
  const opened = lastActivated(record);
  const primary = opened === undefined ? undefined : addressOf(input, opened.holder.instance);
  const inactive = new Set<string>();
  for (const { epoch, holder } of record.writers) {
    const address = addressOf(input, holder.instance);
    if (epoch > (opened?.epoch ?? 0) && address !== undefined) inactive.add(address);
  }
  const isSuccessor = opened !== undefined && succeeded(record, opened);
  const moving: SeenRecovery[] = [];
  for (const recovery of recoveries.toReversed()) {
    const { kind, failed } = recovery;
    const isYoung = kind === 'intermediate' && isSuccessor && !moving.some(mayMove);
    // Whatever Orchestrator calls it: a recovery of the primary that names a successor has moved the replicas.
    const isMove =
      kind === 'master' || kind === 'takeover' || (kind === 'other' && successorOf(recovery) !== undefined);
    const ofPrimary = (isMove || isYoung) && failed.host === primary;
    const ofSuccessor = kind !== 'other' && inactive.has(failed.host);
    if (!ofPrimary && !ofSuccessor) continue;
    moving.unshift(recovery);
    const successor = successorOf(recovery);
    if (successor !== undefined) inactive.add(successor.host);
  }
  return moving;
};

/** The newest unsettled recovery that moves the primary, or still may. */
export const currentRecovery = (
  input: RoleInput,
  record: RoleRecord,
  view: ArbiterView,
): SeenRecovery | undefined => movingRecoveries(input, record, unsettled(record, view)).find(mayMove);

/** Whether Orchestrator sees all voters, and every other live server replicates from this one, directly or indirectly. */
export const isSourceOfAll = (input: RoleInput, view: ArbiterView, voters: readonly string[]): boolean => {
  const seen = new Map(view.servers.map((server) => [server.address.host, server]));
  if (!voters.every((address) => seen.has(address))) return false;
  const followsHere = (host: string, visited: readonly string[]): boolean => {
    const master = seen.get(host)?.master;
    if (master === undefined || visited.includes(master.host)) return false;
    return isHere(input, master) || followsHere(master.host, [...visited, host]);
  };
  return view.servers
    .filter((server) => server.alive && !isHere(input, server.address))
    .every((server) => followsHere(server.address.host, []));
};

/**
 * UIDs of the recoveries that have ended, or are acknowledged or orphaned. No later claim may rely on them. Empty when
 * Orchestrator does not answer. `all`: the running ones too, which the hook then aborts.
 */
export const settledNow = (
  { arbiter }: RoleInput,
  record: RoleRecord | undefined,
  own: string | null = null,
  all = false,
): readonly string[] => {
  if (arbiter?.kind !== 'known') return [];
  const left = record === undefined ? arbiter.value.recoveries : unsettled(record, arbiter.value);
  return left
    .filter((recovery) => recovery.uid !== own && (all || !isRunning(recovery) || recovery.orphaned === true))
    .map((recovery) => recovery.uid)
    .toSorted();
};

/** The newest unsettled recovery that moves the primary, or still may. Undefined while Orchestrator does not answer. */
export const recoveryOf = (input: RoleInput, record: RoleRecord): SeenRecovery | undefined =>
  input.arbiter?.kind === 'known' ? currentRecovery(input, record, input.arbiter.value) : undefined;

/**
 * The recoveries that this claim has settled, and that may still matter. A recovery that the hook aborts never gets an end, and it aborts
 * all of a primary that an election has replaced.
 */
export const settledBy = (input: RoleInput, record: RoleRecord, top: ClaimEntry): readonly SeenRecovery[] => {
  const before = { ...record, writers: record.writers.filter(({ epoch }) => epoch < top.epoch) };
  const replaced = lastActivated(record)?.epoch === top.epoch - 1 ? replacedByElection(before) : undefined;
  const former = replaced && addressOf(input, replaced);
  return (input.arbiter?.kind === 'known' ? input.arbiter.value.recoveries : [])
    .filter(({ uid }) => top.recoveries.includes(uid))
    .filter(({ endedAt, failed }) => endedAt !== undefined || failed.host !== former);
};

/** Objects to a planned step while a recovery runs, or has named a successor that has not claimed. */
export const recoveryObjections = (record: RoleRecord, view: ArbiterView): readonly Objection[] =>
  unsettled(record, view)
    .filter((r) => !r.acknowledged && r.kind !== 'other')
    .filter((r) => isRunning(r) || (successorOf(r) !== undefined && r.kind !== 'intermediate'))
    .slice(0, 1)
    .map(({ uid, failed }) => ({
      because: `recovery ${uid} of ${failed.host} is not settled`,
      remedy: settleRecovery(uid),
    }));
