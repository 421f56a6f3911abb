/** Whose report releases the answer to a killed commit. The queries are tried on real servers. */
import { expect, it } from 'vitest';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known } from '../../../../../src/model/reading.ts';
import { everyVoter } from '../../../../../src/protocol/terms/in-sync-set.ts';
import { commitWaits } from '../../../../../src/services/mysql/replication/commit-waits.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf } from '../../../../support/builders/mysql-stages.ts';

const claim = by.writerEntry(1, 'i-1', { lossless: { acks: 1 } });
const roles = known(by.record({ writers: [claim], opened: [by.openedEntry(1)] }), by.now);
const terms = { wanted: 'lossless', capable: true, commits: 'async', acknowledges: true, stalled: false };
const witness = { epoch: 1, voters: 1 };
const received = { epoch: 1, gtids: '0-1-7', final: false };

const isReleased = (instance: string, durability: JsonObject, more: JsonObject = {}, kills = 1) => {
  const peer = by.peer(instance, {}, { executed: '0-1-5', durability: { ...terms, ...durability }, ...more });
  const waits = commitWaits(inputOf(), by.facts('i-1', { roles, peers: [peer] }), by.observed(), claim);
  const now = { written: '0-1-7', interrupted: kills };
  return waits?.isReplicated({ before: { interrupted: 0 }, during: now, after: now }, now);
};

it('needs no report if nothing was killed', () => {
  expect(isReleased('i-2', {}, {}, 0)).toBe(true);
});

it('counts an in-sync voter that has received the commit', () => {
  expect(isReleased('i-2', { witness, received })).toBe(true);
});

it.for<readonly [string, string, JsonObject, JsonObject?]>([
  ['a voter that lacks it', 'i-2', { witness, received: { ...received, gtids: '0-1-6' } }],
  [
    'a voter that has passed its number under a successor',
    'i-2',
    { witness, received: { ...received, gtids: '0-1-6,0-3-9' } },
  ],
  ['a voter that is no witness', 'i-2', { received }],
  [
    'a muted voter',
    'i-2',
    { witness, received },
    { inSync: { set: { ...everyVoter(1, 1), muted: ['i-2'] } } },
  ],
  ['a read replica', 'i-4', { witness, received }],
])('does not count %s', ([, instance, durability, more]) => {
  expect(isReleased(instance, durability, more)).toBe(false);
});

it('holds nothing on MySQL', () => {
  expect(commitWaits(inputOf(), by.facts(), { ...by.observed(), dialect: 'mysql' }, claim)).toBeUndefined();
});
