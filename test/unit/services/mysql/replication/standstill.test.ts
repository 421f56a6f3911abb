/** Which states of replication's threads are a standstill, and after how long. */
import { expect, it } from 'vitest';
import type { Row, Sql } from '../../../../../src/host/sql/port.ts';
import { dialects } from '../../../../../src/services/mysql/dialect/index.ts';
import {
  standstillMs,
  waitOf,
  withStandstill,
} from '../../../../../src/services/mysql/replication/standstill.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { replicating } from '../../../../support/builders/mysql-stages.ts';

const thread = (state: string, more: Row = {}): Row => ({ id: 7, time: 60, state, ...more });
const coordinator = thread('Slave has read all relay log; waiting for more updates');
const queued = thread('Waiting for prior transaction to commit');
const locked = thread('Waiting for table metadata lock', { id: 9 });
const altering = thread('Enabling keys', { info: '/* migration 7 */ ALTER TABLE t ADD c INT' });

it.each([
  [
    'a long transaction with others behind it',
    [thread('Update_rows_log_event::find_row(-1)'), queued],
    undefined,
  ],
  ['a long commit', [thread('waiting for handler commit'), queued], undefined],
  ['a full disk', [thread('Waiting for disk space'), queued], undefined],
  ['a long ALTER', [altering, queued], undefined],
  ["a moment's wait for an ALTER", [altering, { ...locked, time: 0 }], undefined],
  [
    'a transaction that is still being received',
    [thread('Waiting for an event from Coordinator')],
    undefined,
  ],
  ["a client's table lock", [locked, queued, thread('Waiting for source to send event')], 'lock'],
  ["a client's lock on the table of an ALTER", [{ ...altering, ...locked }], 'lock'],
  ["a client's row lock", [thread('updating', { trx_state: 'LOCK WAIT' })], 'lock'],
  ['an ALTER that keeps a writer out', [altering, locked, queued], 'alter'],
  ['workers that only wait for each other', [queued, queued], 'workers'],
])('%s', (_, threads, cause) => {
  expect(waitOf('mariadb', [coordinator, ...threads])?.cause).toBe(cause);
});

it('a wait is a standstill once the position has stayed for long enough', async () => {
  const sql = { query: async () => [[locked]] } as unknown as Sql;
  const causeAt = async (now: number, executed: string) => {
    const server = by.server('i-2', { executed, replication: replicating({ retrieved: '0-1-9' }) });
    const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };
    const seen = await withStandstill(server, { sql, socket: 's', dialect: dialects.mariadb, now }, ctx);
    return seen.replication?.standstill?.cause;
  };
  expect(await causeAt(0, '0-1-5')).toBeUndefined();
  expect(await causeAt(standstillMs, '0-1-6')).toBeUndefined();
  expect(await causeAt(2 * standstillMs, '0-1-6')).toBe('lock');
  expect(await causeAt(3 * standstillMs, '0-1-9')).toBeUndefined();
});
