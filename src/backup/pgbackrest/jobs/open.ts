/** Opens a service's pgBackRest repository, and names the jobs on it. */

import { withPeersProofs } from '../../../cluster/reports/backups.ts';
import type { openAgent } from '../../../daemon/wiring/open.ts';
import type { BackupJobStatus } from '../../../model/backup-status.ts';
import { backupLockOf, firstNotes } from '../../../model/backup-status.ts';
import type { Paths } from '../../../model/config.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Repository } from '../../../model/repository.ts';
import { notesOf } from '../../../model/repository.ts';
import type { VerificationJobStatus } from '../../../model/verification-status.ts';
import { backupPeersOf } from '../../../operations/members/backup-turn.ts';
import type { BackupOptions } from '../../backups.ts';
import type { BackupReport } from '../../report/backup.ts';
import type { Job } from '../../runner/job.ts';
import { holding, openNotes, takeLock } from '../../runner/job.ts';
import type { Stored } from '../catalog.ts';
import type { Members } from '../members.ts';
import { type Work, whereOf } from '../tool.ts';

export interface OpenRepository extends Work {
  readonly service: string;
  readonly paths: Paths;
  readonly report: (backups: readonly Stored[]) => BackupReport;
  /** Asks the other agents, once. A single server has no peers. */
  readonly members: () => Promise<Members>;
}

export const openRepository = async (
  { paths, signal }: BackupOptions,
  { agent, state }: Awaited<ReturnType<typeof openAgent>>,
  service: string,
  repository: Repository,
): Promise<OpenRepository> => {
  const { config, collector } = await agent.assembly(signal);
  const report = (backups: readonly Stored[]): BackupReport => ({
    schema: 'hostkeel/backup/1',
    target: whereOf(repository),
    cluster: config.cluster.name,
    service,
    backups: backups.map(({ line }) => line),
  });
  const ask = async (): Promise<Members> => {
    if (!repository.isShared) return { self: '', peers: new Map() };
    const ages = { membersMs: 0, secretsMs: 0, rolesMs: 0 };
    const { identity, peers } = await collector.base(state.now(), ages, false, {
      signal,
      deadlineMs: 15_000,
    });
    return {
      self: lastKnown(identity)?.value.instance ?? '',
      peers: backupPeersOf(peers, service),
    };
  };
  let asked: Promise<Members> | undefined;
  return { service, repository, paths, signal, report, members: () => (asked ??= ask()) };
};

/** Allows one run of a kind for a service. */
export const withServiceLock = async <T>(
  open: OpenRepository,
  kind: string,
  run: () => Promise<T>,
): Promise<T> => holding(takeLock(open, `${kind}-${open.service}`), run);

export const backupJobOf = ({ service }: OpenRepository): Job<BackupJobStatus> => ({
  lock: backupLockOf(service),
  file: notesOf(service).backups,
  first: firstNotes,
});

export const verifyJobOf = ({ service }: OpenRepository): Job<VerificationJobStatus> => ({
  lock: `proof-${service}`,
  file: notesOf(service).proofs,
  first: (now) => ({ v: 1, since: now, at: now }),
});

export const readVerifyNotes = async (open: OpenRepository): Promise<VerificationJobStatus> => {
  const { since, proved, failed } = (await openNotes(open, verifyJobOf(open))).now;
  const own = { v: 1, since, at: Date.now(), ...(proved && { proved }), ...(failed && { failed }) } as const;
  return withPeersProofs(own, [...(await open.members()).peers.values()]);
};
