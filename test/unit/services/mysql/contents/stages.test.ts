/** The decisions about events and privileges that real servers cannot be brought into cheaply. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known } from '../../../../../src/model/reading.ts';
import { evaluateBypass } from '../../../../../src/services/mysql/contents/bypass.ts';
import { contentStages } from '../../../../../src/services/mysql/contents/desired/stages.ts';
import {
  afterChanges,
  eventChange,
  eventKey,
} from '../../../../../src/services/mysql/contents/event-changes.ts';
import type { Contents, ScheduledEvent } from '../../../../../src/services/mysql/contents/observed.ts';
import { observeTables } from '../../../../../src/services/mysql/contents/tables.ts';
import { coldOf, settingsOf } from '../../../../../src/services/mysql/desired/config-file.ts';
import { mariadb } from '../../../../../src/services/mysql/dialect/mariadb.ts';
import type { SemiSyncState, ServerState } from '../../../../../src/services/mysql/observed.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, living, stateWith, told } from '../../../../support/builders/mysql-stages.ts';

describe('the statements of a binary log', () => {
  const statusAfter = (before: boolean | undefined, ...statements: readonly string[]) => {
    const changes = statements.flatMap((statement) => eventChange(statement) ?? []);
    return afterChanges(new Map([[eventKey('a', 'e'), before]]), changes).get(eventKey('a', 'e'));
  };

  it.each([
    ['use `a`; CREATE DEFINER=`x`@`%` EVENT e ON SCHEDULE EVERY 1 DAY DO ALTER EVENT e DISABLE', true],
    [
      '/*!50106 CREATE*/ /*!50117 DEFINER=x@10.0.0.1*/ /*!50106 EVENT a.e ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1 */',
      false,
    ],
    ['use `b`; ALTER DEFINER = CURRENT_USER() EVENT "a"."E" -- disable\n ENABLE', true],
    ["ALTER DEFINER='enable'@'%' EVENT a.e DISABLE ON SLAVE", false],
    ['use `a`; ALTER EVENT other RENAME TO e ENABLE', true],
    [`CREATE EVENT a.e ON SCHEDULE EVERY 1 DAY /* ${'x '.repeat(3_000)}*/ DISABLE DO DO 1`, false],
    ['use `a`; ALTER TABLE e ENABLE KEYS', undefined],
    ["use `a`; ALTER EVENT e COMMENT 'ENABLE'", undefined],
    ['use `b`; ALTER EVENT e ENABLE', undefined],
  ])("yield the event's status in case %#", (statement, enabled) => {
    const changes = [eventChange(statement) ?? []].flat();
    expect(afterChanges(new Map(), changes).get(eventKey('a', 'e'))).toBe(enabled);
  });

  it('do not enable an event by a CREATE that may have done nothing', () => {
    expect(
      statusAfter(false, 'CREATE EVENT IF NOT EXISTS a.e ON SCHEDULE EVERY 1 DAY DO DO 1'),
    ).toBeUndefined();
    expect(statusAfter(false, 'CREATE OR REPLACE EVENT a.e ON SCHEDULE EVERY 1 DAY DO DO 1')).toBe(true);
  });
});

describe('the scheduler in the option file', () => {
  const config = (settings: JsonObject) => ({
    dialect: mariadb,
    options: inputOf({ settings }).options,
    address: '10.0.0.1',
    memoryBytes: 2 ** 32,
    cpus: 2,
    marker: by.marker(),
  });
  const lines = (settings: JsonObject) =>
    [...settingsOf(config(settings))].filter(([key]) => /event/.test(key));

  it('is off however the settings spell it, unless it is disabled', () => {
    for (const settings of [{}, { 'loose-event-scheduler': true }, { event_scheduler: 1 }])
      expect(lines(settings)).toEqual([['event_scheduler', 'OFF']]);
    expect(lines({ event_scheduler: 'disabled' })).toEqual([['event_scheduler', 'DISABLED']]);
  });

  it('leaves the restart fingerprint as release 0.2.0 computed it', () => {
    expect([coldOf(config({})), coldOf(config({ event_scheduler: 'ON' }))]).toEqual([
      'fbabda0db83dfb79',
      '7e714e9a22592303',
    ]);
  });
});

describe('the writable primary', () => {
  const event = (more: Partial<ScheduledEvent>): ScheduledEvent => ({
    id: 'id',
    schema: 'a',
    name: 'e',
    definer: 'app@%',
    altered: 1,
    isPast: false,
    charset: 'utf8mb4',
    collation: 'utf8mb4_bin',
    ...more,
  });
  const contents = (more: Partial<ScheduledEvent>, state: 'ON' | 'OFF' = 'ON'): Contents => ({
    scheduler: { state, isWanted: true },
    events: { all: [event(more)], stale: [], isSearching: false },
    privileges: { roles: [], revocation: 0 },
  });
  const steps = (
    seen: Contents,
    more: Partial<ServerState> = {},
    due: string | null = null,
    options: JsonObject = {},
  ) => {
    const writers = [by.writerEntry(1, 'i-1', { origin: { defaults: 1, adopted: false } })];
    const notes = {
      'mysql.opening': { epoch: 1, start: 'start-1', phase: 'open' },
      'mysql.scheduler': { due },
    };
    const roles = known(by.record({ writers, opened: [by.openedEntry(1)] }), by.now);
    const identity = { cluster: 'orders', incarnation: 'inc-1' };
    const server = by.server('i-1', { readOnly: false, blank: false, executed: '0-1-9', identity, ...more });
    const facts = living('i-1', { roles, state: stateWith({ notes }) });
    const observed = { ...by.observed('i-1', { server }), contents: seen };
    const stages = contentStages(inputOf({ durability: 'async', ...options }), facts, observed);
    return told(stages.flatMap(({ wants }) => wants)).map((id) => id.replace('mysql/', ''));
  };
  const waiting = (more: Partial<SemiSyncState>): Partial<ServerState> => ({
    bypass: ["'app'@'%'"],
    semiSyncSource: true,
    semiSync: {
      active: true,
      waitsForever: true,
      acks: 2,
      replicas: 2,
      unacknowledged: 0,
      replica: false,
      acknowledges: false,
      relayMarks: [],
      ...more,
    },
  });

  it('runs replicated statements only while replicas acknowledge them', () => {
    const both = ['event-notes/sql.run/note', 'privileges/sql.run/revoke'];
    expect(steps(contents({ enabled: true }), waiting({}))).toEqual(both);
    expect(steps(contents({ enabled: true }), waiting({ replicas: 1 }))).toEqual([]);
    expect(steps(contents({ enabled: true }), waiting({ waitingSeconds: 5 }))).toEqual([]);
  });

  it('revokes nothing that is allowed, or before MariaDB 10.11', () => {
    const seen = contents({ enabled: true, noted: true });
    const bypass = ["'app'@'%'"];
    expect(steps(seen, { bypass })).toEqual(['privileges/sql.run/revoke']);
    expect(steps(seen, { bypass }, null, { allow_read_only_writers: true })).toEqual([]);
    expect(steps(seen, { bypass, version: '10.6.18-MariaDB' })).toEqual([]);
  });

  it('does not run a one-time event that the former primary may have run', () => {
    const start = ['scheduler/sql.run/start'];
    expect(steps(contents({ noted: true, isPast: true }, 'OFF'), {}, 'read-only')).toEqual(start);
    const ran = contents({ enabled: true, noted: false, isPast: true }, 'OFF');
    expect(steps(ran, {}, 'read-only')).toEqual(['events/sql.run/id']);
  });

  it('pauses a running scheduler to enable an event, and starts it again even if no setting asks for it', () => {
    expect(steps(contents({ noted: true }))).toEqual([
      'events/state.note/scheduler',
      'events/sql.run/stop',
      'events/sql.run/id',
    ]);
    const off: Contents = { scheduler: { state: 'OFF', isWanted: false } };
    expect(steps(off, {}, 'paused')).toEqual(['scheduler/sql.run/start']);
    expect(steps(off, {}, 'read-only')).toEqual(['scheduler/state.note/scheduler']);
  });
});

describe('accounts that read_only does not stop', () => {
  const rules = { isAllowed: false, roles: [] };
  const roles = [{ user: 'PUBLIC' }];
  const direct = by.server('i-2', { bypass: ["'app'@'%'"] });

  it('count, unless they are allowed or super_read_only stops them', () => {
    expect(evaluateBypass(by.server(), { ...rules, roles })).toEqual({
      counts: true,
      because: expect.stringMatching(/FROM `PUBLIC`$/),
      revoke: 'REVOKE READ_ONLY ADMIN ON *.* FROM `PUBLIC`',
    });
    expect(evaluateBypass(direct, rules)?.counts).toBe(true);
    expect(evaluateBypass(direct, { ...rules, isAllowed: true })?.counts).toBe(false);
    expect(evaluateBypass({ ...direct, superReadOnly: true }, rules)).toBeUndefined();
  });
});

describe('the scan of tables', () => {
  it('runs once at a time, delays no observation for long, and is not repeated while nothing changes', async () => {
    const answer = Promise.withResolvers<[]>();
    let scans = 0;
    const query = () => {
      scans += 1;
      return answer.promise;
    };
    const sql = { query };
    const look = (changes: string) => observeTables(sql, 's', 'mariadb', { changes, uptime: 1 });
    expect([await look('1'), await look('2')]).toEqual([undefined, undefined]);
    answer.resolve([]);
    await expect.poll(() => look('1')).toBeDefined();
    expect(scans).toBe(1);
  });
});
