/** Binary logs stay for whoever needs them, as long as the disk has room. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decideHold,
  type HoldInput,
  type Room,
  roomOf,
} from '../../../../../src/services/mysql/backup/log-hold.ts';
import type { LogNeed } from '../../../../../src/services/mysql/backup/logs-needed.ts';

const hour = 3_600_000;
const day = 24 * hour;
const now = 1_000 * day;
const GiB = 1024 ** 3;

const needOf = (whom: string, age?: number): LogNeed => ({
  whom,
  because: 'it lacks some',
  remedy: 'agent rebuild',
  ...(age === undefined ? {} : { since: now - age }),
});
const needs = fc
  .uniqueArray(fc.constantFrom('i-1', 'i-2', 'i-3', 'backup.logs', 'new members'))
  .chain((names) =>
    fc.tuple(
      ...names.map((whom) => fc.option(fc.nat(30 * day)).map((age) => needOf(whom, age ?? undefined))),
    ),
  );
/** One for each hour of the last ten days. */
const oldLogs = Array.from({ length: 240 }, (_, i) => ({
  written: now - (240 - i) * hour,
  next: `binlog.${i + 2}`,
}));

const decide = (list: readonly LogNeed[], more: Partial<HoldInput> = {}) =>
  decideHold({
    needs: list,
    age: 7 * day,
    room: 'enough',
    ownLogs: 'whole',
    gone: undefined,
    oldLogs,
    up: 30 * day,
    now,
    ...more,
  });
const agesOf = (list: readonly LogNeed[], more: Partial<HoldInput> = {}) => {
  const written = decide(list, more).purge?.written;
  return written === undefined ? undefined : (now - written) / hour;
};

describe('binary logs', () => {
  it('are never purged while needed or younger than a week, as long as there is space', async () => {
    await fc.assert(
      fc.property(needs, fc.nat(20 * day), (list, age) => {
        const { purge, dropped } = decide(list, { age });
        const gone = purge?.written ?? 0;
        expect([list.filter(({ since = 0 }) => gone > 0 && since <= gone), dropped]).toEqual([[], []]);
        expect(now - gone).toBeGreaterThan(age);
      }),
    );
  });

  it('are purged in batches after their retention', () => {
    expect(agesOf([needOf('i-2', 0)])).toBe(7 * 24 + 1);
    expect(agesOf([needOf('i-2', 0)], { age: 9 * day })).toBe(9 * 24 + 1);
    expect(agesOf([], { oldLogs: oldLogs.slice((7 * 24) / 2 - 12 + 1) })).toBeUndefined();
    for (const room of ['enough', 'short', 'none'] as const)
      expect(agesOf([], { age: Number.POSITIVE_INFINITY, room })).toBeUndefined();
  });

  it('are kept after a long stop for members that are not back yet', () => {
    // All was off for nine days; i-3 stopped minutes before the writer, whose last log it lacks.
    const written = now - 9 * day;
    const stopped = now - 9 * day - 5 * 60_000;
    const last = [{ written, next: 'binlog.2' }];
    const lacks = { ...needOf('i-3'), since: stopped };
    const purged = (room: Room, up: number) =>
      decide([lacks, needOf('i-2', 0)], { oldLogs: last, room, up }).purge;
    expect([purged('enough', 30 * day), purged('short', hour)]).toEqual([undefined, undefined]);
    // It had six hours to come back.
    expect(purged('short', 6 * hour)).toEqual(last[0]);
  });

  it('are purged at any age on low disk space if all members have them', () => {
    expect(agesOf([needOf('i-2', 0), needOf('i-3', hour / 2)], { room: 'short' })).toBe(1);
  });

  it('that are not needed are purged first on low disk space, and an absent member gets six hours', () => {
    expect(agesOf([needOf('i-3', 5 * hour)], { room: 'short' })).toBe(6);
    const late = oldLogs.slice(-5);
    expect(agesOf([needOf('i-3', 5 * hour + 1)], { room: 'short', oldLogs: late })).toBeUndefined();
    expect(agesOf([needOf('i-3', 5 * hour + 1)], { room: 'none', oldLogs: late })).toBe(5);
    // The first one is enough: the rest is then of no use to it.
    expect(agesOf([needOf('i-3', 30 * day), needOf('i-2', 2 * day)], { room: 'short' })).toBe(240);
    expect(agesOf([needOf('new members')], { room: 'short' })).toBe(240);
  });

  it('of the last six hours are kept on low disk space for a member that may be receiving a copy', () => {
    expect(agesOf([needOf('i-3', 9 * day)], { room: 'short', gone: now - 8 * day })).toBe(7);
    expect(
      agesOf([needOf('i-3', 9 * day)], { room: 'none', gone: now - 8 * day, oldLogs: oldLogs.slice(-3) }),
    ).toBe(3);
  });

  it('of adopted data stay on a full disk, too', () => {
    const only = { ...needOf('members that begin blank'), only: true } as const;
    expect(decide([only, needOf('i-3', 9 * day)], { room: 'none', ownLogs: 'cut' }).purge).toBeUndefined();
  });

  it('are not kept for a member whose logs are already purged', () => {
    const lost = needOf('i-3', 9 * day);
    const other = needOf('i-2', 8 * day - hour);
    const first = needOf('new members');
    const hold = decide([lost, other, first], {
      gone: now - 8 * day,
      ownLogs: 'cut',
      oldLogs: oldLogs.slice(48),
    });
    expect([hold.held, hold.dropped]).toEqual([[other], [lost, first]]);
    expect(hold.purge).toBeUndefined();
    expect(decide([first], { ownLogs: 'cut' }).purge).toBeDefined();
    expect(decide([first], { ownLogs: undefined }).purge).toBeUndefined();
  });
});

describe('a disk', () => {
  it('is not made short by a copy or a restore, which leave 5 % or 10 GiB', () => {
    const roomAt = (free: number, total: number) =>
      roomOf({ freeBytes: free * GiB, totalBytes: total * GiB });
    expect([roomAt(10, 500), roomAt(10, 2_000), roomAt(1, 20)]).toEqual(['enough', 'enough', 'enough']);
    expect([roomAt(4.9, 500), roomAt(0.4, 20), roomAt(2.4, 500), roomAt(0, 20), roomAt(0, 0)]).toEqual([
      'short',
      'short',
      'none',
      'none',
      'enough',
    ]);
  });

  /** The least that is free of 10 GiB while logs of 50 MB are written, so many from cycle to cycle of the agent. */
  const leastFree = (count: number, needsAt: (time: number) => readonly LogNeed[]): number => {
    const totalBytes = 10 * GiB;
    let free = 3 * GiB;
    let time = now;
    let gone = undefined as number | undefined;
    let logs: { readonly written: number; readonly next: string }[] = [];
    let least = free;
    const decideAt = (at: number) =>
      decideHold({
        needs: needsAt(at),
        age: 7 * day,
        room: roomOf({ freeBytes: free, totalBytes }),
        ownLogs: gone === undefined ? 'whole' : 'cut',
        gone,
        oldLogs: logs.slice(0, 20),
        up: 30 * day,
        now: at,
      });
    for (let i = 1; i <= 2_000; i += 1) {
      time += 30_000 / count;
      free -= 50e6;
      least = Math.min(least, free);
      logs = [...logs, { written: time, next: `binlog.${i + 1}` }];
      const passes = i % count === 0 ? 60 : 0;
      for (let pass = 0; pass < passes; pass += 1) {
        const { purge } = decideAt(time);
        if (purge === undefined) break;
        const removed = logs.indexOf(purge) + 1;
        logs = logs.slice(removed);
        gone = purge.written;
        free += removed * 50e6;
      }
    }
    return least;
  };

  it('that fills up is freed by purging the oldest binary logs, even if a member is absent', () => {
    const follows = (time: number): LogNeed => ({ ...needOf('i-2'), since: time });
    expect(leastFree(4, (time) => [follows(time)])).toBeGreaterThan(0);
    const away = { ...needOf('i-3'), since: now };
    expect(leastFree(2, (time) => [follows(time), away])).toBeGreaterThan(0);
  });
});
