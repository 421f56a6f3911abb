/** Reads the sessions of this host's server, whichever kind it is. */
import { mysqlSessions } from './mysql/sessions.ts';
import { postgresqlSessions } from './postgresql/sessions.ts';
import type { Server } from './server.ts';
import type { SessionList } from './sessions.ts';

/** Without `hasText`, no statement leaves the server. */
export const readSessions = (server: Server, hasText: boolean): Promise<SessionList> =>
  server.kind === 'postgresql'
    ? postgresqlSessions(server, hasText)
    : mysqlSessions(server, server.kind, hasText);
