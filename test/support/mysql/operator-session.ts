/** The session of `agent sql`, with MariaDB's client against either server. */
import { expect } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { run } from '../../../lab/bed/run.ts';
import { clientOf } from '../../../src/services/mysql/sql-client.ts';
import { first } from './ask.ts';
import type { Lab } from './lab.ts';
import { words } from './words.ts';

/** The primary is i-1, and hostkeel.t has the row 7. */
export const makesNoErrantTransaction = async (lab: Lab, dialect: 'mariadb' | 'mysql'): Promise<void> => {
  await ensurePackages(['mariadb-client-core']);
  const type = (id: string, statements: readonly string[]) =>
    run(['mariadb', ...clientOf(dialect, lab.host(id).socket).argv.slice(1), '-N', '--force'], {
      input: `${statements.join(';\n')};\n`,
    });
  const logged = async (id: string) =>
    (
      await first(
        lab.host(id),
        dialect === 'mysql' ? words.mysql.executed : 'SELECT @@gtid_binlog_state AS g',
      )
    )['g'];
  const writes = [
    'INSERT INTO hostkeel.t VALUES (8)',
    'TRUNCATE hostkeel.t',
    'CREATE DATABASE typo',
    'CREATE USER typo',
    'GRANT SELECT ON hostkeel.t TO monitor',
    'DROP TABLE hostkeel.t',
  ];
  const before = await logged('i-2');
  const { stdout, stderr } = await type('i-2', [
    ...writes,
    'FLUSH PRIVILEGES',
    'connect',
    ...writes,
    'FLUSH PRIVILEGES',
    'SELECT a FROM hostkeel.t',
  ]);
  expect(stderr.match(/^ERROR (1792|1290)/gm), stderr).toHaveLength(2 * writes.length);
  expect([stdout, await logged('i-2')]).toEqual(['7\n', before]);
  const tried = await type('i-1', [
    'BEGIN',
    'INSERT INTO hostkeel.t VALUES (8)',
    'SELECT COUNT(*) FROM hostkeel.t',
    'SELECT @@sql_log_bin',
    'ROLLBACK',
  ]);
  expect(tried.stdout, tried.stderr).toBe('2\n1\n');
};
