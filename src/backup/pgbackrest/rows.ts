/** Copies rows between two servers on this host, and compares them. */
import { complaint, succeeded } from '../../host/processes/failed.ts';
import { readAsOwner } from '../../host/sql/postgres-owner.ts';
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

/** Arguments: psql, the first statement, the writer's socket, port and statement, the reader's socket and port. It reads its statements from the input. */
const pipeScript = `set -o pipefail
run() { "$0" --no-psqlrc --no-password --quiet --set=VERBOSITY=terse --set=ON_ERROR_STOP=1 --host="$2" --port="$3" --command="$1" "$4"; }
run "$1" "$5" "$6" --file=- | run "$1" "$2" "$3" --command="$4"`;

/**
 * `columns`: in brackets. `into`: a table in the database of the same name, which may have some of the rows after a failure.
 * COPY of a table plans nothing, so the reader runs no owner's code. The writer runs the checks that `into` has.
 */
export const copyRows = async (
  work: Work,
  from: Database,
  tables: readonly string[],
  columns: string,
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
  const reader = [from.at.socketDirectory, `${from.at.port}`];
  const writer = [to.socketDirectory, `${to.port}`, `COPY ${into} ${columns} FROM STDIN`];
  const result = await runAsServer(work, ['bash', '-c', pipeScript, psql, noTimeout, ...writer, ...reader], {
    env,
    input: tables.map((table) => `COPY ${table} ${columns} TO STDOUT;\n`).join(''),
  });
  if (!succeeded(result))
    throw new OperatorError('failed', `COPY: ${complaint(result)}`, 'fix the cause, and run this again');
};

/** Reads each of the tables once, and adds them up. The columns are quoted. */
export const checksumsOf = async (
  session: PostgresSession,
  tables: readonly string[],
  columns: readonly string[],
): Promise<Checksums> => {
  // A row's text comes from the types' own output, whatever casts there are.
  const sums = [columns.join(), ...columns].map(
    (some) => `coalesce(sum(hashtextextended(ROW(${some})::text COLLATE "C", 0)), 0)`,
  );
  const query = `SELECT ARRAY[count(*), ${sums.join()}]::text[] AS figures FROM owned`;
  let totals = Array.from({ length: sums.length + 1 }, () => 0n);
  for (const table of tables)
    for (const { figures } of await readAsOwner<{ figures: readonly string[] }>(session, [table], query))
      totals = totals.map((total, n) => total + BigInt(figures[n] ?? 0));
  const [count, whole, ...each] = totals;
  return {
    rows: Number(count),
    whole: String(whole),
    columns: new Map(columns.map((column, n) => [column, String(each[n])])),
  };
};
