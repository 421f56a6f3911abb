/**
 * Compresses a tool's output. If the host has a zstd program that reports the input size, the uncompressed data bypasses
 * this process.
 */
import { type Piped, producePiped } from '../../../host/processes/piped.ts';
import { produce } from '../../../host/processes/stream.ts';
import { compressed, sizeIn, sizeReportArgs, type Zstd } from './zstd.ts';

export interface Packed {
  /** Ends only when both the tool and the compression have succeeded. If the reader stops, both are stopped. */
  readonly output: AsyncIterable<Buffer>;
  /** The uncompressed size, available once the output has ended. */
  readonly dataBytes: () => number;
}

export interface PackedTool extends Packed {
  /** The tool's last messages; complete once the output has ended. */
  readonly stderr: () => string;
  /** For a caller that stops reading, or never starts: resolves when all processes have ended. */
  readonly end: () => Promise<void>;
}

export interface PackOptions {
  readonly zstd: Zstd;
  readonly signal: AbortSignal;
  /** Called with the bytes processed so far. */
  readonly onBytes: (bytes: number) => void;
}

/** Compresses data that is already in this process. */
export const packStream = (
  data: AsyncIterable<Buffer>,
  { zstd, onBytes }: Omit<PackOptions, 'signal'>,
): Packed => {
  let dataBytes = 0;
  async function* counted(): AsyncGenerator<Buffer> {
    for await (const piece of data) {
      dataBytes += piece.length;
      onBytes(dataBytes);
      yield piece;
    }
  }
  return { output: compressed(counted(), zstd), dataBytes: () => dataBytes };
};

const pollMs = 1_000;

const watched = ({ output, filterStderr, taken }: Piped, onBytes: PackOptions['onBytes']): Packed => {
  let seen = 0;
  let stored = 0;
  const poll = async (): Promise<void> => {
    // If the kernel does not count the input, the output size at least shows progress.
    seen = Math.max(seen, stored, (await taken()) ?? 0);
    onBytes(seen);
  };
  async function* all(): AsyncGenerator<Buffer> {
    const poller = setInterval(() => void poll(), pollMs);
    try {
      for await (const piece of output as AsyncIterable<Buffer>) {
        stored += piece.length;
        yield piece;
      }
    } finally {
      clearInterval(poller);
    }
  }
  return { output: all(), dataBytes: () => sizeIn(filterStderr()) ?? Math.max(seen, stored) };
};

/** mariadb-backup reads 10 MiB, and only then writes them. Its disk would rest until a reader without a buffer has taken them all. */
export const aheadBytes = 12 * 1024 ** 2;

/** Starts the tool and compresses its output. */
export const packTool = (argv: readonly string[], { zstd, signal, onBytes }: PackOptions): PackedTool => {
  if (zstd.program === undefined || zstd.reportsSize !== true) {
    const { output, stderr, end } = produce(argv, { signal, aheadBytes });
    return { ...packStream(output, { zstd, onBytes }), stderr, end };
  }
  const piped = producePiped(argv, [zstd.program, ...sizeReportArgs(zstd)], { signal });
  return { ...watched(piped, onBytes), stderr: piped.stderr, end: piped.end };
};
