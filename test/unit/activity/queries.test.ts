/** How counted statements are compared, ranked and shown. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { loadBetween } from '../../../src/activity/load.ts';
import { type Order, queriesReport, rank } from '../../../src/activity/queries-report.ts';
import { queriesText } from '../../../src/activity/queries-text.ts';
import { withoutValues } from '../../../src/activity/statement-text.ts';
import { between, byStatement, type Counter } from '../../../src/activity/statements.ts';
import { topText } from '../../../src/activity/top-text.ts';
import { plain } from '../../../src/lib/style.ts';
import { blockedBy } from '../../support/page/samples.ts';

const counter = (id: string, calls: number, totalMs: number, more: Partial<Counter> = {}): Counter => ({
  id,
  kind: 'statement',
  costs: { calls, totalMs, rows: calls },
  ...more,
});
const statistics = (...counters: readonly Counter[]) => ({ periodMs: 60_000, counters });
const brief = (counters: readonly Counter[]) =>
  counters.map(({ id, costs }) => [id, costs.calls, costs.totalMs]);

it('counts what was added, and all of a counter that is new or was begun anew', () => {
  const before = statistics(
    counter('grown', 10, 100),
    counter('idle', 5, 5),
    counter('reset', 90, 900),
    counter('gone', 1, 1),
  );
  const after = statistics(
    counter('grown', 12, 130),
    counter('idle', 5, 5),
    counter('reset', 2, 7),
    counter('new', 1, 3),
  );
  expect(brief(between(before, after, 1_000).counters)).toEqual([
    ['grown', 2, 30],
    ['reset', 2, 7],
    ['new', 1, 3],
  ]);
});

it('sums the connections of a prepared statement, and leaves those that were closed as a rest', () => {
  const open = (part: string, calls: number) => counter('a', calls, calls, { kind: 'prepared', part });
  const all = (calls: number) => counter('', calls, calls, { kind: 'executions' });
  const before = statistics(open('1', 100), open('2', 100), all(200));
  expect(brief(byStatement(before))).toEqual([['a', 200, 200]]);
  const after = statistics(open('1', 105), open('3', 1), all(210));
  expect(brief(byStatement(between(before, after, 1_000)))).toEqual([
    ['a', 6, 6],
    ['', 4, 4],
  ]);
});

it.each([
  ['time', 'long'],
  ['calls', 'frequent'],
  ['mean', 'slow'],
] as const)('by %s, the %s one is first', (order: Order, id) => {
  const all = statistics(counter('frequent', 1_000, 10), counter('long', 100, 900), counter('slow', 1, 500));
  expect(rank(all, order, 1)).toMatchObject({
    totals: { statements: 3, totalMs: 1_410 },
    costliest: [{ id }],
  });
});

it.each([
  ['SELECT a1 FROM t2 WHERE id = $1', 'SELECT a1 FROM t2 WHERE id = $1'],
  ["/* user:ann */ -- more\n select $1 /*route='/ann'*/", 'select $1 …'],
  ["UPDATE t SET a = 'ann' WHERE b = 7", 'UPDATE t SET a = …'],
  ['DELETE FROM t WHERE pin = 4711', 'DELETE FROM t WHERE pin = …'],
  ['SELECT $x$ann$x$', 'SELECT …'],
  ['SELECT "größe2" FROM "t"', 'SELECT "größe2" FROM "t"'],
  ["ALTER ROLE ann PASSWORD 'x'", 'ALTER …'],
  ['SET app.tenant = ann', 'SET …'],
  ['/* /* */ SELECT ann */ SELECT $1', ' …'],
  ['COMMIT', 'COMMIT'],
])('without root, %j is shown as %j', (text, seen) => expect(withoutValues(text, 'postgresql')).toBe(seen));

it('no value of any statement reaches a caller without root', async () => {
  const value = fc.constantFrom(
    "'ann'",
    "E'ann'",
    '$$ann$$',
    '4711',
    '-4711',
    '.4711',
    '0x4711',
    '/* ann */',
    '-- ann\n',
  );
  const word = fc.constantFrom('SELECT', 'a', 't1', '$1', '?', '(', ')', ',', '=', 'WITH', 'COPY', '`é`');
  await fc.assert(
    fc.property(fc.array(fc.oneof(value, word)), fc.constantFrom('postgresql', 'mysql'), (words, syntax) => {
      expect(withoutValues(words.join(' '), syntax)).not.toMatch(/ann|4711/);
    }),
    { seed: 1, numRuns: 2_000 },
  );
  for (const text of ['SELECT "ann"', 'SELECT a # ann'])
    expect(withoutValues(text, 'mysql')).not.toContain('ann');
});

it('keeps the end of a long statement, and lets no text control the terminal', () => {
  const text = `SELECT \u001b[2J${'a_column, '.repeat(50)}\nb FROM orders WHERE email = $1`;
  const ranking = rank(statistics(counter('a', 2, 3, { database: 'sh\u0007op' })), 'time', 10);
  const report = queriesReport(ranking, new Map([['a', text]]), {
    host: 'one',
    server: 'postgresql',
    hasStatements: true,
  });
  const printed = queriesText(report, plain, 100);
  expect(printed).toMatch(/sh\?op +SELECT \?\[2Ja_column.*….* FROM orders WHERE email = \$1\n/);
  expect(printed.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
});

it('gives rates for the time between two readings, and none across a restart', () => {
  const disk = (bytes: number, busyMs: number) => ({ readBytes: bytes, writtenBytes: 2 * bytes, busyMs });
  const before = { at: 1_000, work: 500, requests: 1_000, misses: 900, disk: disk(0, 0) };
  const now = { at: 3_000, work: 700, requests: 2_000, misses: 910, disk: disk(4_096, 500) };
  expect(loadBetween(before, now)).toEqual({
    perSecond: 100,
    cacheHitRatio: 0.99,
    diskReadBytesPerSecond: 2_048,
    diskWrittenBytesPerSecond: 4_096,
    diskBusyRatio: 0.25,
  });
  expect(loadBetween(now, { ...before, at: 5_000 })).toEqual({});
});

it.each([80, 100, 160])('agent top fits a window of %d columns, and keeps the statements', (width) => {
  const text = 'UPDATE pgbench_accounts SET abalance = abalance + $1 WHERE aid = $2';
  const ranking = rank(statistics(counter('a', 2, 3, { database: 'shop' })), 'time', 10);
  const queries = queriesReport(ranking, new Map([['a', text]]), {
    host: 'orders-2',
    server: 'mariadb',
    hasStatements: true,
  });
  const screen = topText({ ...blockedBy('shop'), role: 'replica', primary: 'orders-1', queries }, plain, {
    columns: width,
    rows: 24,
  });
  expect(Math.max(...screen.split('\n').map((line) => line.length))).toBeLessThanOrEqual(width);
  expect(screen).toMatch(
    /^orders-2 \(replica; the primary is orders-1\).*waits for table shop.orders +ALTER TABLE orders ADD gift INT\n.*UPDATE .*WHERE aid = \$2$/s,
  );
});

it('says how to make room, and how to get the texts back', () => {
  const about = { host: 'one', hasStatements: true };
  const full = rank(statistics(counter('a', 9, 9), counter('', 1, 1, { kind: 'overflow' })), 'time', 1);
  expect(queriesText(queriesReport(full, new Map(), { ...about, server: 'mariadb' }), plain, 100)).toContain(
    'TRUNCATE performance_schema',
  );
  const one = rank(statistics(counter('7', 1, 1)), 'time', 1);
  expect(queriesText(queriesReport(one, undefined, { ...about, server: 'postgresql' }), plain, 100)).toMatch(
    /\(id 7\).*pg_stat_statements_reset/s,
  );
});

it("gives a utility statement's text to root alone", () => {
  const ranking = rank(statistics(counter('a', 1, 1)), 'time', 1);
  const texts = new Map([['a', "ALTER ROLE app PASSWORD 'ann'"]]);
  const textFor = (hasStatements: boolean) =>
    queriesReport(ranking, texts, { host: 'one', server: 'postgresql', hasStatements }).statements[0]
      ?.statement;
  expect([textFor(true), textFor(false)]).toEqual([texts.get('a'), 'ALTER …']);
});
