/** Finds out how one of the programs of MariaDB or MySQL gets into this host's server now. */
import type { CallContext } from '../../model/call.ts';
import { connectionsQuestions, loginOptionsBy } from '../../model/mysql-connections.ts';
import type { Sql } from './port.ts';

/** Never rejects: the program itself says why a server does not answer. */
export const loginOptions = async (
  sql: Sql,
  socket: string,
  ctx: CallContext,
): Promise<readonly string[]> => {
  const answers = await sql.query({ socket, byAdminPort: true }, connectionsQuestions, ctx).catch(() => []);
  return loginOptionsBy(socket, answers);
};
