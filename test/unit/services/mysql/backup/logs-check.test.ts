/** Whether binary logs are stored in time, by what the timed run of this host has left. */
import { expect, it } from 'vitest';
import type { LogsEnd } from '../../../../../src/backup/mysql/binlogs/catalog.ts';
import { afterLogsPoll } from '../../../../../src/backup/mysql/binlogs/notes.ts';
import { parsePoint } from '../../../../../src/backup/mysql/binlogs/point.ts';
import { type ArchiveJobStatus, archiveStatusFile } from '../../../../../src/model/archive-status.ts';
import { backupStatusFile } from '../../../../../src/model/backup-status.ts';
import { stateDirectory } from '../../../../../src/model/places.ts';
import { checkBackups } from '../../../../../src/services/mysql/backup/check.ts';
import { optionsSchema } from '../../../../../src/services/mysql/options.ts';
import { FakeClock } from '../../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../../support/fakes/files.ts';

const minute = 60_000;
const day = 1_440 * minute;
const now = 1_000 * day;
const logs = { target: '/b', every: 'never', logs: '1m' };

const ask = async (
  look: Partial<ArchiveJobStatus> | undefined,
  { backup = logs as object, uptime = day } = {},
) => {
  const files = new FakeFiles(new FakeClock());
  const newest = { id: 'b-1', at: now - 60 * minute };
  files.put(`${stateDirectory}/${backupStatusFile}`, JSON.stringify({ v: 1, since: 0, at: now, newest }));
  if (look !== undefined)
    files.put(`${stateDirectory}/${archiveStatusFile}`, JSON.stringify({ v: 1, at: now, ...look }));
  return checkBackups(optionsSchema.parse({ backup }), files, { at: { wall: now, mono: uptime }, peers: [] });
};
const since = (minutes: number) => ({ waiting: { position: '0-1-7', since: now - minutes * minute } });

it('warns after three minutes if the runs here fail', async () => {
  const failed = { at: now, because: 'the file system is read-only' };
  const outcomes = [];
  for (const look of [since(2), since(3), { at: now - 3 * minute }])
    outcomes.push((await ask({ ...look, failed }))[0]?.outcome);
  expect(outcomes).toEqual(['pass', 'degraded', 'degraded']);
});

it('warns when something waits for long, and says why', async () => {
  const outcomes = [];
  for (const minutes of [0, 12, 13, 51, 52]) outcomes.push((await ask(since(minutes)))[0]?.outcome);
  expect(outcomes).toEqual(['pass', 'pass', 'degraded', 'degraded', 'fail']);
  const failed = { at: now - minute, because: 'no room' };
  expect(await ask({ ...since(20), failed })).toMatchObject([
    { check: 'backup', because: 'the last run here failed 1m ago: no room: journalctl -u hostkeel-logs' },
  ]);
  expect((await ask({ at: now - 20 * minute }))[0]?.because).toContain('restart --no-block hostkeel-logs');
});

it('waits for the first run after a boot', async () => {
  expect(await ask(undefined)).toMatchObject([{ outcome: 'unknown' }]);
  expect(await ask(undefined, { uptime: minute })).toMatchObject([{ outcome: 'pass' }]);
  expect(await ask(since(90), { uptime: minute })).toMatchObject([{ outcome: 'pass' }]);
});

it('warns while none is stored for want of a backup, and no longer', async () => {
  const first = afterLogsPoll({ v: 1, at: 0 }, undefined, undefined, now - 20 * minute);
  const later = afterLogsPoll(first, undefined, undefined, now);
  expect(await ask(later)).toMatchObject([
    { outcome: 'degraded', because: expect.stringContaining('agent backup now') },
  ]);
  expect(await ask(afterLogsPoll({ v: 1, at: 0 }, undefined, undefined, now))).toMatchObject([
    { outcome: 'pass', found: 'none is stored' },
  ]);
  const end = { position: parsePoint('0-1-7'), state: [], isEncrypted: false } as LogsEnd;
  expect(await ask(afterLogsPoll(later, end, undefined, now))).toMatchObject([
    { outcome: 'pass', found: 'stored in time' },
  ]);
});

it('reports lost logs until the next backup', async () => {
  const hole = { from: '0-1-5', to: '0-1-7' };
  const lost = { outcome: 'degraded', found: 'binary logs from 0-1-5 to 0-1-7 are lost' };
  expect(await ask({ hole: { ...hole, at: now - 30 * minute } })).toMatchObject([lost]);
  expect(await ask({ hole: { ...hole, at: now - 90 * minute } })).toMatchObject([{ outcome: 'pass' }]);
});

it('names tables whose changes would abort a replay, unless there is a worse problem', async () => {
  const found = [
    { prevents: 'replay', because: 'a replay stops at shop.carts', remedy: 'convert it' },
  ] as const;
  const obstacles = { at: now, found };
  expect(await ask({ obstacles })).toMatchObject([
    { outcome: 'degraded', found: found[0].because, because: 'convert it' },
  ]);
  expect(await ask({ obstacles, ...since(20) })).toMatchObject([{ found: 'late by 20m' }]);
  expect(await ask({ obstacles: { at: now, found: [] } })).toMatchObject([{ outcome: 'pass' }]);
});

it('is one check with that of the backups, whose age stays a metric', async () => {
  const both = { backup: { ...logs, every: '24h' } };
  expect(await ask({}, both)).toMatchObject([{ outcome: 'pass', because: 'b-1 is complete' }]);
  expect(await ask(since(60), both)).toMatchObject([
    { outcome: 'fail', found: 'late by 1h', measure: { name: 'backup_age_seconds', value: 3_600 } },
  ]);
});
