/** Whether a cluster has the present defaults, by its record (the change-over rule in docs/internals/protocol.md). Pure. */
import type { PeerStatus } from '../../model/peer.ts';
import { changeOverTask, type OnceEntry, type RoleRecord } from '../../model/roles.ts';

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
