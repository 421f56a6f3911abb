/** Chooses a host's dialect: MariaDB or MySQL. */
import type { DialectName } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import type { Dialect } from './dialect.ts';
import { mariadb } from './mariadb.ts';
import { mysql } from './mysql.ts';

export const dialects: { readonly [name in DialectName]: Dialect } = { mariadb, mysql };

/**
 * The configured dialect, else the installed one, else what `packages` would install, else MariaDB. MariaDB's binary is
 * checked first, because its package also installs a /usr/sbin/mysqld.
 */
export const chooseDialect = (
  configured: MysqlOptions['dialect'],
  installed: { readonly mariadb: boolean; readonly mysql: boolean },
  packages: readonly string[] = [],
): DialectName => {
  if (configured !== 'auto') return configured;
  const namesMysql = packages.length > 0 && packages.every((name) => /^(mysql|percona)-/.test(name));
  return !installed.mariadb && (installed.mysql || namesMysql) ? 'mysql' : 'mariadb';
};
