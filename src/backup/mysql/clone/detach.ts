/** Takes from restored data what would reach its origin, or let the origin's passwords in. It runs on a private server. */

import type { Row } from '../../../host/sql/port.ts';
import { batches } from '../../../lib/batches.ts';
import { encodeText } from '../../../model/secret.ts';
import type { Found } from '../../clone/origin.ts';
import type { DialectName } from '../full/manifest.ts';

/** Runs the statements in one session, and returns the rows of the last. */
export type Ask = (...statements: readonly string[]) => Promise<readonly Row[]>;

export const quote = (value: unknown): string => `'${encodeText(String(value), 'sql')}'`;

export const quoteName = (name: unknown): string => `\`${String(name).replaceAll('`', '``')}\``;

export const qualified = ({ db, name }: Row): string => `${quoteName(db)}.${quoteName(name)}`;

const shown = ({ db, name }: Row): string => `${db}.${name}`;

/** Their locks would hold the task up, and their rows would come after it. */
const rollBackPrepared = async (ask: Ask, dialect: DialectName): Promise<void> => {
  for (const row of await ask(dialect === 'mysql' ? 'XA RECOVER CONVERT XID' : "XA RECOVER FORMAT='SQL'")) {
    const data = String(row['data']);
    const middle = 2 + 2 * Number(row['gtrid_length']);
    const xid =
      dialect === 'mysql'
        ? `X'${data.slice(2, middle)}', X'${data.slice(middle)}', ${row['formatID']}`
        : data;
    await ask(`XA ROLLBACK ${xid}`);
  }
};

/** A replica's backup has them as SLAVESIDE_DISABLED, which the clone's primary would enable. Without DEFINER they would become root's. */
const disableEvents = async (ask: Ask): Promise<Found> => {
  const events =
    await ask(`SELECT event_schema AS db, event_name AS name, definer AS definer, character_set_client AS charset,
    collation_connection AS collated FROM information_schema.events WHERE status <> 'DISABLED' ORDER BY 1, 2`);
  for (const event of events) {
    const [, user, host] = /^(.*)@([^@]*)$/s.exec(String(event['definer'])) ?? [];
    const definer = host ? `${quoteName(user)}@${quoteName(host)}` : quoteName(user);
    await ask(
      `SET NAMES ${quoteName(event['charset'])} COLLATE ${quoteName(event['collated'])}`,
      `ALTER DEFINER = ${definer} EVENT ${qualified(event)} DISABLE`,
    );
  }
  return { what: 'events', names: events.map(shown), remedy: 'ALTER DEFINER = USER EVENT NAME ENABLE' };
};

/**
 * The tables of these engines, with a further column of information_schema.tables as `more`. For most columns MariaDB opens every table
 * that the query does not exclude by name, and a FEDERATED one then fails without its server.
 */
export const tablesOf = async (
  ask: Ask,
  engines: readonly string[],
  more?: string,
): Promise<readonly Row[]> => {
  const select = 'SELECT table_schema AS db, table_name AS name, table_type AS kind';
  const tables =
    await ask(`${select} FROM information_schema.tables WHERE engine IN (${engines.map(quote).join(', ')})
    AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1, 2`);
  if (more === undefined) return tables;
  const one = ({ db, name }: Row): string =>
    `${select}, ${more} AS more FROM information_schema.tables WHERE table_schema = ${quote(db)} AND table_name = ${quote(name)}`;
  const rows: Row[] = [];
  for (const some of batches(tables, 50)) rows.push(...(await ask(some.map(one).join(' UNION ALL '))));
  return rows;
};

/** These tables keep no rows here, and their definitions have the address and the password of a server that does. */
const dropRemote = async (ask: Ask): Promise<readonly Found[]> => {
  const connected = await tablesOf(ask, ['CONNECT'], 'create_options');
  const tables = [
    ...(await tablesOf(ask, ['FEDERATED', 'SPIDER', 'SPHINX'])),
    ...connected.filter(({ more }) => /table_type\W+(mysql|odbc|jdbc|mongo|rest)/i.test(String(more))),
  ];
  for (const table of tables) await ask(`DROP TABLE ${qualified(table)}`);
  const servers = await ask('SELECT server_name AS name FROM mysql.servers ORDER BY 1');
  for (const { name } of servers) await ask(`DROP SERVER ${quote(name)}`);
  return [
    {
      what: 'tables on other servers',
      names: tables.map(shown),
      remedy: 'CREATE TABLE NAME … CONNECTION = …',
    },
    {
      what: 'foreign servers',
      names: servers.map(({ name }) => String(name)),
      remedy: 'CREATE SERVER NAME …',
    },
  ];
};

/** The agent's login. It has no password, even where it does not name the socket's plugin. */
const isRoot = "user = 'root' AND host = 'localhost'";

/** `local`: it logs in by the socket, as its user of the system. The servers' own accounts and MySQL's roles have no login. */
const logins = {
  mariadb: {
    list: `SELECT user AS user, host AS host, priv LIKE '%"unix_socket"%' OR ${isRoot} AS local FROM mysql.global_priv
      WHERE COALESCE(JSON_VALUE(priv, '$.is_role'), '') NOT IN ('1', 'true') AND user <> 'mariadb.sys' ORDER BY 1, 2`,
    local: ['IDENTIFIED VIA unix_socket'],
    locked: ["IDENTIFIED VIA mysql_native_password USING 'invalid' ACCOUNT LOCK"],
  },
  mysql: {
    list: `SELECT user AS user, host AS host, plugin = 'auth_socket' OR ${isRoot} AS local FROM mysql.user
      WHERE user NOT IN ('mysql.sys', 'mysql.session', 'mysql.infoschema')
        AND NOT (account_locked = 'Y' AND authentication_string = '') ORDER BY 1, 2`,
    local: [],
    // A well-formed hash that no password has.
    locked: [
      `IDENTIFIED WITH caching_sha2_password AS '$A$005$${'0'.repeat(63)}' ACCOUNT LOCK`,
      'DISCARD OLD PASSWORD',
    ],
  },
} as const;

/** Without these records, the clone's agent sets up its accounts and the declared users again, from its own secret. */
const forgetting = {
  account: 'DELETE FROM hostkeel.account',
  login: "UPDATE hostkeel.login SET requires = 'none', passwords = '', complete = false",
  declared_account:
    'UPDATE hostkeel.declared_account SET tag1 = NULL, digest1 = NULL, tag2 = NULL, digest2 = NULL',
  event: 'DELETE FROM hostkeel.event',
  probe: 'DELETE FROM hostkeel.probe',
};

/** Every password is removed, not only locked: nobody can unlock it by mistake, or guess it from the clone's backups. */
const lockLogins = async (ask: Ask, dialect: DialectName, users: readonly string[]): Promise<Found> => {
  const rows = await ask(
    "SELECT table_name AS name FROM information_schema.tables WHERE table_schema = 'hostkeel'",
  );
  const tables = rows.map(({ name }) => name);
  const agents = tables.includes('account') ? await ask('SELECT username FROM hostkeel.account') : [];
  const reopened = [...users, ...agents.map(({ username }) => username)];
  const { list, local, locked } = logins[dialect];
  const names: string[] = [];
  for (const { user, host, local: isLocal } of await ask(list)) {
    const who = `${quote(user)}@${quote(host)}`;
    for (const clause of Number(isLocal) ? local : locked) await ask(`ALTER USER ${who} ${clause}`);
    if (!Number(isLocal) && !reopened.includes(String(user))) names.push(`${user}@${host}`);
  }
  for (const [table, statement] of Object.entries(forgetting))
    if (tables.includes(table)) await ask(statement);
  if (dialect === 'mysql') await ask('DELETE FROM mysql.password_history');
  return {
    what: 'logins',
    names,
    remedy: "declare it in the option users, or ALTER USER NAME IDENTIFIED BY 'PASSWORD' ACCOUNT UNLOCK",
  };
};

export const detach = async (
  ask: Ask,
  dialect: DialectName,
  users: readonly string[],
): Promise<readonly Found[]> => {
  await rollBackPrepared(ask, dialect);
  return [await disableEvents(ask), ...(await dropRemote(ask)), await lockLogins(ask, dialect, users)];
};
