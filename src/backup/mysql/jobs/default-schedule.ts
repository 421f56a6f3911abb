/**
 * Decides whether the default schedule may begin. It never does beside another cluster's backups, because its own would pass for their
 * newest. A cluster that has run without it also needs a target that all voters share, and that has room.
 */
import { join } from 'node:path';
import { messageOf } from '../../../lib/message.ts';
import {
  type BackupHold,
  type BackupStart,
  backupStartFile,
  decodeBackupStart,
} from '../../../model/backup-start.ts';
import { backupUnit } from '../../../model/backup-status.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { BackupOptions } from '../../backups.ts';
import { readNote, writeNote } from '../../runner/job.ts';
import { roomAt } from '../../runner/scratch.ts';
import { runTool } from '../../runner/tool.ts';
import { requireRoom } from '../../store/room.ts';
import { readCatalog } from '../full/catalog.ts';
import { isSameCluster, storedDefaults } from '../full/defaults.ts';
import { showIncarnationId } from '../full/manifest.ts';
import { sizeOfData } from '../servers/mariadb/size.ts';
import { checkCopyRoom, copyRemedy } from '../servers/mysql/back-up.ts';
import { dialectHere, type Target } from './target.ts';

/** The host whose turn it is makes the backup. If this fails, the backup's timer does it later. */
export const startBackup = (signal: AbortSignal): Promise<void> =>
  runTool(['systemctl', '--no-block', 'start', `${backupUnit}.service`], signal).catch(() => undefined);

const refuseOthers = async ({ catalog, incarnationId }: Target, signal: AbortSignal): Promise<void> => {
  const own = await incarnationId();
  const listing = await readCatalog(catalog, signal);
  const other = listing.findLast(({ manifest }) => manifest && !isSameCluster(manifest, own))?.manifest;
  if (other === undefined) return;
  throw new OperatorError(
    'refused',
    `${catalog.store.where} has backups of another cluster under this name (${other.id}, of ${showIncarnationId(other)})`,
    'name another backup.target',
  );
};

/** Twice the data's size holds about a week of compressed backups. */
const needRoom = async ({ settings, catalog, sql }: Target, signal: AbortSignal): Promise<void> => {
  const { socket, datadir } = settings.server;
  if (settings.target.kind === 'directory') {
    const room = { directory: catalog.store.where, remedy: 'make room there, or name another backup.target' };
    await requireRoom('the first backups need', 2 * (await sizeOfData(datadir)).sent, room);
  }
  const scratch = roomAt({ scratch: settings.scratch, volume: datadir, remedy: copyRemedy });
  if ((await dialectHere(settings)) === 'mysql') await checkCopyRoom(sql, socket, scratch, signal);
};

type Stored = ReturnType<typeof storedDefaults>;

/** Throws what holds the schedule back. Undefined while the cluster forms. */
const begin = async (target: Target, stored: Stored, signal: AbortSignal): ReturnType<Stored['schedule']> => {
  const { host, voters, catalog } = target;
  // Only the hosts of a cluster that is not new announce themselves, so each reads the role store once.
  if (!(await stored.hasAnnounced(host.instance))) {
    const isNew = await target.isNew();
    if (isNew === undefined) return undefined;
    if (isNew) {
      await refuseOthers(target, signal);
      await stored.beginSchedule();
      return stored.schedule();
    }
    await stored.announce(host.instance);
  }
  if (voters === undefined) return undefined;
  const unseen: string[] = [];
  for (const instance of voters) if (!(await stored.hasAnnounced(instance))) unseen.push(instance);
  if (unseen.length > 0)
    throw new OperatorError(
      'refused',
      `${catalog.store.where} is not known to be shared with ${unseen.join(', ')}`,
      'give every host the same directory, as by NFS, or a bucket',
    );
  await refuseOthers(target, signal);
  await needRoom(target, signal);
  await stored.beginSchedule(Date.now());
  return stored.schedule();
};

/** A new cluster whose target fails is not held back: its jobs run, and report that. */
const afterError = async (target: Target, error: unknown): Promise<BackupHold> => {
  const remedy = error instanceof OperatorError ? error.remedy : 'agent doctor';
  const isRefused = error instanceof OperatorError && error.exit === 'refused';
  if (!isRefused && (await target.isNew().catch(() => false))) throw error;
  return { because: messageOf(error), remedy };
};

/** Whether the default schedule has begun. Begins it if it may, and notes the result for the agent. */
export const hasBegun = async (target: Target, { paths, signal }: BackupOptions): Promise<boolean> => {
  const path = join(paths.state, backupStartFile);
  const stored = storedDefaults(target.catalog, await target.incarnationId(), signal);
  const { where } = stored;
  const noted = decodeBackupStart(await readNote(path));
  if (noted?.where === where && noted.held === undefined) return true;
  const look = async () => (await stored.schedule()) ?? begin(target, stored, signal);
  const found: Pick<BackupStart, 'since' | 'held'> | undefined = await look().catch(
    async (error: unknown) => {
      signal.throwIfAborted();
      return { held: await afterError(target, error) };
    },
  );
  if (found === undefined) return false;
  await writeNote(path, { v: 1, at: Date.now(), where, ...found } satisfies BackupStart);
  if (found.since !== undefined) await startBackup(signal);
  return found.held === undefined;
};
