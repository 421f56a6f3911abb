/** Reads a byte stream in sizes that the caller chooses, regardless of how its chunks arrive. */

export interface ByteReader {
  /** Exactly `size` bytes. Fewer only at the end of the stream, after which a read returns none. */
  read(size: number): Promise<Buffer>;
  /** As many bytes as are available without copying, up to `most`. Empty at the end of the stream. */
  some(most: number): Promise<Buffer>;
  /** For a caller that stops early: also ends the stream's source. */
  close(): Promise<void>;
}

/** The same bytes in pieces of at least `size`, but for the last. Each piece costs a system call and a wakeup further on. */
export async function* gathered(source: AsyncIterable<Buffer>, size: number): AsyncGenerator<Buffer> {
  let parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of source) {
    parts.push(part);
    bytes += part.length;
    if (bytes < size) continue;
    yield Buffer.concat(parts, bytes);
    parts = [];
    bytes = 0;
  }
  if (bytes > 0) yield Buffer.concat(parts, bytes);
}

export const byteReader = (source: AsyncIterable<Buffer>): ByteReader => {
  const chunks = source[Symbol.asyncIterator]();
  let held: Buffer = Buffer.alloc(0);
  const some = async (most: number): Promise<Buffer> => {
    while (held.length === 0 && most > 0) {
      const next = await chunks.next();
      if (next.done === true) break;
      held = next.value;
    }
    const part = held.subarray(0, most);
    held = held.subarray(part.length);
    return part;
  };
  return {
    some,
    read: async (size) => {
      const parts: Buffer[] = [];
      for (let missing = size; missing > 0;) {
        const part = await some(missing);
        if (part.length === 0) break;
        missing -= part.length;
        parts.push(part);
      }
      const [first = Buffer.alloc(0), ...more] = parts;
      return more.length === 0 ? first : Buffer.concat(parts);
    },
    close: async () => void (await chunks.return?.()),
  };
};
