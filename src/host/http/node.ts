/** The HTTP client: one request, one deadline, a bounded answer. It follows no redirect, and reads no proxy variable. */
import { readFile } from 'node:fs/promises';
import http, { type IncomingMessage } from 'node:http';
import type https from 'node:https';
import { DeadlineExceeded, withDeadline } from '../../lib/deadline.ts';
import { ProviderError } from '../../model/errors.ts';
import { reveal } from '../reveal.ts';
import { withDefaultAuthorities } from '../tcp/authorities.ts';
import type { Http, HttpAnswer, HttpRequest } from './port.ts';

const defaultMaxBytes = 1024 * 1024;

class TooLong extends Error {}

/** Leaves out user, password and query, which may be confidential. */
const describe = (request: HttpRequest, url: URL): string =>
  request.shownAs ?? `${request.method} ${url.origin}${url.pathname}`;

const parse = (request: HttpRequest): URL => {
  const url = URL.parse(request.url);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new ProviderError(
      'invalid',
      'an address is not an http or https URL',
      'correct the address in the configuration',
    );
  return url;
};

const authorisationOf = ({ auth, bearer }: HttpRequest): string | undefined => {
  if (auth !== undefined) return `Basic ${Buffer.from(reveal(auth)).toString('base64')}`;
  return bearer === undefined ? undefined : `Bearer ${reveal(bearer)}`;
};

const headersOf = (request: HttpRequest): Record<string, string> => {
  const authorization = authorisationOf(request);
  return {
    ...request.headers,
    ...Object.fromEntries(
      Object.entries(request.secretHeaders ?? {}).map(([name, text]) => [name, reveal(text)]),
    ),
    ...(request.body === undefined ? {} : { 'content-length': String(Buffer.byteLength(request.body)) }),
    ...(authorization === undefined ? {} : { authorization }),
  };
};

const flatten = (answer: IncomingMessage): Record<string, string> =>
  Object.fromEntries(Object.entries(answer.headers).map(([name, value]) => [name, String(value)]));

const readAnswer = (answer: IncomingMessage, maxBytes: number): Promise<HttpAnswer> =>
  new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    answer.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > maxBytes) reject(new TooLong());
      else chunks.push(chunk);
    });
    answer.on('error', reject);
    answer.on('end', () => {
      const body = Buffer.concat(chunks).toString('utf8');
      resolve({ status: answer.statusCode ?? 0, headers: flatten(answer), body });
    });
  });

const trustOf = async ({ trust, alsoTrusts = [] }: HttpRequest): Promise<https.RequestOptions> => {
  if (trust === undefined) return { ca: await withDefaultAuthorities(alsoTrusts) };
  if (trust === 'anyone') return { rejectUnauthorized: false };
  const ca = await readFile(trust.file, 'utf8').catch(codeOf);
  const named = trust.anyName === true ? { checkServerIdentity: () => undefined } : {};
  if (ca.includes('-----BEGIN ')) return { ca, allowPartialTrustChain: true, ...named };
  const why = /^E[A-Z]+$/.test(ca) ? `cannot be read (${ca})` : 'holds no certificate';
  throw new ProviderError(
    'invalid',
    `${trust.file} ${why}`,
    'name a PEM file with the certificates to trust',
  );
};

/** An idle keep-alive connection is closed after this many ms. */
const keptMs = 2_000;
/** With TLS it lasts until the next cycle: on a busy host, handshakes use up a reading's time. */
const keptTlsMs = 60_000;

/** Gives the keep-alive pool for plain HTTP, or for HTTPS with this trust. */
type Pools = (trust?: https.RequestOptions) => Promise<http.Agent>;
const mostPools = 8;

/** A connection is reused only by requests that would verify it in the same way. */
const createPools = (): Pools => {
  const pools = new Map<string, http.Agent>();
  return async (trust) => {
    const { Agent } = trust === undefined ? http : await import('node:https');
    const name = trust === undefined ? '' : JSON.stringify([Object.keys(trust), trust.ca]);
    const timeout = trust === undefined ? keptMs : keptTlsMs;
    const pool =
      pools.get(name) ??
      new Agent({ ...trust, keepAlive: true, timeout, maxCachedSessions: 0 } as https.AgentOptions);
    if (pools.size >= mostPools) pools.clear();
    pools.set(name, pool);
    return pool;
  };
};

/** Sends one request. Without `pools`, on a new connection. */
const exchange = async (
  request: HttpRequest,
  url: URL,
  pools: Pools | false,
  signal: AbortSignal,
): Promise<HttpAnswer> => {
  const trust = (request.trust ?? request.alsoTrusts) === undefined ? {} : await trustOf(request);
  const isPlain = url.protocol === 'http:';
  const send = isPlain ? http.request : (await import('node:https')).request;
  const kept = pools && (await pools(isPlain ? undefined : trust));
  signal.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<HttpAnswer>();
  const outgoing = send(url, {
    method: request.method,
    headers: headersOf(request),
    agent: request.proxy ?? kept,
    // Node would work out a name for TLS even so, which takes 15 ms the first time.
    ...(isPlain && { servername: '' }),
    ...(kept === false && trust),
    ...(request.socket === undefined ? {} : { socketPath: request.socket }),
  });
  const abort = (): void => reject(signal.reason);
  signal.addEventListener('abort', abort);
  outgoing.on('response', (answer) => {
    readAnswer(answer, request.maxBytes ?? defaultMaxBytes).then(resolve, reject);
  });
  outgoing.on('error', reject);
  outgoing.end(request.body);
  try {
    const answer = await promise;
    if (kept === false) outgoing.destroy();
    return answer;
  } catch (error) {
    outgoing.destroy();
    // The server may have closed a keep-alive connection. Only a new connection shows whether it is down.
    if (outgoing.reusedSocket && !(error instanceof TooLong)) return exchange(request, url, false, signal);
    throw error;
  } finally {
    signal.removeEventListener('abort', abort);
  }
};

const codeOf = (error: unknown): string =>
  error instanceof Error && 'code' in error ? String(error.code) : 'connection lost';

const errorTexts: { readonly [code: string]: string } = {
  ECONNREFUSED: 'the connection was refused',
  ECONNRESET: 'the connection was dropped',
  EHOSTUNREACH: 'there is no route to the host',
  ENETUNREACH: 'there is no route to the network',
  ENOTFOUND: 'the name does not resolve',
  EAI_AGAIN: 'the name does not resolve for now',
  EPIPE: 'the connection was dropped',
  ETIMEDOUT: 'the connection timed out',
  EPROTO: 'the server does not speak TLS on this port, or refused the handshake',
  CERT_HAS_EXPIRED: 'its certificate has expired',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'its certificate is self-signed and not trusted',
  SELF_SIGNED_CERT_IN_CHAIN: 'its certificate is from an authority that is not trusted',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'its certificate is from an authority that is not trusted',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'its certificate is from an authority that is not trusted',
  ERR_TLS_CERT_ALTNAME_INVALID: 'its certificate is for another name',
  HPE_INVALID_CONSTANT: 'the answer is not HTTP',
};

const toProviderError = (error: unknown, what: string, url: URL, maxBytes: number): ProviderError => {
  if (error instanceof ProviderError) return error;
  if (codeOf(error) === 'ERR_INVALID_CHAR')
    return new ProviderError(
      'invalid',
      `${what}: a header has a character that HTTP forbids`,
      'keep to one line of ASCII',
    );
  if (error instanceof DeadlineExceeded)
    return new ProviderError(
      'timeout',
      `${what}: no answer within ${error.afterMs} ms`,
      `check that ${url.host} runs and that no firewall or security group drops the traffic`,
    );
  if (error instanceof TooLong)
    return new ProviderError(
      'invalid',
      `${what}: the answer is longer than ${maxBytes} bytes`,
      `check what listens on ${url.host}`,
    );
  const code = codeOf(error);
  return new ProviderError(
    'unreachable',
    `${what}: ${errorTexts[code] ?? code}`,
    `check that something listens on ${url.host} and that this host may reach it`,
    { cause: error },
  );
};

/** Rejects with the caller's reason when the caller aborts, else with a ProviderError. */
export const createHttp = (): Http => {
  const pools = createPools();
  const poolsFor = ({ repeats, socket }: HttpRequest) => repeats === true && socket === undefined && pools;
  return {
    async request(request, ctx) {
      const url = parse(request);
      try {
        return await withDeadline(ctx, (signal) => exchange(request, url, poolsFor(request), signal));
      } catch (error) {
        ctx.signal.throwIfAborted();
        if (request.socket !== undefined && codeOf(error) === 'EACCES')
          throw new ProviderError('denied', `no permission to ask ${request.socket}`, 'run this as root');
        throw toProviderError(error, describe(request, url), url, request.maxBytes ?? defaultMaxBytes);
      }
    },
  };
};
