/**
 * A minimal ZooKeeper client protocol: opens a session, sends requests and closes the session, upon which the server
 * disconnects. Pure: builds the requests and parses the response.
 */
import type { LineAnswer, LineQuestion } from '../../../host/tcp/port.ts';

/** The shortest session timeout that servers with the usual tick grant. The session ends with the requests anyway. */
const sessionMs = 4_000;
const closing = -11;

export const int = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
};

export const sized = (bytes: Buffer): Buffer => Buffer.concat([int(bytes.length), bytes]);

/** The connect request: protocol 0, no zxid seen, no earlier session, and no read-only server accepted. */
const opening = Buffer.concat([
  int(0),
  Buffer.alloc(8),
  int(sessionMs),
  Buffer.alloc(8),
  sized(Buffer.alloc(16)),
  Buffer.alloc(1),
]);

export const openingPacket: Buffer = sized(opening);

export const closingPacket = (number: number): Buffer => sized(Buffer.concat([int(number), int(closing)]));

/** Each request is an opcode followed by its arguments. Requests are numbered from 1. */
export const packetsOf = (requests: readonly Buffer[]): Buffer =>
  Buffer.concat(requests.map((request, i) => sized(Buffer.concat([int(i + 1), request]))));

export const askSession = (
  requests: readonly Buffer[],
): Pick<LineQuestion, 'line' | 'encoding' | 'service'> => ({
  line: Buffer.concat([openingPacket, packetsOf(requests), closingPacket(requests.length + 1)]).toString(
    'latin1',
  ),
  encoding: 'latin1',
  service: 'zookeeper',
});

/** The length-prefixed field at offset `at`. */
export const field = (bytes: Buffer, at: number): Buffer => {
  const length = Math.max(0, bytes.readInt32BE(at));
  if (at + 4 + length > bytes.length) throw new RangeError('cut off');
  return bytes.subarray(at + 4, at + 4 + length);
};

/** A reply's header: the request number, the zxid and the error code. */
const headerBytes = 16;

export interface Reply {
  /** 0 on success. */
  readonly error: number;
  readonly body: Buffer;
}

/** The replies by request number. */
const repliesIn = (bytes: Buffer): ReadonlyMap<number, Reply> => {
  const packets: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const packet = field(bytes, at);
    packets.push(packet);
    at += 4 + packet.length;
  }
  // The first packet answers the connect request.
  return new Map(
    packets
      .slice(1)
      .map((p) => [p.readInt32BE(0), { error: p.readInt32BE(12), body: p.subarray(headerBytes) }]),
  );
};

const noAnswerReasons: { readonly [kind: string]: string } = {
  refused: 'nothing listens',
  closed: 'it closes the connection: it is not serving, or is not ZooKeeper',
  silent: 'its process does not answer',
  unconnected: 'its process takes no connection',
};

export type SessionAnswer<T> =
  { readonly kind: 'read'; readonly value: T } | { readonly kind: 'none'; readonly because: string };

/** `take` looks up replies by request number, and throws a RangeError if one is unusable. */
export const readSession = <T>(
  answer: LineAnswer,
  take: (reply: (number: number) => Reply) => T,
): SessionAnswer<T> => {
  if (answer.kind === 'unreachable') return { kind: 'none', because: answer.because };
  if (answer.kind !== 'answer')
    return { kind: 'none', because: noAnswerReasons[answer.kind] ?? 'its answer is cut off' };
  try {
    const replies = repliesIn(Buffer.from(answer.text, 'latin1'));
    const replyTo = (number: number): Reply => {
      const reply = replies.get(number);
      if (reply === undefined) throw new RangeError('an answer is missing');
      return reply;
    };
    return { kind: 'read', value: take(replyTo) };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { kind: 'none', because: `its answer is not usable: ${error.message}` };
  }
};
