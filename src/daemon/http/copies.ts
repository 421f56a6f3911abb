/**
 * A peer that wants a copy of a service's data asks here for the connection to be upgraded. Who cannot show that he has the
 * cluster's key is told nothing and costs no process; who can is handed over with his connection.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { copyNonceHeader, copyProof, copyProtocol } from '../../model/copy.ts';

export interface Copies {
  /** Undefined while the secret was not read. */
  key(): string | undefined;
  /** What gives a copy of that service's data on its standard input; a text says why there is none. */
  giver(service: string): readonly string[] | string;
  /** Resolves when the copy is over. Takes the connection at once. */
  handOver(argv: readonly string[], socket: Socket): Promise<void>;
}

/** ms for the proof, one round trip. */
const proofMs = 5_000;

/** The first words on the connection; undefined when none come in time. */
const firstWords = (socket: Socket): Promise<string | undefined> => {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const late = setTimeout(() => resolve(undefined), proofMs);
  socket.once('data', (chunk: Buffer) => resolve(chunk.toString('latin1').trim()));
  socket.once('close', () => resolve(undefined));
  return promise.finally(() => clearTimeout(late));
};

const isSame = (a: string, b: string): boolean =>
  a.length === b.length && timingSafeEqual(Buffer.from(a, 'latin1'), Buffer.from(b, 'latin1'));

/** Whoever does not hang up then keeps no place of the listener, on which leases are proved. */
const farewell = (socket: Socket, words: string): void => {
  socket.end(words);
  setTimeout(() => socket.destroy(), proofMs).unref();
};

const refuse = (socket: Socket, status: string): void =>
  farewell(socket, `HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`);

export const isCopyRequest = ({ headers }: IncomingMessage): boolean => headers.upgrade === copyProtocol;

/** One copy at a time: a second would take the disk's time from the first and from the server. */
export const copyHandler = (
  copies: Copies,
): ((request: IncomingMessage, socket: Socket) => Promise<void>) => {
  let isBusy = false;
  return async ({ url = '' }, socket) => {
    socket.on('error', () => socket.destroy());
    const service = /^\/copy\/([\w.-]+)$/.exec(url)?.[1];
    const key = copies.key();
    if (service === undefined) return refuse(socket, '404 Not Found');
    if (key === undefined) return refuse(socket, '503 Service Unavailable');
    const nonce = randomBytes(16).toString('hex');
    const head = ['HTTP/1.1 101 Switching Protocols', 'connection: Upgrade', `upgrade: ${copyProtocol}`];
    socket.write(`${[...head, `${copyNonceHeader}: ${nonce}`].join('\r\n')}\r\n\r\n`);
    const proof = await firstWords(socket);
    if (proof === undefined || !isSame(proof, copyProof(key, nonce))) return void socket.destroy();
    const argv = isBusy ? 'it gives another copy now' : copies.giver(service);
    if (typeof argv === 'string') return farewell(socket, `${argv}\n`);
    isBusy = true;
    try {
      await copies.handOver(argv, socket);
    } finally {
      isBusy = false;
    }
  };
};
