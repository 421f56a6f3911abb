import { expect, it } from 'vitest';
import { findObstacles, renewObstacles } from '../../../../../src/backup/mysql/full/obstacles.ts';
import type { Sql } from '../../../../../src/host/sql/port.ts';
import { describeText, type Text } from '../../../../../src/model/secret.ts';

const hour = 3_600_000;
const found = [{ prevents: 'replay', because: 'shop.carts', remedy: 'convert it' }] as const;

it('a server is asked for obstacles once an hour, also after it did not answer', async () => {
  const first = await renewObstacles(undefined, hour, async () => found);
  expect(first).toEqual({ at: hour, found });
  expect(await renewObstacles(first, 2 * hour - 1, async () => [])).toBe(first);
  const silent = () => Promise.reject(new Error('it takes too long'));
  expect(await renewObstacles(first, 2 * hour, silent)).toEqual({ at: 2 * hour, found });
  expect(await renewObstacles(undefined, hour, silent)).toEqual({ at: hour, found: [] });
});

it('and again after its clock was set back', async () => {
  expect(await renewObstacles({ at: 5 * hour, found }, hour, async () => [])).toEqual({
    at: hour,
    found: [],
  });
});

it.each([
  ['11.8.2-MariaDB', 'open_temp_tables', '2', 'replay', 'have temporary tables open (2)'],
  [
    '11.8.2-MariaDB',
    "'ROCKSDB'",
    'shop.far (FEDERATED)',
    'restore',
    'the rows of shop.far (FEDERATED) are outside',
  ],
  ['11.8.2-MariaDB', "'ENCRYPTION'", 'aws_key_management', 'restore', 'come from aws_key_management'],
  ['8.4.2', 'innodb_datafiles', '/srv/t.ibd', 'backup', 'cannot copy /srv/t.ibd'],
])(
  'on %s, a row for the question about %s is named as an obstacle',
  async (version, asked, name, prevents, words) => {
    const answer = (statement: Text) => {
      const text = describeText(statement);
      if (!text.includes(' LIMIT ')) return [{ version }];
      return text.includes(asked) ? [{ name }] : [];
    };
    const sql: Sql = { query: async (_, statements) => statements.map(answer) };
    const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };
    expect(await findObstacles(sql, '/run/socket', ctx)).toMatchObject([
      { prevents, because: expect.stringContaining(words) },
    ]);
  },
);
