/**
 * The tables in which the agent records what it has set up. They replicate, so a successor and a restored cluster know it too.
 * MySQL salts its hashes, so only a record can say which password a hash belongs to. Pure.
 */
import { quote } from '../dialect/conditional.ts';

const digest = (values: string): string => `LEFT(SHA2(CONCAT(${values}), 256), 12)`;

/** The server's table of accounts, and the digests of a row's passwords. On MariaDB one digest covers both. */
export const stored = {
  mariadb: {
    table: 'mysql.global_priv',
    current: digest("JSON_EXTRACT(priv, '$.plugin', '$.authentication_string', '$.auth_or')"),
    retained: 'NULL',
  },
  mysql: {
    table: 'mysql.user',
    current: digest('HEX(plugin), HEX(authentication_string)'),
    retained: digest("HEX(plugin), HEX(user_attributes ->> '$.additional_password')"),
  },
} as const;

export const databaseRecord = {
  read: 'SELECT name FROM hostkeel.declared_database',
  write: (name: string): readonly string[] => [
    'CREATE TABLE IF NOT EXISTS hostkeel.declared_database (name VARBINARY(256) NOT NULL PRIMARY KEY) ENGINE=InnoDB',
    `REPLACE INTO hostkeel.declared_database (name) VALUES (${quote(name)})`,
  ],
} as const;

/** A password's tag, and the SQL for its digest. */
export type RecordedPassword = readonly [tag: string, digest: string];

export const accountRecord = {
  read: 'SELECT user, host, tag1, digest1, tag2, digest2 FROM hostkeel.declared_account',
  write: (user: string, host: string, passwords: readonly RecordedPassword[]): readonly string[] => {
    const values = [passwords[0], passwords[1]].map((one) =>
      one ? `${quote(one[0])}, ${one[1]}` : 'NULL, NULL',
    );
    return [
      `CREATE TABLE IF NOT EXISTS hostkeel.declared_account (user VARBINARY(128) NOT NULL, host VARBINARY(255) NOT NULL,
        tag1 VARBINARY(16), digest1 VARBINARY(16), tag2 VARBINARY(16), digest2 VARBINARY(16), PRIMARY KEY (user, host)) ENGINE=InnoDB`,
      `REPLACE INTO hostkeel.declared_account (user, host, tag1, digest1, tag2, digest2)
        VALUES (${quote(user)}, ${quote(host)}, ${values.join(', ')})`,
    ];
  },
} as const;
