/** Reads which foreign keys refer to which columns, without opening a table. */
import type { Row } from '../../../host/sql/port.ts';
import { text } from '../dialect/rows.ts';
import type { DialectName } from '../observed.ts';
import type { Table } from './counter-end.ts';

type Ask = (...statements: readonly string[]) => Promise<readonly (readonly Row[])[]>;

/** A part of `database/table`, as InnoDB spells it in the names of files. */
const decoded = (column: string, part: 1 | -1): string =>
  `CONVERT(CONVERT(CAST(SUBSTRING_INDEX(${column}, '/', ${part}) AS BINARY) USING filename) USING utf8mb4)`;

const readers = {
  mysql: async (ask: Ask): Promise<readonly Row[]> => {
    const [rows = []] = await ask(`SELECT referenced_table_schema AS db, referenced_table_name AS name,
        referenced_column_name AS col, CONCAT(constraint_name, ' of ', table_schema, '.', table_name) AS title
      FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL`);
    return rows;
  },
  // MariaDB's key_column_usage opens every table, and a join of these two lists would take quadratic time.
  mariadb: async (ask: Ask): Promise<readonly Row[]> => {
    const [keys = [], columns = []] = await ask(
      `SELECT id, ${decoded('ref_name', 1)} AS db, ${decoded('ref_name', -1)} AS name,
          CONCAT(SUBSTRING(id, LOCATE('/', id) + 1), ' of ', ${decoded('for_name', 1)}, '.', ${decoded('for_name', -1)}) AS title
        FROM information_schema.innodb_sys_foreign`,
      'SELECT id, ref_col_name AS col FROM information_schema.innodb_sys_foreign_cols',
    );
    const byId = new Map(keys.map((row) => [text(row, 'id'), row]));
    return columns.map((row) => ({ ...byId.get(text(row, 'id')), ...row }));
  },
} as const;

const idOf = ({ schema, name }: Table, column: string): string =>
  JSON.stringify([schema, name, column.toLowerCase()]);

/** The result gives the foreign keys that refer to a column, each as `name of database.table`. */
export const readForeignKeys = async (
  ask: Ask,
  dialect: DialectName,
): Promise<(table: Table, column: string) => readonly string[]> => {
  const byColumn = Map.groupBy(await readers[dialect](ask), (row) =>
    idOf({ schema: text(row, 'db'), name: text(row, 'name') }, text(row, 'col')),
  );
  return (table, column) => (byColumn.get(idOf(table, column)) ?? []).map((row) => text(row, 'title'));
};
