/** MySQL and MariaDB, through mysql2. */
import mysql2 from 'mysql2/promise';
import type { Driver, Rows } from './driver.ts';

/** Of several statements each has its own answer; one that reads nothing has no columns. */
const tablesOf = (answer: unknown, columns: unknown): readonly Rows[] => {
  if (!Array.isArray(columns)) return [];
  const isSeveral = columns.every((of) => of === undefined || Array.isArray(of));
  if (!isSeveral) return [answer as Rows];
  return (answer as readonly unknown[]).filter((_, index) => columns[index] !== undefined) as readonly Rows[];
};

const connect: Driver['connect'] = async ({ to, user = 'root', password = '', database, timeoutMs }) => {
  const where =
    'root' in to
      ? { socketPath: `${to.root}/run/mysqld/mysqld.sock` }
      : {
          host: to.host,
          port: to.port ?? 3306,
          enableKeepAlive: false,
          allowPublicKeyRetrieval: true,
          ...(to.ca && { ssl: { ca: to.ca } }),
        };
  const connection = await mysql2.createConnection({
    ...where,
    ...(database && { database }),
    user,
    password,
    multipleStatements: true,
    // By default each connection allocates half a megabyte for them.
    maxPreparedStatements: 1,
    rowsAsArray: true,
    typeCast: (field) => field.string('utf8'),
    connectTimeout: timeoutMs,
  });
  // An error beside a statement belongs to the next one.
  connection.on('error', () => undefined);
  return {
    query: async (statements) => tablesOf(...(await connection.query(statements))).flat(),
    onLost: (listener) => void connection.once('error', listener),
    end: () => connection.end(),
    destroy: () => connection.destroy(),
  };
};

export const mysql: Driver = {
  name: 'mysql',
  folder: 'mysql',
  connect,
  isWritable: '@@global.read_only = 0',
  ownAddress: '@@global.report_host',
  codeOf: (error) => String((error as { readonly errno?: number }).errno),
  refusals: ['1290', '1836', '1142'],
  account: (user, password, schema) => [
    `CREATE USER IF NOT EXISTS '${user}'@'%' IDENTIFIED BY '${password}'`,
    `GRANT ${schema === undefined ? 'ALL PRIVILEGES ON *' : `INSERT, SELECT ON ${schema}`}.* TO '${user}'@'%'`,
  ],
};
