/** Names what holds a PostgreSQL server back, and writes the commands that end it. Pure. */
import { identifier } from '../../../lib/postgresql-quote.ts';
import { type Culprit, sqlCommand } from '../../common/forecast/text.ts';
import type { OpenTransaction, Outlook, PreparedTransaction } from './outlook.ts';

const hasControl = (text: string): boolean => /\p{Cc}/u.test(text);

/** A command has to stay on one line. */
const unicodeEscaped = (text: string): string =>
  text.replaceAll(/[\p{Cc}\\]/gu, (one) => `\\${one.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Always in quotes, because it may be a key word. */
export const sqlName = (...parts: readonly string[]): string =>
  parts
    .map((part) => (hasControl(part) ? `U&${identifier(unicodeEscaped(part))}` : identifier(part)))
    .join('.');

export const sqlText = (text: string): string => {
  const doubled = text.replaceAll("'", "''");
  return hasControl(text) || text.includes('\\') ? `U&'${unicodeEscaped(doubled)}'` : `'${doubled}'`;
};

/** psql would take some names for a connection string. In a URI each is only a name. */
const databaseOption = (name: string): string =>
  `--dbname=${/^\w+$/.test(name) ? name : `postgresql:///${encodeURIComponent(name)}`}`;

export const commandIn = (service: string, database: string, ...statements: readonly string[]): string =>
  sqlCommand(service, statements, [databaseOption(database)]);

/** The application's database has the application's search_path, so functions are named with their schema. */
const terminate = (pid: number): string => `SELECT pg_catalog.pg_terminate_backend(${pid})`;

export const sessionCulprit = (service: string, pid: number): Culprit => ({
  name: `the session with pid ${pid}`,
  command: sqlCommand(service, [terminate(pid)]),
  caution: 'this rolls its transaction back',
});

export const openCulprit = (service: string, { pid, user, database, isIdle }: OpenTransaction): Culprit => ({
  ...sessionCulprit(service, pid),
  name: `the ${isIdle ? 'idle' : 'running'} transaction of ${user} in ${database} (pid ${pid})`,
});

export const preparedCulprit = (
  service: string,
  { gid, database }: Pick<PreparedTransaction, 'gid' | 'database'>,
): Culprit => ({
  name: `the prepared transaction ${sqlText(gid)} in ${database}`,
  command: commandIn(service, database, `ROLLBACK PREPARED ${sqlText(gid)}`),
  caution: 'use COMMIT PREPARED if its coordinator has committed it',
});

export const slotCulprit = (service: string, { name, pid }: Outlook['slots'][number]): Culprit =>
  pid === null
    ? {
        name: `the unused replication slot ${name}`,
        command: sqlCommand(service, [`SELECT pg_catalog.pg_drop_replication_slot(${sqlText(name)})`]),
        caution: 'its consumer then has to start again',
      }
    : {
        name: `the consumer of the replication slot ${name}`,
        command: sqlCommand(service, [terminate(pid)]),
        caution: 'first let it catch up; on a standby, end the oldest transaction or slot',
      };

export const standbyCulprit = (
  service: string,
  { name, address, pid }: Outlook['standbys'][number],
): Culprit => ({
  name: `the feedback of the standby ${name}${address === null ? '' : ` at ${address}`}`,
  command: sqlCommand(service, [terminate(pid)]),
  // Feedback returns with the standby's next connection.
  caution: 'first end the oldest transaction on that standby, or set hot_standby_feedback = off there',
});
