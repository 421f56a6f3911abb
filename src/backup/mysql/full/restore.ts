/** Restores a backup into a data directory that a server can start on. */
import { access, readdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Readable } from 'node:stream';
import { syncDirectory } from '../../../host/files/atomic.ts';
import { ignoreMissing } from '../../../host/files/errors.ts';
import { lchown, mkdir, rename, rm, stat } from '../../../host/files/guarded.ts';
import { showSize } from '../../../lib/quantity.ts';
import { OperatorError } from '../../../model/errors.ts';
import { runTool } from '../../runner/tool.ts';
import type { Keys } from '../codec/key.ts';
import type { Zstd } from '../codec/zstd.ts';
import { keyFilesOf } from '../servers/server-settings.ts';
import type { BackupCatalog } from './catalog.ts';
import type { FillInput, ServerKind, ServerKinds } from './kind.ts';
import { serverKinds } from './kinds.ts';
import type { Manifest } from './manifest.ts';
import { openBackup } from './open.ts';
import { checkRoom, measureRoom, type Room, whileRoom } from './room.ts';

export interface RestoreOptions extends Keys, Pick<FillInput, 'use'> {
  readonly catalog: BackupCatalog;
  readonly manifest: Manifest;
  readonly zstd: Zstd;
  /** A path whose owner gets the data, so that a server runs as that user. Root if the path does not exist. */
  readonly like: string;
  readonly signal: AbortSignal;
  readonly kinds?: ServerKinds;
  readonly doing: (words: string) => void;
  /** A last step on the data before the restore counts as complete. */
  readonly finish?: {
    /** The disk space that the step needs. */
    readonly bytes: number;
    readonly run: (directory: string, room: Room) => Promise<void>;
  };
}

export const kindOf = ({
  manifest,
  kinds = serverKinds,
}: Pick<RestoreOptions, 'manifest' | 'kinds'>): ServerKind => kinds[manifest.dialect];

/** Refuses a backup that this host could not open, before anything is fetched. */
export const accept = async (
  options: Pick<RestoreOptions, 'manifest' | 'kinds' | 'signal'>,
): Promise<void> => {
  const { manifest, signal } = options;
  await kindOf(options).accept(manifest, signal);
  for (const path of keyFilesOf(manifest.server))
    await access(path).catch(() => {
      throw new OperatorError(
        'unavailable',
        `the source server kept its table encryption keys in ${path}, which this host lacks`,
        `put that file at ${path}, readable for the server's user`,
      );
    });
};

/** Restores into `directory`, which must be empty. After a failure, no server must be started on its content. */
export const restoreInto = async (directory: string, room: Room, options: RestoreOptions): Promise<void> => {
  const { manifest, like, doing } = options;
  const kind = kindOf(options);
  await accept(options);
  const { uid, gid } = (await stat(like).catch(ignoreMissing)) ?? { uid: 0, gid: 0 };
  await lchown(directory, uid, gid);
  doing(`restoring ${showSize(manifest.dataBytes)}`);
  const data = whileRoom(await openBackup(options.catalog, manifest, options), room);
  await kind.fill(directory, Readable.from(data, { objectMode: false }), options);
};

/** Adds the backup's id to an error from `run`. */
export const named = async <T>({ id }: Manifest, signal: AbortSignal, run: () => Promise<T>): Promise<T> => {
  try {
    return await run();
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof OperatorError)) throw error;
    throw new OperatorError(error.exit, `backup ${id}: ${error.message}`, error.remedy);
  }
};

const refuse = (because: string): never => {
  throw new OperatorError('refused', because, 'name a directory that does not exist yet: --into DIR');
};

/** Checks the destination before hours are spent on the restore. */
const checkPlace = async (directory: string): Promise<void> => {
  // The trailing slash makes this fail for a regular file, too.
  const above =
    (await stat(`${dirname(directory)}/`).catch(ignoreMissing)) ??
    refuse(`there is no directory ${dirname(directory)}`);
  const there = await stat(directory).catch(ignoreMissing);
  if (there === undefined) return;
  if (!there.isDirectory() || (await readdir(directory)).length > 0) refuse(`${directory} is not empty`);
  if (there.dev !== above.dev)
    refuse(`${directory} is a mount point, and the restored directory cannot be renamed onto it`);
};

const roomFor = (directory: string): Room => ({
  directory: dirname(directory),
  remedy: 'name a directory on a larger disk: --into DIR',
});

type Sized = Pick<RestoreOptions, 'manifest' | 'finish'>;

export const sizeOf = ({ manifest, finish }: Sized): number => manifest.dataBytes + (finish?.bytes ?? 0);

/** The space that the restore needs, and the free space. Refuses an unusable directory. */
export const measureRestore = async (directory: string, options: Sized) => {
  await checkPlace(directory);
  const { neededBytes, freeBytes } = await measureRoom(sizeOf(options), roomFor(directory));
  return { neededBytes, freeBytes };
};

/** Refuses what `restoreTo` would refuse before it fetches anything. */
export const checkRestore = async (directory: string, options: Sized): Promise<void> => {
  await checkPlace(directory);
  await checkRoom({ id: options.manifest.id, dataBytes: sizeOf(options) }, roomFor(directory));
};

/** The directory appears only when it is complete and on the disk. An interrupted restore stays next to it until the next run removes it. */
export const restoreTo = async (directory: string, options: RestoreOptions): Promise<void> => {
  const { manifest, signal, finish } = options;
  await checkPlace(directory);
  const draft = `${directory}.hostkeel-restoring`;
  await rm(draft, { recursive: true, force: true });
  await checkRestore(directory, options);
  const room = roomFor(directory);
  try {
    await named(manifest, signal, async () => {
      await mkdir(draft, { mode: 0o700 });
      await restoreInto(draft, room, options);
      await finish?.run(draft, room);
      await runTool(['sync', '-f', draft], signal);
      await rename(draft, directory);
      await syncDirectory(dirname(directory));
    });
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
};
