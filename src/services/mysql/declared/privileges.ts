/** The privileges that can be declared, and what they can be granted on. Pure. */

/** Without `database` all databases, without `table` all tables. */
export interface Scope {
  readonly database?: string;
  readonly table?: string;
}

/** Reads `shop`, `shop.*`, `shop.orders` or `*.*`. */
export const scopeOf = (text: string): Scope => {
  if (text === '*.*') return {};
  const dot = text.indexOf('.');
  const [database, table] = dot < 0 ? [text, '*'] : [text.slice(0, dot), text.slice(dot + 1)];
  return table === '*' ? { database } : { database, table };
};

const onTable = [
  ...['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'CREATE', 'DROP', 'REFERENCES', 'INDEX', 'ALTER'],
  ...['CREATE VIEW', 'SHOW VIEW', 'TRIGGER'],
];

const onDatabase = [
  ...onTable,
  ...['CREATE TEMPORARY TABLES', 'LOCK TABLES', 'EXECUTE', 'CREATE ROUTINE', 'ALTER ROUTINE', 'EVENT'],
];

/** None of them gets past read_only. */
const onServer = [
  ...onDatabase,
  'PROCESS',
  'RELOAD',
  'SHOW DATABASES',
  'REPLICATION CLIENT',
  'REPLICATION SLAVE',
];

/** Those that both servers have in every version. */
export const privilegesOn = ({ database, table }: Scope): readonly string[] => {
  if (database === undefined) return onServer;
  return table === undefined ? onDatabase : onTable;
};
