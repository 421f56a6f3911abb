/** Takes one backup: stores a server's compressed data as volumes, then the manifest that makes them valid. */
import { parseJson } from '../../../lib/json.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Secret } from '../../../model/secret.ts';
import { gathered } from '../codec/bytes.ts';
import { type NewKey, newKey } from '../codec/key.ts';
import { encrypted } from '../codec/records.ts';
import { signatureIn } from '../codec/signature.ts';
import { type BackupCatalog, problemOf } from './catalog.ts';
import type { Source } from './kind.ts';
import { encodeManifest, type Manifest, manifestName } from './manifest.ts';
import { spooled } from './spool.ts';
import { storeVolumes } from './volumes.ts';

export interface TakeOptions {
  readonly catalog: BackupCatalog;
  readonly source: Source;
  readonly about: Omit<
    Manifest,
    'v' | 'position' | 'began' | 'ended' | 'dataBytes' | 'compression' | 'encryption' | 'volumes'
  >;
  /** What is known only once the data is read. */
  readonly afterwards?: () => Promise<Pick<Manifest, 'tables'>>;
  /** Without a secret, the backup is not encrypted. */
  readonly secret: Secret | undefined;
  readonly now: () => Date;
  readonly signal: AbortSignal;
  readonly volumeBytes?: number;
}

/** Of what the store gets at once. */
const pieceBytes = 512 * 1024;

/** Timeout for the cleanup after a failure, ms. */
const cleaningMs = 60_000;

const store = async (options: TakeOptions, sealing: NewKey | undefined): Promise<Manifest> => {
  const { catalog, source, about, now, signal } = options;
  const began = now().toISOString();
  const sealed = sealing === undefined ? source.output : encrypted(source.output, sealing.key);
  const pieces = gathered(sealed, pieceBytes);
  const data = source.spool === undefined ? pieces : spooled(pieces, source.spool);
  const place = { store: catalog.store, folder: `${catalog.folder}/${about.id}`, signal };
  const volumes = await storeVolumes(data, place, options.volumeBytes);
  return {
    v: 1,
    ...about,
    ...(await options.afterwards?.()),
    position: source.position(),
    began,
    ended: now().toISOString(),
    dataBytes: source.dataBytes(),
    compression: 'zstd',
    ...(sealing === undefined ? {} : { encryption: sealing.encryption }),
    volumes,
  };
};

/** An id can repeat after the clock was set back. The existing backup must not be overwritten, or removed by a cleanup. */
const refuseTaken = async ({ catalog, about, signal }: TakeOptions): Promise<void> => {
  if ((await catalog.store.list(`${catalog.folder}/${about.id}`, signal)).length === 0) return;
  throw new OperatorError(
    'failed',
    `there is a backup ${about.id} already: this host's clock may have been set back`,
    'correct the clock (timedatectl), and run it again',
  );
};

const storeWhole = async (options: TakeOptions): Promise<Manifest> => {
  const { catalog, about, signal } = options;
  const folder = `${catalog.folder}/${about.id}`;
  try {
    const sealing = options.secret === undefined ? undefined : await newKey(options.secret, about.id);
    const manifest = await store(options, sealing);
    const files = await catalog.store.list(folder, signal);
    // The first volume may be hours old, and anyone with write access could have removed it.
    const problem = problemOf(manifest, files);
    if (problem !== undefined)
      throw new OperatorError(
        'failed',
        `backup ${about.id} was changed while it was made: ${problem}`,
        `see who else removes files in ${catalog.store.where}, and run it again`,
      );
    const whole = { ...manifest, stored: new Date(Math.max(...files.map(({ at }) => at))).toISOString() };
    const text = encodeManifest(whole, sealing?.key);
    if (!(await catalog.store.create(`${folder}/${manifestName}`, text, signal)))
      throw new Error(`${folder} has a manifest already`);
    return { ...whole, ...signatureIn(parseJson(text)) };
  } catch (error) {
    await catalog.store.discard(folder, AbortSignal.timeout(cleaningMs)).catch(() => undefined);
    // After an abort, the stopped tool's error is not the real cause.
    signal.throwIfAborted();
    throw error;
  }
};

/** Stores the backup. Removes its files after a failure, if the store is still reachable. */
export const takeBackup = async (options: TakeOptions): Promise<Manifest> => {
  try {
    await refuseTaken(options);
    return await storeWhole(options);
  } finally {
    await options.source.close?.();
  }
};
