/** The backup implementation for each kind of server. */
import { mariadbKind } from '../servers/mariadb/kind.ts';
import { mysqlKind } from '../servers/mysql/kind.ts';
import type { ServerKinds } from './kind.ts';

export const serverKinds: ServerKinds = { mariadb: mariadbKind, mysql: mysqlKind() };
