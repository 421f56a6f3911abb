/** What a logical standby says of its source. */
import { expect, it } from 'vitest';
import { differencesOf } from '../../../src/moving-in/postgresql/differences.ts';
import { type Positions, type Survey, statusOf } from '../../../src/moving-in/postgresql/follow.ts';
import { copiedText } from '../../../src/moving-in/postgresql/progress.ts';
import type { Move } from '../../../src/moving-in/postgresql/side.ts';
import { sourceVerdicts } from '../../../src/services/postgresql/source/verdict.ts';

const move = {
  own: { name: 'here' },
  source: { name: 'there' },
  accepted: ['shop.public.Cache'],
} as unknown as Move;

const verdictAt = (seconds: number, more: Partial<Survey>, positions: Positions = []) => {
  const direction = { from: move.source, to: move.own, databases: ['shop'] };
  const found = {
    direction,
    stopped: [],
    differences: [],
    tables: 2,
    copying: [],
    confirmed: 0n,
    flushed: 0n,
    ...more,
  };
  return sourceVerdicts({ at: 0, ...statusOf(move, found, positions, seconds * 1_000) })[0];
};

it('measures the lag from the oldest position that has not arrived', () => {
  const positions: Positions = [];
  expect(verdictAt(0, { flushed: 10n }, positions)).toMatchObject({ outcome: 'pass', found: '0 s' });
  expect(verdictAt(600, { flushed: 20n, confirmed: 9n }, positions)).toMatchObject({
    outcome: 'degraded',
    found: '600 s',
  });
  expect(verdictAt(603, { flushed: 30n, confirmed: 10n }, positions)).toMatchObject({
    outcome: 'pass',
    found: '3 s',
  });
});

it('is degraded while a table is copied, however current the others are', () => {
  expect(verdictAt(0, { copying: ['shop.public.big'] })).toMatchObject({
    outcome: 'degraded',
    because: expect.stringContaining('1 of 2'),
  });
});

it('gives the time left by the rate since it first saw the copy', () => {
  const copied = { bytes: 3 * 2 ** 30, total: 5 * 2 ** 30 };
  expect(copiedText(copied, undefined)).toBe('3 GiB of 5 GiB');
  expect(copiedText({ ...copied, bytes: copied.total }, { bytes: 0, agoMs: 60_000 })).toBe('5 GiB of 5 GiB');
  expect(copiedText(copied, { bytes: 2 * 2 ** 30, agoMs: 60_000 })).toBe('3 GiB of 5 GiB, 2m left');
});

it('names each object once, unless it is accepted', () => {
  const entry = (table: string, part = '', definition = '') => ({
    name: `shop.public.${table}`,
    part,
    definition,
  });
  const original = [entry('a', 'column n'), entry('a'), entry('b', 'column n', 'int8'), entry('"Cache"')];
  const differences = differencesOf(original, [entry('b', 'column n', 'int4'), entry('c')], 'here');
  expect(verdictAt(0, { differences })?.because).toBe(
    'shop.public.a: here lacks it; shop.public.b: its column n differs; shop.public.c: only here has it',
  );
});
