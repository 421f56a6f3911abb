/** Reads a child's output by lines, in bounded memory. */
import { setImmediate as nextTurn } from 'node:timers/promises';

/** In characters. A longer line is passed on in pieces. */
export const MAX_LINE = 16_384;

/** May return a promise. Nothing more is read until it has settled, so the child waits for a slow reader. */
export type LineTaker = (line: string) => unknown;

const isHighSurrogate = (code: number): boolean => code >= 0xd800 && code < 0xdc00;

/** Returns a function that takes the next bytes, or nothing at the end, and returns the lines that are complete. */
export const lineSplitter = (): ((chunk?: Uint8Array) => readonly string[]) => {
  // Bytes that are not UTF-8 become U+FFFD.
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  let rest = '';
  return (chunk) => {
    const lines: string[] = [];
    const lastPiece = (line: string): string => {
      let left = line;
      while (left.length - (left.endsWith('\r') ? 1 : 0) > MAX_LINE) {
        const cut = isHighSurrogate(left.charCodeAt(MAX_LINE - 1)) ? MAX_LINE - 1 : MAX_LINE;
        lines.push(left.slice(0, cut));
        left = left.slice(cut);
      }
      return left;
    };
    const parts = (rest + decoder.decode(chunk, { stream: chunk !== undefined })).split('\n');
    const open = parts.pop() ?? '';
    if (chunk === undefined && open !== '') parts.push(open);
    for (const part of parts) {
      const piece = lastPiece(part);
      lines.push(piece.endsWith('\r') ? piece.slice(0, -1) : piece);
    }
    rest = chunk === undefined ? '' : lastPiece(open);
    return lines;
  };
};

/** Lines that are passed on before timers and other children get their turn. */
const LINES_PER_TURN = 500;

/** Resolves when the stream has ended or is destroyed. Never rejects. */
export const readLines = async (stream: AsyncIterable<Uint8Array>, take: LineTaker): Promise<void> => {
  const split = lineSplitter();
  const pass = async (lines: readonly string[]): Promise<void> => {
    for (const [at, line] of lines.entries()) {
      const taken = take(line);
      if (taken instanceof Promise) await taken.catch(() => undefined);
      if (at % LINES_PER_TURN === LINES_PER_TURN - 1) await nextTurn();
    }
  };
  try {
    for await (const chunk of stream) await pass(split(chunk));
  } catch {
    // The stream was destroyed. What has been read is still passed on.
  }
  await pass(split()).catch(() => undefined);
};
