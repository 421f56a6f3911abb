/** A replay beside a living server leaves that one its room, whatever the binary logs make it write. */
import { existsSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { apply, relayLog } from '../../../../../src/backup/mysql/binlogs/applier.ts';
import { binlogCatalog } from '../../../../../src/backup/mysql/binlogs/catalog.ts';
import { replayLogs } from '../../../../../src/backup/mysql/binlogs/replay.ts';
import { storeLog } from '../../../../../src/backup/mysql/binlogs/store.ts';
import { keepReserve } from '../../../../../src/backup/mysql/full/room.ts';
import { mariadbKind } from '../../../../../src/backup/mysql/servers/mariadb/kind.ts';
import { mariadbApplier } from '../../../../../src/backup/mysql/servers/mariadb/replay.ts';
import { backups } from '../../../../support/data/backups.ts';
import { gtid, listOf, magic, transaction } from '../../../../support/data/binlog.ts';
import { AnsweringSql } from '../../../../support/fakes/answering-sql.ts';

const { host, incarnationId, secret, catalog, signal, start, take, top, zstd } = backups();
const GiB = 1024 ** 3;
/** Of 100 GiB 5 stay free. */
const room = (...free: readonly number[]) => {
  let looks = 0;
  const space = async () => ({ free: (free[looks++] ?? free.at(-1) ?? 0) * GiB, total: 100 * GiB });
  return { directory: top, remedy: 'name another: --into DIR', space };
};
const doing = (): void => undefined;

it('aborts while the server applies logs', async () => {
  const sql = new AnsweringSql()
    .on('', [])
    .on('SHOW SLAVE STATUS', [{ Slave_SQL_Running: 'Yes', Slave_SQL_Running_State: 'altering table' }])
    .on('AS position', [{ position: '0-1-7' }]);
  const shrinking = room(20, 10, 4);
  const whileDoing = () => keepReserve(shrinking);
  await expect(
    apply(
      mariadbApplier,
      top,
      { socket: '/s' },
      { ...gtid('0-1-9'), at: 0, offset: 0 },
      { sql, signal, doing, whileDoing },
    ),
  ).rejects.toThrow('has only 4 GiB left');
  expect(sql.calls.filter(({ statements }) => statements.includes('SHOW SLAVE STATUS'))).toHaveLength(3);
});

it('deletes the logs that the server has applied, and no other', async () => {
  const logs = [1, 2, 3, 4].map((n) => relayLog(top, n));
  for (const path of logs) writeFileSync(path, '');
  const sql = new AnsweringSql()
    .on('', [])
    .on('SHOW SLAVE STATUS', [{ Slave_SQL_Running: 'Yes', Relay_Log_File: basename(relayLog(top, 3)) }])
    .on('AS position', [{ position: '0-1-7' }]);
  const options = { sql, signal, doing, whileDoing: () => keepReserve(room(4)) };
  const last = { ...gtid('0-1-9'), at: 0, offset: 0 };
  await expect(apply(mariadbApplier, top, { socket: '/s' }, last, options)).rejects.toThrow('4 GiB left');
  expect(logs.map((path) => existsSync(path))).toEqual([false, false, true, true]);
});

it('aborts before a part of a log is copied', async () => {
  await take();
  const path = join(top, 'orders', 'binlog.000001');
  const inside = ['0-1-5', '0-1-6'].map((text) => transaction(text, start / 1_000));
  writeFileSync(path, Buffer.concat([magic, listOf('0-1-4'), ...inside]));
  const logs = binlogCatalog(catalog.store, incarnationId);
  const at = new Date(start + 1_000);
  const common = {
    kind: mariadbKind.logs,
    catalog: logs,
    incarnationId,
    host,
    secret,
    zstd,
    closed: at,
    now: () => at,
    signal,
  };
  const log = await storeLog({ name: 'binlog.000001', path }, common);
  const options = {
    kind: mariadbKind.logs,
    catalog: logs,
    moment: start + 60_000,
    room: room(20, 4),
    secret,
    zstd,
    signal,
    doing,
    steps: [{ log, after: gtid('0-1-5'), upTo: gtid('0-1-6') }],
    sql: new AnsweringSql(),
  };
  await expect(replayLogs(join(top, 'orders'), options)).rejects.toThrow('has only 4 GiB left');
});
