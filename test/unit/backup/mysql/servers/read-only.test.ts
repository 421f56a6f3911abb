/** MariaDB 12 says read_only in words: a backup must not take its writer for a replica. */
import { expect, it } from 'vitest';
import { readSourceServer } from '../../../../../src/backup/mysql/servers/source.ts';
import { within } from '../../../../support/contract/limits.ts';

it.each([
  [0, true],
  ['OFF', true],
  [1, false],
  ['ON', false],
  ['NO_LOCK_NO_ADMIN', false],
])('counts a server whose read_only is %s as writable: %s', async (closed, open) => {
  const sql = { query: async () => [[{ version: '12.1.2-MariaDB', closed }]] };
  expect(await readSourceServer(sql, '/run/s.sock', within(1_000))).toMatchObject({ open });
});
