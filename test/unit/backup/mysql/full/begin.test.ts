/** With which backup a new cluster begins. */
import { readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { binlogCatalog } from '../../../../../src/backup/mysql/binlogs/catalog.ts';
import { replayLogs } from '../../../../../src/backup/mysql/binlogs/replay.ts';
import { storeLog } from '../../../../../src/backup/mysql/binlogs/store.ts';
import {
  nextTransactionTime,
  UnreplayableError,
} from '../../../../../src/backup/mysql/binlogs/unreplayable.ts';
import {
  chooseStart,
  describeStart,
  gtidStateAfter,
  joiningWith,
  orBefore,
  refuseCut,
  type Start,
  tryLogs,
} from '../../../../../src/backup/mysql/full/begin.ts';
import { readCatalog } from '../../../../../src/backup/mysql/full/catalog.ts';
import { mariadbKind } from '../../../../../src/backup/mysql/servers/mariadb/kind.ts';
import { stateAt } from '../../../../../src/backup/mysql/servers/mariadb/position.ts';
import { parseBegin } from '../../../../../src/config/begin.ts';
import { OperatorError } from '../../../../../src/model/errors.ts';
import { backups } from '../../../../support/data/backups.ts';
import { listOf, magic, transaction } from '../../../../support/data/binlog.ts';
import { AnsweringSql } from '../../../../support/fakes/answering-sql.ts';

const { dated, fileOf, host, incarnationId, secret, catalog, signal, start, take, top, zstd } = backups();
const other = { cluster: 'orders', incarnation: 'two' };

const chosen = async (which = 'latest') => {
  const found = await chooseStart(
    catalog,
    await readCatalog(catalog, signal),
    parseBegin(which) ?? { which },
    signal,
  );
  return found?.manifest.id;
};

it('takes the newest backup of any incarnation, or the named one', async () => {
  expect(await chosen()).toBeUndefined();
  const first = dated((await take(0)).id, 0);
  const second = dated((await take(1, { of: other })).id, 1);
  expect([await chosen(), await chosen(first)]).toEqual([second, first]);
  await expect(chosen('20200101-000000-00000000')).rejects.toThrow('there is no backup 20200101');
});

it('skips a damaged backup, and does not start empty if all are damaged', async () => {
  const first = dated((await take(0)).id, 0);
  const second = dated((await take(1)).id, 1);
  truncateSync(fileOf(second, 'data.00001'), 1);
  expect(await chosen()).toBe(first);
  truncateSync(fileOf(first, 'data.00001'), 1);
  await expect(chosen()).rejects.toThrow(`can be restored: ${second}: data.00001 has 1 bytes`);
});

it('dates a backup for a new member by its data, not by the end of its upload', async () => {
  const manifest = await take(0);
  const long = { ...manifest, began: '2026-12-24T02:00:00Z', ended: '2026-12-24T23:00:00Z' };
  expect(joiningWith(long, 7, 9)).toEqual({
    position: manifest.position,
    before: manifest.stateBefore,
    made: Date.parse(long.began),
    began: 7,
    spareBytes: 9,
  });
});

it('continues from the last transaction, with the GTID state of earlier primaries', async () => {
  const manifest = await take(0);
  const gtid = (server: number, number: number) => ({ domain: 0, server, number });
  const runs = [
    { first: gtid(1, 6), last: gtid(1, 8) },
    { first: gtid(3, 9), last: gtid(3, 12) },
  ];
  const log = {
    runs,
    last: '2026-12-24T08:15:01.000Z',
    closed: '2026-12-24T08:15:02.000Z',
  } as unknown as Start['steps'][number]['log'];
  const moment = Number.POSITIVE_INFINITY;
  const all: Start = {
    manifest,
    moment,
    steps: [{ log, after: gtid(1, 5), upTo: gtid(3, 10) }],
    isCut: false,
  };
  const last = { ...gtid(3, 10), at: Date.parse('2026-12-24T08:15:01Z') / 1_000, offset: 4 };
  const { position, ...states } = gtidStateAfter(all, { last });
  expect([position, stateAt(states, position)]).toEqual(['0-3-10', '0-1-8,0-3-10']);
  expect(describeStart(all, { last })).toBe(
    `backup ${manifest.id} and its binary logs, up to 0-3-10 of 2026-12-24 08:15:01 UTC`,
  );
  const alone = gtidStateAfter(all, {});
  expect(stateAt(alone, alone.position)).toBe('0-1-5');
  expect(() => refuseCut({ ...all, isCut: true })).toThrow(
    /a binary log after 0-3-10 is missing.*set backup.begin to "\S+ to 2026-12-24 08:15:02"/,
  );
});

/** Binary logs behind a backup: each has these transactions, with the seconds after its end. */
const storeLogs = async (...logs: readonly (readonly (readonly [string, number])[])[]) => {
  const stored: string[] = [];
  let before = '0-1-5';
  for (const [n, inside] of logs.entries()) {
    const path = join(top, 'orders', `binlog.${n}`);
    const bytes = inside.map(([text, seconds]) => transaction(text, start / 1_000 + seconds));
    writeFileSync(path, Buffer.concat([magic, listOf(before), ...bytes]));
    before = inside.at(-1)?.[0] ?? before;
    const at = new Date(start + 600_000 * (n + 1));
    const common = {
      kind: mariadbKind.logs,
      catalog: binlogCatalog(catalog.store, incarnationId),
      incarnationId,
      host,
      secret,
      zstd,
      closed: at,
      now: () => at,
      signal,
    };
    stored.push((await storeLog({ name: `binlog.00000${n + 1}`, path }, common)).id);
  }
  return stored;
};
const startFor = async (which: string) => {
  const found = await chooseStart(
    catalog,
    await readCatalog(catalog, signal),
    parseBegin(which) ?? { which: '' },
    signal,
  );
  if (found === undefined) throw new Error('there is a backup');
  return found;
};
const logsFor = async (which: string) => (await startFor(which)).steps.map(({ log }) => log.id);

it('leaves out the logs from a moment on, or all of them', async () => {
  const id = dated((await take(0)).id, 0);
  const [first = '', second = ''] = await storeLogs([['0-1-6', 60]], [['0-1-7', 120]]);
  expect(await logsFor('latest')).toEqual([first, second]);
  expect(await logsFor(`${id} to 2026-12-24 03:02:00`)).toEqual([first]);
  expect(await logsFor('latest to 2026-12-24 03:02:01')).toEqual([first, second]);
  expect([await logsFor(`${id} alone`), await logsFor('latest alone')]).toEqual([[], []]);
  await expect(startFor('latest to 2026-12-24 02:00:00')).rejects.toThrow(`before the end of backup ${id}`);
});

it('names what a cluster can begin with where a log is damaged, or a transaction cannot be replayed', async () => {
  const id = dated((await take(0)).id, 0);
  const [, second = ''] = await storeLogs([['0-1-6', 60]], [['0-1-7', 120]]);
  const data = join(top, 'orders/logs', readdirSync(join(top, 'orders/logs'))[0] ?? '', second, 'data.00001');
  writeFileSync(data, Buffer.alloc(readFileSync(data).length));
  const directory = join(top, 'orders');
  const failing = async (which: string) => {
    const chosenStart = await startFor(which);
    const room = { directory, remedy: '', space: async () => ({ free: 2 ** 40, total: 2 ** 41 }) };
    const replaying = {
      kind: mariadbKind.logs,
      catalog: binlogCatalog(catalog.store, incarnationId),
      room,
      secret,
      zstd,
      signal,
      doing: () => undefined,
    };
    const { steps, moment } = chosenStart;
    const sql = new AnsweringSql();
    await orBefore(chosenStart, () => replayLogs(directory, { ...replaying, steps, moment, sql }));
  };
  await expect(failing('latest')).rejects.toThrow(`set backup.begin to "${id} to 2026-12-24 03:02:00"`);
  const failed = new OperatorError('failed', 'no server starts on the restored data', 'use another backup');
  const stopped = async (error: Error) => orBefore(await startFor('latest'), () => Promise.reject(error));
  const stoppedAt = (at: number) => stopped(new UnreplayableError(failed, at));
  await expect(stoppedAt(start + 60_700)).rejects.toThrow(`"${id} to 2026-12-24 03:01:00"`);
  await expect(stoppedAt(start - 3_600_000)).rejects.toThrow(`"${id} alone"`);
  for (const error of [failed, new UnreplayableError(failed, undefined)])
    await expect(stopped(error)).rejects.toBe(error);
});

it('finds when the transaction was written that the server did not apply', async () => {
  const path = join(top, 'orders-relay');
  writeFileSync(
    path,
    Buffer.concat([magic, listOf('0-1-5'), transaction('0-1-6', 60), transaction('0-1-7', 90)]),
  );
  const laid = [
    { path: `${path}-gone`, log: {} },
    { path, log: {} },
  ];
  expect([
    await nextTransactionTime('0-1-6', laid, mariadbKind.logs),
    await nextTransactionTime('', laid, mariadbKind.logs),
    await nextTransactionTime('0-1-7', laid, mariadbKind.logs),
  ]).toEqual([90_000, 60_000, undefined]);
});

it('goes on from the last transaction before the moment, not from the end of its log', async () => {
  const manifest = await take(0);
  const gtid = (server: number, number: number) => ({ domain: 0, server, number });
  const log = { runs: [{ first: gtid(1, 6), last: gtid(1, 9) }] } as unknown as Start['steps'][number]['log'];
  const cut: Start = {
    manifest,
    moment: 1,
    steps: [{ log, after: gtid(1, 5), upTo: gtid(1, 9) }],
    isCut: true,
  };
  const last = { ...gtid(1, 7), at: 60, offset: 4 };
  const { position, ...states } = gtidStateAfter(cut, { last });
  expect([position, stateAt(states, position)]).toEqual(['0-1-7', '0-1-7']);
  expect(describeStart(cut, { last, next: last })).not.toContain('missing');
});

it('reports in advance that binary logs cannot be read', async () => {
  const listing = async () => readCatalog(catalog, signal);
  const denied = async (key: string) => {
    throw new Error(`no right to read ${key}`);
  };
  const closed = { ...catalog, store: { ...catalog.store, read: denied } };
  await tryLogs(closed, await listing(), signal);
  await take(0);
  await storeLogs([['0-1-6', 60]]);
  await tryLogs(catalog, await listing(), signal);
  await expect(tryLogs(closed, await listing(), signal)).rejects.toThrow('no right to read orders/logs/');
});
