/** Positions in the WAL, across timelines. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { nextRecord } from '../../../../src/lib/postgresql-wal.ts';
import {
  collide,
  divergence,
  positionAt,
  positions,
  sharedWith,
  showLsn,
  spansOf,
  tipOf,
  withTag,
} from '../../../../src/services/postgresql/cluster/position.ts';

const { contains } = positions;
const promoted = (history: string, parent: number, at: bigint, tag: string): string =>
  `${withTag(history, tag)}\n${parent}\t${showLsn(at)}\tno recovery target specified\n`;

describe('a position', () => {
  it('has the tag of the promotion that began each timeline, and not of one that failed', () => {
    const history = promoted(withTag(promoted('', 1, 0x10n, 'a'), 'failed'), 2, 0x1_0000_0020n, 'b');
    expect(positionAt(4, withTag(history, 'next'), 0x1_0000_0030n)).toBe('1:0/10,2.a:1/20,4.b:1/30');
  });

  it('does not contain an old primary that wrote past the fork, however far it has come itself', () => {
    expect(contains('1:0/10,2.a:0/99', '1:0/10')).toBe(true);
    expect(divergence('1:0/11', '1:0/10,2.a:0/99')).toEqual(['WAL of timeline 1 from 0/10 to 0/11']);
    expect(divergence('1:0/10,2.a:5/0', '1:0/10,2.a:0/99')).toEqual([]);
    expect(sharedWith('1:0/11,2.b:0/20', '1:0/10,2.a:0/99')).toBe('1:0/10');
  });

  it('tells two timelines with one number and one fork apart', () => {
    const a = '1:0/10,2.a:0/99';
    const b = '1:0/10,2.b:0/20';
    expect([contains(a, b), collide(a, b), collide(a, '1:0/10,3.b:0/20')]).toEqual([false, true, false]);
  });

  it('stays short over the years, and still contains its recent past', () => {
    let history = '';
    const all = [] as string[];
    for (let timeline = 2; timeline < 200; timeline += 1) {
      history = promoted(history, timeline - 1, BigInt(timeline) << 40n, 'abcdef01');
      all.unshift(positionAt(timeline, history, (BigInt(timeline) << 40n) + 8n));
    }
    const [now = '', before = ''] = all;
    expect(now.length).toBeLessThan(1_200);
    expect([contains(now, before), contains(before, now), contains(now, all[100] ?? '')]).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('is contained in nothing if it cannot be read, and any history file gives one that can', async () => {
    const text = fc.string({
      unit: fc.constantFrom(...'019AFz:,./\t\n #', '# hostkeel ', '12345678901'),
      maxLength: 40,
    });
    await fc.assert(
      fc.property(text, (one) => {
        expect(contains(one, one)).toBe(spansOf(one) !== undefined);
        expect(tipOf(positionAt(7, one, 9n))).toMatchObject({ timeline: 7, end: 9n });
      }),
      { seed: 1, numRuns: 2_000, examples: [['12345678901\t0/1']] },
    );
  });
});

it("counts a record's bytes without the headers of pages and segments", () => {
  const sizes = { page: 100n, segment: 1_000n };
  expect(nextRecord(160n, 200n, sizes)).toEqual({ start: 160n, bytes: 40n });
  expect(nextRecord(900n, 1_200n, sizes)).toEqual({ start: 924n, bytes: 76n + 60n + 76n });
  expect(nextRecord(1_000n, 1_100n, sizes)).toEqual({ start: 1_040n, bytes: 60n });
});
