/** Reads from a stopped server's files whether it has so little WAL to replay that a restart is faster than a failover. */

import type { Files } from '../../../host/files/port.ts';
import { segmentStart } from '../../../lib/postgresql-wal.ts';

/**
 * A failover takes about a second longer than a start with nothing to replay. In that time a server replays this many bytes of small
 * rows, which are the slowest.
 */
const littleWal = 64 * 1024 ** 2;

/** Segments that were switched early hold an unknown amount each. More of them count as much WAL. */
const mostSegments = 32;

/** Offsets of `checkPointCopy.redo` in ControlFileData, and of `xlp_pageaddr` in XLogPageHeaderData. */
const offsets = { redo: 40, pageAddress: 8 };
const controlBytes = 8_192;
const pageBytes = 8_192;

const headOf = async (files: Files, path: string): Promise<Buffer> => {
  for await (const piece of files.pieces(path)) return piece;
  throw new Error(`${path} is empty`);
};

/**
 * Counts the full segments from the last checkpoint on. A recycled segment has pages of an earlier position, and one that
 * `archive_timeout` has switched ends in empty pages. Rejects if the files cannot be read.
 */
export const hasLittleToReplay = async (data: string, files: Files): Promise<boolean> => {
  const wal = `${data}/pg_wal`;
  const [control, names] = await Promise.all([
    files.end(`${data}/global/pg_control`, controlBytes),
    files.list(wal),
  ]);
  const redo = control.bytes.readBigUInt64LE(offsets.redo);
  const segments = names.filter((name) => /^[\dA-F]{24}$/.test(name)).toSorted();
  const size = BigInt((await files.end(`${wal}/${segments[0]}`, 0)).size);
  // Of two segments at one position, the later timeline's is replayed.
  const paths = new Map(segments.map((name) => [segmentStart(name, size), `${wal}/${name}`]));
  const isAt = (page: Buffer, lsn: bigint): boolean => page.readBigUInt64LE(offsets.pageAddress) === lsn;
  let left = 0;
  for (let count = 0, start = redo - (redo % size); count < mostSegments; count += 1, start += size) {
    const path = paths.get(start);
    if (path === undefined) return true;
    if (isAt((await files.end(path, pageBytes)).bytes, start + size - BigInt(pageBytes)))
      left += Number(start + size - (count === 0 ? redo : start));
    else if (!isAt(await headOf(files, path), start)) return true;
    if (left > littleWal) return false;
  }
  return false;
};
