import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseDuration, parseSize, showDuration, showSize } from '../../../src/lib/quantity.ts';

describe('a duration', () => {
  it.each([
    ['500ms', 500],
    ['10s', 10_000],
    ['5m', 300_000],
    ['1.5h', 5_400_000],
    ['2d', 172_800_000],
    ['30 s', 30_000],
    ['0s', 0],
  ])('written as "%s" is %i ms', (text, ms) => {
    expect(parseDuration(text)).toBe(ms);
  });

  it.each([
    '',
    '5',
    's',
    '5x',
    '-5s',
    '5s5',
    '1h30m',
    '5S',
    'toString',
    '5constructor',
    '1e3s',
    '99999999999999999d',
  ])('is not "%s"', (text) => {
    expect(parseDuration(text)).toBeUndefined();
  });

  it.each([
    [0, '0ms'],
    [-5, '0ms'],
    [12.4, '12ms'],
    [999, '999ms'],
    [1000, '1s'],
    [3_420, '3.4s'],
    [59_400, '59s'],
    [60_000, '1m'],
    [75_000, '1m15s'],
    [3_600_000, '1h'],
    [7_500_000, '2h5m'],
    [86_400_000, '1d'],
    [273_600_000, '3d4h'],
  ])('of %d ms is shown as %s', (ms, shown) => {
    expect(showDuration(ms)).toBe(shown);
  });
});

describe('a size', () => {
  it.each([
    ['512B', 512],
    ['64MiB', 67_108_864],
    ['1.5GiB', 1_610_612_736],
    ['1TiB', 1_099_511_627_776],
  ])('written as "%s" is %i bytes', (text, bytes) => {
    expect(parseSize(text)).toBe(bytes);
  });

  it.each(['64', '64MB', '64mib', 'MiB', '-1KiB', ''])('is not "%s"', (text) => {
    expect(parseSize(text)).toBeUndefined();
  });

  it('is shown with the greatest unit that it fills', () => {
    expect([0, 1023, 1024, 1_610_612_736, 1024 ** 5].map(showSize)).toEqual([
      '0 B',
      '1023 B',
      '1 KiB',
      '1.5 GiB',
      '1024 TiB',
    ]);
  });

  it('that is shown can be read again, to a twentieth', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 2 ** 45 }), (bytes) => {
        const again = parseSize(showSize(bytes)) ?? 0;
        expect(Math.abs(again - bytes) / bytes).toBeLessThan(0.06);
      }),
    );
  });
});
