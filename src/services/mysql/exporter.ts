/** mysqld_exporter for MariaDB and MySQL: its collectors, and its account. */
import { isAtLeast } from '../../lib/version.ts';
import { type ExporterKind, exporterUser } from '../common/exporter/exporter.ts';
import type { ExportedDatabase } from '../common/exporter/index.ts';
import { isWritable, replicated } from './contents/desired/steps.ts';
import { quote } from './dialect/conditional.ts';
import { flag, text } from './dialect/rows.ts';
import type { DialectName, Observed } from './observed.ts';
import type { MysqlOptions } from './options.ts';
import { roleContextOf } from './replication/desired/context.ts';

const kind: ExporterKind = {
  name: 'mysqld_exporter',
  package: 'prometheus-mysqld-exporter',
  port: 9104,
  upMetric: 'mysql_up',
  prefix: 'collect.',
  collectors: () => ['global_status', 'global_variables', 'slave_status'],
  // SHOW SLAVE STATUS is gone.
  gap: (server) =>
    !/MariaDB/.test(server) && isAtLeast(server, 8, 4)
      ? {
          since: [0, 16],
          server: 'MySQL 8.4 and later',
          metrics: 'replication',
          collectors: ['slave_status'],
        }
      : undefined,
  // Releases before 0.15 read the variable, and later ones the file.
  login: (socket, configPath) => ({
    dataSource: `${exporterUser}@unix(${socket})/`,
    flags: [`--config.my-cnf=${configPath}`],
    config: `[client]\nuser = ${exporterUser}\nsocket = ${socket}\n`,
  }),
};

const account = `'${exporterUser}'@'localhost'`;

/** Each scrape takes one connection. */
const limit = 'WITH MAX_USER_CONNECTIONS 4';

/** Idempotent. Without PROCESS it sees no other session's statement. On MariaDB, REPLICATION CLIENT would let it read the binary log. */
export const exporterAccount: { readonly [dialect in DialectName]: readonly string[] } = {
  mariadb: [
    `CREATE USER IF NOT EXISTS ${account} IDENTIFIED VIA unix_socket ${limit} MAX_STATEMENT_TIME 5`,
    `GRANT SLAVE MONITOR ON *.* TO ${account}`,
  ],
  mysql: [
    `CREATE USER IF NOT EXISTS ${account} IDENTIFIED WITH auth_socket ${limit}`,
    `GRANT REPLICATION CLIENT ON *.* TO ${account}`,
  ],
};

const question = `SELECT @@version AS version, ${isWritable} AS writable, EXISTS (SELECT 1 FROM information_schema.user_privileges
  WHERE grantee = ${quote(account)} AND privilege_type IN ('SLAVE MONITOR', 'REPLICA MONITOR', 'REPLICATION CLIENT')) AS granted`;

export const mysqldExporter: ExportedDatabase<MysqlOptions, Observed> = {
  kind,
  socket: ({ options }) => options.socket,
  readServer: async (sql, socket, ctx) => {
    const [, [row] = []] = await sql.query({ socket }, [["SET SESSION sql_mode = ''"], [question]], ctx);
    return {
      version: text(row, 'version'),
      hasAccount: flag(row, 'granted'),
      commits: flag(row, 'writable'),
    };
  },
  accountWants: (stage, input, facts, observed) => {
    const context = roleContextOf(input, facts, observed);
    if (typeof context === 'string') return [];
    const { server } = context.present;
    // The primary of a standby writes nothing.
    if (server.standby ?? server.leads) return [];
    const because = 'the exporter needs an account';
    return replicated({ ...context, stage }, 'account', exporterAccount[observed.dialect], because);
  },
};
