/** `agent rewind` for a cluster with pgBackRest. The agents carry it out (the rewind rule in docs/internals/protocol.md). */
import { beginText } from '../../../config/begin.ts';
import { nextIncarnation } from '../../../model/rewind.ts';
import type { BackupOptions, RewindRequest } from '../../backups.ts';
import type { ClusterRewindReport } from '../../report/rewind.ts';
import { checkClusterCanRewind, writeRewindOrder } from '../../rewind-order.ts';
import { notPrimary, primaryAmong } from '../members.ts';
import { discard, restoreWith } from '../restore.ts';
import { type OpenRepository, withServiceLock } from './open.ts';
import { planRewind, restoreFor } from './rewind.ts';

/** Plans the rewind. Its only side effect is to archive WAL. */
export const planClusterRewind = async (
  options: BackupOptions,
  open: OpenRepository,
  wanted: RewindRequest,
): Promise<ClusterRewindReport> => {
  const { incarnation } = await checkClusterCanRewind(options);
  const members = await open.members();
  if (primaryAmong(members) !== undefined) throw notPrimary(members, 'can archive the last WAL for a rewind');
  const plan = await planRewind(open, wanted);
  return { ...plan, incarnation: nextIncarnation(incarnation), begin: beginText(plan.backup, wanted.to) };
};

/** Nothing undoes the order, and only a replay shows that the archive reaches the moment. So the restore is tried first. */
export const orderClusterRewind = (
  options: BackupOptions,
  open: OpenRepository,
  { plan, by, ...wanted }: RewindRequest & { readonly plan: ClusterRewindReport; readonly by: string },
): Promise<void> =>
  withServiceLock(open, 'rewind', async () => {
    const restore = await restoreFor(open, { ...wanted, id: plan.backup });
    const trial = { ...restore, tablespaces: `${restore.directory}.tablespaces` };
    await restoreWith(trial, async () => ({}));
    await discard(trial);
    await writeRewindOrder(options, plan, by);
  });
