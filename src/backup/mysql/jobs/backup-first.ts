/** The first backup after a rewind. Binary logs are archived only after a backup of their incarnation. */
import { again, poll } from '../../../lib/poll.ts';
import { backupLock } from '../../../model/backup-status.ts';
import type { BackupOptions, Doing } from '../../backups.ts';
import { holding, takeLock, unlessTaken } from '../../runner/job.ts';
import { readCatalog, restorableManifests } from '../full/catalog.ts';
import { publishHostState } from '../full/election.ts';
import { abortIfStalled } from '../full/stall.ts';
import { isHeldUp } from '../servers/source.ts';
import { makeBackup } from './backup-now.ts';
import { currentEligibility, openTarget, type Target } from './target.ts';

const pollMs = 1_000;

const isBackedUp = async ({ catalog, incarnationId }: Target, signal: AbortSignal): Promise<boolean> =>
  restorableManifests(await readCatalog(catalog, signal), await incarnationId()).own.length > 0;

export const hasBackup = async (options: BackupOptions): Promise<boolean> =>
  isBackedUp(await openTarget(options), options.signal);

/** Returns why this server cannot be backed up now, if there is still no backup. It waits for one that this host is making. */
export const backUpUnlessDone = async (
  options: BackupOptions & { readonly doing: Doing },
): Promise<string | undefined> => {
  const { signal, doing } = options;
  const target = await openTarget(options);
  const { catalog, host, sql, settings, ctx } = target;
  if (await isBackedUp(target, signal)) return undefined;
  const part = await currentEligibility(target);
  if (part.is === 'idle') return part.because;
  doing('making a backup of the present data, which has none');
  const lock = await poll(
    { everyMs: pollMs, signal },
    () => unlessTaken(() => takeLock(options, backupLock)) ?? again,
  );
  const candidate = { host, incarnationId: await target.incarnationId() };
  const moving = {
    // So that no other host's timer begins one too.
    heartbeat: () => publishHostState(catalog, candidate, 'making', signal),
    isHeld: () => isHeldUp(sql, settings.server.socket, ctx),
    signal,
  };
  await holding(lock, async () => {
    if (await isBackedUp(target, signal)) return;
    await abortIfStalled(moving, (until, onBytes) =>
      makeBackup(target, { ...options, signal: until, here: true, unencrypted: false, onBytes }),
    ).finally(() => publishHostState(catalog, candidate, part.is, signal).catch(() => undefined));
  });
  return undefined;
};
