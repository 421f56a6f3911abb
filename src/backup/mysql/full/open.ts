/** Reads a stored backup or binary log, decrypted and decompressed, as the server or its tool produced it. */
import { OperatorError } from '../../../model/errors.ts';
import { type Keys, keyFor, mustBeSigned } from '../codec/key.ts';
import { decrypted } from '../codec/records.ts';
import { isSignedBy } from '../codec/signature.ts';
import { decompressed, type Zstd } from '../codec/zstd.ts';
import type { BackupCatalog } from './catalog.ts';
import type { Manifest } from './manifest.ts';
import { readVolumes } from './volumes.ts';

type Sealed = Pick<Manifest, 'id' | 'encryption' | 'signature'>;

/** The key of the data; undefined if it is not encrypted. Throws unless the manifest can be trusted as far as `keys` demand. */
export const authenticate = async (
  { id, encryption, signature }: Sealed,
  keys: Keys,
): Promise<Buffer | undefined> => {
  if (encryption === undefined) {
    if (keys.refusesPlain !== true) return undefined;
    throw new OperatorError(
      'refused',
      `${id} is not encrypted although the secret has a key, so anybody who can write to the target may have made it`,
      'make a new backup with agent backup now; or, if you trust this one, set backup.accept_unencrypted: true',
    );
  }
  const key = await keyFor(encryption, id, keys);
  if (signature === undefined ? !mustBeSigned(encryption) : isSignedBy(key, signature)) return key;
  throw new OperatorError(
    'failed',
    `the manifest of ${id} was changed since it was stored`,
    'use another backup, and see who else writes to the target',
  );
};

export const openBackup = async (
  { store, folder }: BackupCatalog,
  manifest: Sealed & Pick<Manifest, 'volumes'>,
  options: Keys & { readonly zstd: Zstd; readonly signal: AbortSignal },
): Promise<AsyncIterable<Buffer>> => {
  const { zstd, signal } = options;
  const key = await authenticate(manifest, options);
  const data = readVolumes(manifest.volumes, { store, folder: `${folder}/${manifest.id}`, signal });
  return decompressed(key === undefined ? data : decrypted(data, key), zstd);
};
