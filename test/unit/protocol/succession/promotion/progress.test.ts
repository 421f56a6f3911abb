/** How far a promotion has come, by the record and by this host's own look. */
import { expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known } from '../../../../../src/model/reading.ts';
import { promotionProgress } from '../../../../../src/operations/promotion/progress.ts';
import * as by from '../../../../support/builders/mysql.ts';

const writers = [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2')];
const progress = (
  holders: typeof writers,
  opened: readonly number[],
  more: Partial<Facts> = {},
  readOnly = true,
) =>
  promotionProgress(
    2,
    by.facts('i-2', {
      roles: known(by.record({ writers: holders, opened: opened.map(by.openedEntry) }), by.now),
      ...more,
    }),
    by.peerStatus('i-2', { holder: { instance: 'i-2', server: by.serverOf('i-2') } }, { readOnly }),
  );
const claimed = { claimed: { epoch: 2, mono: 1 } };

it('is reported step by step', () => {
  expect(progress(writers.slice(0, 1), [1])).toEqual({ steps: [] });
  expect(progress(writers, [1])).toEqual({ steps: ['claimed'] });
  expect(progress(writers, [1], claimed)).toEqual({ steps: ['claimed', 'acknowledged'] });
  expect(progress(writers, [1], { claimed: { epoch: 1, mono: 1 } })).toEqual({ steps: ['claimed'] });
  expect(progress(writers, [1, 2])).toEqual({ steps: ['claimed', 'acknowledged', 'closed'] });
  expect(progress(writers, [1, 2], {}, false)).toEqual({
    steps: ['claimed', 'acknowledged', 'closed', 'opened'],
    result: 'done',
  });
});

it('ends when another one claimed', () => {
  expect(progress([by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-3')], [1])).toEqual({
    steps: [],
    result: 'overtaken',
  });
  const other = by.writerEntry(2, 'i-2', { holder: { instance: 'i-2', server: 'other data' } });
  expect(progress([by.writerEntry(1, 'i-1'), other], [1])).toMatchObject({ result: 'overtaken' });
  expect(progress([...writers, by.writerEntry(3, 'i-3')], [1])).toEqual({
    steps: ['claimed'],
    result: 'overtaken',
  });
});
