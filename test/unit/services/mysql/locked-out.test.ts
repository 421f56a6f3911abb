/** A lossless primary whose waiting commits have taken all its connections. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import type { Observed, SemiSyncState } from '../../../../src/services/mysql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import { closeStageOf, living, stateWith, stepOf, told } from '../../../support/builders/mysql-stages.ts';

const recordOf = (more: object) =>
  known(by.record({ writers: [by.writerEntry(1, 'i-1', more)], opened: [by.openedEntry(1)] }), by.now);

const report = { wanted: 'lossless', capable: true, commits: 'async', acknowledges: false, stalled: false };
const replica = (id: string, more: JsonObject = {}) =>
  by.peer(id, { acknowledged: 1, voters: 1 }, { replicatesFrom: '10.0.0.1', durability: report, ...more });

const full: Observed = { ...by.observed('i-1', { server: 'Too many connections' }), connectionsFull: true };

/** Replicas were first seen locked out so long ago. */
const lockedOutFor = (ms: number, start = 'start-1') =>
  stateWith({ notes: { 'mysql.locked-out': { start, since: by.now.mono - ms } } });

const wants = (more: Partial<Facts>, observed: Observed = full) => {
  const roles = recordOf({ lossless: { acks: 1 } });
  const facts = living('i-1', { roles, peers: [replica('i-2')], state: lockedOutFor(10_000), ...more });
  return closeStageOf(facts, observed)?.wants ?? [];
};

const restarts = (more: Partial<Facts>, observed?: Observed): boolean =>
  told(wants(more, observed)).includes('mysql/close/command.run/restart');

describe('a lossless primary without a connection for its replica', () => {
  it('is restarted after 10 s, though it does not answer its agent', () => {
    expect(stepOf(wants({ state: stateWith() }), 'locked-out')).toMatchObject({
      notes: { 'mysql.locked-out': { start: 'start-1', since: by.now.mono } },
    });
    expect([
      restarts({ state: lockedOutFor(9_999) }),
      restarts({ state: lockedOutFor(10_000, 'start-0') }),
    ]).toEqual([false, false]);
    expect(stepOf(wants({}), 'restart')).toMatchObject({
      argv: ['systemctl', 'restart', '--no-block', 'mariadb.service'],
    });
  });

  it("is restarted if it hangs on a replica's former connection while commits wait, whatever that replica says", () => {
    const peers = [replica('i-2', { durability: { ...report, acknowledges: true } })];
    const seen = (more: Partial<SemiSyncState>): Observed => {
      const waiting = { active: true, waitsForever: true, acks: 1, replicas: 0, unacknowledged: 0 };
      const semiSync = { ...waiting, replica: false, acknowledges: false, relayMarks: [], ...more };
      return by.observed('i-1', { server: by.server('i-1', { readOnly: false, semiSync }) });
    };
    expect(restarts({ peers }, seen({ waitingSeconds: 5, senderHangs: true }))).toBe(true);
    expect(restarts({ peers }, seen({ senderHangs: true }))).toBe(false);
    expect(restarts({ peers }, seen({ waitingSeconds: 5 }))).toBe(false);
  });

  it('is restarted for a replica that was drained, and not for one that a person stopped', () => {
    const drained = { ...report, received: { epoch: 1, gtids: '0-1-9', final: true } };
    expect(restarts({ peers: [replica('i-2', { halted: 'stopped', durability: drained })] })).toBe(true);
    expect(restarts({ peers: [replica('i-2', { halted: 'stopped' })] })).toBe(false);
  });

  it.each<readonly [string, Partial<Facts>, Observed]>([
    [
      'another replica acknowledges',
      { peers: [replica('i-2'), replica('i-3', { durability: { ...report, acknowledges: true } })] },
      full,
    ],
    ['no replica follows it', { peers: [replica('i-2', { replicatesFrom: null })] }, full],
    ['its epoch is async', { roles: recordOf({}) }, full],
    ['no commit waits', {}, { ...full, server: known(by.server('i-1', { readOnly: false }), by.now) }],
    ['it is silent for another reason', {}, by.observed('i-1', { server: 'no answer' })],
  ])('is left alone, and the count ends, when %s', (_, facts, observed) => {
    expect(restarts(facts, observed)).toBe(false);
    expect(stepOf(wants(facts, observed), 'locked-out')).toHaveProperty('notes', { 'mysql.locked-out': {} });
  });
});
