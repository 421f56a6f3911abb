/** What can be said of a replica whose applier has stopped: if it failed on a table, that table differs. */
import { withSession } from '../../host/sql/mysql2.ts';
import type { SqlEndpoint } from '../../host/sql/port.ts';
import type { Difference } from '../../model/comparison.ts';
import { number, text } from '../../services/mysql/dialect/rows.ts';
import type { DialectName } from '../../services/mysql/observed.ts';
import { catalogOf } from './catalog.ts';
import { withSide } from './side.ts';

const questions = {
  mariadb: 'SHOW SLAVE STATUS',
  // SHOW REPLICA STATUS only points to the worker that failed.
  mysql: `SELECT last_error_number AS Last_SQL_Errno, last_error_message AS Last_SQL_Error
    FROM performance_schema.replication_applier_status_by_worker WHERE last_error_number <> 0`,
} as const;

/** By the applier's error. */
const meanings: ReadonlyMap<number, string> = new Map([
  [1032, 'a row that the primary changed is missing or different on the replica'],
  [1049, 'the replica lacks its database'],
  [1062, 'the replica already has a row that the primary inserted'],
  [1146, 'the replica lacks this table'],
]);

export const applierDifferences = async (
  dialect: DialectName,
  servers: { readonly primary: SqlEndpoint; readonly socket: string },
  signal: AbortSignal,
): Promise<readonly Difference[]> => {
  const [row] = await withSession({ socket: servers.socket }, signal, ({ ask }) => ask(questions[dialect]));
  const errno = number(row, 'Last_SQL_Errno');
  const meaning = meanings.get(errno);
  if (meaning === undefined) return [];
  const error = text(row, 'Last_SQL_Error');
  const catalog = await withSide('primary', servers.primary, signal, (side) => catalogOf(side, false));
  const mentions = (name: string) => [`Table '${name}'`, `on table ${name};`, `database '${name}'`];
  return [...catalog.values()]
    .filter(({ name }) => mentions(name).some((words) => error.includes(words)))
    .map(({ name }) => ({
      name,
      kind: 'applier',
      because: `${meaning}, which has stopped the applier (error ${errno})`,
      fingerprint: `error ${errno}`,
    }));
};
