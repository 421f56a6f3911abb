/** Lists a server's databases, tables and accounts. */
import type { Session } from '../../host/sql/port.ts';
import { column, quoteName, text } from '../../services/standby.ts';
import type { DialectName } from '../full/manifest.ts';

const system = "('mysql', 'sys', 'information_schema', 'performance_schema')";

export const databasesOn = async ({ ask }: Session): Promise<readonly string[]> =>
  column(
    await ask(`SELECT schema_name AS name FROM information_schema.schemata
      WHERE schema_name NOT IN ${system} AND schema_name NOT LIKE '#mysql50#%'`),
    'name',
  );

export interface Table {
  readonly schema: string;
  readonly name: string;
  readonly engine: string;
}

export const tablesOn = async ({ ask }: Session): Promise<readonly Table[]> =>
  (
    await ask(`SELECT table_schema AS db, table_name AS name, engine AS engine FROM information_schema.tables
      WHERE table_schema NOT IN ${system} AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 1, 2`)
  ).map((row) => ({ schema: text(row, 'db'), name: text(row, 'name'), engine: text(row, 'engine') }));

/** Those that belong to a server's installation, or to RDS. */
const isSystemAccount = (user: string, host: string): boolean =>
  /^(rdsadmin|rdsrepladmin.*|rdsproxyadmin|rdswriteforwarduser|AWS_\w+_ACCESS)$/.test(user) ||
  (host === 'localhost' && /^(|root|mysql|(mysql|mariadb|percona)\.\w+|debian-sys-maint)$/.test(user));

export interface Account {
  /** As SQL. */
  readonly name: string;
  /** MariaDB's roles are no users. */
  readonly isRole: boolean;
}

export const accountsOn = async ({ ask }: Session, dialect: DialectName): Promise<readonly Account[]> => {
  const role = dialect === 'mariadb' ? 'is_role' : "'N'";
  const rows = await ask(
    `SELECT user AS name, host AS place, ${role} AS role FROM mysql.user ORDER BY 3 DESC`,
  );
  return rows.flatMap((row) => {
    const [user, host, isRole] = [text(row, 'name'), text(row, 'place'), row['role'] === 'Y'];
    const name = isRole ? quoteName(user) : `${quoteName(user)}@${quoteName(host)}`;
    return isSystemAccount(user, host) ? [] : [{ name, isRole }];
  });
};
