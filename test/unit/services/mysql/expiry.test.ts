/** The server removes no binary log by itself; its agent does, once nobody needs them, and no server restarts for it. */
import { describe, expect, it } from 'vitest';
import { onlyUrgent } from '../../../../src/engine/plan/pause.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import type { Observed } from '../../../../src/services/mysql/observed.ts';
import { plannedStage } from '../../../support/builders/daemon.ts';
import * as by from '../../../support/builders/mysql.ts';
import {
  inputOf,
  living,
  stagesOf,
  statementsOf,
  stateWith,
  stepOf,
  told,
} from '../../../support/builders/mysql-stages.ts';

const day = 86_400_000;
const never = 'SET GLOBAL binlog_expire_logs_seconds = 0';

const seen = (logExpiry: number, more: Partial<Observed> = {}): Observed => ({
  ...by.observed('i-2', { server: by.server('i-2', { logExpiry, blank: false, executed: '0-1-9' }) }),
  hasCopyTool: true,
  ...more,
});
const follows = { givesCopies: true, blank: false, replicatesFrom: '10.0.0.1', lagSeconds: 0 };
const others = (third: JsonObject = follows) => [
  by.peer('i-1', {}, { ...follows, replicatesFrom: null, lagSeconds: null, readOnly: false }),
  by.peer('i-3', {}, third),
];

/** Closed so many days ago. */
const oldLogs = [9, 8, 6].map((days, i) => ({
  written: by.now.wall - days * day,
  next: `binlog.00000${i + 2}`,
}));
const logs: Partial<Observed> = {
  oldLogs,
  ownLogs: 'whole',
  lacking: { 'i-1': by.now.wall, 'i-3': by.now.wall },
};

const wantsOf = (observed: Observed, options: JsonObject = {}, more: Partial<Facts> = {}) =>
  mysqlProfile
    .desired(inputOf(options), living('i-2', { peers: others(), ...more }), observed)
    .find(({ name }) => name === 'mysql/log-expiry')?.wants ?? [];

const ran = (wants: ReturnType<typeof wantsOf>, subject: string): readonly string[] =>
  told(wants).some((id) => id.endsWith(`sql.run/${subject}`))
    ? statementsOf(wants, `sql.run/${subject}`)
    : [];

/** The last log that stays on i-2 is the one that is named. */
const purged = (more: Partial<Observed> = {}, options: JsonObject = {}, facts: Partial<Facts> = {}) =>
  ran(wantsOf(seen(0, { ...logs, ...more }), options, facts), 'purge').join();
const upTo = (number: number): string => `PURGE BINARY LOGS TO 'binlog.00000${number}'`;

describe('a server', () => {
  it('purges no binary logs by itself, whatever expiry was set', () => {
    for (const found of [604_800, 3_600]) expect(ran(wantsOf(seen(found)), 'set')).toEqual([never]);
    expect(ran(wantsOf(seen(0)), 'set')).toEqual([]);
    expect(ran(wantsOf(seen(3_600), { adopt: true }), 'set')).toEqual([never]);
    const settings = { binlog_expire_logs_seconds: 3_600 };
    expect(ran(wantsOf(seen(3_600), { settings }, { members: unknown('silent') }), 'set')).toEqual([never]);
  });

  it('has no expiry in its option file, and does not restart after an agent upgrade', () => {
    const unitAndFile = (options: JsonObject) => {
      const { wants } = stagesOf(living('i-2'), seen(0), options)[0];
      const unit = wants.find((want) => want.kind === 'unit');
      const file = wants.find((want) => want.kind === 'file' && want.path.endsWith('.cnf'));
      return {
        cold: unit?.kind === 'unit' && unit.cold,
        text: file?.kind === 'file' && String(file.content),
      };
    };
    const plain = unitAndFile({});
    expect(plain.text).toContain('binlog_expire_logs_seconds = 0');
    expect(unitAndFile({ backup: { target: '/backups', logs: '1m' } })).toEqual(plain);
    const aged = unitAndFile({ settings: { binlog_expire_logs_seconds: 1_209_600 } });
    expect(aged.text).toBe(plain.text);
    // Earlier releases wrote the number into the file, and what was fingerprinted then is so now.
    expect(aged.cold).not.toBe(plain.cold);
  });
});

describe('binary logs that nobody needs', () => {
  it('are purged after a week', () => {
    expect(purged()).toBe(upTo(3));
    expect(purged({ oldLogs: oldLogs.slice(2) })).toBe('');
  });

  it('are purged after the configured retention, or never', () => {
    const aged = (settings: JsonObject) => purged({}, { settings });
    expect(aged({ 'binlog-expire-logs-seconds': 5 * 86_400 })).toBe(upTo(4));
    expect(aged({ loose_expire_logs_days: 8.5 })).toBe(upTo(2));
    expect(aged({ binlog_expire_logs_seconds: 1_209_600 })).toBe('');
    expect(aged({ binlog_expire_logs_seconds: 0 })).toBe('');
    // The server goes by that itself.
    expect(aged({ max_binlog_total_size: '10G' })).toBe('');
  });

  it('are kept while the members are unknown', () => {
    expect(purged({}, {}, { members: unknown('the cloud is silent') })).toBe('');
  });

  it('are not purged again at once where a replica still reads one', () => {
    const notes = (ago: number) => ({
      'mysql.logs': { since: {}, purged: { ...oldLogs[1], at: by.now.wall - ago } },
    });
    expect(purged({}, {}, { state: stateWith({ notes: notes(60_000) }) })).toBe('');
    expect(purged({}, {}, { state: stateWith({ notes: notes(700_000) }) })).toBe(upTo(3));
  });
});

describe('the first binary logs stay', () => {
  it('where a new member could not do without them, as long as they are there', () => {
    expect(purged({ hasCopyTool: false })).toBe('');
    expect(purged({ dialect: 'mysql', leftOut: 'shop.old (MyISAM)' })).toBe('');
    expect(purged({ hasCopyTool: false, ownLogs: 'cut' })).toBe(upTo(3));
  });

  it('while data is adopted: the others begin blank and read all its logs', () => {
    expect(purged({ ownLogs: 'cut' }, { adopt: true })).toBe('');
  });
});

describe('what the others have', () => {
  const noted = (since: JsonObject, more: JsonObject = {}) => ({
    state: stateWith({ notes: { 'mysql.logs': { since, ...more } } }),
  });
  const now = by.now.wall;

  it('is noted once a day, for a start after a long stop', () => {
    const notes = { 'mysql.logs': { since: logs.lacking } };
    expect(stepOf(wantsOf(seen(0, { lacking: logs.lacking ?? {} })), 'state.note/lacking')).toMatchObject({
      notes,
    });
    const isNoted = (before: JsonObject) =>
      told(wantsOf(seen(0, { lacking: logs.lacking ?? {} }), {}, noted(before))).some((id) =>
        id.endsWith('lacking'),
      );
    expect(isNoted({ 'i-1': now - day / 2, 'i-3': now })).toBe(false);
    expect(isNoted({ 'i-1': now - day, 'i-3': now })).toBe(true);
    expect(isNoted({ 'i-1': now, 'i-3': now + 1 })).toBe(true);
    expect(isNoted({ 'i-1': now })).toBe(true);
  });

  it('holds what comes after it', () => {
    const lacking = { 'i-1': now, 'i-3': now - 8.5 * day };
    expect(purged({ lacking })).toBe(upTo(2));
    const purge = wantsOf(seen(0, { ...logs, lacking }));
    const next = { ...oldLogs[0], at: now };
    expect(stepOf(purge, 'state.note/lacking')).toMatchObject({
      notes: { 'mysql.logs': { since: lacking, purged: next } },
    });
  });

  it('holds nothing once that is gone', () => {
    const gone = noted({}, { purged: { next: 'binlog.000001', written: now - 10 * day, at: now - day } });
    expect(purged({ lacking: { 'i-3': now - 11 * day } }, {}, gone)).toBe(upTo(3));
  });
});

describe('a full disk', () => {
  const MiB = 1024 ** 2;
  const diskOf = (freeMiB: number, entries: readonly string[] = []) => {
    const state = by.datadir({ freeBytes: freeMiB * MiB, totalBytes: 10_240 * MiB });
    return { datadir: known({ ...state, entries: [...state.entries, ...entries] }, by.now) };
  };
  const spare = '.hostkeel-spare';
  const idsOf = (more: Partial<Observed>) =>
    told(wantsOf(seen(0, { ...logs, ...more }))).map((id) => id.replace('mysql/log-expiry/', ''));

  it('has reserved space, so that binary logs can be purged', () => {
    expect(idsOf({ ...diskOf(5_000), oldLogs: [] })).toEqual(['command.run/keep-room', 'state.note/lacking']);
    expect(idsOf({ ...diskOf(5_000, [spare]), oldLogs: [] })).toEqual(['state.note/lacking']);
    expect(idsOf({ ...diskOf(100), oldLogs: [] })).toEqual(['state.note/lacking']);
    expect(idsOf(diskOf(1, [spare]))).toEqual([
      'command.run/give-room',
      'sql.run/purge',
      'state.note/lacking',
    ]);
    expect(idsOf(diskOf(100, [spare]))).toEqual(['sql.run/purge', 'state.note/lacking']);
  });

  it('leaves those that a replica was reading, who may be off for a while, until there is hardly any room', () => {
    const kept = (ago: number) => ({
      state: stateWith({
        notes: { 'mysql.logs': { since: {}, purged: { ...oldLogs[1], at: by.now.wall - ago } } },
      }),
    });
    const short = diskOf(200, [spare]);
    const none = diskOf(100, [spare]);
    expect([purged(short), purged(short, {}, kept(day / 24))]).toEqual([upTo(4), '']);
    expect([purged(none, {}, kept(day / 24)), purged(short, {}, kept(day / 4))]).toEqual([upTo(4), upTo(4)]);
  });

  it('has them removed also where the agent can write nothing any more', () => {
    const wants = wantsOf(seen(0, { ...logs, ...diskOf(0, [spare]) }));
    const { stages } = onlyUrgent({
      stages: [
        plannedStage('a', { steps: wants.flatMap((want) => (want.kind === 'do' ? [want.step] : [])) }),
      ],
    });
    expect(stages.flatMap(({ steps }) => steps.map(({ kind }) => kind))).toEqual(['command.run', 'sql.run']);
  });
});
