/** Whom the consumers of failover slots wait for, which slots receivers use, and what the check says. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import { everyVoter } from '../../../../src/protocol/terms/in-sync-set.ts';
import { standbyName } from '../../../../src/services/postgresql/cluster/connection.ts';
import type { Pass } from '../../../../src/services/postgresql/cluster/steps.ts';
import { copyWants } from '../../../../src/services/postgresql/slots/desired-copies.ts';
import { receiverWants } from '../../../../src/services/postgresql/slots/desired-receivers.ts';
import { receiverSlot } from '../../../../src/services/postgresql/slots/names.ts';
import { publishSlots, type Seen } from '../../../../src/services/postgresql/slots/report.ts';
import { awaitedVoters, copyingFrom } from '../../../../src/services/postgresql/slots/settings.ts';
import type { Slot } from '../../../../src/services/postgresql/slots/state.ts';
import { slotsVerdict } from '../../../../src/services/postgresql/slots/verdict.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf } from './sample.ts';

const slot = (name: string, more: Partial<Slot> = {}): Slot => ({
  name,
  isLogical: false,
  isTemporary: false,
  failover: false,
  synced: false,
  isLost: false,
  pinsRows: false,
  from: null,
  catalogXmin: null,
  safeBytes: null,
  pid: null,
  reader: null,
  state: null,
  idleSeconds: 0,
  confirmed: null,
  database: null,
  plugin: null,
  ...more,
});
const cdc = slot('cdc', {
  isLogical: true,
  failover: true,
  from: '0/1000000',
  catalogXmin: 700,
  pinsRows: true,
});
const idle = (id: string, more: Partial<Slot> = {}) => slot(receiverSlot(id), more);
const inUse = (id: string) => idle(id, { pid: 9, reader: standbyName(id), state: 'streaming' });
const hosts = (...numbers: number[]) => numbers.map((n) => `i-${n}`);

/** i-1 is the primary, and i-9 a read replica. */
const seenBy = ({
  self = 'i-1',
  voters = hosts(1, 2, 3),
  acks = 1,
  muted = hosts(),
  all = [cdc],
  report = { streams: true, receivesBySlot: true, failoverSlots: ['cdc'] } as JsonObject,
  canSync = true,
  freeBytes = 2 ** 40,
  isFull = false,
}) => {
  const record = by.record({
    voters: [by.votersEntry(voters)],
    writers: [by.writerEntry(1, 'i-1', acks > 0 ? { lossless: { acks } } : {})],
    opened: [by.openedEntry(1)],
  });
  const db = { ...report, inSync: { set: { ...everyVoter(1, 1), muted } } };
  const peers = [...voters, 'i-9'].filter((id) => id !== self).map((id) => by.peer(id, { services: { db } }));
  const server = {
    readOnly: self !== 'i-1',
    isFull,
    streams: true,
    source: by.addressOf('i-1'),
    executed: '1:0/9000000',
    oldestWal: 0n,
    slotState: { all, canSync, sendsFeedback: true, receivesBySlot: true, recentXid: 2 ** 32 + 5 },
  };
  return {
    stage: 'db',
    input: { ...inputOf(), config: by.config() },
    facts: by.facts(self, { roles: known(record, by.now), peers }),
    observed: {
      disk: known({}, by.now),
      cluster: { server: known(server, by.now), files: known({ freeBytes, totalBytes: 2 ** 41 }, by.now) },
    },
    server,
  } as unknown as Seen & Pass;
};

const five = { voters: hosts(1, 2, 3, 4, 5), acks: 2 };

it.each([
  ['all voters, and no read replica', {}, hosts(2, 3, 9), hosts(2, 3)],
  ['no voter that is away', {}, hosts(3), hosts(3)],
  ['all while none streams', {}, [], hosts(2, 3)],
  ['no muted voter, even if only that one streams', { muted: hosts(2) }, hosts(2), hosts(3)],
  ['two of five', five, hosts(2, 5), hosts(2, 5)],
  ['more than one of five', { ...five, muted: hosts(3) }, hosts(2, 3), hosts(2, 4, 5)],
  ['nobody where commits do not wait either', { acks: 0 }, [], []],
  ['replicas whose agents say nothing', { report: {} }, [], hosts(2, 3)],
])('a consumer waits for %s', (_, given, streaming, expected) =>
  expect(awaitedVoters(seenBy({ ...given, all: [cdc, ...streaming.map(inUse)] }))).toEqual(expected),
);

describe("a receiver's slot", () => {
  const sqlOf = (given: Parameters<typeof seenBy>[0]) => JSON.stringify(receiverWants(seenBy(given)));

  it('exists only while some voter has a failover slot', () => {
    expect(sqlOf({ all: [{ ...cdc, failover: false }] })).toBe('[]');
    expect(sqlOf({ all: [], report: { hasFailoverSlots: true } })).toContain(receiverSlot('i-2'));
    expect(sqlOf({})).not.toContain(receiverSlot('i-9'));
  });

  it.each([
    ['missing', []],
    ['lost', [idle('i-2', { isLost: true })]],
    ["a stranger's", [idle('i-2', { pid: 9, reader: 'pg_receivewal' })]],
  ])('is not offered while it is %s', (_, slots) =>
    expect(publishSlots(seenBy({ all: [cdc, idle('i-3'), ...slots] }))).toMatchObject({
      offersSlotTo: ['i-3'],
    }),
  );

  it('stays until its agent says that it is given up', () => {
    expect(sqlOf({ all: [idle('i-2')], report: {} })).toBe('[]');
    expect(sqlOf({ all: [idle('i-2')], report: { receivesBySlot: false } })).toContain('pg_drop');
  });

  it('forgets the feedback of a replica that stays away', () => {
    const awayFor = (idleSeconds: number) =>
      sqlOf({ all: [cdc, inUse('i-3'), idle('i-2', { pinsRows: true, idleSeconds })] });
    expect(awayFor(5)).toBe('[]');
    expect(awayFor(90)).toMatch(/pg_drop.*pg_create/);
  });
});

describe('a replica', () => {
  const report = {
    server: by.serverOf('i-1'),
    executed: '1:0/9000000',
    readOnly: false,
    offersSlotTo: ['i-2'],
    failoverSlots: ['cdc'],
    slotPositions: [{ name: 'cdc', from: '0/1000028', catalogXmin: 2 ** 32 - 2 }],
  };

  it('uses a slot only at a primary that offers one', () => {
    const at = (self: string, source: string) =>
      copyingFrom(seenBy({ self, report, all: [] }), by.addressOf(source));
    expect(at('i-2', 'i-1')).toMatchObject({
      primary_slot_name: receiverSlot('i-2'),
      sync_replication_slots: true,
    });
    expect([at('i-2', 'i-3'), at('i-3', 'i-1')]).toEqual([undefined, undefined]);
  });

  it('holds a transaction from before the wraparound, and then drops only the slot that the primary has', () => {
    const wants = copyWants(seenBy({ self: 'i-2', report, all: [cdc, { ...cdc, name: 'other' }] }));
    expect(wants.map(({ step }) => step.id)).toEqual(['db/sql.run/hold', 'db/sql.run/drop-cdc']);
    expect(JSON.stringify(wants)).toContain('fffffffe00000000"');
  });
});

it.each([
  ['has room', { all: [{ ...cdc, safeBytes: 2 ** 30 }] }, 'pass', /^cdc$/],
  [
    'nears its limit on 15',
    { canSync: false, all: [{ ...cdc, failover: false, safeBytes: 2 ** 20 }] },
    'degraded',
    /128 MiB.*lost/,
  ],
  ['has no limit but the disk', { freeBytes: 2 ** 20 }, 'degraded', /disk is full/],
  ['is lost', { all: [{ ...cdc, isLost: true }] }, 'degraded', /start again/],
  ['has no copy', { report: {} }, 'pass', /i-2, i-3/],
  [
    'has no copy while the primary is full',
    { report: {}, isFull: true },
    'pass',
    /clients use all connections/,
  ],
  ['is a copy', { self: 'i-2', all: [{ ...cdc, synced: true }] }, 'pass', /^cdc$/],
  ['has stayed behind', { self: 'i-2' }, 'degraded', /VACUUM/],
])('the check of a slot that %s', (_, given, outcome, found) =>
  expect(slotsVerdict(seenBy({ acks: 0, ...given }))).toMatchObject({
    outcome,
    found: expect.stringMatching(found),
  }),
);
