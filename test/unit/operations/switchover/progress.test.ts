/** How far a switchover has come: nothing is told before it is seen, and what was read before says nothing. */
import { describe, expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import type { SwitchoverAnswer } from '../../../../src/model/switchover.ts';
import { progressOf } from '../../../../src/operations/switchover/progress.ts';
import * as by from '../../../support/builders/mysql.ts';
import { plan, type SwitchoverCase, switchoverInput } from '../../../support/builders/switchover.ts';

const roles = (holder: string | undefined, opened: readonly number[]) =>
  known(
    by.record({
      writers: [by.writerEntry(1, 'i-1'), ...(holder === undefined ? [] : [by.writerEntry(2, holder)])],
      opened: opened.map(by.openedEntry),
    }),
    by.now,
  );

const progress = (given: SwitchoverCase, answer?: SwitchoverAnswer, answeredMsAgo = 1_000) => {
  const { facts, own } = switchoverInput(given);
  const answered = answer && { answer, mono: by.now.mono - answeredMsAgo };
  return progressOf(plan, answered, facts, own);
};
const failed: SwitchoverAnswer = { kind: 'failed', because: 'a lock', remedy: 'wait' };
const open = { server: { readOnly: false } };
const closed = { server: { readOnly: true } };

describe('the progress of a switchover', () => {
  it('is reported step by step', () => {
    expect(progress({})).toEqual({ steps: [] });
    const two = roles('i-2', [1]);
    expect(progress({ facts: { roles: two } })).toEqual({ steps: ['claimed'] });
    const both = { facts: { roles: roles('i-2', [1, 2]) } };
    expect(progress(both)).toEqual({ steps: ['claimed'] });
    expect(progress({ ...both, told: { 'i-2': open } })).toEqual({
      steps: ['claimed', 'opened'],
      result: 'done',
    });
    expect(progress({ ...both, told: { 'i-1': closed, 'i-2': open } }).steps).toEqual([
      'claimed',
      'closed',
      'opened',
    ]);
    const back = { server: { readOnly: true, replicatesFrom: by.addressOf('i-2') } };
    expect(progress({ ...both, told: { 'i-1': back, 'i-2': open } }).steps).toContain('follows');
  });

  it('ends when the writes go to somebody else', () => {
    expect(progress({ facts: { roles: roles('i-3', [1]) } })).toEqual({ steps: [], result: 'overtaken' });
  });

  it('is a failure once the order has failed, unless the epoch was claimed all the same', () => {
    expect(progress({}, failed, 999)).toEqual({ steps: [], result: 'failed' });
    expect(progress({ facts: { roles: roles('i-2', [1]) } }, failed)).toEqual({ steps: ['claimed'] });
  });

  it('is undone when the old primary is seen writable by its agent, a while later', () => {
    expect(progress({}, failed)).toEqual({ steps: ['undone'], result: 'failed' });
    expect(progress({ told: { 'i-1': closed } }, failed).steps).toEqual([]);
  });
});
