/** What a tool writes, compressed. With a program of the host that tells its size, none of it passes through this process. */
import { type Piped, producePiped } from '../../host/processes/piped.ts';
import { produce } from '../../host/processes/stream.ts';
import { compressed, sizeIn, telling, type Zstd } from './zstd.ts';

export interface Packed {
  /** Ends only when the tool and the compression have ended well. Who stops reading ends both. */
  readonly output: AsyncIterable<Buffer>;
  /** Of the data before it was compressed; once the output has ended. */
  readonly dataBytes: () => number;
}

export interface PackedTool extends Packed {
  /** The tool's last words; complete once the output has ended. */
  readonly said: () => string;
  /** For who reads no further, or never came to: resolves once nothing of it runs any more. */
  readonly end: () => Promise<void>;
}

export interface PackOptions {
  readonly zstd: Zstd;
  readonly signal: AbortSignal;
  /** Told how much of the data is through. */
  readonly onBytes: (bytes: number) => void;
}

/** Data that is in this process already. */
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

const lookMs = 1_000;

const watched = ({ output, told, taken }: Piped, onBytes: PackOptions['onBytes']): Packed => {
  let [seen, stored] = [0, 0];
  const look = async (): Promise<void> => {
    // Where the kernel does not count, what comes out shows at least that something moves.
    seen = Math.max(seen, stored, (await taken()) ?? 0);
    onBytes(seen);
  };
  async function* all(): AsyncGenerator<Buffer> {
    const looking = setInterval(() => void look(), lookMs);
    try {
      for await (const piece of output as AsyncIterable<Buffer>) {
        stored += piece.length;
        yield piece;
      }
    } finally {
      clearInterval(looking);
    }
  }
  return { output: all(), dataBytes: () => sizeIn(told()) ?? Math.max(seen, stored) };
};

/** Starts the tool. */
export const packTool = (argv: readonly string[], { zstd, signal, onBytes }: PackOptions): PackedTool => {
  if (zstd.program === undefined || zstd.tellsSize !== true) {
    const { output, said, end } = produce(argv, { signal });
    return { ...packStream(output, { zstd, onBytes }), said, end };
  }
  const piped = producePiped(argv, [zstd.program, ...telling], { signal });
  return { ...watched(piped, onBytes), said: piped.said, end: piped.end };
};
