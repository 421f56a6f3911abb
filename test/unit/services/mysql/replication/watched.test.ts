/** For how long the agent has seen the GTIDs of its server only grow. */
import { expect, it } from 'vitest';
import { copiesReport } from '../../../../../src/services/mysql/datadir/report.ts';
import { mariadb } from '../../../../../src/services/mysql/dialect/mariadb.ts';
import { mysql } from '../../../../../src/services/mysql/dialect/mysql.ts';
import { publish } from '../../../../../src/services/mysql/index.ts';
import {
  beginWatch,
  type GtidReading,
  type Watched,
  watchOn,
} from '../../../../../src/services/mysql/replication/watched.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { host, serverRow } from '../../../../support/builders/mysql-host.ts';

const look = (executed: string, mono: number, server = 'a'): GtidReading => ({
  server,
  executed,
  at: { wall: 1_000_000 + mono, mono },
});
const fromOf = (looks: readonly GtidReading[], dialect = mariadb): number | undefined =>
  looks.reduce<Watched | undefined>((before, next) => watchOn(dialect, before, next), undefined)?.from;

it.each<[string, readonly GtidReading[], number]>([
  ['while they grow', [look('0-1-7', 0), look('0-1-9', 30_000), look('0-1-9,0-2-10', 60_000)], 0],
  ['anew once one is missing', [look('0-1-7', 0), look('0-1-6', 30_000), look('0-1-9', 60_000)], 30_000],
  ['anew with other data that has more', [look('0-1-7', 0), look('0-1-9', 30_000, 'b')], 30_000],
  ['anew after a time that nobody saw', [look('0-1-7', 0), look('0-1-9', 300_001)], 300_001],
  ['anew when a text cannot be read', [look('0-1-7', 0), look('?', 30_000)], 30_000],
])('counts on %s', (_, looks, from) => {
  expect(fromOf(looks)).toBe(from);
});

it('counts the same for MySQL', () => {
  const set = (last: number): string => `3e11fa47-71ca-11e1-9e33-c80aa9429562:1-${last}`;
  const looks = [look(set(5_000), 0), look(set(6_000), 30_000), look(set(4_000), 60_000)];
  expect([fromOf(looks.slice(0, 2), mysql), fromOf(looks, mysql)]).toEqual([0, 60_000]);
});

it('goes on when a slow reading ends after a later one, and keeps a break that the later one has seen', () => {
  const { sql } = host();
  const begin = () => beginWatch(sql, '/run/one.sock');
  const since = begin()(mariadb, look('0-1-7', 0));
  const slow = begin();
  begin()(mariadb, look('0-1-9', 2_000));
  expect(slow(mariadb, look('0-1-8', 1_000))).toBe(since);
  const beforeReset = begin();
  begin()(mariadb, look('0-1-1', 4_000));
  expect(beforeReset(mariadb, look('0-1-9', 3_000))).toBe(since + 4_000);
});

it('is published, also after a clock correction', async () => {
  const { sql, look: see } = host();
  const at = (ms: number, clock = 0) => ({ at: { wall: by.now.wall + ms + clock, mono: by.now.mono + ms } });
  const first = await see({}, at(0));
  const later = await see({}, at(30_000, 7_000));
  expect([first, later].map((seen) => copiesReport.decode(publish(seen)).watchedSince)).toEqual([
    by.now.wall,
    by.now.wall + 7_000,
  ]);
  sql.on('@@version', [{ ...serverRow, executed: '0-1-6' }]);
  expect(copiesReport.decode(publish(await see({}, at(60_000)))).watchedSince).toBe(by.now.wall + 60_000);
});
