/**
 * Keeps a backup's data flowing while the target stalls. mariadb-backup copies the redo log through the same stream, and fails
 * when the server has overwritten a part that it could not read in time.
 */

import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { type Space, spaceOf } from '../../store/room.ts';
import { reserveOf } from '../seed/progress.ts';

/** How long a piece may wait for the target before the data goes to the disk, ms. */
const patienceMs = 500;
const pieceBytes = 256 * 1024;
/** Bytes between two checks of the free space. */
const stride = 16 * 1024 ** 2;

/** O_TMPFILE: a file without a name, which no kill leaves behind. */
const nameless = 0o20000000 | constants.O_DIRECTORY | constants.O_RDWR;

class Spool {
  readonly #directory: string;
  readonly #space: (path: string) => Promise<Space>;
  #file: FileHandle | undefined;
  #written = 0;
  #read = 0;
  #allowed = 0;

  constructor(directory: string, space: (path: string) => Promise<Space>) {
    this.#directory = directory;
    this.#space = space;
  }

  get isEmpty(): boolean {
    return this.#read === this.#written;
  }

  /** False if the disk has no room. The target's pace then holds the data back. */
  async add(piece: Buffer): Promise<boolean> {
    try {
      if (this.isEmpty) {
        this.#read = 0;
        this.#written = 0;
      }
      if (this.#written + piece.length > this.#allowed) {
        const space = await this.#space(this.#directory);
        // Twice the reserve, because a copy or a restore on this disk gives up at the reserve.
        if (space.free < 2 * reserveOf(space) + stride) return false;
        this.#allowed = this.#written + stride;
      }
      this.#file ??= await open(this.#directory, nameless, 0o600);
      const { bytesWritten } = await this.#file.write(piece, 0, piece.length, this.#written);
      if (bytesWritten < piece.length) return false;
      this.#written += bytesWritten;
      return true;
    } catch {
      return false;
    }
  }

  async take(): Promise<Buffer> {
    const piece = Buffer.allocUnsafe(Math.min(pieceBytes, this.#written - this.#read));
    const { bytesRead = 0 } = (await this.#file?.read(piece, 0, piece.length, this.#read)) ?? {};
    if (bytesRead === 0) throw new Error(`the spool in ${this.#directory} has lost data`);
    this.#read += bytesRead;
    return piece.subarray(0, bytesRead);
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }
}

/** Yields the same bytes as `source`, and reads on into a file in `directory` while the reader is slow. */
export async function* spooled(
  source: AsyncIterable<Buffer>,
  directory: string,
  space = spaceOf,
): AsyncGenerator<Buffer> {
  const spool = new Spool(directory, space);
  // The newest piece, which comes after all that is in the spool.
  let held: Buffer | undefined;
  let end: { readonly error?: unknown } | undefined;
  let changed = Promise.withResolvers<void>();
  const notify = (): void => {
    changed.resolve();
    changed = Promise.withResolvers();
  };
  const handOver = async (piece: Buffer): Promise<void> => {
    if (spool.isEmpty) {
      held = piece;
      notify();
      const late = setTimeout(notify, patienceMs);
      await changed.promise;
      clearTimeout(late);
      if (held === undefined) return;
      held = undefined;
    }
    if (!(await spool.add(piece))) held = piece;
    notify();
    while (held !== undefined && end === undefined) await changed.promise;
  };
  const pump = async (): Promise<void> => {
    for await (const piece of source) {
      if (end === undefined) await handOver(piece);
      if (end !== undefined) return;
    }
  };
  const finish = (how: NonNullable<typeof end>): void => {
    end ??= how;
    notify();
  };
  const over = Promise.withResolvers<void>();
  void pump()
    .then(
      () => finish({}),
      (error: unknown) => finish({ error }),
    )
    .finally(async () => {
      await over.promise;
      await spool.close();
    });
  try {
    for (;;) {
      if (end !== undefined && 'error' in end) throw end.error;
      if (!spool.isEmpty) yield await spool.take();
      else if (held !== undefined) {
        const piece = held;
        held = undefined;
        notify();
        yield piece;
      } else if (end !== undefined) return;
      else await changed.promise;
    }
  } finally {
    finish({});
    over.resolve();
  }
}
