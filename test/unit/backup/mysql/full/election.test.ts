/** When a backup is due, and which host makes it. */
import { rmSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  type BackupHostState,
  type BackupHostStatus,
  begunAt,
  exchangeHostStates,
  isDue,
  isTurn,
  isTurnNow,
  isTurnQuietly,
  publishHostState,
} from '../../../../../src/backup/mysql/full/election.ts';
import { type Host, markOf } from '../../../../../src/backup/mysql/full/id.ts';
import { backups } from '../../../../support/data/backups.ts';

const { dated, hour, incarnationId, catalog, signal, take, top } = backups();
const minute = 60_000;
const day = 24 * hour;

describe('a backup is due', () => {
  const midnight = Date.parse('2026-12-24T00:00:00Z');

  it('at once if there is none, and then one interval after the last began', () => {
    expect(isDue({ every: day }, undefined, midnight)).toBe(true);
    expect(isDue({ every: day }, midnight, midnight + 23 * hour)).toBe(false);
    expect(isDue({ every: day }, midnight, midnight + day)).toBe(true);
  });

  it('at the same poll each day, even if that comes some seconds early', () => {
    expect(isDue({ every: day }, midnight + 5_000, midnight + day)).toBe(true);
  });

  it('at a time of the day, whenever the last one was made', () => {
    const nightly = { every: day, at: 2.5 * hour };
    const made = midnight - 4 * hour;
    expect(isDue(nightly, made, midnight + 2.4 * hour)).toBe(false);
    expect(isDue(nightly, made, midnight + 2.5 * hour)).toBe(true);
    expect(isDue(nightly, midnight + 2.6 * hour, midnight + 26.4 * hour)).toBe(false);
    expect(isDue(nightly, midnight + 2.6 * hour, midnight + 26.5 * hour)).toBe(true);
    const often = { every: 6 * hour, at: 2.5 * hour };
    expect(isDue(often, midnight + 2.6 * hour, midnight + 8.4 * hour)).toBe(false);
    expect(isDue(often, midnight + 2.6 * hour, midnight + 8.5 * hour)).toBe(true);
  });

  it('at the times that cron has for it', () => {
    // Midnight begins a Thursday.
    const working = { every: 3 * day, cron: '30 2 * * 1-5' };
    const due = (made: number, now: number) => isDue(working, midnight + made * hour, midnight + now * hour);
    expect([due(-21, 2.4), due(-21, 2.6), due(2.6, 26.4), due(2.6, 26.6)]).toEqual([
      false,
      true,
      false,
      true,
    ]);
    expect([due(26.6, 74.6), due(26.6, 98.6)]).toEqual([false, true]);
    expect(isDue(working, undefined, midnight)).toBe(true);
  });
});

describe('the turn to make a backup', () => {
  const now = 1_000 * hour;
  const word = (host: string, is: BackupHostState, ago = 0): BackupHostStatus => ({
    host,
    is,
    at: now - ago,
  });
  const turns = (...words: readonly BackupHostStatus[]): readonly string[] =>
    words.map(({ host }) => host).filter((host) => isTurn(host, words, now));

  it('goes to one replica, and never to the primary while there is a replica', () => {
    expect(turns(word('a', 'writer'), word('b', 'replica'), word('c', 'replica'))).toEqual(['b']);
  });

  it('passes on when that host is lost, or its server is not eligible', () => {
    expect(turns(word('b', 'replica', hour), word('c', 'replica'))).toEqual(['c']);
    expect(turns(word('b', 'idle'), word('c', 'replica'))).toEqual(['c']);
  });

  it('goes to the primary once no replica has reported for two polls', () => {
    expect(turns(word('a', 'writer'), word('b', 'replica', 30 * minute))).toEqual(['b']);
    expect(turns(word('a', 'writer'), word('b', 'replica', hour))).toEqual(['a']);
  });

  it('goes to no host while a backup runs, unless the host that runs it is lost', () => {
    expect(turns(word('b', 'replica'), word('c', 'making', 20 * minute))).toEqual([]);
    expect(turns(word('b', 'replica'), word('c', 'making', hour))).toEqual(['b']);
  });
});

describe('hosts that share a target', () => {
  const hosts: readonly Host[] = ['i-1', 'i-2', 'i-3'].map((instance) => ({ instance, machineId: 'm' }));
  const speak = (host: Host, is: BackupHostState, of = incarnationId) =>
    exchangeHostStates(catalog, { host, incarnationId: of }, is, signal);

  it('elect one host, and see the newest complete backup', async () => {
    for (const host of hosts) await publishHostState(catalog, { host, incarnationId }, 'replica', signal);
    const turns = [];
    for (const host of hosts) turns.push((await speak(host, 'replica')).isTurn);
    expect(turns.filter(Boolean)).toHaveLength(1);
    const whole = await take(0);
    const cut = await take(1);
    rmSync(join(top, catalog.folder, cut.id, 'data.00002'));
    await take(2, { of: { ...incarnationId, incarnation: 'lost' } });
    const seen = await speak({ instance: 'i-1', machineId: 'm' }, 'replica');
    expect(seen.newest?.manifest.id).toBe(whole.id);
  });

  it('go by the clock of the target, whatever their own say', async () => {
    const { id } = await take(-100_000);
    dated(id, 0);
    const [host = { instance: '', machineId: '' }, other = host] = hosts;
    await publishHostState(catalog, { host: other, incarnationId }, 'making', signal);
    const path = join(top, catalog.folder, 'hosts', `${markOf(other)}.json`);
    const { now, newest, isTurn: mine } = await speak(host, 'replica');
    expect(mine).toBe(false);
    expect(now - (newest?.at ?? 0)).toBeCloseTo(now - Date.parse('2026-12-24T03:00:00Z'), -3);
    const long = new Date(now - hour);
    utimesSync(path, long, long);
    expect((await speak(host, 'replica')).isTurn).toBe(true);
  });

  it('elect the binary log archiver by separate status files, and sooner', async () => {
    const [host = { instance: '', machineId: '' }, other = host] = hosts;
    const logs = { ...catalog, folder: 'orders/logs/one' };
    const hear = () => isTurnNow(logs, { host, incarnationId }, 'writer', minute, signal);
    await publishHostState(logs, { host: other, incarnationId }, 'replica', signal);
    expect(await hear()).toMatchObject({ isTurn: false, hasOthers: true });
    const long = new Date(Date.now() - 3 * minute);
    utimesSync(join(top, logs.folder, 'hosts', `${markOf(other)}.json`), long, long);
    expect(await hear()).toMatchObject({ isTurn: true, hasOthers: false });
  });

  it('write their status for binary logs rarely, and take over from an unreachable host once logs wait', async () => {
    const [host = { instance: '', machineId: '' }, other = host] = hosts;
    const logs = { ...catalog, folder: 'orders/logs/one' };
    const pathOf = (whose: Host): string => join(top, logs.folder, 'hosts', `${markOf(whose)}.json`);
    const hear = async (behindMs: number) =>
      (await isTurnQuietly(logs, { host, incarnationId }, 'writer', { everyMs: minute, behindMs }, signal))
        .isTurn;
    await publishHostState(logs, { host: other, incarnationId }, 'replica', signal);
    await hear(0);
    const long = new Date(Date.now() - 10 * minute);
    for (const whose of [host, other]) utimesSync(pathOf(whose), long, long);
    expect(await hear(0)).toBe(false);
    expect(statSync(pathOf(host)).mtime).toEqual(long);
    expect([await hear(minute), await hear(2 * minute), await hear(0)]).toEqual([false, true, true]);
  });

  it('do not wait for hosts of another incarnation', async () => {
    const [host = { instance: '', machineId: '' }, other = host] = hosts;
    await publishHostState(
      catalog,
      { host: other, incarnationId: { ...incarnationId, incarnation: 'lost' } },
      'making',
      signal,
    );
    expect((await speak(host, 'replica')).isTurn).toBe(true);
  });

  it('use the clock of a host only for the duration of its backup', async () => {
    const manifest = await take(0);
    const took = { ...manifest, began: '2001-01-01T00:00:00.000Z', ended: '2001-01-01T02:00:00.000Z' };
    expect(begunAt({ at: 10 * hour, manifest: took })).toBe(8 * hour);
  });
});
