/** What the members of a cluster tell each other about the backups in their repository. Pure. */
import { isFields } from '../lib/json.ts';
import type { BackupJobStatus } from '../model/backup-status.ts';
import type { JsonObject } from '../model/json.ts';
import type { PeerAnswer } from '../model/peer.ts';
import type { VerificationJobStatus } from '../model/verification-status.ts';

interface Dated {
  readonly id: string;
  readonly at: number;
}

export const publishBackups = (
  made: BackupJobStatus | undefined,
  proofs: VerificationJobStatus | undefined,
): JsonObject => ({
  ...(made?.newest && { newestBackup: made.newest }),
  ...(made?.failed && { failedBackup: made.failed }),
  ...(made?.unseen && { failedBackup: made.unseen }),
  ...(proofs?.proved && { provedBackup: proofs.proved }),
  ...(proofs?.failed && { unprovedBackup: { id: proofs.failed.id, at: proofs.failed.at } }),
});

export const publishedBy = (peers: readonly PeerAnswer[], service: string): readonly JsonObject[] =>
  peers.map(({ status }) => status?.services[service] ?? {});

/** The member that the primary names for the next backup, and the repository that it archives to. 0.3.0 names none. */
export const turnIn = (
  published: readonly JsonObject[],
): { readonly by: string; readonly location?: string } | undefined => {
  for (const { backupBy: by, backupRepository: location } of published)
    if (typeof by === 'string') return { by, ...(typeof location === 'string' && { location }) };
  return undefined;
};

export const datedIn = (
  fields: JsonObject | undefined,
  key: 'newestBackup' | 'provedBackup' | 'unprovedBackup',
): Dated | undefined => {
  const value = fields?.[key];
  if (!isFields(value)) return undefined;
  const { id, at } = value;
  return typeof id === 'string' && typeof at === 'number' ? { id, at } : undefined;
};

const latest = (all: readonly (Dated | undefined)[]): Dated | undefined =>
  all.filter((one) => one !== undefined).toSorted((a, b) => b.at - a.at)[0];

export const withPeersBackups = (own: BackupJobStatus, peers: readonly JsonObject[]): BackupJobStatus => {
  const newest = latest([own.newest, ...peers.map((fields) => datedIn(fields, 'newestBackup'))]);
  const { failed, instead: _, ...rest } = own;
  if (newest === undefined || newest === own.newest) return own;
  return { ...rest, newest, ...(failed && failed.at > newest.at && { failed }) };
};

export const withPeersProofs = (
  own: VerificationJobStatus,
  peers: readonly JsonObject[],
): VerificationJobStatus => {
  const proved = latest([own.proved, ...peers.map((fields) => datedIn(fields, 'provedBackup'))]);
  const { failed, ...rest } = own;
  if (proved === undefined || proved === own.proved) return own;
  return { ...rest, proved, ...(failed && failed.at > proved.at && { failed }) };
};
