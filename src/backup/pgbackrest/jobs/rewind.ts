/**
 * `agent rewind` with pgBackRest. It restores beside the running server, and hands the data to the agent by one rename. Before that
 * rename a kill changes nothing; after it the agent goes on by itself.
 */
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncDirectory } from '../../../host/files/atomic.ts';
import { rename } from '../../../host/files/guarded.ts';
import { OperatorError } from '../../../model/errors.ts';
import { docPage } from '../../../model/remedies.ts';
import { rewindNames } from '../../../model/repository.ts';
import type { RewindRequest } from '../../backups.ts';
import type { ServiceRewindReport } from '../../report/rewind.ts';
import { isAccessible } from '../../runner/tool.ts';
import { readRepositoryCatalog } from '../catalog.ts';
import { needRoom, type Restore, restoreWith } from '../restore.ts';
import { tablespacesOf } from '../tablespaces.ts';
import { archiveFirst, archiveNow, isPrimary } from '../take.ts';
import { routeTo } from '../timelines.ts';
import { claim } from './begin.ts';
import { type OpenRepository, withServiceLock } from './open.ts';
import { runtimeOf } from './restore.ts';

const beside = ({ repository }: OpenRepository, name: string): string =>
  join(dirname(repository.server.datadir), name);

/** A server that is down cannot archive, and may be the reason for the rewind. One that is up has to. */
const archiveIfUp = async (open: OpenRepository): Promise<void> => {
  if (await isPrimary(open)) await archiveNow(open);
};

export const restoreFor = async (open: OpenRepository, wanted: RewindRequest): Promise<Restore> => {
  const { service, repository } = open;
  if (await isAccessible(beside(open, rewindNames.ready)))
    throw new OperatorError('refused', `a rewind of ${service} waits for its agent`, 'agent status');
  if (!repository.isShared && (await readdir(repository.server.datadir).catch(() => [])).length === 0)
    throw new OperatorError(
      'refused',
      `${service} has no data to rewind`,
      'set backup.begin, which restores into an empty directory',
    );
  const [tablespace] = await tablespacesOf(open, repository.server.datadir);
  if (tablespace !== undefined)
    throw new OperatorError(
      'refused',
      `${service} has a tablespace in ${tablespace[1]}, whose old and new data cannot lie side by side`,
      `go back by hand: "With tablespaces" in ${docPage('postgresql/backups')}`,
    );
  await archiveIfUp(open);
  const route = await routeTo(open, await readRepositoryCatalog(open), wanted);
  return {
    ...open,
    ...wanted,
    ...route,
    directory: beside(open, repository.isShared ? rewindNames.trial : rewindNames.work),
    runtime: runtimeOf(open, 'rewind'),
  };
};

/** Plans the rewind. Its only side effect is to archive WAL. */
export const planRewind = async (
  open: OpenRepository,
  wanted: RewindRequest,
): Promise<ServiceRewindReport> => {
  const restore = await restoreFor(open, wanted);
  await needRoom(restore);
  const { to } = wanted;
  return {
    schema: 'hostkeel/rewind/1',
    cluster: open.report([]).cluster,
    service: open.service,
    backup: restore.backup.id,
    ...(to !== 'latest' && { to: new Date(to.moment).toISOString() }),
    kept: beside(open, `${rewindNames.kept}*`),
  };
};

export const orderRewind = (open: OpenRepository, wanted: RewindRequest): Promise<void> =>
  withServiceLock(open, 'rewind', async () => {
    const restore = await restoreFor(open, wanted);
    const { directory } = restore;
    await restoreWith(restore, () => claim(open, directory).then(() => ({})));
    // Another rewind can reach only what a later commit follows. The old data is kept, so a failure stops nothing.
    await archiveFirst(open, wanted.doing);
    open.signal.throwIfAborted();
    await rename(directory, beside(open, rewindNames.ready));
    await syncDirectory(dirname(directory));
  });

/** Whether the server runs on the restored data. */
export const isRewound = async (open: OpenRepository): Promise<boolean> =>
  !(await isAccessible(beside(open, rewindNames.ready))) && isPrimary(open);
