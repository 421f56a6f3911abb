/** The `Sql` adapter for PostgreSQL. On a socket it logs in as the superuser. It returns every value as text. */

import { basename, dirname } from 'node:path';
import type { Client, ClientConfig } from 'pg';
import { DeadlineExceeded, withDeadline } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import { ProviderError } from '../../model/errors.ts';
import { hasTransactionTimeout, superuserSession, withoutTimeouts } from '../../model/postgresql-session.ts';
import { Secret, type Text, withoutSecrets } from '../../model/secret.ts';
import { reveal } from '../reveal.ts';
import { KeptConnections } from './kept.ts';
import type { Row, Sql, SqlEndpoint } from './port.ts';

type ServerError = { readonly code?: string; readonly severity?: string };
type ParameterStatus = { readonly parameterName: string; readonly parameterValue: string };
type Local = Extract<SqlEndpoint, { readonly socket: string }>;

/** PostgreSQL names its socket by its port. */
const portOf = (socket: string): number => Number(/^\.s\.PGSQL\.(\d+)$/.exec(basename(socket))?.[1]);

const overSocket = ({
  socket,
  user = 'postgres',
  database = 'postgres',
  replication,
  keepsReadOnly,
}: Local) => ({
  host: dirname(socket),
  port: portOf(socket),
  user,
  database,
  password: () => Promise.reject(new Error('pg_hba.conf demands a password')),
  ssl: false,
  options: keepsReadOnly
    ? superuserSession.replace('-c default_transaction_read_only=off', '')
    : superuserSession,
  ...(replication && { replication: 'database' }),
});

const overTcp = ({ host, port, credential, tls }: Exclude<SqlEndpoint, Local>) => ({
  host,
  port,
  user: credential.username,
  password: reveal([credential.password]),
  database: 'postgres',
  ssl: tls !== undefined && {
    host,
    ca: tls.ca,
    ...(tls.identity === false && { checkServerIdentity: () => undefined }),
  },
});

/** A standby that is far behind cancels whatever is in the way of its replay. */
const recoveryConflict = '40001';

const rowsOf = async (client: Client, statement: Text, tries = 3): Promise<readonly Row[]> => {
  try {
    return [await client.query<Row>(reveal(statement))].flat().at(-1)?.rows ?? [];
  } catch (error) {
    const { code, severity } = error as ServerError;
    if (code !== recoveryConflict || severity !== 'ERROR' || tries === 1) throw error;
    return rowsOf(client, statement, tries - 1);
  }
};

const destroy = (client: Client): void => void client.connection.stream.destroy();

/** The signal ends only the login. */
const logIn = async (config: ClientConfig, signal: AbortSignal): Promise<Client> => {
  const { default: pg } = await import('pg');
  signal.throwIfAborted();
  const client = new pg.Client({ application_name: 'hostkeel', ...config });
  // An error between two statements must fail the next statement, not crash the process.
  client.on('error', () => undefined);
  const giveUp = (): void => destroy(client);
  signal.addEventListener('abort', giveUp, { once: true });
  let major: number | undefined;
  client.connection.on('parameterStatus', ({ parameterName, parameterValue }: ParameterStatus) => {
    if (parameterName === 'server_version') major = Number.parseInt(parameterValue, 10);
  });
  try {
    await client.connect();
    if (config.options?.endsWith(withoutTimeouts()) && hasTransactionTimeout(major))
      await client.query('SET transaction_timeout = 0');
    return client;
  } catch (error) {
    giveUp();
    throw error;
  } finally {
    signal.removeEventListener('abort', giveUp);
  }
};

/** The connection ends with the work, or when the signal aborts. */
export const withClient = async <T>(
  config: ClientConfig,
  signal: AbortSignal,
  work: (client: Client) => Promise<T>,
): Promise<T> => {
  const client = await logIn(config, signal);
  const end = (): void => destroy(client);
  signal.addEventListener('abort', end, { once: true });
  try {
    const result = await work(client);
    await client.end();
    return result;
  } finally {
    signal.removeEventListener('abort', end);
    end();
  }
};

export const configOf = (endpoint: SqlEndpoint): ClientConfig =>
  'socket' in endpoint ? overSocket(endpoint) : overTcp(endpoint);

/** The driver's types lack what it has for copy streams. */
type CopyStream = Client['connection'] & { sendCopyFromChunk(chunk: Buffer): void; endCopyFrom(): void };

const replyAsStandby = (stream: CopyStream, replies: readonly string[]): void =>
  void stream.on('replicationStart', () => {
    for (const reply of replies) stream.sendCopyFromChunk(Buffer.from(reply, 'hex'));
    stream.endCopyFrom();
  });

const talk = (
  endpoint: SqlEndpoint,
  statements: readonly Text[],
  signal: AbortSignal,
  kept: KeptConnections<Client>,
) => {
  const config = { ...configOf(endpoint), types: { getTypeParser: () => String } };
  const ask = async (client: Client) => {
    if ('replies' in endpoint) replyAsStandby(client.connection as CopyStream, endpoint.replies);
    const answers: (readonly Row[])[] = [];
    for (const statement of statements) answers.push(await rowsOf(client, statement));
    return answers;
  };
  if (!('socket' in endpoint && endpoint.kept)) return withClient(config, signal, ask);
  // The driver destroys a connection that is in a statement.
  const connector = {
    open: () => logIn(config, signal),
    close: (client: Client) => void client.end().catch(() => undefined),
  };
  return kept.use(JSON.stringify(endpoint), connector, signal, ask);
};

/** By SQLSTATE. An error without one is the socket's. */
export const faultOf = (error: unknown): ProviderError['fault'] => {
  if (error instanceof DeadlineExceeded) return 'timeout';
  const { code = '', severity } = error as ServerError;
  // The socket's backlog is full: the server runs, and does not keep up.
  if (code === 'EAGAIN') return 'timeout';
  if (severity === undefined || code.startsWith('57P')) return 'unreachable';
  if (code === '53300') return 'throttled';
  return code.startsWith('28') ? 'denied' : 'invalid';
};

/** Answers for PostgreSQL's endpoints, and leaves the rest to `other`. */
export const withPostgres = (other: Sql, kept = new KeptConnections<Client>()): Sql => ({
  async query(endpoint, statements, ctx, harmless) {
    if ('socket' in endpoint ? Number.isNaN(portOf(endpoint.socket)) : endpoint.protocol !== 'postgresql')
      return other.query(endpoint, statements, ctx, harmless);
    return withDeadline(ctx, (signal) => talk(endpoint, statements, signal, kept)).catch((error: unknown) => {
      if (ctx.signal.aborted) throw error;
      const secrets = statements.flat().filter((part) => part instanceof Secret);
      const message = `PostgreSQL: ${withoutSecrets(messageOf(error), secrets)}`;
      throw new ProviderError(faultOf(error), message, "read the server's log: agent logs");
    });
  },
});
