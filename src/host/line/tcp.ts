/** Sends one line to a TCP service and reads the answer, with one connection, one deadline and a size limit. */

import { connect, type Socket } from 'node:net';
import type { CallContext } from '../../model/call.ts';
import { reveal } from '../reveal.ts';
import { defaultMaxBytes, type LineAnswer, type LineQuestion, type Lines } from './port.ts';

const words: { readonly [code: string]: string } = {
  EHOSTUNREACH: 'there is no route to the host',
  ENETUNREACH: 'there is no route to the network',
  ENOTFOUND: 'the name does not resolve',
  EAI_AGAIN: 'the name does not resolve for now',
  EADDRNOTAVAIL: 'this host has no address to ask from',
};

const codeOf = (error: Error): string => ('code' in error ? String(error.code) : error.message);

/** The bytes received so far. */
class Received {
  readonly #chunks: Buffer[] = [];
  readonly #encoding: 'utf8' | 'latin1';
  /** Where the packets end that have been handed out. */
  #taken = 0;
  size = 0;

  constructor(encoding: 'utf8' | 'latin1') {
    this.#encoding = encoding;
  }

  add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.size += chunk.length;
  }

  /** True once as many bytes have arrived as the four-byte prefix announces. */
  get isPacket(): boolean {
    return this.size >= 4 && this.size >= 4 + Buffer.concat(this.#chunks).readUInt32BE(0);
  }

  /** The next whole packet, without its prefix. */
  take(): Buffer | undefined {
    const rest = Buffer.concat(this.#chunks).subarray(this.#taken);
    const end = rest.length < 4 ? Number.POSITIVE_INFINITY : 4 + rest.readUInt32BE(0);
    if (end > rest.length) return undefined;
    this.#taken += end;
    return rest.subarray(4, end);
  }

  text(maxBytes = this.size): string {
    return Buffer.concat(this.#chunks).subarray(0, maxBytes).toString(this.#encoding);
  }
}

const broken = (error: Error, connected: boolean, received: Received): LineAnswer => {
  const code = codeOf(error);
  if (!connected && code === 'ECONNREFUSED') return { kind: 'refused' };
  if (!connected) return { kind: 'unreachable', because: words[code] ?? code };
  return received.size === 0 ? { kind: 'closed' } : { kind: 'dropped', text: received.text() };
};

const late = (afterMs: number, connected: boolean, received: Received): LineAnswer => {
  if (!connected) return { kind: 'unconnected', afterMs };
  return received.size === 0
    ? { kind: 'silent', afterMs }
    : { kind: 'unfinished', afterMs, text: received.text() };
};

const bytesOf = ({ login = [], line, encoding = 'utf8' }: LineQuestion): Buffer =>
  Buffer.concat(
    [...login, line].map((part) =>
      typeof part === 'string' ? Buffer.from(part, encoding) : Buffer.from(reveal([part])),
    ),
  );

/** Replies to each new packet. Returns whether the dialogue is over. */
const isOver = (socket: Socket, received: Received, reply: NonNullable<LineQuestion['reply']>): boolean => {
  for (let packet = received.take(); packet !== undefined; packet = received.take()) {
    const next = reply(packet);
    if (next === undefined) return true;
    if (next.length > 0) socket.write(next);
  }
  return false;
};

const converse = (
  socket: Socket,
  question: LineQuestion,
  deadlineMs: number,
  answer: (answer: LineAnswer) => void,
): (() => void) => {
  const { maxBytes = defaultMaxBytes, encoding = 'utf8', packet, until, reply } = question;
  const received = new Received(encoding);
  let connected = false;
  const timer = setTimeout(() => answer(late(deadlineMs, connected, received)), Math.max(0, deadlineMs));
  socket.once('connect', () => {
    connected = true;
    if (until === '') return answer({ kind: 'answer', text: '' });
    // Our side stays open: some services drop a request from a client that has half-closed.
    socket.write(bytesOf(question));
  });
  socket.on('data', (chunk: Buffer) => {
    received.add(chunk);
    if (received.size > maxBytes) answer({ kind: 'too-long', maxBytes, text: received.text(maxBytes) });
    else if (
      (packet === true && received.isPacket) ||
      (reply !== undefined && isOver(socket, received, reply)) ||
      (until !== undefined && received.text().includes(until))
    )
      answer({ kind: 'answer', text: received.text() });
  });
  socket.once('end', () =>
    answer(received.size === 0 ? { kind: 'closed' } : { kind: 'answer', text: received.text() }),
  );
  // This listener is never removed: an error after the answer must not crash the process.
  socket.on('error', (error: Error) => answer(broken(error, connected, received)));
  return () => clearTimeout(timer);
};

const ask = async (question: LineQuestion, ctx: CallContext): Promise<LineAnswer> => {
  ctx.signal.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<LineAnswer>();
  const socket = connect({ host: question.host, port: question.port, noDelay: true });
  const onAbort = (): void => reject(ctx.signal.reason);
  ctx.signal.addEventListener('abort', onAbort, { once: true });
  const end = converse(socket, question, ctx.deadlineMs, resolve);
  try {
    return await promise;
  } finally {
    end();
    ctx.signal.removeEventListener('abort', onAbort);
    socket.destroy();
  }
};

export const tcpLines = (): Lines => ({ ask });
