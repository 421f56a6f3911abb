/** Whether a cluster has the present defaults, by its record (the change-over rule in docs/internals/protocol.md). Pure. */

import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import { type ClaimEntry, changeOverTask, type OnceEntry, type RoleRecord } from '../../model/roles.ts';
import { activationOf } from './epochs.ts';

export const changeOverOf = (record: RoleRecord | undefined): OnceEntry | undefined =>
  record?.once?.find(({ service }) => service === changeOverTask);

/** It is forming, has formed with them, or has changed over. False for a record that was never read. */
export const hasSafeDefaults = (record: RoleRecord | undefined): boolean =>
  record !== undefined &&
  (record.writers.length === 0 ||
    record.writers.some(({ safeDefaults }) => safeDefaults) ||
    changeOverOf(record) !== undefined);

/** Such an agent would claim an epoch with the terms of its own release. It replicates, and is no successor. */
export const isOutdatedAgent = (record: RoleRecord | undefined, status: PeerStatus | undefined): boolean =>
  status !== undefined && status.safeDefaults !== true && hasSafeDefaults(record);

/** An outdated agent counts itself among the candidates, and may claim first. The others do not let that epoch become active. */
export const isOutdatedClaim = (
  record: RoleRecord,
  { epoch, holder, elected }: ClaimEntry,
  peers: readonly PeerAnswer[],
): boolean =>
  elected !== undefined &&
  activationOf(record, epoch) === undefined &&
  isOutdatedAgent(record, peers.find(({ instance }) => instance === holder.instance)?.status);
