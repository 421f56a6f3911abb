/** What the members of a cluster tell each other about the backups in their repository. Pure. */
import * as z from 'zod';
import type { BackupJobStatus } from '../../model/backup-status.ts';
import { field } from '../../model/fields.ts';
import type { Published, ReportOf } from '../../model/report.ts';
import { declareReport } from '../../model/report.ts';
import type { VerificationJobStatus } from '../../model/verification-status.ts';

type Dated = z.output<typeof dated>;

const dated = z.object({ id: z.string(), at: z.number() });

export const backupsReport = declareReport('A member of a PostgreSQL cluster with backups', {
  backupRepository: field.text('the repository that it archives to'),
  backsUp: field.flag('it is set up to make backups, and its server has restarted with them'),
  awaitsBatches: field.flag(
    'as a standby it keeps WAL until its batch is whole, so the primary may push in parallel',
  ),
  verifies: field.flag('it is configured to verify backups'),
  backupBy: field.text('on the primary: the instance that is to make the next backup'),
  newestBackup: dated.describe('the newest backup that it has seen'),
  failedBackup: z
    .object({ at: z.number(), because: z.string(), source: z.string().optional() })
    .describe('its last failed run, and the primary that this went through'),
  provedBackup: dated.describe('the newest backup that passed its verification'),
  unprovedBackup: dated.describe('the last backup that failed its verification here'),
});

export type BackupsReport = ReportOf<typeof backupsReport>;

export const publishBackups = (
  made: BackupJobStatus | undefined,
  proofs: VerificationJobStatus | undefined,
): Published =>
  backupsReport.write({
    newestBackup: made?.newest,
    failedBackup: made?.unseen ?? made?.failed,
    provedBackup: proofs?.proved,
    unprovedBackup: proofs?.failed && { id: proofs.failed.id, at: proofs.failed.at },
  });

/** The member that the primary names for the next backup, and the repository that it archives to. */
export const turnIn = (
  reports: readonly BackupsReport[],
): { readonly by: string; readonly location?: string } | undefined => {
  for (const { backupBy: by, backupRepository: location } of reports)
    if (by !== undefined) return { by, ...(location !== undefined && { location }) };
  return undefined;
};

const latest = (all: readonly (Dated | undefined)[]): Dated | undefined =>
  all.filter((one) => one !== undefined).toSorted((a, b) => b.at - a.at)[0];

export const withPeersBackups = (own: BackupJobStatus, peers: readonly BackupsReport[]): BackupJobStatus => {
  const newest = latest([own.newest, ...peers.map((peer) => peer.newestBackup)]);
  const { failed, instead: _, ...rest } = own;
  if (newest === undefined || newest === own.newest) return own;
  return { ...rest, newest, ...(failed && failed.at > newest.at && { failed }) };
};

export const withPeersProofs = (
  own: VerificationJobStatus,
  peers: readonly BackupsReport[],
): VerificationJobStatus => {
  const proved = latest([own.proved, ...peers.map((peer) => peer.provedBackup)]);
  const { failed, ...rest } = own;
  if (proved === undefined || proved === own.proved) return own;
  return { ...rest, proved, ...(failed && failed.at > proved.at && { failed }) };
};
