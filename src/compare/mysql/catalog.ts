/** Lists what a server has: its databases, tables, views and routines. */
import { showName, type TableName } from '../../backup/mysql/table/definition.ts';
import { sha256 } from '../../lib/sha256.ts';
import { text } from '../../services/mysql/dialect/rows.ts';
import type { Side } from './side.ts';

/** The servers' own, and the agent's, in which members differ on purpose. */
const ofUsers = (column: string): string =>
  `CAST(${column} AS BINARY) NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'hostkeel')
    AND ${column} NOT LIKE '#mysql50#%'`;

export interface Item extends TableName {
  readonly type: string;
  /** For people. */
  readonly name: string;
  /** A hash of what the catalog says about it. A table's definition is compared with its rows. */
  readonly value: string;
  /** Of a table, in capitals. */
  readonly engine: string;
}

const questions = [
  `SELECT 'database' AS type, schema_name AS db, default_collation_name AS body
    FROM information_schema.schemata WHERE ${ofUsers('schema_name')}`,
  `SELECT 'table' AS type, table_schema AS db, table_name AS name, engine AS engine
    FROM information_schema.tables WHERE ${ofUsers('table_schema')} AND table_type NOT LIKE '%VIEW'`,
  `SELECT 'view' AS type, table_schema AS db, table_name AS name, SHA2(view_definition, 256) AS printed
    FROM information_schema.views WHERE ${ofUsers('table_schema')}`,
  `SELECT LOWER(routine_type) AS type, routine_schema AS db, routine_name AS name, SHA2(routine_definition, 256) AS body
    FROM information_schema.routines WHERE ${ofUsers('routine_schema')}`,
];

/** By an id of type and name. `printsAlike`: both servers have one version, so a view's text is the same on both. */
export const catalogOf = async ({ read }: Side, printsAlike: boolean): Promise<ReadonlyMap<string, Item>> => {
  const items = new Map<string, Item>();
  for (const question of questions)
    for (const row of await read(question)) {
      const type = text(row, 'type');
      const place = { schema: text(row, 'db'), table: text(row, 'name') };
      const body = text(row, 'body').replace(/^utf8_/, 'utf8mb3_');
      items.set(JSON.stringify([type, place.schema, place.table]), {
        ...place,
        type,
        name: type === 'database' ? place.schema : showName(place),
        value: sha256(`${body} ${printsAlike ? text(row, 'printed') : ''}`).slice(0, 16),
        engine: text(row, 'engine').toUpperCase(),
      });
    }
  return items;
};

/** These engines keep no rows of their own. Some would read them from another server. */
export const hasOwnRows = ({ engine }: Item): boolean =>
  !['BLACKHOLE', 'FEDERATED', 'MRG_MYISAM', 'SPIDER', 'CONNECT'].includes(engine);

export const isTransactional = ({ type, engine }: Item): boolean => type !== 'table' || engine === 'INNODB';
