/** Whether there is a backup of late, by what the timed run of this host has left. */
import { describe, expect, it } from 'vitest';
import { backupStartFile } from '../../../../../src/model/backup-start.ts';
import { type BackupJobStatus, backupStatusFile } from '../../../../../src/model/backup-status.ts';
import type { PeerAnswer } from '../../../../../src/model/peer.ts';
import { stateDirectory } from '../../../../../src/model/places.ts';
import {
  type VerificationJobStatus,
  verificationStatusFile,
} from '../../../../../src/model/verification-status.ts';
import { backupAgeVerdict } from '../../../../../src/services/common/verdict-backup.ts';
import { checkBackups } from '../../../../../src/services/mysql/backup/check.ts';
import { timerPath, verifyTimerPath } from '../../../../../src/services/mysql/backup/desired/backup-timer.ts';
import { optionsSchema } from '../../../../../src/services/mysql/options.ts';
import { measureSamples } from '../../../../../src/status/reports/metrics.ts';
import { FakeClock } from '../../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../../support/fakes/files.ts';

const hour = 3_600_000;
const day = 24 * hour;
const now = 1_000 * day;
const look = (hours: number, more: Partial<BackupJobStatus> = {}): BackupJobStatus => ({
  v: 1,
  since: now - 100 * day,
  at: now,
  newest: { id: 'b-1', at: now - hours * hour },
  ...more,
});
const judged = (seen: BackupJobStatus) => backupAgeVerdict(seen, day, now);

describe('the check of backups', () => {
  it('warns from one and a half times the schedule, and fails from three times', () => {
    const outcomes = [0, 35, 36, 71, 72].map((hours) => judged(look(hours)).outcome);
    expect(outcomes).toEqual(['pass', 'pass', 'degraded', 'degraded', 'fail']);
    expect(judged(look(36))).toMatchObject({ expected: 'at most 1d12h old', found: '1d12h old' });
  });

  it("counts from the timer's first run when there is no backup", () => {
    const { newest: _, ...none } = look(0);
    expect(judged({ ...none, since: now - hour })).toMatchObject({ outcome: 'degraded', found: 'none' });
    expect(judged(none).outcome).toBe('fail');
  });

  it('says what stands in the way, and where one sees more', () => {
    const because = (more: Partial<BackupJobStatus>) => judged(look(80, more)).because;
    expect(because({ failed: { at: now - 2 * hour, because: 'no room' } })).toBe(
      'the last run here failed 2h ago: no room: journalctl -u hostkeel-backup',
    );
    const unseen = { at: now - hour, because: 'the target is silent' };
    expect(because({ unseen, idle: 'replication does not run' })).toContain('1h ago: the target is silent');
    expect(because({ making: now - hour })).toContain('a backup is running here, started 1h ago');
    expect(because({ at: now - 5 * hour })).toContain('systemctl restart --no-block hostkeel-backup.timer');
    expect(because({ idle: 'replication does not run' })).toBe(
      'not made here: replication does not run; see agent check on the other hosts',
    );
    expect(because({})).toBe('no run failed here; see agent check on the other hosts');
  });

  it('is made only where there is a schedule, and is unknown until the timer has run', async () => {
    const files = new FakeFiles(new FakeClock());
    const ask = (backup: object) =>
      checkBackups(optionsSchema.parse({ backup }), files, { at: { wall: now, mono: day }, peers: [] });
    expect(await ask({ target: '/b', every: 'never' })).toEqual([]);
    expect(await ask({ target: '/b' })).toMatchObject([{ outcome: 'unknown' }]);
    files.put(`${stateDirectory}/${backupStatusFile}`, '{"v": 1');
    expect(await ask({ target: '/b', every: '24h' })).toMatchObject([{ outcome: 'unknown' }]);
    files.put(`${stateDirectory}/${backupStatusFile}`, JSON.stringify(look(80)));
    expect(await ask({ target: '/b', every: '24h' })).toMatchObject([{ outcome: 'fail' }]);
  });

  it('expects nothing in the first half hour of a host or of its timer', async () => {
    const ask = async (uptime: number, timerAge: number) => {
      const files = new FakeFiles(new FakeClock());
      files.put(timerPath, '', { changedAt: now - timerAge });
      const options = optionsSchema.parse({ backup: { target: '/b', every: '24h', logs: 'never' } });
      return (await checkBackups(options, files, { at: { wall: now, mono: uptime }, peers: [] }))[0]?.outcome;
    };
    const short = hour / 3;
    const long = hour;
    expect([await ask(short, long), await ask(long, short), await ask(long, long)]).toEqual([
      'pass',
      'pass',
      'unknown',
    ]);
    const { newest: _, ...none } = look(0);
    const first = { ...none, since: now - short };
    expect(judged(first)).toMatchObject({ outcome: 'pass', found: 'none yet' });
    expect(judged({ ...first, unseen: { at: now, because: 'no' } }).outcome).toBe('degraded');
  });

  it('reports the last verification separately, and counts from when it was enabled until the first one', async () => {
    const ask = async (more: Partial<VerificationJobStatus>) => {
      const files = new FakeFiles(new FakeClock());
      const seen: VerificationJobStatus = { v: 1, since: now - day, at: now, ...more };
      files.put(`${stateDirectory}/${verificationStatusFile}`, JSON.stringify(seen));
      const options = optionsSchema.parse({ backup: { target: '/b', every: 'never', verify: '7d' } });
      return (await checkBackups(options, files, { at: { wall: now, mono: day }, peers: [] }))[0];
    };
    const ago = (days: number) => now - days * day;
    const outcomes = async (of: (days: number) => Partial<VerificationJobStatus>) =>
      Promise.all([10, 11, 20, 21].map(async (days) => (await ask(of(days)))?.outcome));
    const expected = ['pass', 'degraded', 'degraded', 'fail'];
    expect(await outcomes((days) => ({ proved: { id: 'b-0', at: ago(days) } }))).toEqual(expected);
    expect(await outcomes((days) => ({ since: ago(days) }))).toEqual(expected);
    const proved = { id: 'b-0', at: ago(2) };
    expect(await ask({ proved })).toMatchObject({
      check: 'backup-proof',
      found: 'verified 2d ago',
      measure: { name: 'backup_proved_age_seconds', value: 172_800 },
    });
    expect(await ask({})).toMatchObject({ found: 'none verified', measure: { value: -1 } });
    const failed = { id: 'b-1', at: now - hour, because: 'damaged tables' };
    expect(await ask({ proved, failed })).toMatchObject({
      outcome: 'degraded',
      because: 'b-1 could not be verified here 1h ago: damaged tables: journalctl -u hostkeel-proof',
    });
  });

  it("expects no verification before this host's timer could run", async () => {
    const options = optionsSchema.parse({ backup: { target: '/b', every: 'never', verify: '7d' } });
    const ask = async (mono: number) =>
      (await checkBackups(options, new FakeFiles(new FakeClock()), { at: { wall: now, mono }, peers: [] }))[0]
        ?.outcome;
    expect([await ask(hour), await ask(4 * hour)]).toEqual(['pass', 'unknown']);
  });

  it('has its age as a metric', () => {
    const { newest: _, ...none } = look(0);
    const values = [look(2), none].map((seen) => {
      const verdict = { ...judged(seen), service: 'mysql', durationMs: 0 };
      return measureSamples([verdict])[0];
    });
    expect(values).toMatchObject([
      { name: 'backup_age_seconds', values: [{ labels: { service: 'mysql' }, value: 7_200 }] },
      { values: [{ value: -1 }] },
    ]);
  });
});

describe('the default schedule', () => {
  const held = { because: '/b has no room', remedy: 'make room' };
  const ask = (backup: object, notes: object, peers: readonly PeerAnswer[] = []) => {
    const files = new FakeFiles(new FakeClock());
    files.put(verifyTimerPath, '', { changedAt: now - 2 * day });
    for (const [name, note] of Object.entries(notes))
      files.put(`${stateDirectory}/${name}`, JSON.stringify({ v: 1, at: now, ...note }));
    const options = optionsSchema.parse({ backup: { target: '/b', ...backup } });
    return checkBackups(options, files, { at: { wall: now, mono: 9 * day }, peers });
  };

  it('gives the step while it is held back, and changes no outcome', async () => {
    expect(await ask({}, { [backupStartFile]: { held } })).toMatchObject([
      {
        outcome: 'pass',
        warning: {
          because: 'there are no scheduled backups yet: /b has no room',
          remedy: expect.stringMatching(/^make room; .* every: 24h and logs: 1m .* every: never/),
        },
      },
    ]);
    const notes = { [backupStartFile]: { held }, [backupStatusFile]: look(80) };
    expect(await ask({ every: '24h', verify: 'never' }, notes)).toMatchObject([
      { outcome: 'fail', warning: { because: 'there are no archived binary logs yet: /b has no room' } },
    ]);
    const [asked] = await ask({ every: '24h', logs: '1m' }, { [backupStartFile]: { held } });
    expect([asked?.outcome, asked?.warning]).toEqual(['pass', undefined]);
  });

  it('names an agent that is not upgraded as the reason', async () => {
    const outdated = { instance: 'i-2', status: {} } as PeerAnswer;
    const [verdict] = await ask({}, { [backupStartFile]: { held } }, [outdated]);
    expect(verdict?.warning?.because).toContain('until every agent is upgraded');
  });

  it('has a day for its first backup, however old the last one by hand is', async () => {
    const outcome = async (hours: number, status = look(500)) =>
      (await ask({}, { [backupStartFile]: { since: now - hours * hour }, [backupStatusFile]: status }))[0]
        ?.outcome;
    const failed = look(500, { failed: { at: now, because: 'no room' } });
    expect([await outcome(1), await outcome(25), await outcome(1, failed)]).toEqual(['pass', 'fail', 'fail']);
  });

  it('only warns of a verification that never had room, unless it was asked for or has worked', async () => {
    const failed = { id: 'b-1', at: now, because: 'no room', isUnfit: true };
    const verdict = async (backup: object, note: object) =>
      (await ask(backup, { [verificationStatusFile]: { since: now - 2 * day, ...note } })).at(-1);
    expect(await verdict({}, { failed })).toMatchObject({
      outcome: 'pass',
      warning: { because: expect.stringMatching(/^the backups are not verified: .*no room/) },
    });
    const degraded = [
      await verdict({ verify: '7d' }, { failed }),
      await verdict({}, { failed, proved: { id: 'b-0', at: now - day } }),
      await verdict({}, { failed: { id: 'b-1', at: now, because: 'damaged tables' } }),
    ];
    expect(degraded.map((one) => one?.outcome)).toEqual(['degraded', 'degraded', 'degraded']);
  });
});
