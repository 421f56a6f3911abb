/**
 * The table hostkeel.login: one row for each user name that the agent has set up. It exists once a cluster has had TLS or a second
 * password. The table hostkeel.account has each purpose's current login. Pure.
 */

import type { Row } from '../../../host/sql/port.ts';
import { quote } from '../dialect/conditional.ts';
import { flag, text } from '../dialect/rows.ts';
import type { LoginRow } from '../observed.ts';
import { type Requirement, requirements } from './requirement.ts';

export const loginOf = (row: Row): LoginRow => ({
  username: text(row, 'username'),
  created: flag(row, 'created'),
  requires: requirements.find((one) => one === text(row, 'requires')) ?? 'x509',
  passwords: text(row, 'passwords').split(',').filter(Boolean),
  complete: flag(row, 'complete'),
});

export const accountName = (username: string): string => `${quote(username)}@'%'`;

const insert = (username: string, created: string, complete: boolean): string =>
  `INSERT INTO hostkeel.login (username, created, complete) VALUES (${quote(username)}, ${created}, ${complete})
    ON DUPLICATE KEY UPDATE complete = ${complete}`;

export const loginSql = {
  create: `CREATE TABLE IF NOT EXISTS hostkeel.login (username VARBINARY(512) NOT NULL PRIMARY KEY, created BOOLEAN NOT NULL,
    requires VARCHAR(8) NOT NULL DEFAULT 'none', passwords VARCHAR(64) NOT NULL DEFAULT '', complete BOOLEAN NOT NULL) ENGINE=InnoDB`,
  read: 'SELECT username, created, requires, passwords, complete FROM hostkeel.login',
  /** For an account that is older than the table. */
  inherit: (username: string, created: boolean): string => insert(username, String(created), true),
  /** Comes before CREATE USER, to see whether the account is somebody else's. */
  begin: (username: string): readonly string[] => [
    `SET @created = NOT EXISTS (SELECT 1 FROM mysql.user WHERE user = ${quote(username)} AND host = '%')`,
    insert(username, '@created', false),
  ],
  end: (username: string, requires: Requirement, passwords: readonly string[]): string =>
    `UPDATE hostkeel.login SET requires = '${requires}', passwords = ${quote(passwords.join(','))}, complete = true
      WHERE username = ${quote(username)}`,
  remove: (username: string): string => `DELETE FROM hostkeel.login WHERE username = ${quote(username)}`,
} as const;
