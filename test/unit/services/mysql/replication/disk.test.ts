/** Which rows of the process list are commits that wait. */
import { expect, it } from 'vitest';
import { optionsSchema } from '../../../../../src/services/mysql/options.ts';
import { serverDisk } from '../../../../../src/services/mysql/replication/disk.ts';
import * as by from '../../../../support/builders/mysql.ts';

const input = { service: 'mysql', options: optionsSchema.parse({}), config: by.config() };
const { read } = serverDisk(input, by.facts(), by.observed()).waiting;
const insert = 'INSERT INTO t VALUES (1)';

it.each([
  ['Commit', insert, 'log'],
  ['starting', 'COMMIT', 'log'],
  ['waiting for handler commit', insert, 'log'],
  ['Waiting for semi-sync ACK from slave', 'COMMIT', 'replicas'],
  ['Waiting for someone to free space', insert, 'space'],
  ['Waiting for backup lock', insert, 'lock'],
  ['Waiting for backup lock', 'ALTER TABLE t FORCE', undefined],
  ['Waiting for someone to free space', 'SELECT * FROM t ORDER BY a', undefined],
  ['Waiting for table metadata lock', insert, undefined],
  ['Updating', 'UPDATE t SET a = 1', undefined],
  ['', null, undefined],
])('a client in the state "%s" of %s waits for: %s', (State, Info, waitsFor) => {
  expect(read({ User: 'app', Time: 9, State, Info })).toEqual(waitsFor && { waitsFor, seconds: 9 });
});

it("an applier's time is its lag, and does not count", () => {
  expect(read({ User: 'system user', Time: 900, State: 'Commit', Info: null })).toBeUndefined();
});
