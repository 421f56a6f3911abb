/**
 * What the arbiter's recoveries say about who writes next (the claim rule in docs/roles.md). Pure.
 * The newest recovery that moves the writer decides: an older one that names another host is history.
 */
import type { ArbiterView, SeenRecovery } from '../../model/arbiter.ts';
import type { RoleRecord, WriterEntry } from '../../model/roles.ts';
import { lastOpened } from '../record/epochs.ts';
import { addressOf, isHere } from './address.ts';
import type { RoleInput } from './types.ts';

/** Those that no epoch was claimed by, and that had not ended when one was claimed: no comparison of clocks. */
export const unsettled = (record: RoleRecord, view: ArbiterView): readonly SeenRecovery[] => {
  const settled = new Set(record.writers.flatMap((entry) => [entry.recoveryUid, ...entry.recoveries]));
  return view.recoveries.filter((recovery) => !settled.has(recovery.uid));
};

/** Chosen by it, and not by one that failed. */
export const successorOf = (recovery: SeenRecovery): SeenRecovery['successor'] =>
  recovery.endedAt === undefined || recovery.successful ? recovery.successor : undefined;

/** It has no end, and nobody said that it needs none. */
export const isRunning = (recovery: SeenRecovery): boolean =>
  recovery.endedAt === undefined && !recovery.acknowledged;

/** It named a successor, or may still do so. */
const mayMove = (recovery: SeenRecovery): boolean =>
  successorOf(recovery) !== undefined || isRunning(recovery);

/** It came after another one, whom it followed until it opened. */
const succeeded = ({ writers }: RoleRecord, { epoch, holder }: WriterEntry): boolean =>
  writers.some((before) => before.epoch < epoch && before.holder.instance !== holder.instance);

/**
 * Those that move the writer, newest first: of the recorded writer, or of a successor that never opened. The death of
 * such a successor shows as an intermediate master's, because the last replica follows it; so does that of a writer which
 * the arbiter has not looked at since it opened, unless the writes were moved away from it before.
 */
export const movingRecoveries = (
  input: RoleInput,
  record: RoleRecord,
  recoveries: readonly SeenRecovery[],
): readonly SeenRecovery[] => {
  const opened = lastOpened(record);
  const writer = opened === undefined ? undefined : addressOf(input, opened.holder.instance);
  const unopened = new Set<string>();
  for (const { epoch, holder } of record.writers) {
    const address = addressOf(input, holder.instance);
    if (epoch > (opened?.epoch ?? 0) && address !== undefined) unopened.add(address);
  }
  const isSuccessor = opened !== undefined && succeeded(record, opened);
  const moving: SeenRecovery[] = [];
  for (const recovery of recoveries.toReversed()) {
    const { kind, failed } = recovery;
    const isYoung = kind === 'intermediate' && isSuccessor && !moving.some(mayMove);
    const ofWriter = (kind === 'master' || kind === 'takeover' || isYoung) && failed.host === writer;
    const ofSuccessor = kind !== 'other' && unopened.has(failed.host);
    if (!ofWriter && !ofSuccessor) continue;
    moving.unshift(recovery);
    const successor = successorOf(recovery);
    if (successor !== undefined) unopened.add(successor.host);
  }
  return moving;
};

/** The one that counts now. */
export const currentRecovery = (
  input: RoleInput,
  record: RoleRecord,
  view: ArbiterView,
): SeenRecovery | undefined => movingRecoveries(input, record, unsettled(record, view)).find(mayMove);

/** Whether every other server that lives follows this one, directly or through one that does; all voters are seen. */
export const isFollowedByAll = (input: RoleInput, view: ArbiterView, voters: readonly string[]): boolean => {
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
