/**
 * The connection for a data copy. It starts as an HTTP upgrade on the agent's usual port, then switches to TLS with the
 * cluster's pre-shared key. A client without the key starts no process, learns nothing and cannot eavesdrop.
 */
import { connect, type Socket } from 'node:net';
import { connect as connectTls, createServer, type TLSSocket } from 'node:tls';
import { copyBegins, copyNonceHeader, copyProof, copyProtocol } from '../../../model/copy.ts';
import { OperatorError } from '../../../model/errors.ts';

/** No certificates, and the faster cipher. */
const terms = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' } as const;
/** Tells the donor which of its keys is meant. */
const identityOf = (key: string): string => `hostkeel-copy ${copyProof(key, 'identity').slice(0, 16)}`;
/** Idle timeout, ms. The other side sends several heartbeats in this time. */
export const copyIdleTimeoutMs = 60_000;
/** Timeout for the copy process on the other host to report that it has started, ms. */
const beginMs = 30_000;
const MAX_ANSWER = 8_192;

const watched = (socket: Socket): Socket =>
  socket.setNoDelay(true).setTimeout(copyIdleTimeoutMs, () => {
    socket.destroy(new Error(`the other host sent nothing for ${copyIdleTimeoutMs / 1_000} s`));
  });

/** The donor's side of the TLS handshake. The recipient has already proved that it has the key. */
export const secured = (socket: Socket, key: string, other?: string): Promise<TLSSocket> => {
  const { promise, resolve, reject } = Promise.withResolvers<TLSSocket>();
  const pskCallback = (_: TLSSocket, identity: string): Buffer =>
    Buffer.from(other !== undefined && identity === identityOf(other) ? other : key, 'hex');
  const options = { ...terms, handshakeTimeout: beginMs, pskCallback };
  const server = createServer(options, resolve);
  server.once('tlsClientError', reject);
  server.emit('connection', watched(socket));
  return promise;
};

/** Reads up to `end` and no further: later bytes are for the next reader. The other side sends nothing more unasked. */
const readUntil = async (socket: Socket, end: string): Promise<string> => {
  let text = '';
  while (!text.endsWith(end)) {
    const chunk: Buffer | null = socket.read();
    if (chunk !== null) text += chunk.toString('latin1');
    else if (socket.readableEnded || socket.destroyed) throw socket.errored ?? new Error('it hung up');
    else await firstEvent(socket, 'readable', 'end', 'close');
    if (text.length > MAX_ANSWER) throw new Error('it does not speak the copy protocol');
  }
  return text;
};

/** Resolves at the first of these events. Unlike `events.once`, it does not reject on an error. */
export const firstEvent = (stream: NodeJS.EventEmitter, ...events: readonly string[]): Promise<void> => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const done = (): void => {
    for (const event of events) stream.off(event, done);
    resolve();
  };
  for (const event of events) stream.once(event, done);
  return promise;
};

export interface DonorAddress {
  readonly address: string;
  readonly port: number;
  readonly service: string;
  /** For messages. */
  readonly name: string;
}

/** `because` may come from a host that has proved nothing yet. */
const noCopy = ({ name }: DonorAddress, because: string): OperatorError =>
  new OperatorError(
    'tempfail',
    `${name} does not provide a copy: ${because.replaceAll(/\p{Cc}/gu, '?').slice(0, 300)}`,
    'no action needed: the agent asks again',
  );

/** False if the donor hangs up at the proof, as it does for a key that it does not have. */
const agreeOn = async (socket: Socket, donor: DonorAddress, key: string): Promise<boolean> => {
  const ask = [`GET /copy/${donor.service} HTTP/1.1`, `host: ${donor.address}`, 'connection: Upgrade'];
  socket.write(`${[...ask, `upgrade: ${copyProtocol}`].join('\r\n')}\r\n\r\n`);
  const head = await readUntil(socket, '\r\n\r\n');
  const nonce = new RegExp(`^${copyNonceHeader}: ([0-9a-f]{32})\\r$`, 'im').exec(head)?.[1];
  if (!head.startsWith('HTTP/1.1 101 ') || nonce === undefined)
    throw noCopy(donor, `its agent answered "${head.split('\r\n')[0]}"`);
  socket.write(`${copyProof(key, nonce)}\n`);
  const answer = await readUntil(socket, '\n').catch((error: unknown) => {
    if (!socket.readableEnded) throw error;
  });
  if (typeof answer !== 'string') return false;
  if (answer.trim() !== copyBegins) throw noCopy(donor, answer.trim());
  return true;
};

/** The recipient's side. Resolves when both sides have proved that they have `key`, or else `other`. */
export const askForCopy = async (donor: DonorAddress, key: string, other?: string): Promise<TLSSocket> => {
  const socket = watched(connect(donor.port, donor.address));
  // This listener is never removed: an error between two reads must not crash the process.
  socket.on('error', () => undefined);
  const late = setTimeout(() => socket.destroy(new Error('it does not answer')), beginMs);
  try {
    if (!(await agreeOn(socket, donor, key))) {
      if (other === undefined) throw new Error('it hung up');
      socket.destroy();
      return await askForCopy(donor, other);
    }
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const psk = Buffer.from(key, 'hex');
    const secure = connectTls({
      ...terms,
      socket,
      pskCallback: () => ({ psk, identity: identityOf(key) }),
      checkServerIdentity: () => undefined,
      // Only the key proves who the donor is, never a certificate.
      ca: [],
    });
    secure.once('secureConnect', resolve).on('error', reject);
    await promise;
    if (!secure.isSessionReused()) throw new Error('it does not have the key of this cluster');
    return secure;
  } catch (error) {
    socket.destroy();
    if (error instanceof OperatorError) throw error;
    // After a semicolon, Node advises to trust more certificates.
    throw noCopy(donor, error instanceof Error ? error.message.replace(/;.*/, '') : String(error));
  } finally {
    clearTimeout(late);
  }
};
