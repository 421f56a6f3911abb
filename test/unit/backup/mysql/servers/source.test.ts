/** Which server a backup may read. */
import { expect, it } from 'vitest';
import {
  isHeldUp,
  readSourceServer,
  refusePrimaryBackup,
  refuseStale,
  sourceEligibilityOf,
} from '../../../../../src/backup/mysql/servers/source.ts';
import type { Row } from '../../../../../src/host/sql/port.ts';
import { AnsweringSql } from '../../../../support/fakes/answering-sql.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };
const answering = (row: Row) =>
  new AnsweringSql().on('AS version', [row]).on('AS state', [{ state: '0-1-7' }]);

it('is a MariaDB or a MySQL, whose position is known before', async () => {
  const sql = answering({ version: '10.11.19-MariaDB', closed: 1, followers: 0, name_case: 1 });
  expect(await readSourceServer(sql, '/s', ctx)).toEqual({
    dialect: 'mariadb',
    version: '10.11.19-MariaDB',
    state: '0-1-7',
    open: false,
    followers: 0,
    nameCase: 1,
  });
  const mysql = new AnsweringSql()
    .on('AS version', [{ version: '8.4.2', closed: 1, followers: 1 }])
    .on('gtid_executed AS state', [{ state: 'aa:1-7,\nbb:1-2' }]);
  expect(await readSourceServer(mysql, '/s', ctx)).toMatchObject({
    dialect: 'mysql',
    state: 'aa:1-7,bb:1-2',
  });
});

it('is not the primary, unless it is alone or an operator forces it', () => {
  const server = {
    dialect: 'mariadb' as const,
    version: '',
    state: '',
    open: true,
    followers: 2,
    nameCase: 0,
  };
  expect(() => refusePrimaryBackup(server, false)).toThrow(
    'is the primary, and a replica could be backed up instead',
  );
  refusePrimaryBackup(server, true);
  refusePrimaryBackup({ ...server, followers: 0 }, false);
  refusePrimaryBackup({ ...server, open: false }, false);
});

it('is not a server with stale data, unless an operator forces it', () => {
  refuseStale({ is: 'replica' });
  refuseStale({ is: 'writer', hasReaders: false });
  expect(() => refuseStale({ is: 'idle', because: 'replication does not run' })).toThrow(
    'replication does not run: its data may be stale, and would count as the newest backup',
  );
});

it('is, for a schedule, a replica with little lag, or the primary even if it has binary log readers', async () => {
  const server = {
    dialect: 'mariadb' as const,
    version: '',
    state: '',
    open: false,
    followers: 0,
    nameCase: 0,
  };
  const row = { Slave_IO_Running: 'Yes', Slave_SQL_Running: 'Yes', Seconds_Behind_Master: 5 };
  const part = (more: Row, seen: Parameters<typeof sourceEligibilityOf>[2] = server) =>
    sourceEligibilityOf(new AnsweringSql().on('SHOW SLAVE STATUS', [{ ...row, ...more }]), '/s', seen, ctx);
  expect(await part({})).toEqual({ is: 'replica' });
  expect(await part({ Slave_SQL_Running: 'No' })).toEqual({
    is: 'idle',
    because: 'replication does not run',
  });
  expect(await part({ Seconds_Behind_Master: 4_000 })).toMatchObject({ is: 'idle' });
  expect(await part({}, { ...server, maxLagMs: 4_000 })).toMatchObject({ is: 'idle' });
  expect(await part({}, { ...server, open: true })).toEqual({ is: 'writer', hasReaders: false });
  expect(await part({}, { ...server, open: true, followers: 1 })).toEqual({
    is: 'writer',
    hasReaders: true,
  });
});

it('is recognized as a replica by the column names of MySQL', async () => {
  const server = {
    dialect: 'mysql' as const,
    version: '',
    state: '',
    open: false,
    followers: 0,
    nameCase: 0,
  };
  const row = { Replica_IO_Running: 'Yes', Replica_SQL_Running: 'Yes', Seconds_Behind_Source: 5 };
  const part = (more: Row) =>
    sourceEligibilityOf(
      new AnsweringSql().on('SHOW REPLICA STATUS', [{ ...row, ...more }]),
      '/s',
      server,
      ctx,
    );
  expect(await part({})).toEqual({ is: 'replica' });
  const copied = await readSourceServer(answering({ version: '8.4.2', closed: 1, copies: 2 }), '/s', ctx);
  const because = 'another host is cloning this server';
  for (const open of [false, true])
    expect(await sourceEligibilityOf(new AnsweringSql(), '/s', { ...copied, open }, ctx)).toEqual({
      is: 'idle',
      because,
    });
  expect(await part({ Replica_IO_Running: 'Connecting' })).toMatchObject({ is: 'idle' });
  expect(await part({ Seconds_Behind_Source: 4_000 })).toMatchObject({ is: 'idle' });
});

it('reports a backup that waits for a lock', async () => {
  const held = (waiting: number) => isHeldUp(new AnsweringSql().on('AS waiting', [{ waiting }]), '/s', ctx);
  expect([await held(1), await held(0)]).toEqual([true, false]);
});
