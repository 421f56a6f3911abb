/**
 * The framing used to copy data between hosts: data frames and JSON messages. A closed connection does not show that the
 * data is complete; only the donor's last message does.
 */
import { type Fields, isFields, parseJson } from '../../../lib/json.ts';

const kinds = { data: 0, message: 1 } as const;
/** One byte for the kind, four for the length. */
const HEAD = 5;
const MAX_MESSAGE = 65_536;
/** Data is passed on in pieces of this size. A sender may choose any. */
export const pieceBytes = 256 * 1024;

export type Frame =
  { readonly kind: 'data'; readonly data: Buffer } | { readonly kind: 'message'; readonly message: Fields };

const headOf = (kind: number, length: number): Buffer => {
  const head = Buffer.allocUnsafe(HEAD);
  head.writeUInt8(kind, 0);
  head.writeUInt32BE(length, 1);
  return head;
};

export const dataHead = (length: number): Buffer => headOf(kinds.data, length);

/** An empty message is a heartbeat. */
export const encodeMessage = (message: Fields): Buffer => {
  const body = Buffer.from(JSON.stringify(message));
  return Buffer.concat([headOf(kinds.message, body.length), body]);
};

const broken = (): Error => new Error('the other host sent data that is not in the copy protocol');

const messageIn = (body: Buffer): Fields => {
  const message = parseJson(body.toString('utf8'));
  if (!isFields(message)) throw broken();
  return message;
};

/** Yields data as it arrives. Only frame headers and messages are buffered until they are complete. */
export async function* framesIn(input: AsyncIterable<Buffer>): AsyncGenerator<Frame, void> {
  let rest: Buffer = Buffer.alloc(0);
  let left = 0;
  for await (const chunk of input) {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (rest.length > 0) {
      if (left > 0) {
        const data = rest.subarray(0, left);
        rest = rest.subarray(data.length);
        left -= data.length;
        yield { kind: 'data', data };
        continue;
      }
      if (rest.length < HEAD) break;
      const kind = rest.readUInt8(0);
      const length = rest.readUInt32BE(1);
      if (kind === kinds.data) {
        left = length;
        rest = rest.subarray(HEAD);
        continue;
      }
      if (kind !== kinds.message || length > MAX_MESSAGE) throw broken();
      if (rest.length < HEAD + length) break;
      const body = rest.subarray(HEAD, HEAD + length);
      rest = rest.subarray(HEAD + length);
      yield { kind: 'message', message: messageIn(body) };
    }
  }
}
