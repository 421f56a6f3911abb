/** The table and the account in which `agent drill --live` keeps its ledger (docs/failover.md). */

import type { WireProtocol } from './replicated.ts';
import { encodeSecret, type Secret, scramVerifiers, type Text } from './secret.ts';

export const ledgerUser = 'hostkeel_drill';
const account = `'${ledgerUser}'@'%'`;

/** A drill that has written no row for this long is dead, and the primary's agent removes its ledger. */
export const ledgerMinutes = 10;

/** The table comes first and goes last, so that the agent finds an account that was left. Row 0 dates it. */
export const ledgerSql = {
  create: (password: Secret, requires: 'none' | 'ssl' | 'x509' = 'none'): readonly Text[] => [
    [
      'CREATE TABLE hostkeel.drill (n BIGINT NOT NULL PRIMARY KEY, at DATETIME NOT NULL) ENGINE=InnoDB',
      ' SELECT 0 AS n, UTC_TIMESTAMP() AS at',
    ],
    [
      `CREATE USER ${account} IDENTIFIED BY '`,
      encodeSecret(password, 'sql'),
      `' REQUIRE ${requires.toUpperCase()}`,
    ],
    [`GRANT SELECT, INSERT ON hostkeel.drill TO ${account}`],
  ],
  write: (n: number): readonly Text[] => [
    ['SET SESSION autocommit = 1'],
    [`INSERT INTO hostkeel.drill VALUES (${n}, UTC_TIMESTAMP())`],
  ],
  read: ['SELECT n FROM hostkeel.drill'] as Text,
  /** A row -1 says that the drill has ended. */
  isOver: [
    'SELECT COALESCE(MIN(n) < 0',
    ` OR MAX(at) < UTC_TIMESTAMP() - INTERVAL ${ledgerMinutes} MINUTE, 1) AS ended FROM hostkeel.drill`,
  ] as Text,
  drop: [[`DROP USER IF EXISTS ${account}`], ['DROP TABLE IF EXISTS hostkeel.drill']] as readonly Text[],
} as const;

/** In the database postgres. The table and the account come and go in one transaction. */
export const postgresqlLedgerSql: typeof ledgerSql = {
  create: (password) => [
    ['BEGIN'],
    ['CREATE SCHEMA IF NOT EXISTS hostkeel'],
    ['CREATE TABLE hostkeel.drill (n bigint PRIMARY KEY, at timestamptz NOT NULL DEFAULT now())'],
    ['INSERT INTO hostkeel.drill VALUES (0)'],
    // The password is random, so its salt need not be.
    [
      `CREATE ROLE ${ledgerUser} LOGIN PASSWORD '`,
      ...scramVerifiers(password, Buffer.from('hostkeel drill 1')),
      "'",
    ],
    [`GRANT CONNECT ON DATABASE postgres TO ${ledgerUser}`],
    [`GRANT USAGE ON SCHEMA hostkeel TO ${ledgerUser}`],
    [`GRANT SELECT, INSERT ON hostkeel.drill TO ${ledgerUser}`],
    ['COMMIT'],
  ],
  write: (n) => [[`INSERT INTO hostkeel.drill VALUES (${n})`]],
  read: ledgerSql.read,
  isOver: [
    `SELECT coalesce(min(n) < 0 OR max(at) < now() - interval '${ledgerMinutes} minutes', true) AS ended FROM hostkeel.drill`,
  ],
  drop: [
    [
      `SET lock_timeout = 1000; DROP TABLE IF EXISTS hostkeel.drill;
      DO $$ BEGIN DROP OWNED BY ${ledgerUser}; DROP ROLE ${ledgerUser}; EXCEPTION WHEN undefined_object THEN END $$`,
    ],
  ],
};

export const ledgerSqlOf = (protocol: WireProtocol | undefined): typeof ledgerSql =>
  protocol === 'postgresql' ? postgresqlLedgerSql : ledgerSql;
