/** Small HTTP listeners: GET, HEAD and OPTIONS from a table of routes, with limits on everything. */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { OperatorError } from '../../model/errors.ts';
import type { sealedType } from '../../providers/peers/exchange.ts';
import { type Copies, copyHandler, isCopyRequest } from './copies.ts';
import { LimitedServer, limits } from './limits.ts';
import { isOwnName } from './rebinding.ts';

export interface Answer {
  readonly status: number;
  readonly type?:
    | 'text/plain'
    | 'application/json'
    | typeof sealedType
    | 'text/plain; version=0.0.4'
    | 'text/html; charset=utf-8';
  readonly headers?: { readonly [name: string]: string };
  readonly body: string;
  /** The caller has proved the key, so its connection is not anonymous any more. */
  readonly authenticated?: true;
}

export interface RouteRequest {
  readonly query: URLSearchParams;
  readonly header: (name: string) => string | undefined;
  /** The caller's IP address. */
  readonly from?: string | undefined;
  /** The body of a POST; otherwise empty. */
  readonly body: string;
}

export type Route = (ask: RouteRequest) => Answer | Promise<Answer>;

export interface Routes {
  readonly get: { readonly [path: string]: Route };
  /** Only where a caller may change something: the root-only socket. */
  readonly post?: { readonly [path: string]: Route };
}

const maxBody = 16_384;

const bodyOf = async (request: IncomingMessage): Promise<string> => {
  let body = '';
  for await (const chunk of request) {
    body += String(chunk);
    if (body.length > maxBody) throw new OperatorError('usage', `a body over ${maxBody} bytes`, 'send less');
  }
  return body;
};

const readingMethods = ['GET', 'HEAD', 'OPTIONS'];

const allowed = (routes: Routes, path: string): string =>
  [...(routes.get[path] ? readingMethods : []), ...(routes.post?.[path] ? ['POST'] : [])].join(', ');

const foreignName: Answer = {
  status: 403,
  body: "the header Host has a name that is not this host's. Remedy: ask at localhost or at an IP address; let a proxy send Host: localhost.\n",
};

const answerOf = async (routes: Routes, request: IncomingMessage, from?: string): Promise<Answer> => {
  if (!isOwnName(request.headers.host)) return foreignName;
  const url = URL.parse(request.url ?? '/', 'http://agent');
  if (url === null) return { status: 400, body: 'invalid path\n' };
  const known = routes.get[url.pathname] ?? routes.post?.[url.pathname];
  if (known === undefined) return { status: 404, body: `no ${url.pathname} here\n` };
  // HAProxy's checks use OPTIONS by default, and pass with any success.
  const reading = readingMethods.includes(request.method ?? '');
  const route = reading
    ? routes.get[url.pathname]
    : request.method === 'POST'
      ? routes.post?.[url.pathname]
      : undefined;
  if (route === undefined) {
    return {
      status: 405,
      headers: { allow: allowed(routes, url.pathname) },
      body: `${request.method} is not allowed for ${url.pathname}\n`,
    };
  }
  return route({
    query: url.searchParams,
    from,
    header: (name) => request.headers[name]?.toString(),
    body: reading ? '' : await bodyOf(request),
  });
};

const send = (response: ServerResponse, answer: Answer, head: boolean): void => {
  response.writeHead(answer.status, {
    'content-type': answer.type ?? 'text/plain',
    'cache-control': 'no-store',
    'content-length': Buffer.byteLength(answer.body),
    ...answer.headers,
  });
  response.end(head ? undefined : answer.body);
};

const maxHeaderSize = 8_192;

type OnError = (error: unknown) => void;

const serve = (server: Server, routes: Routes, onError: OnError): Server => {
  const limited = server instanceof LimitedServer ? server : undefined;
  return server.on('request', (request, response) => {
    const { socket, method } = request;
    answerOf(routes, request, limited?.addressOf(socket))
      .catch((error: unknown): Answer => {
        onError(error);
        return { status: 500, body: 'internal error\n' };
      })
      .then((answer) => {
        if (limited?.answering(socket, answer.authenticated === true) === false)
          response.setHeader('connection', 'close');
        send(response, answer, method === 'HEAD');
      })
      .catch((error: unknown) => {
        onError(error);
        response.destroy();
      });
  });
};

/** `copies`: only for the listener that peers use. A table with POST routes gets no limits for strangers: only root reaches it. */
export const listenerFor = (
  routes: Routes,
  onError: OnError,
  copies?: Copies,
  maxAnonymous?: number,
): Server => {
  if (routes.post !== undefined)
    return serve(
      createServer({ requestTimeout: 10_000, headersTimeout: 5_000, maxHeaderSize }),
      routes,
      onError,
    );
  // Any other upgrade that a client offers is ignored, and its request is answered normally.
  const shouldUpgradeCallback = (request: IncomingMessage) =>
    copies !== undefined && isCopyRequest(request) && isOwnName(request.headers.host);
  const server = new LimitedServer({ maxHeaderSize, shouldUpgradeCallback }, maxAnonymous);
  if (copies !== undefined) {
    const take = copyHandler(copies, (socket) => server.release(socket));
    server.on('upgrade', (request, stream) => {
      stream.on('error', () => undefined);
      const socket = server.upgrade(request.socket);
      if (socket !== undefined) take(request, socket).catch(onError);
    });
  }
  return serve(server, routes, onError);
};

/** Answers 503 while `most` requests are being answered. Those that wait for one reading would all be finished in one turn. */
export const withConcurrencyLimit = (most: number, routes: Routes['get']): Routes['get'] => {
  let running = 0;
  const limited =
    (route: Route): Route =>
    async (ask) => {
      if (running >= most) return { status: 503, body: 'too many requests at once\n' };
      running += 1;
      try {
        return await route(ask);
      } finally {
        running -= 1;
      }
    };
  return Object.fromEntries(Object.entries(routes).map(([path, route]) => [path, limited(route)]));
};

/** Listens on host:port, or on a socket's path. */
export const listen = (
  server: Server,
  where: { host: string; port: number } | { path: string },
): Promise<void> =>
  new Promise((resolve, reject) => {
    const name = 'path' in where ? where.path : `${where.host}:${where.port}`;
    // Stays attached: a host out of file descriptors emits errors later too, and an unhandled one ends the process.
    server.on('error', (error: NodeJS.ErrnoException) => {
      reject(
        new OperatorError(
          'unavailable',
          `listening on ${name}: ${error.code ?? error.message}`,
          error.code === 'EADDRINUSE'
            ? `find the process that uses it (ss -ltnp) or set another address under "api"`
            : 'set an address of this host under "api"',
          { cause: error },
        ),
      );
    });
    // A connection that finds the kernel's queue full is tried again only after a second.
    server.listen({ ...where, backlog: limits.anonymous }, () => resolve());
  });

export const close = (server: Server): Promise<void> =>
  new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });

export const json = (status: number, value: unknown): Answer => ({
  status,
  type: 'application/json',
  body: `${JSON.stringify(value)}\n`,
});

/** Answers with a control request's result, or `{}`. An OperatorError becomes a 503 with its message, remedy and exit code. */
export const controlAnswer = async (make: () => unknown): Promise<Answer> => {
  try {
    return json(200, (await make()) ?? {});
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error;
    const { message, remedy, exit } = error;
    return json(503, { error: message, remedy, exit });
  }
};

export const controlRoute =
  (order: (query: URLSearchParams) => unknown): Route =>
  ({ query }) =>
    controlAnswer(() => order(query));
