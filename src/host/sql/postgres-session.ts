/** A connection to PostgreSQL that stays open, for locks and snapshots. */
import type { Client, ClientConfig } from 'pg';
import { messageOf } from '../../lib/message.ts';
import { ProviderError, UnverifiedServer } from '../../model/errors.ts';
import { Secret, type Text, withoutSecrets } from '../../model/secret.ts';
import { reveal } from '../reveal.ts';
import type { SqlEndpoint } from './port.ts';
import { configOf, faultOf, withClient } from './postgres.ts';

export type Statement = string | Text;

export interface PostgresSession {
  /** The rows of the last statement. Values of bool, int4, json and text[] are parsed; int8 and numeric are text. */
  readonly ask: <Row = unknown>(...statements: readonly Statement[]) => Promise<readonly Row[]>;
  /** The first value of that, if there is a row. */
  readonly value: <Value>(...statements: readonly Statement[]) => Promise<Value | undefined>;
  readonly isInTransaction: () => boolean;
}

/** Over TCP without `tls`, the connection is encrypted if the server offers that. */
export type PostgresEndpoint = SqlEndpoint & { readonly database?: string };

export class PostgresError extends ProviderError {
  /** The SQLSTATE, if the server has answered. */
  code: string | undefined;
  /** It may hold the values of a row. */
  detail: string | undefined;
}

const failure = (endpoint: PostgresEndpoint, error: unknown, statement: Text = []): ProviderError => {
  const secrets = statement.filter((part) => part instanceof Secret);
  const [name, remedy] =
    'host' in endpoint
      ? [endpoint.host, "read that server's log"]
      : ['PostgreSQL', "read the server's log: agent logs"];
  const { code, detail } = error as Partial<PostgresError>;
  return Object.assign(
    new PostgresError(faultOf(error), `${name}: ${withoutSecrets(messageOf(error), secrets)}`, remedy),
    { code, detail: detail && withoutSecrets(detail, secrets) },
  );
};

const sessionOn = (client: Client, endpoint: PostgresEndpoint): PostgresSession => {
  const ask = async <Row>(...statements: readonly Statement[]): Promise<readonly Row[]> => {
    let rows: Row[] = [];
    for (const text of statements.map((statement) => [statement].flat())) {
      const results = await client.query(reveal(text)).catch((error: unknown) => {
        throw failure(endpoint, error, text);
      });
      rows = [results].flat().at(-1)?.rows ?? [];
    }
    return rows;
  };
  return {
    ask,
    value: async (...statements) => Object.values((await ask<object>(...statements))[0] ?? {})[0],
    isInTransaction: () => client.getTransactionStatus() !== 'I',
  };
};

/** The driver has no code for this error. */
const noTls = 'The server does not support SSL connections';

/** Node has the codes of OpenSSL's verification, and its own for a wrong name or a failed handshake. */
const isTlsFailure = (error: unknown): boolean =>
  messageOf(error) === noTls ||
  /CERT|SIGNATURE|^INVALID_(CA|PURPOSE)|^ERR_(SSL|TLS)_/.test((error as Partial<PostgresError>).code ?? '');

export const withPostgresSession = <T>(
  endpoint: PostgresEndpoint,
  signal: AbortSignal,
  work: (session: PostgresSession) => Promise<T>,
): Promise<T> => {
  const config = {
    ...configOf(endpoint),
    database: endpoint.database ?? 'postgres',
    connectionTimeoutMillis: 10_000,
    keepAlive: true,
    keepAliveInitialDelayMillis: 5_000,
  };
  let isConnected = false;
  const attempt = (more: ClientConfig): Promise<T> =>
    withClient({ ...config, ...more }, signal, (client) => {
      isConnected = true;
      return work(sessionOn(client, endpoint));
    }).catch((error: unknown) => {
      if (isConnected || signal.aborted) throw error;
      if (more.ssl && messageOf(error) === noTls) return attempt({});
      if ('host' in endpoint && isTlsFailure(error))
        throw new UnverifiedServer(
          'denied',
          `${endpoint.host}: ${messageOf(error)}`,
          'look at the certificate of that server',
        );
      throw failure(endpoint, error);
    });
  return attempt(
    'host' in endpoint && endpoint.tls === undefined ? { ssl: { rejectUnauthorized: false } } : {},
  );
};
