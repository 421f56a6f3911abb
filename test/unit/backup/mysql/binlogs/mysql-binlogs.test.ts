/** What MySQL's binary logs say of themselves, and where they lead. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Covered, covering, type StoredLog } from '../../../../../src/backup/mysql/binlogs/entry.ts';
import type { Transaction } from '../../../../../src/backup/mysql/binlogs/kind.ts';
import { beforeLog } from '../../../../../src/backup/mysql/binlogs/local.ts';
import { cutter } from '../../../../../src/backup/mysql/binlogs/moment.ts';
import { parsePoint, sharedWith, showPoint } from '../../../../../src/backup/mysql/binlogs/point.ts';
import { reachOf, routeFrom } from '../../../../../src/backup/mysql/binlogs/route.ts';
import { MysqlScan } from '../../../../../src/backup/mysql/servers/mysql/binlog-scan.ts';
import { mysqlKind } from '../../../../../src/backup/mysql/servers/mysql/kind.ts';
import { OperatorError } from '../../../../../src/model/errors.ts';
import { mysqlLog } from '../../../../support/data/mysql-binlog.ts';

const uuidOf = (digit: number): string => `${String(digit).repeat(8)}-1111-1111-1111-111111111111`;
const a = uuidOf(1);
const b = uuidOf(2);
const epoch = 1_798_100_000;

const scanned = (bytes: Buffer, size = 100_000, known = '') => {
  const found: Transaction[] = [];
  const scan = new MysqlScan((transaction) => found.push(transaction), parsePoint(known));
  for (let at = 0; at < bytes.length; at += size) scan.feed(bytes.subarray(at, at + size));
  return { found, before: scan.before && showPoint(scan.before), isBegun: scan.isBegun };
};

it('reads what MySQL 9.7 has written, with tags and without', () => {
  const { found, before } = scanned(readFileSync('test/fixtures/mysql/binlog-9.7-tagged'), 13);
  const server = '68be7e6f-ffb6-11f1-b75b-02fc00000001';
  expect(before).toBe(`${server}:1-3`);
  expect(found.map(({ gtid, at, offset }) => [gtid, at, offset])).toEqual([
    [`${server}:tagged:1`, 1_798_129_450, 198],
    [`${server}:tagged:2`, 1_798_129_450, 468],
    [`${server}:4`, 1_798_129_450, 738],
  ]);
  expect(found.map(showPoint).at(-1)).toBe(`${server}:1-4,${server}:tagged:1-2`);
});

it('uses the original commit time, and includes transactions that are in no log', () => {
  const { found, before } = scanned(mysqlLog(`${a}:6-7`, epoch, [`${a}:8`], true), 7, `${a}:1-5`);
  expect([before, found.map(showPoint), found.map(({ at }) => at)]).toEqual([
    `${a}:1-7`,
    [`${a}:1-8`],
    [epoch],
  ]);
});

it('knows what came before a log however many gaps that has', async () => {
  const gaps = Array.from({ length: 5_000 }, (_, n) => 2 * n + 1).join(':');
  const path = join(mkdtempSync(join(tmpdir(), 'hk-gaps-')), 'binlog.000001');
  writeFileSync(path, mysqlLog(`${a}:${gaps}`, epoch, [`${b}:1`]));
  const before = await beforeLog({ name: 'binlog.000001', path }, mysqlKind().logs);
  rmSync(dirname(path), { recursive: true });
  expect(before?.number).toBe(5_000);
});

/** A history of up to three writers, one after another. */
const history = fc
  .array(fc.tuple(fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 9 })), {
    minLength: 1,
    maxLength: 6,
  })
  .map((turns) => {
    const written = new Map<number, number>();
    return turns.flatMap(([server, count]) =>
      Array.from({ length: count }, () => {
        const number = (written.get(server) ?? 0) + 1;
        written.set(server, number);
        return `${uuidOf(server)}:${number}`;
      }),
    );
  });

const setOf = (gtids: readonly string[]): string => {
  const point = parsePoint(gtids.join(','));
  return point === undefined ? '' : showPoint(point);
};

const logOf = (gtids: readonly string[], from: number, to: number): StoredLog => {
  const { found } = scanned(mysqlLog(setOf(gtids.slice(0, from)), epoch + from, gtids.slice(from, to)));
  const covered = found.reduce<Covered | undefined>((sum, next) => covering(sum, next), undefined);
  const before = parsePoint(setOf(gtids.slice(0, from)));
  return {
    v: 1,
    id: `${from}`,
    cluster: 'orders',
    incarnation: 'one',
    host: 'i-1',
    file: 'binlog.000001',
    ...(before && { before }),
    runs: [...(covered?.runs ?? [])],
    first: new Date((covered?.first ?? 0) * 1_000).toISOString(),
    last: new Date((covered?.last ?? 0) * 1_000).toISOString(),
    dataBytes: 1,
    compression: 'zstd',
    volumes: [],
  };
};

it('leads from any transaction to any second, however the history is cut into logs', async () => {
  const some = fc.double({ min: 0, max: 1, noNaN: true });
  const property = fc.property(
    history,
    fc.array(some, { maxLength: 4 }),
    some,
    some,
    (gtids, cuts, from, to) => {
      const length = gtids.length;
      const start = Math.floor(from * gtids.length);
      const ends = [...new Set([0, length, ...cuts.map((cut) => Math.floor(cut * length))])].toSorted(
        (x, y) => x - y,
      );
      const logs = ends.slice(1).map((end, n) => logOf(gtids, ends[n] ?? 0, end));
      const steps = routeFrom(parsePoint(setOf(gtids.slice(0, start))), logs);
      expect(showPoint(reachOf(steps)?.position ?? { domain: 0, server: 0, number: 0 })).toBe(setOf(gtids));
      const moment = start + Math.floor(to * (length - start));
      const replayed = steps.flatMap((step) => {
        const index = Number(step.log.id);
        const bytes = mysqlLog(
          setOf(gtids.slice(0, index)),
          epoch + index,
          gtids.slice(index, ends[ends.indexOf(index) + 1]),
        );
        const { cut, each } = cutter(step, (epoch + moment) * 1_000);
        const inside = scanned(bytes).found;
        for (const transaction of inside) each(transaction, epoch);
        const { from: first, to: end = bytes.length } = cut;
        return inside.filter(({ offset }) => first !== undefined && offset >= first && offset < end);
      });
      expect(replayed.map(({ gtid }) => gtid)).toEqual(gtids.slice(start, moment));
    },
  );
  await fc.assert(property, { numRuns: 200 });
});

it('leaves out what a lost server alone had written', () => {
  const common = [`${a}:1`, `${a}:2`, `${a}:3`];
  const lost = logOf([...common, `${a}:4`, `${a}:5`], 2, 5);
  const living = logOf([...common, `${b}:1`, `${b}:2`], 3, 5);
  const route = routeFrom(parsePoint(`${a}:1-2`), [lost, living]);
  expect(route.map(({ upTo }) => showPoint(upTo))).toEqual([`${a}:1-3`, `${a}:1-3,${b}:1-2`]);
  const own = parsePoint(`${a}:1-3,${b}:1-2`);
  const reached = parsePoint(`${a}:1-5`);
  const shared = own && reached && sharedWith([own], reached);
  expect(shared && showPoint(shared)).toBe(`${a}:1-3`);
});

it('is refused where it is damaged, and never read for ever', async () => {
  const whole = readFileSync('test/fixtures/mysql/binlog-9.7-tagged');
  const property = fc.property(fc.nat(whole.length - 1), fc.nat(255), (at, byte) => {
    const bytes = Buffer.from(whole);
    bytes[at] = byte;
    try {
      scanned(bytes, 64);
    } catch (error) {
      expect(error).toBeInstanceOf(OperatorError);
    }
  });
  await fc.assert(property, { numRuns: 2_000 });
  expect(() => scanned(Buffer.from([0xfd, 0x62, 0x69, 0x6e]))).toThrow('or is encrypted');
});
