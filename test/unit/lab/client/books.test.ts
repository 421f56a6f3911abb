/** The ledger's checker sees each planted fault, and none where there is none. */
import { describe, expect, it } from 'vitest';
import {
  booksOf,
  describeBooks,
  faultsIn,
  type Guarantee,
  type Notes,
} from '../../../../lab/client/books.ts';
import { outageOf, stallIn } from '../../../../lab/client/pauses.ts';
import type { Row } from '../../../../lab/client/row.ts';

/** Row n is sent at 10 n ms, through the first connection to its host. */
const row = (n: number, host: 'a' | 'b', more: Partial<Row> = {}): Row => ({
  n,
  host,
  connection: host === 'a' ? 1 : 2,
  outcome: 'acknowledged',
  sent: 10 * n,
  at: 10 * n + 1,
  ...more,
});

/** The writes move from a to b. */
const rows = [
  ...[row(1, 'a'), row(2, 'a'), row(3, 'a', { outcome: 'in doubt' })],
  ...[row(4, 'a', { outcome: 'refused', connection: 3 }), row(5, 'b'), row(6, 'b')],
];
const whole = [1, 2, 5, 6];

interface End extends Partial<Notes> {
  /** On b. */
  readonly there?: readonly number[];
  readonly onReplica?: readonly number[];
}

const booksAt = ({ there = whole, onReplica = there, ...notes }: End) =>
  booksOf({ rows, reads: [], ...notes }, { host: 'b', rows: new Set(there) }, [
    { host: 'c', rows: new Set(onReplica) },
  ]);

const all: readonly Guarantee[] = ['lossless', 'async'];

/** The successor still writes after 20 s. */
const later = { rows: [...rows, row(7, 'b', { at: 20_000 })], there: [...whole, 7] };

describe('the books', () => {
  it.each<readonly [string, End]>([
    ['a row in doubt is nowhere', {}],
    ['a row in doubt is everywhere', { there: [...whole, 3] }],
    ['the idle client left in time', { ...later, idle: { host: 'a', disconnectedAt: 10_000 } }],
    ['the primary stayed, with its idle client', { rows: rows.slice(4), idle: { host: 'b' } }],
    ['the writes moved back', { rows: [...rows, row(7, 'a', { connection: 4 })], there: [...whole, 7] }],
    [
      'an OK came late, for a row that is there',
      { rows: [row(1, 'a'), row(5, 'b'), row(2, 'a', { at: 70 })] },
    ],
  ])('have no fault where %s', (_, end) => {
    expect(faultsIn(booksAt(end))).toEqual([]);
  });

  it.each<readonly [RegExp, End, readonly Guarantee[]]>([
    [/^1 of 4 acknowledged rows are missing: 2$/, { there: [1, 5, 6] }, ['lossless']],
    [/read from an earlier primary: 3$/, { reads: [{ host: 'a', rows: [2, 3] }] }, ['lossless']],
    [/read from the primary itself: 3$/, { reads: [{ host: 'b', rows: [3, 5] }] }, all],
    [/the primary acknowledged itself: 6$/, { there: [1, 2, 5] }, all],
    [/missing before others that are there: 1$/, { there: [2, 5, 6] }, all],
    [/refused rows are there: 4$/, { there: [...whole, 4] }, all],
    [/of the primary are not on c: 2$/, { onReplica: [1, 5, 6] }, all],
    [/of c are not on the primary: 3$/, { onReplica: [...whole, 3] }, all],
    [/^no row was acknowledged$/, { rows: [] }, all],
    [/^a and b .* same time$/, { rows: [...rows, row(7, 'a')], there: [...whole, 7] }, all],
    [/^a kept an idle client/, { ...later, idle: { host: 'a' } }, all],
    [/^a kept an idle client/, { ...later, idle: { host: 'a', disconnectedAt: 21_000 } }, all],
  ])('find %s', (fault, end, broken) => {
    const books = booksAt(end);
    expect(all.filter((one) => faultsIn(books, one).some((found) => fault.test(found)))).toEqual(broken);
    for (const one of all.filter((g) => !broken.includes(g))) expect(faultsIn(books, one)).toEqual([]);
  });

  it('see two servers at once also when the old one has new connections only', () => {
    const mixed = [row(5, 'b'), row(6, 'a', { connection: 9 }), row(7, 'b')];
    expect(booksAt({ rows: mixed, there: [5, 6, 7] }).together).toEqual(['a and b']);
  });

  it('are told in one line', () => {
    const reads = [1, 2].map((n) => ({ host: 'a', rows: [1, n] }));
    expect(describeBooks(booksAt({ there: [1, 5, 6], reads }))).toBe(
      'acknowledged 4, missing 1, refused 1, in doubt 1, read 2',
    );
  });
});

it('tells a pause of the same primary from one in which the writes moved', () => {
  const lost: Row = { n: 3, outcome: 'unsent', sent: 500, at: 500, because: 'no primary' };
  const before = [row(1, 'a', { at: 0 }), row(2, 'a', { at: 400 })];
  const paused = [...before, lost, row(4, 'b', { at: 3_000 }), row(5, 'b', { at: 3_030 })];
  expect([outageOf(paused), stallIn(paused)?.ms]).toEqual([2_600, 400]);
});
