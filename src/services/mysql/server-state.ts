/** Reads the state of this host's server over its local socket. */

import type { ServicePorts } from '../../engine/profile/profile.ts';
import type { Row } from '../../host/sql/port.ts';
import { parseJson } from '../../lib/json.ts';
import type { CallContext } from '../../model/call.ts';
import { cloneRecordSchema } from '../../model/clone-record.ts';
import { ledgerSql } from '../../model/drill-ledger.ts';
import { connectionsQuestions, readConnections } from '../../model/mysql-connections.ts';
import type { Text } from '../../model/secret.ts';
import { loginOf, loginSql } from './accounts/login-table.ts';
import { ownUsers } from './accounts/wanted.ts';
import type { Dialect } from './dialect/dialect.ts';
import { flag, number, text } from './dialect/rows.ts';
import { type Run, readSemiSync, semiSyncQueries } from './dialect/semi-sync.ts';
import type { AccountRow, ServerState } from './observed.ts';
import { withoutLostProbe } from './replication/probe.ts';
import { isLink, readStandby } from './source/observe.ts';

/** Lists the agent's own tables, because querying a missing table is an error. */
const tablesQuery: Text = [
  "SELECT table_name AS name FROM information_schema.tables WHERE table_schema = 'hostkeel'",
];

const ownQueries = {
  identity: 'SELECT cluster, incarnation FROM hostkeel.identity LIMIT 1',
  origin: 'SELECT defaults, adopted FROM hostkeel.origin LIMIT 1',
  clone: 'SELECT record FROM hostkeel.clone LIMIT 1',
  drill: ledgerSql.isOver.join(''),
  account: 'SELECT purpose, username, tag, grants FROM hostkeel.account',
  login: loginSql.read,
};

/** It takes a temporary table on disk, so a load balancer's probe does not ask it. */
const validatorsQuery: Text = [
  "SELECT plugin_name FROM information_schema.plugins WHERE plugin_type = 'PASSWORD VALIDATION'",
  " AND plugin_status = 'ACTIVE' AND @@global.strict_password_validation",
];

const accountOf = (row: Row): AccountRow => ({
  purpose: text(row, 'purpose'),
  username: text(row, 'username'),
  tag: text(row, 'tag'),
  grants: text(row, 'grants'),
});

/** Reads the server over one connection, which is enough for a load balancer's probe. Rejects when it does not answer. */
export const readBasicState = async (
  { sql }: Pick<ServicePorts, 'sql'>,
  dialect: Dialect,
  socket: string,
  ctx: CallContext,
  kept = false,
): Promise<ServerState & { readonly tables: ReadonlySet<string> }> => {
  const questions = [dialect.replicationQuery, tablesQuery, ...dialect.questions];
  const all = await sql.query(
    { socket, ...(kept && { kept }) },
    [...questions, ...connectionsQuestions],
    ctx,
  );
  const [channels = [], names = [], ...answers] = all.slice(0, questions.length);
  const connections = readConnections(all.slice(questions.length));
  const replication = dialect.readReplication(
    channels.filter((row) => !isLink(row)),
    answers,
  );
  const tables = new Set(names.map((row) => text(row, 'name')));
  return {
    ...dialect.readServer(answers),
    ...(replication === undefined ? {} : { replication }),
    ...(await readStandby(sql, dialect, socket, { tables, answers }, ctx)),
    ...(connections && { connections }),
    accounts: [],
    tables,
  };
};

/**
 * Also reads semi-synchronous replication and the agent's own tables. Rejects when the server does not answer. `earlier`: for a pass of
 * the roles. It keeps its connection, unless that may be the server's last, and does not ask for plugins again.
 */
export const readServerState = async (
  ports: Pick<ServicePorts, 'sql'>,
  dialect: Dialect,
  { socket, ...run }: Omit<Run, 'source' | 'isDamaged'> & { readonly socket: string },
  ctx: CallContext,
  earlier?: ServerState,
): Promise<ServerState> => {
  const kept = earlier?.connections?.isFull === false;
  const { tables, ...server } = await readBasicState(ports, dialect, socket, ctx, kept);
  const own = Object.entries(ownQueries).filter(([table]) => tables.has(table));
  const questions = [...own.map(([, question]) => [question]), ...semiSyncQueries];
  const more = dialect.name === 'mariadb' && earlier === undefined ? [validatorsQuery] : [];
  const answers = await ports.sql.query({ socket, ...(kept && { kept }) }, [...questions, ...more], ctx);
  const validators = answers[questions.length] ?? [];
  const rowsOf = (table: keyof typeof ownQueries) => answers[own.findIndex(([name]) => name === table)] ?? [];
  const [identity] = rowsOf('identity');
  const [origin] = rowsOf('origin');
  const clone = cloneRecordSchema.safeParse(parseJson(text(rowsOf('clone')[0], 'record'))).data;
  const accounts = await withoutLostProbe(rowsOf('account').map(accountOf), async (q) =>
    (await ports.sql.query({ socket }, [q], ctx)).flat(),
  );
  const logins = tables.has('login') ? { logins: rowsOf('login').map(loginOf) } : {};
  const ours = new Set(ownUsers({ accounts, ...logins }).map((username) => `'${username}'@'%'`));
  const source = server.replication?.host ?? '';
  const semiSync = readSemiSync(dialect.name, answers.slice(own.length), {
    ...run,
    source,
    isDamaged: server.replication?.relayDamaged === true,
  });
  return {
    ...server,
    bypass: server.bypass.filter((grantee) => !ours.has(grantee)),
    ...(identity === undefined
      ? {}
      : { identity: { cluster: text(identity, 'cluster'), incarnation: text(identity, 'incarnation') } }),
    ...(origin === undefined
      ? {}
      : { origin: { defaults: number(origin, 'defaults'), adopted: flag(origin, 'adopted') } }),
    ...(clone && { clone }),
    ...(semiSync === undefined ? {} : { semiSync }),
    ...(flag(rowsOf('drill')[0], 'ended') ? { staleLedger: true } : {}),
    ...((earlier?.refusesHashes ?? validators.length > 0) && { refusesHashes: true }),
    accounts,
    ...logins,
  };
};
