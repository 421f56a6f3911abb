/** What `agent failovers` says of lost commits: from the record alone, before and after the old primary has added to it. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { Handover, RoleRecord } from '../../../../../src/model/roles.ts';
import { epochsReport } from '../../../../../src/operations/history/epochs.ts';
import { failoversText, groupFailovers } from '../../../../../src/operations/history/failovers.ts';
import { decodeRecord, type RecordEntry } from '../../../../../src/protocol/record/entries.ts';
import type { Observed } from '../../../../../src/services/mysql/observed.ts';
import { errantStages } from '../../../../../src/services/mysql/replication/desired/errant.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf } from '../../../../support/builders/mysql-stages.ts';
import {
  complete,
  failedOver,
  oldPrimary,
  opened,
  returning,
  savedFile,
} from '../../../../support/builders/rejoin.ts';

const unproved = { kind: 'unproved', why: 'async' } as const;
const openedWith = (handover?: Handover): RoleRecord =>
  failedOver({ opened: [opened(1), opened(2, handover)] });

/** The lines that a third host prints after the last step of the timeline. */
const endOf = (record: RoleRecord): readonly string[] => {
  const report = epochsReport(by.facts('i-3', { roles: known(record, by.now) }));
  const lines = failoversText(groupFailovers([], report.epochs), report).split('\n');
  return lines.slice(lines.findLastIndex((line) => line.includes('  activated: ')) + 1);
};

/** The entries that the old primary creates. After its first pass its server is gone, as in a rebuild. */
const entriesOf = (first: Facts, observed: Observed): readonly RecordEntry[] => {
  const entries: RecordEntry[] = [];
  let { notes } = first.state;
  const gone: Observed = { ...observed, server: unknown('stopped') };
  for (const seen of [observed, gone, gone]) {
    const stages = errantStages(inputOf(), { ...first, state: { ...first.state, notes } }, seen);
    for (const want of stages.flatMap(({ wants }) => wants)) {
      if (want.kind === 'do' && want.step.kind === 'state.note') notes = { ...notes, ...want.step.notes };
      if (want.kind === 'do' && want.step.kind === 'store.create') entries.push(want.step);
    }
  }
  return entries;
};

const onceBack = (record: RoleRecord, executed: string): readonly string[] => {
  const entries = entriesOf(returning({ record }), oldPrimary({ executed }));
  expect(entries.length).toBeLessThanOrEqual(1);
  return endOf({ ...record, returned: decodeRecord(entries).returned ?? [] });
};

describe('the verdict', () => {
  it.each([
    [complete, /^ {2}verdict: nothing acknowledged was lost; the successor has all that the replicas/],
    [
      { ...unproved, lacks: '0-2-10' },
      /^ {2}verdict: up to these transactions may be lost: 0-2-10; i-2 did not/,
    ],
    [unproved, /is not known; i-2 did not always wait .*, and i-2 has not reported its transactions yet$/],
    [{ kind: 'unproved', why: 'given-up' } as const, /is not known; an operator promoted/],
    [undefined, /is not known; the successor was not proved to have every commit/],
  ])('follows from the handover %j', (handover, line) => {
    expect(endOf(openedWith(handover))).toEqual([expect.stringMatching(line)]);
  });

  it('is not given for the first primary', () => {
    expect(endOf(failedOver({ writers: [by.writerEntry(1, 'i-2')], opened: [opened(1)] }))).toEqual([]);
  });

  it('names the file of an old primary that has repaired itself', () => {
    expect(onceBack(openedWith(complete), '0-2-12')).toEqual([
      `  never acknowledged: 0-2-10 to 0-2-12 (3 transactions); saved on i-2 in ${savedFile}`,
      expect.stringContaining('nothing acknowledged was lost'),
    ]);
  });

  it('is known once the old primary is back', () => {
    expect(onceBack(openedWith(unproved), '0-2-12')[0]).toContain(
      'may be lost: 0-2-10 to 0-2-12 (3 transactions); ',
    );
    expect(onceBack(openedWith(unproved), '0-2-9')[0]).toContain(
      'nothing acknowledged was lost; i-2 came back',
    );
  });

  it('stays unknown if the old primary has lost data itself', () => {
    expect(onceBack(openedWith(unproved), '0-2-5')[0]).toContain('is not known');
  });
});

describe('the entry of an old primary', () => {
  it('fits a standard parameter of SSM', () => {
    const executed = ['0-2-9', ...Array.from({ length: 500 }, (_, n) => `${n + 1}-2-70`)].join(',');
    const [entry] = entriesOf(returning({ record: openedWith(unproved) }), oldPrimary({ executed }));
    expect(entry?.value).toMatch(/ and more"/);
    expect(entry?.value.length).toBeLessThan(4_096);
  });

  it('keeps no server read-only if it cannot be understood', () => {
    expect(decodeRecord([{ key: 'returned/2', value: '{"v":1,"lacks":7}' }])).toEqual(decodeRecord([]));
  });
});
