/** One backup: from a server's data, compressed, to files that count. */
import { OperatorError } from '../../model/errors.ts';
import type { Secret } from '../../model/secret.ts';
import { newKey } from '../codec/key.ts';
import { encrypted } from '../codec/records.ts';
import type { Source } from './kind.ts';
import { encodeManifest, type Manifest, manifestName } from './manifest.ts';
import { problemOf, type Shelf } from './shelf.ts';
import { storeVolumes } from './volumes.ts';

export interface TakeOptions {
  readonly shelf: Shelf;
  readonly source: Source;
  readonly about: Omit<
    Manifest,
    'v' | 'position' | 'began' | 'ended' | 'dataBytes' | 'compression' | 'encryption' | 'volumes'
  >;
  /** Without one it is stored as it is. */
  readonly secret: Secret | undefined;
  readonly now: () => Date;
  readonly signal: AbortSignal;
  readonly volumeBytes?: number;
}

/** For what is taken away again after a failure, ms. */
const cleaningMs = 60_000;

const store = async (options: TakeOptions): Promise<Manifest> => {
  const { shelf, source, about, secret, now, signal } = options;
  const began = now().toISOString();
  const sealing = secret === undefined ? undefined : await newKey(secret, about.id);
  const data = sealing === undefined ? source.output : encrypted(source.output, sealing.key);
  const place = { store: shelf.store, folder: `${shelf.folder}/${about.id}`, signal };
  const volumes = await storeVolumes(data, place, options.volumeBytes);
  return {
    v: 1,
    ...about,
    position: source.position(),
    began,
    ended: now().toISOString(),
    dataBytes: source.dataBytes(),
    compression: 'zstd',
    ...(sealing === undefined ? {} : { encryption: sealing.encryption }),
    volumes,
  };
};

/** After a clock was set back. What is there must neither be written over nor be removed with this one. */
const refuseTaken = async ({ shelf, about, signal }: TakeOptions): Promise<void> => {
  if ((await shelf.store.list(`${shelf.folder}/${about.id}`, signal)).length === 0) return;
  throw new OperatorError(
    'failed',
    `there is a backup ${about.id} already: this host's clock was at this second before`,
    'set the clock right (timedatectl), and run it again',
  );
};

const storeWhole = async (options: TakeOptions): Promise<Manifest> => {
  const { shelf, about, signal } = options;
  const folder = `${shelf.folder}/${about.id}`;
  try {
    const manifest = await store(options);
    // Hours have passed since the first of them: whoever may write there may have removed it.
    const problem = problemOf(manifest, await shelf.store.list(folder, signal));
    if (problem !== undefined)
      throw new OperatorError(
        'failed',
        `backup ${about.id} was changed while it was made: ${problem}`,
        `see who else removes files in ${shelf.store.where}, and run it again`,
      );
    if (!(await shelf.store.create(`${folder}/${manifestName}`, encodeManifest(manifest), signal)))
      throw new Error(`${folder} has a manifest already`);
    return manifest;
  } catch (error) {
    await shelf.store.discard(folder, AbortSignal.timeout(cleaningMs)).catch(() => undefined);
    // What a stopped tool says is not why.
    signal.throwIfAborted();
    throw error;
  }
};

/** Leaves nothing behind when it fails, as far as the store answers then. */
export const takeBackup = async (options: TakeOptions): Promise<Manifest> => {
  try {
    await refuseTaken(options);
    return await storeWhole(options);
  } finally {
    await options.source.close?.();
  }
};
