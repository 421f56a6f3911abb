/** Reads a stored backup or binary log, decrypted and decompressed, as the server or its tool produced it. */
import { type Keys, keyFor } from '../codec/key.ts';
import { decrypted } from '../codec/records.ts';
import { decompressed, type Zstd } from '../codec/zstd.ts';
import type { Manifest } from './manifest.ts';
import type { Shelf } from './shelf.ts';
import { readVolumes } from './volumes.ts';

export const openBackup = async (
  { store, folder }: Shelf,
  { id, volumes, encryption }: Pick<Manifest, 'id' | 'volumes' | 'encryption'>,
  options: Keys & { readonly zstd: Zstd; readonly signal: AbortSignal },
): Promise<AsyncIterable<Buffer>> => {
  const { zstd, signal } = options;
  const key = encryption === undefined ? undefined : await keyFor(encryption, id, options);
  const data = readVolumes(volumes, { store, folder: `${folder}/${id}`, signal });
  return decompressed(key === undefined ? data : decrypted(data, key), zstd);
};
