/** PostgreSQL as the service `db`, through node-postgres. */
import pg from 'pg';
import type { Driver } from './driver.ts';

const asText = { getTypeParser: () => (text: string) => text } as pg.CustomTypesConfig;

const connect: Driver['connect'] = async ({ to, user, password, database, timeoutMs }) => {
  const where =
    'root' in to
      ? { host: `${to.root}/run/postgresql`, port: 5432, ssl: false }
      : { host: to.host, port: to.port ?? 5432, ssl: to.ca ? { ca: to.ca, host: to.host } : false };
  const client = new pg.Client({
    ...where,
    user: user ?? 'postgres',
    password,
    database: database ?? 'postgres',
    types: asText,
    connectionTimeoutMillis: timeoutMs,
  });
  // An error beside a statement belongs to the next one.
  client.on('error', () => undefined);
  await client.connect();
  return {
    query: async (text) =>
      [await client.query({ text, rowMode: 'array' })].flat().flatMap(({ rows }) => rows),
    onLost: (listener) => void client.once('error', listener),
    end: () => client.end(),
    destroy: () => {
      void client.end();
      client.connection.stream.destroy();
    },
  };
};

export const postgresql: Driver = {
  name: 'postgresql',
  folder: 'hostkeel-db',
  connect,
  isWritable: 'NOT pg_is_in_recovery()',
  ownAddress: 'host(inet_server_addr())',
  useUpLogs: `SELECT pg_logical_emit_message(false, 'lab', ''), pg_switch_wal() FROM generate_series(0,
    (SELECT count(*) FROM pg_ls_waldir() WHERE name >= pg_walfile_name(pg_current_wal_lsn())))`,
  codeOf: (error) => String((error as { readonly code?: string }).code),
  refusals: ['25006', '42501'],
  account: (user, password, schema) => [
    `DO $$ BEGIN CREATE USER ${user} PASSWORD '${password}'; EXCEPTION WHEN duplicate_object THEN NULL; END $$`,
    ...(schema === undefined
      ? [`ALTER USER ${user} SUPERUSER`]
      : [
          `GRANT USAGE ON SCHEMA ${schema} TO ${user}`,
          `GRANT INSERT, SELECT ON ALL TABLES IN SCHEMA ${schema} TO ${user}`,
        ]),
  ],
};
