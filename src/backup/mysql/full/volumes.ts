/**
 * Splits a backup's data into a series of files (volumes). A single file would be capped by S3's limit on parts, and the
 * size of the data is not known in advance.
 */
import { createHash } from 'node:crypto';
import { OperatorError } from '../../../model/errors.ts';
import type { StoreFolder } from '../../store/port.ts';
import { type ByteReader, byteReader } from '../codec/bytes.ts';
import type { Volume } from './manifest.ts';

/** 6,554 parts of 5 MiB; S3 allows 10,000. */
export const volumeBytes = 32 * 1024 ** 3;

/** The folder of one backup. */
type Place = StoreFolder & { readonly signal: AbortSignal };

const storeOne = async (reader: ByteReader, first: Buffer, name: string, place: Place, limit: number) => {
  const hash = createHash('sha256');
  let bytes = 0;
  async function* body(): AsyncGenerator<Buffer> {
    for (let piece = first; piece.length > 0;) {
      place.signal.throwIfAborted();
      hash.update(piece);
      bytes += piece.length;
      yield piece;
      piece = await reader.some(limit - bytes);
    }
  }
  await place.store.put(`${place.folder}/${name}`, body(), place.signal);
  return { name, bytes, sha256: hash.digest('hex') };
};

/** Stores `data` as volumes of at most `limit` bytes. If `data` fails, rejects with that error. */
export const storeVolumes = async (
  data: AsyncIterable<Buffer>,
  place: Place,
  limit = volumeBytes,
): Promise<Volume[]> => {
  const reader = byteReader(data);
  const volumes: Volume[] = [];
  try {
    for (;;) {
      const first = await reader.some(limit);
      if (first.length === 0) return volumes;
      const name = `data.${String(volumes.length + 1).padStart(5, '0')}`;
      volumes.push(await storeOne(reader, first, name, place, limit));
    }
  } finally {
    await reader.close();
  }
};

/** Streams the volumes in order. Fails at the end of one whose size or checksum differs from the manifest. */
export async function* readVolumes(
  volumes: readonly Volume[],
  { store, folder, signal }: Place,
): AsyncGenerator<Buffer> {
  for (const { name, bytes, sha256 } of volumes) {
    const hash = createHash('sha256');
    let found = 0;
    for await (const piece of store.get(`${folder}/${name}`, signal)) {
      hash.update(piece);
      found += piece.length;
      yield piece;
    }
    if (found === bytes && hash.digest('hex') === sha256) continue;
    throw new OperatorError('failed', `${name} was changed since it was stored`, 'use another backup');
  }
}
