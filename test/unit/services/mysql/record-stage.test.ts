/** What an agent says of the record: with its server or without, and never what it did not read in this pass. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import * as by from '../../../support/builders/mysql.ts';
import { living, recordStageOf, stateWith, stepOf, told } from '../../../support/builders/mysql-stages.ts';

const words = (facts: Facts, observed = by.observed('i-2')) => told(recordStageOf(facts, observed).wants);

const fresh = by.facts().state;
const note = (subject: string): string => `mysql/record/state.note/${subject}`;

describe('the stage of the record', () => {
  it('waits for no other stage, and is done where there is nothing to say', () => {
    const stage = recordStageOf(living('i-2'), by.observed('i-2'));
    expect(stage).toMatchObject({ dependsOn: [], prerequisites: [], wants: [] });
  });

  it('acknowledges the highest epoch, even in a pause', () => {
    const { wants } = recordStageOf(living('i-2', { state: fresh }), by.observed('i-2'));
    expect(stepOf(wants, 'acknowledged-1')).toMatchObject({
      evenPaused: true,
      patch: {
        acknowledged: { incarnation: 'inc-1', epoch: 1, voters: 1 },
        recordRead: { incarnation: 'inc-1' },
      },
      effect: { incarnation: 'inc-1', epoch: 1, name: 'acknowledged' },
      because: 'writer/1 is the highest epoch',
    });
  });

  it.each([
    ['is stopped', { server: 'mariadb.service is inactive', unit: by.unit({ active: 'inactive' }) }],
    ['recovers from a crash', { server: 'no socket', unit: by.unit({ active: 'activating' }) }],
    ['has no data yet', { installed: false, server: 'no socket', datadir: by.emptyDatadir() }],
    [
      'belongs to another cluster',
      { server: by.server('i-2', { identity: { cluster: 'b', incarnation: 'x' } }) },
    ],
    ['is open', { server: by.server('i-2', { readOnly: false, blank: false }) }],
  ])('acknowledges also while the server %s', (_, more) => {
    expect(words(living('i-2', { state: fresh }), by.observed('i-2', more))).toContain(
      note('acknowledged-1'),
    );
  });

  it('acknowledges a new list of voters within the epoch, which is no news of the epoch', () => {
    const lists = [by.votersEntry(), { ...by.votersEntry(['i-1', 'i-2']), number: 2 }];
    const { roles } = living('i-2');
    const record = by.record({ ...(roles.kind === 'known' ? roles.value : {}), voters: lists });
    const step = stepOf(
      recordStageOf(living('i-2', { roles: known(record, by.now) }), by.observed('i-2')).wants,
      'acknowledged-1',
    );
    expect(step).toMatchObject({ patch: { acknowledged: { epoch: 1, voters: 2 } } });
    expect(step).not.toHaveProperty('effect');
  });

  it('says nothing of a store that was not read in this pass', () => {
    const { roles } = living('i-2');
    const facts = living('i-2', { roles: unknown('throttled', roles.kind === 'known' ? roles : undefined) });
    expect(words({ ...facts, state: { ...fresh, recordRead: { incarnation: 'inc-0' } } })).toEqual([]);
  });

  it('acknowledges nothing that a newer version wrote, nor less than a peer knows', () => {
    const { value } = known(
      by.record({ writers: [by.writerEntry(1, 'i-1')], foreign: ['writer/2'] }),
      by.now,
    );
    expect(words(living('i-2', { state: fresh, roles: known(value, by.now) }))).toEqual([]);
    const peers = [by.peer('i-1', { acknowledged: 2 }), by.peer('i-3')];
    expect(words(living('i-2', { state: fresh, peers }))).toEqual([]);
  });

  it('notes once that the store was read, even in a pause', () => {
    const facts = living('i-2', { state: { ...stateWith(), recordRead: { incarnation: 'inc-0' } } });
    const { wants } = recordStageOf(facts, by.observed('i-2'));
    expect(told(wants)).toEqual([note('record-read')]);
    expect(stepOf(wants, 'record-read')).toMatchObject({
      evenPaused: true,
      patch: { recordRead: { incarnation: 'inc-1' } },
    });
  });

  it('counts what was acknowledged in another incarnation for nothing', () => {
    const old = { incarnation: 'inc-0', epoch: 9, voters: 3 };
    expect(words(living('i-2', { state: stateWith({ acknowledged: old }) }))).toEqual([
      note('acknowledged-1'),
    ]);
  });

  it('never acknowledges less than before, whatever the store shows', async () => {
    const epoch = fc.integer({ min: 1, max: 5 });
    const list = fc.integer({ min: 1, max: 3 });
    await fc.assert(
      fc.property(epoch, epoch, list, list, (read, before, shown, voters) => {
        const writers = Array.from({ length: read }, (_, i) => by.writerEntry(i + 1, 'i-1'));
        const lists = Array.from({ length: shown }, (_, i) => ({ ...by.votersEntry(), number: i + 1 }));
        const facts = living('i-2', {
          roles: known(by.record({ writers, voters: lists }), by.now),
          state: stateWith({ acknowledged: { incarnation: 'inc-1', epoch: before, voters } }),
        });
        const isOld = read < before || shown < voters;
        const isNews = !isOld && (read > before || shown > voters);
        expect(words(facts)).toEqual(isNews ? [note(`acknowledged-${read}`)] : []);
      }),
    );
  });
});
