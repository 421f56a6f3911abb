/** The `Sql` adapter. It loads mysql2 at the first statement, because commands like `agent version` do not need it. */

import { readFile } from 'node:fs/promises';
import { addAbortSignal } from 'node:stream';
import type { Connection as CallbackConnection } from 'mysql2';
import type { Connection, ConnectionOptions, TypeCastField } from 'mysql2/promise';
import { DeadlineExceeded, longestMs, withDeadline } from '../../lib/deadline.ts';
import { adminClientAddress, adminLoginPath, adminUser, parseAdminLogin } from '../../model/admin-port.ts';
import type { CallContext } from '../../model/call.ts';
import { hasFault, ProviderError } from '../../model/errors.ts';
import { withoutTimeouts } from '../../model/mysql-session.ts';
import { hasSecret, Secret, type Text } from '../../model/secret.ts';
import type { Clock } from '../clock/port.ts';
import { reveal } from '../reveal.ts';
import { causeOf, connectError, statementError, timeoutError } from './errors.ts';
import { type Connector, KeptConnections } from './kept.ts';
import type { Row, Session, Sql, SqlEndpoint } from './port.ts';
import { fromAddress, unverified, verified } from './tls.ts';

const integers = new Set(['TINY', 'SHORT', 'INT24', 'LONG', 'LONGLONG', 'YEAR']);
const reals = new Set(['FLOAT', 'DOUBLE']);

/** Text, numbers that fit, null. Big integers, decimals and dates stay as the server writes them. */
const cast = (field: TypeCastField): string | number | null => {
  const text = field.string('utf8');
  if (text === null) return null;
  if (reals.has(field.type)) return Number(text);
  return integers.has(field.type) && Number.isSafeInteger(Number(text)) ? Number(text) : text;
};

const optionsFor = (endpoint: SqlEndpoint, tls: boolean, ctx: CallContext): ConnectionOptions => {
  const common: ConnectionOptions = {
    // Nothing is prepared here. By default each connection allocates half a megabyte for 16 000 statements.
    maxPreparedStatements: 1,
    // Errors are put into words here. By default each statement records its stack.
    trace: false,
    typeCast: (field: TypeCastField) => cast(field),
    // The caller's overall deadline is what counts. This timeout only frees the socket.
    connectTimeout: Number.isFinite(ctx.deadlineMs) ? Math.max(1, ctx.deadlineMs) : 10_000,
  };
  if ('socket' in endpoint) {
    return { ...common, socketPath: endpoint.socket, user: endpoint.user ?? 'root' };
  }
  const { host, port, credential } = endpoint;
  const login = { host, port, user: credential.username, password: reveal([credential.password]) };
  if (endpoint.tls !== undefined) return { ...common, ...login, ...verified(host, port, endpoint.tls) };
  // Without TLS, MySQL wants the password encrypted with its RSA key. That key is as unverified as its certificate would be.
  return { ...common, ...login, ...(tls ? unverified : { allowPublicKeyRetrieval: true }) };
};

/** mysql2 is CommonJS. In a bundle, its names are only on the default export. */
const client = async () => {
  const { default: mysql2 } = await import('mysql2/promise');
  // mysql2 caches a parser per kind of result and preallocates 15 000 slots. A host needs a few dozen.
  mysql2.setMaxParserCache(256);
  return mysql2;
};

/** Without `tls`, uses TLS if the server offers it. The server announces that before any password is sent. */
const logIn = async (
  endpoint: SqlEndpoint,
  ctx: CallContext,
  more: ConnectionOptions = {},
): Promise<Connection> => {
  const mysql2 = await client();
  try {
    return await mysql2.createConnection({ ...optionsFor(endpoint, true, ctx), ...more });
  } catch (error) {
    const mustVerify = 'host' in endpoint && endpoint.tls !== undefined;
    if (mustVerify || causeOf(error).code !== 'HANDSHAKE_NO_SSL_SUPPORT') throw connectError(endpoint, error);
  }
  return mysql2.createConnection({ ...optionsFor(endpoint, false, ctx), ...more }).catch((error: unknown) => {
    throw connectError(endpoint, error);
  });
};

const logInByAdminPort = async (
  socket: string,
  path: string,
  ctx: CallContext,
  more: ConnectionOptions,
): Promise<Connection> => {
  const login = parseAdminLogin(await readFile(path, 'utf8').catch(() => ''));
  let refusal: unknown = new ProviderError('unreachable', `the server at ${socket} has no admin port`, '');
  if (login?.socket !== socket) throw refusal;
  const { host, port } = login;
  for (const password of login.passwords) {
    const credential = { username: adminUser, password: new Secret(path, '', password) };
    try {
      return await logIn({ host, port, credential }, ctx, {
        ...more,
        ...fromAddress(adminClientAddress, host, port),
      });
    } catch (error) {
      if (!hasFault(error, 'denied')) throw error;
      refusal = error;
    }
  }
  throw refusal;
};

/** Root takes the admin port when the server is full. If that fails too, the error is that it is full. */
const connect = async (
  endpoint: SqlEndpoint,
  ctx: CallContext,
  loginPath = adminLoginPath,
  more: ConnectionOptions = {},
): Promise<Connection> => {
  if (!('socket' in endpoint) || endpoint.user !== undefined) return logIn(endpoint, ctx, more);
  if (endpoint.byAdminPort) return logInByAdminPort(endpoint.socket, loginPath, ctx, more);
  try {
    return await logIn(endpoint, ctx, more);
  } catch (error) {
    if (!hasFault(error, 'throttled')) throw error;
    return logInByAdminPort(endpoint.socket, loginPath, ctx, more).catch(() => Promise.reject(error));
  }
};

/** What a session on this host's server begins with. */
const preludeOf = (endpoint: SqlEndpoint): readonly Text[] =>
  'socket' in endpoint ? [[`SET ${withoutTimeouts}`]] : [];

const one = async (
  connection: Connection,
  endpoint: SqlEndpoint,
  statement: Text,
  harmless: readonly number[] = [],
): Promise<readonly Row[]> => {
  try {
    const [rows] = await connection.query(reveal(statement));
    // A statement without a result set returns a header instead of rows.
    return Array.isArray(rows) ? (rows as readonly Row[]).map((row) => ({ ...row })) : [];
  } catch (error) {
    if (harmless.includes(causeOf(error).errno ?? 0)) return [];
    throw statementError(endpoint, statement, error);
  }
};

/** Destroys the socket at once when the caller aborts, because an orderly close would wait for a hung server. */
const talk = async (
  endpoint: SqlEndpoint,
  statements: readonly Text[],
  ctx: CallContext,
  harmless: readonly number[] | undefined,
  loginPath: string,
): Promise<readonly (readonly Row[])[]> => {
  const connection = await connect(endpoint, ctx, loginPath);
  const destroy = (): void => connection.destroy();
  // An error between two statements must fail the next statement, not crash the process.
  connection.on('error', () => undefined);
  if (ctx.signal.aborted) destroy();
  ctx.signal.addEventListener('abort', destroy, { once: true });
  try {
    const answers: (readonly Row[])[] = [];
    for (const statement of preludeOf(endpoint)) await one(connection, endpoint, statement);
    // A password is written with escapes, which an operator's sql_mode may switch off.
    if (statements.some(hasSecret)) await one(connection, endpoint, ["SET SESSION sql_mode = ''"]);
    for (const statement of statements) answers.push(await one(connection, endpoint, statement, harmless));
    return answers;
  } finally {
    ctx.signal.removeEventListener('abort', destroy);
    await connection.end().catch(destroy);
  }
};

/** For a `kept` endpoint: all statements in one request. */
const readTogether = (
  kept: KeptConnections<Connection>,
  endpoint: SqlEndpoint,
  statements: readonly Text[],
  ctx: CallContext,
  loginPath: string,
): Promise<readonly (readonly Row[])[]> => {
  const connector: Connector<Connection> = {
    open: async () =>
      (await connect(endpoint, ctx, loginPath, { multipleStatements: true })).on('error', () => undefined),
    close: (connection) =>
      ctx.signal.aborted ? connection.destroy() : void connection.end().catch(() => connection.destroy()),
  };
  // Without autocommit, the next reading would see the same snapshot.
  const together = [
    `SET ${withoutTimeouts}, autocommit = 1`,
    ...statements.flatMap((statement) => ['; ', ...statement]),
  ];
  return kept.use(JSON.stringify(endpoint), connector, ctx.signal, async (connection) => {
    const [answers] = await connection.query(reveal(together)).catch((error: unknown) => {
      throw statementError(endpoint, statements[0] ?? [], error);
    });
    return (answers as readonly (readonly Row[])[]).slice(1).map((rows) => rows.map((row) => ({ ...row })));
  });
};

/** One deadline for connecting and all statements together. */
export const mysql2Sql = (
  clock: Clock,
  loginPath = adminLoginPath,
  kept = new KeptConnections<Connection>(),
): Sql => ({
  async query(endpoint, statements, ctx, harmless) {
    const started = clock.now().mono;
    try {
      return await withDeadline(ctx, (signal) =>
        'socket' in endpoint && endpoint.kept
          ? readTogether(kept, endpoint, statements, { ...ctx, signal }, loginPath)
          : talk(endpoint, statements, { ...ctx, signal }, harmless, loginPath),
      );
    } catch (error) {
      if (error instanceof DeadlineExceeded) throw timeoutError(endpoint, clock.now().mono - started);
      throw error;
    }
  },
});

/** For commands. Only the login has a deadline. */
export const withSession = async <T>(
  endpoint: SqlEndpoint,
  signal: AbortSignal,
  use: (session: Session) => Promise<T>,
): Promise<T> => {
  const connection = await connect(endpoint, { signal, deadlineMs: 10_000 });
  connection.on('error', () => undefined);
  const ask: Session['ask'] = async (...statements) => {
    let rows: readonly Row[] = [];
    for (const statement of statements)
      rows = await withDeadline({ signal, deadlineMs: longestMs }, () =>
        one(connection, endpoint, typeof statement === 'string' ? [statement] : statement),
      );
    return rows;
  };
  async function* stream(sql: string): AsyncGenerator<readonly (Buffer | null)[]> {
    const { connection: plain } = connection as unknown as { connection: CallbackConnection };
    const rows = plain.query({ sql, rowsAsArray: true, typeCast: (field) => field.buffer() }).stream();
    // mysql2 tells only the connection that it is lost.
    const fail = (error: Error): void => void rows.destroy(error);
    plain.once('error', fail);
    try {
      yield* addAbortSignal(signal, rows);
    } catch (error) {
      signal.throwIfAborted();
      throw statementError(endpoint, [sql], error);
    } finally {
      plain.off('error', fail);
    }
  }
  try {
    await ask(...preludeOf(endpoint), "SET SESSION sql_mode = ''");
    const result = await use({ ask, stream });
    await connection.end().catch(() => undefined);
    return result;
  } finally {
    connection.destroy();
  }
};
