/** Up to when the others have what a server wrote, by what their agents tell and by what was stored. */
import { describe, expect, it } from 'vitest';
import { archiveStatusFile } from '../../../../../src/model/archive-status.ts';
import { backupStatusFile } from '../../../../../src/model/backup-status.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { stateDirectory } from '../../../../../src/model/places.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { lackingMembers, observeLacking } from '../../../../../src/services/mysql/backup/lacking.ts';
import { publish } from '../../../../../src/services/mysql/index.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, living, stateWith } from '../../../../support/builders/mysql-stages.ts';
import { AnsweringSql } from '../../../../support/fakes/answering-sql.ts';
import { FakeClock } from '../../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../../support/fakes/files.ts';

const hour = 3_600_000;
const now = by.now.wall;
const follows = { replicatesFrom: '10.0.0.1', lagSeconds: 0, readOnly: true };
const told = (third: JsonObject): Partial<Facts> => ({
  peers: [by.peer('i-2', {}, follows), by.peer('i-3', {}, third)],
});
const lacking = (more: Partial<Facts>, before = {}) => lackingMembers(inputOf(), living('i-1', more), before);

const all = { 'i-2': now };

describe('what the other members lack', () => {
  it('a current replica or the primary lacks nothing', () => {
    expect(lacking(told(follows))).toEqual({ ...all, 'i-3': now });
    expect(lacking(told({ replicatesFrom: null, lagSeconds: null, readOnly: false }), { 'i-3': 5 })).toEqual({
      ...all,
      'i-3': now,
    });
  });

  it('a server that is behind lacks what was written since then', () => {
    const behind = told({ ...follows, lagSeconds: 7_200 });
    const since = now - 2 * hour;
    for (const before of [{}, { 'i-3': now - hour }, { 'i-3': since - 2 * hour }])
      expect(lacking(behind, before)).toEqual({ ...all, 'i-3': since });
  });

  it('a stopped, unreachable or hung member keeps its last time, or else lacks writes from now on', () => {
    const peers = [by.peer('i-2', {}, follows), by.silent('i-3')];
    expect(lacking({ peers })).toEqual({ ...all, 'i-3': now });
    const hangs = [by.peer('i-2', {}, follows), by.peer('i-3', { ageMs: 60_000 }, follows)];
    for (const more of [
      { peers },
      { peers: peers.slice(0, 1) },
      { peers: hangs },
      told({ ...follows, lagSeconds: null }),
    ])
      expect(lacking(more, { 'i-3': 5 })).toEqual({ ...all, 'i-3': 5 });
  });

  it('a member that left while the clock was ahead lacks what comes from now on', () => {
    const peers = [by.peer('i-2', {}, follows), by.silent('i-3')];
    expect(lacking({ peers }, { 'i-3': now + 720 * hour })).toEqual({ ...all, 'i-3': now });
  });

  it('a member that is being seeded lacks writes from the first observation on', () => {
    const peer = by.peer('i-3');
    const status = { ...by.peerStatus('i-3'), services: { mysql: { givesCopies: false } } };
    expect(lacking({ peers: [by.peer('i-2', {}, follows), { ...peer, status }] })).toEqual({
      ...all,
      'i-3': now,
    });
  });

  it('one that begins with a backup also lacks what came after that, until it replicates', () => {
    const joining = { position: '0-1-50', before: '', made: now - 19 * hour, began: now, spareBytes: 1 };
    const sizes = { bytes: 1, total: 2, bytesPerSecond: 0 };
    const progress = { v: 1, phase: 'receiving', from: 'backup b', ...sizes, joining } as const;
    const server = 'mariadb.service is inactive';
    const fetching = { ...by.observed('i-3', { server }), copy: known({ runs: true, progress }, by.now) };
    const before = { 'i-3': now - hour };
    const both = { ...all, ...before, 'the backup on i-3': now - 19 * hour };
    expect(lacking(told(publish(fetching)), before)).toEqual(both);
    // Its server starts with that data, or the host is off.
    expect(lacking(told(publish(by.observed('i-3', { server }))), both)).toEqual(both);
    expect(lacking({ peers: [by.peer('i-2', {}, follows), by.silent('i-3')] }, both)).toEqual(both);
    expect(lacking(told({ ...follows, lagSeconds: 3_600 }), both)).toEqual({ ...all, 'i-3': now - hour });
  });

  it('one that is gone needs nothing', () => {
    const members = known(by.members(by.ids, { 'i-3': 'gone' }), by.now);
    expect(lacking({ members, peers: [by.peer('i-2', {}, follows), by.silent('i-3')] })).toEqual(all);
  });

  it('one without a vote counts, too, but not in reserve', () => {
    const peers = [by.peer('i-2', {}, follows), by.peer('i-3', {}, follows), by.silent('i-4')];
    const list = by.members([...by.ids, 'i-4']);
    expect(lacking({ members: known(list, by.now), peers })).toEqual({ ...all, 'i-3': now, 'i-4': now });
    const pool = list.members.map((m) => (m.id === 'i-4' ? { ...m, lifecycle: 'reserve' as const } : m));
    expect(lacking({ members: known({ ...list, members: pool }, by.now), peers })).toEqual({
      ...all,
      'i-3': now,
    });
  });

  it('an unreachable voter counts also while the role store was not read since the start', () => {
    const peers = [by.peer('i-2', {}, follows)];
    const members = known(by.members(['i-1', 'i-2']), by.now);
    const state = stateWith({ voters: { incarnation: 'inc-1', entry: by.votersEntry() } });
    expect(lacking({ members, roles: unknown('it is silent'), state, peers })).toEqual({
      ...all,
      'i-3': now,
    });
  });
});

describe('what this host saw', () => {
  const look = (
    files: FakeFiles,
    sql: AnsweringSql,
    minutes: number,
    more: Partial<Facts> = {},
    options = {},
  ) =>
    observeLacking(
      inputOf(options),
      living('i-1', { at: { wall: now + minutes * 60_000, mono: 1 }, ...told(follows), ...more }),
      { files, sql },
    );
  const prepared = () => [new FakeFiles(new FakeClock()), new AnsweringSql()] as const;
  const peers = [by.peer('i-2', {}, follows), by.silent('i-3')];

  it("is kept between observations, and is read from the agent's note after a long stop", async () => {
    const [files, sql] = prepared();
    expect(await look(files, sql, 0)).toMatchObject({ 'i-3': now });
    expect(await look(files, sql, 5, { peers })).toMatchObject({ 'i-3': now });
    expect(await look(files, sql, 9 * 24 * 60, { peers })).toMatchObject({ 'i-3': now });
    const state = stateWith({ notes: { 'mysql.logs': { since: { 'i-3': 7 } } } });
    expect(await look(...prepared(), 7, { peers, state })).toMatchObject({ 'i-3': 7 });
  });

  it('assumes nothing about members that were down before its first observation', async () => {
    const [files, sql] = prepared();
    const nobody: Partial<Facts> = {
      members: unknown('the cloud is silent'),
      roles: unknown('it is silent'),
    };
    expect(await look(files, sql, 0, { peers, ...nobody })).toEqual({});
    expect(await look(files, sql, 1, { peers })).toMatchObject({ 'i-2': now + 60_000, 'i-3': 0 });
    expect(await look(files, sql, 2, { peers })).toMatchObject({ 'i-3': 0 });
    expect(await look(files, sql, 3)).toMatchObject({ 'i-3': now + 180_000 });
    const state = stateWith({ notes: { 'mysql.logs': { since: { 'i-2': 7 } } } });
    expect(await look(...prepared(), 4, { peers, state })).toMatchObject({ 'i-3': now + 240_000 });
  });

  const note = (files: FakeFiles, name: string, content: object) =>
    files.put(`${stateDirectory}/${name}`, JSON.stringify({ v: 1, ...content }));

  it('has the binary logs that wait to be stored', async () => {
    const stored = { backup: { target: '/backups', logs: '1m' } };
    const [files, sql] = prepared();
    const seen = async (minutes: number) => (await look(files, sql, minutes, {}, stored))['backup.logs'];
    expect([await seen(0), await seen(5)]).toEqual([now, now]);
    const waiting = { position: '0-1-7', since: now - 2 * hour };
    note(files, archiveStatusFile, { at: now, waiting });
    expect(await seen(5)).toBe(now - 2 * hour);
    // The last run that stored any began an hour before the first that could not.
    note(files, archiveStatusFile, { at: now, upTo: now - 3 * hour, waiting });
    expect(await seen(5)).toBe(now - 3 * hour);
    note(files, archiveStatusFile, { at: now, upTo: now });
    expect(await seen(90)).toBe(now);
    expect(await look(files, sql, 0)).not.toHaveProperty('backup.logs');
  });

  it('includes the newest backup, since an operator may archive later logs by hand', async () => {
    const [files, sql] = prepared();
    const byHand = async (backup: object) =>
      (
        await look(
          files,
          sql,
          0,
          {},
          { backup: { target: '/backups', every: 'never', logs: 'never', ...backup } },
        )
      )['agent backup logs'];
    expect(await byHand({})).toBeUndefined();
    const began = Date.UTC(2025, 11, 1, 3);
    const at = Date.UTC(2025, 11, 1, 9);
    // It was stored hours after its data was copied.
    note(files, backupStatusFile, { since: 0, at, newest: { id: '20251201-030000-3fa9c2d1', at } });
    expect(await byHand({ every: '0 3 1 * *' })).toBe(began);
    // Nothing renews that look any more.
    expect(await byHand({})).toBeUndefined();
    const both = { backup: { target: '/backups', every: '0 3 1 * *', logs: '1m' } };
    const found = await look(files, sql, 0, {}, both);
    expect(found).toMatchObject({ 'backup.logs': began });
    expect(found).not.toHaveProperty('agent backup logs');
    // The first run has seen the target, and is about to store them.
    note(files, archiveStatusFile, { at: now, waiting: { position: '0-1-7', since: now } });
    expect(await look(files, sql, 0, {}, both)).toMatchObject({ 'backup.logs': began });
  });
});
