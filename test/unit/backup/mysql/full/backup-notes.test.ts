/** What a timed run leaves for the daemon and for the next one. */

import { expect, it } from 'vitest';
import type { Manifest } from '../../../../../src/backup/mysql/full/manifest.ts';
import {
  backupFailed,
  begun,
  isResting,
  made,
  seenFrom,
} from '../../../../../src/backup/mysql/full/notes.ts';
import { firstNotes } from '../../../../../src/model/backup-status.ts';

const hour = 3_600_000;
const schedule = { every: 24 * hour };
const now = 10_000 * hour;
const first = firstNotes(now - 100 * hour);
const manifest = { id: 'b-1' } as Manifest;

it('has the times of the target by this host’s clock, however wrong that is', () => {
  const there = now + 5_000 * hour;
  const look = seenFrom(first, { now: there, newest: { at: there - 3 * hour, manifest } }, undefined, now);
  expect(look).toEqual({ v: 1, since: first.since, at: now, newest: { id: 'b-1', at: now - 3 * hour } });
});

it('keeps why a backup failed until there is a newer backup', () => {
  const look = backupFailed(first, schedule, 'the disk is full', now - 2 * hour);
  const seen = (ago: number) =>
    seenFrom(look, { now, newest: { at: now - ago * hour, manifest } }, undefined, now).failed;
  expect(seen(3)?.because).toBe('the disk is full');
  expect(seen(1)).toBeUndefined();
  expect(made(look, 'b-2', now)).toEqual({
    v: 1,
    since: first.since,
    at: now,
    newest: { id: 'b-2', at: now },
  });
});

it('leaves the next backup to others for a while after one that failed or was killed', () => {
  const killed = begun({ ...first, making: now - hour }, schedule, now);
  expect(killed).toMatchObject({ failed: { at: now, because: 'it was interrupted' } });
  expect(killed.making).toBeUndefined();
  for (const look of [killed, backupFailed(first, schedule, 'no room', now)]) {
    expect([isResting(look, schedule, now + 2 * hour), isResting(look, schedule, now + 3 * hour)]).toEqual([
      true,
      false,
    ]);
    // The clock was ahead then.
    expect(isResting(look, schedule, now - 1_000 * hour)).toBe(false);
  }
  expect(begun(first, schedule, now)).toBe(first);
  expect(isResting(first, schedule, now)).toBe(false);
});

it('pauses long enough for other hosts to notice, however often backups are made', () => {
  const hourly = { every: hour };
  const look = backupFailed(first, hourly, 'no room', now);
  const rests = [29, 31].map((minutes) => isResting(look, hourly, now + minutes * 60_000));
  expect(rests).toEqual([true, false]);
});
