/** Copies rows between two servers on this host, and compares them. */
import { complaint, succeeded } from '../../host/processes/failed.ts';
import { type PostgresSession, withPostgresSession } from '../../host/sql/postgres-session.ts';
import { OperatorError } from '../../model/errors.ts';
import { superuserSession } from '../../model/postgresql-session.ts';
import type { Checksums } from '../runner/checksums.ts';
import { programOf, runAsServer, type Socket, type Work } from './tool.ts';

const settings = Object.entries({
  // With these, a value's text is exact, and the same on both servers.
  DateStyle: 'ISO',
  IntervalStyle: 'postgres',
  TimeZone: 'UTC',
  extra_float_digits: '3',
  bytea_output: 'hex',
  lc_monetary: 'C',
  xmloption: 'content',
  array_nulls: 'on',
  quote_all_identifiers: 'off',
  // Ordinary triggers, rules and foreign keys do not fire.
  session_replication_role: 'replica',
  // The server releases the locks of a command that was killed.
  client_connection_check_interval: '1s',
  client_min_messages: 'error',
  lock_timeout: '0',
  exit_on_error: 'off',
});

/** As PGOPTIONS. */
export const exactOptions = [
  superuserSession,
  ...settings.map(([name, value]) => `-c ${name}=${value}`),
].join(' ');

/** Servers before 17 lack this setting. */
const noTimeout =
  "DO $$ BEGIN PERFORM set_config(name, '0', false) FROM pg_settings WHERE name = 'transaction_timeout'; END $$";

export interface Database extends PostgresSession {
  readonly at: Socket;
  readonly name: string;
}

export const withDatabase = <T>(
  { signal }: Pick<Work, 'signal'>,
  at: Socket,
  name: string,
  use: (database: Database) => Promise<T>,
): Promise<T> =>
  withPostgresSession(
    { socket: `${at.socketDirectory}/.s.PGSQL.${at.port}`, database: name },
    signal,
    async (session) => {
      await session.ask(noTimeout, settings.map(([key, value]) => `SET ${key} = '${value}'`).join(';'));
      return use({ ...session, at, name });
    },
  );

const pipeScript = `set -o pipefail
run() { "$0" --no-psqlrc --no-password --quiet --set=VERBOSITY=terse --host="$2" --port="$3" --command="$1" --command="$4"; }
run "$1" "$2" "$3" "$4" | run "$1" "$5" "$6" "$7"`;

/** `into`: a table with its columns, in the database of the same name. After a failure it may have some of the rows. */
export const copyRows = async (
  work: Work,
  from: Database,
  query: string,
  to: Socket,
  into: string,
): Promise<void> => {
  const isRaw = (await from.value('SHOW server_encoding')) === 'SQL_ASCII';
  const env = {
    PGDATABASE: from.name,
    PGOPTIONS: exactOptions,
    PGCLIENTENCODING: isRaw ? 'SQL_ASCII' : 'UTF8',
  };
  const psql = await programOf(work, from.at.version, 'psql');
  const reader = [from.at.socketDirectory, `${from.at.port}`, `COPY (${query}) TO STDOUT`];
  const writer = [to.socketDirectory, `${to.port}`, `COPY ${into} FROM STDIN`];
  const result = await runAsServer(work, ['bash', '-c', pipeScript, psql, noTimeout, ...reader, ...writer], {
    env,
  });
  if (!succeeded(result))
    throw new OperatorError('failed', `COPY: ${complaint(result)}`, 'fix the cause, and run this again');
};

/** Reads the table once. `rows`: what follows FROM. The columns are quoted. */
export const checksumsOf = async (
  { value }: PostgresSession,
  rows: string,
  columns: readonly string[],
): Promise<Checksums> => {
  // A row's text comes from the types' own output, whatever casts there are.
  const sums = [columns.join(), ...columns].map(
    (some) => `sum(hashtextextended(ROW(${some})::text COLLATE "C", 0))`,
  );
  const [count, whole, ...each] =
    (await value<readonly (string | null)[]>(
      `SELECT ARRAY[count(*), ${sums.join()}]::text[] FROM ${rows}`,
    )) ?? [];
  return {
    rows: Number(count),
    whole: String(whole),
    columns: new Map(columns.map((column, n) => [column, String(each[n])])),
  };
};
