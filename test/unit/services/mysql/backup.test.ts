/** Where backups go, as an operator writes it. */
import { describe, expect, it } from 'vitest';
import { poolBytesOf } from '../../../../src/model/buffer-pool.ts';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import { optionsSchema, problemsOf } from '../../../../src/services/mysql/options.ts';
import { config } from '../../../support/builders/mysql.ts';

const settings = (backup: unknown, more: object = {}) =>
  mysqlProfile.data?.backup?.({
    service: 'mysql',
    options: optionsSchema.parse({ backup, ...more }),
    config: config(),
  });
const day = 86_400_000;

describe('the backup target', () => {
  it.each([
    ['s3://safe', { kind: 's3', bucket: 'safe', prefix: '' }],
    ['s3://safe/', { kind: 's3', bucket: 'safe', prefix: '' }],
    ['s3://safe.example-1/some/where/', { kind: 's3', bucket: 'safe.example-1', prefix: 'some/where' }],
    ['/srv/backups', { kind: 'directory', path: '/srv/backups' }],
  ])('%s is read', (target, expected) => {
    expect(settings({ target })?.target).toEqual(expected);
  });

  it.each(['safe', 's3:safe', 's3://', 's3://Safe/x', 's3://ab', 's3://safe/a b', 'srv/backups', '/', 7])(
    '%s is refused with both forms',
    (target) => {
      const refused = optionsSchema.safeParse({ backup: { target } });
      expect(refused.error?.issues[0]?.message).toContain('s3://bucket/prefix, or the absolute path');
    },
  );

  it('keeps a number of backups, or a time, or all', () => {
    const kept = (keep: unknown) => settings({ target: '/b', keep })?.keep;
    expect([kept(14), kept('30d'), kept('all')]).toEqual([{ count: 14 }, { ms: 30 * day }, 'all']);
    for (const keep of [0, 1.5, '14', '5m', 'never'])
      expect(optionsSchema.safeParse({ backup: { target: '/b', keep } }).success).toBe(false);
  });

  it('is used daily, or by hand, or so often, or at a time of the day', () => {
    const schedule = (more: object) => settings({ target: '/b', ...more })?.schedule;
    expect(schedule({})).toEqual({ every: day });
    expect(schedule({ every: 'never' })).toBeUndefined();
    expect(schedule({ every: '12h' })).toEqual({ every: day / 2 });
    expect(schedule({ every: '24h', at: '02:30' })).toEqual({ every: day, at: 9_000_000 });
    expect(schedule({ every: '30 2 * * 1-5' })).toEqual({ every: 3 * day, cron: '30 2 * * 1-5' });
    const refusal = (more: object) =>
      optionsSchema.safeParse({ backup: { target: '/b', ...more } }).error?.issues[0]?.message;
    for (const every of ['59m', '24', 24, 'daily', '30 2 * *', '30 25 * * *', '0,30 * * * *'])
      expect(refusal({ every })).toContain(
        'expected never, or a duration of at least 1h, such as 24h, or a five-field cron expression',
      );
    for (const at of ['24:00', '2:30', '02:30 CET', 150])
      expect(refusal({ every: '24h', at })).toContain('expected a time of day in UTC, such as "02:30"');
  });

  it('has the binary logs stored each minute, or less often', () => {
    const logs = (value: unknown) => settings({ target: '/b', logs: value })?.logs;
    expect([logs('1m'), logs('1h'), logs(undefined), logs('never')]).toEqual([
      60_000,
      3_600_000,
      60_000,
      undefined,
    ]);
    for (const value of ['30s', '2h', 1, 'often'])
      expect(optionsSchema.safeParse({ backup: { target: '/b', logs: value } }).success).toBe(false);
  });

  it('needs a time of the day that is the same each day', () => {
    const problems = (more: object) =>
      problemsOf({
        service: 'mysql',
        options: optionsSchema.parse({ backup: { target: '/b', at: '02:30', ...more } }),
        config: config(),
      });
    for (const every of ['1h', '6h', '24h', '7d', undefined]) expect(problems({ every })).toEqual([]);
    expect(problems({ every: 'never' })).toEqual([expect.stringContaining('no backup is scheduled')]);
    expect(problems({ every: '30 2 * * *' })).toEqual([expect.stringContaining('already sets the time')]);
    expect(problems({ every: '5h' })).toEqual([expect.stringContaining('backup.at: with every: 5h')]);
  });

  it('may be another server than that of AWS', () => {
    const endpoint = 'https://minio.example:9000';
    expect(settings({ target: 's3://safe/x', endpoint })?.target).toMatchObject({ endpoint });
    expect(settings({ target: '/b', endpoint })?.target).toEqual({ kind: 'directory', path: '/b' });
  });

  const problems = (more: object) =>
    problemsOf({ service: 'mysql', options: optionsSchema.parse(more), config: config() });

  it('is verified with or without a schedule for backups, at most once a day', () => {
    const parse = (verify: string) => optionsSchema.safeParse({ backup: { target: '/b', verify } }).success;
    expect([parse('7d'), parse('1d'), parse('23h'), parse('weekly')]).toEqual([true, true, false, false]);
    expect(problems({ backup: { target: '/b', verify: '7d' } })).toEqual([]);
  });

  it('is not the data itself', () => {
    expect(problems({ backup: { target: '/var/lib/mysql-backups' } })).toEqual([]);
    expect(problems({ backup: { target: '/var/lib/mysql/backups' } })).toEqual([
      expect.stringContaining('backup.target: /var/lib/mysql is the data directory'),
    ]);
  });

  it('takes all data of MySQL, and its binary logs', () => {
    const backup = { target: '/b', every: '24h', logs: '1m' };
    expect(problems({ dialect: 'mysql', backup })).toEqual([]);
  });

  it('has a place for the copy that MySQL makes on the way, where a server may write', () => {
    const backup = (scratch: unknown) => ({ dialect: 'mysql', backup: { target: '/b', scratch } });
    expect(settings({ target: '/b', scratch: '/srv/scratch' })?.scratch).toBe('/srv/scratch');
    expect(problems(backup('/srv/scratch'))).toEqual([]);
    expect(problems(backup('/var/lib/mysql/x'))).toEqual([expect.stringContaining('outside of it')]);
    expect(problems(backup('/home/x'))).toEqual([expect.stringContaining('may not write below /home')]);
    for (const value of ['srv', '/', "/a'b", 7])
      expect(optionsSchema.safeParse(backup(value)).success).toBe(false);
  });

  it('is replayed with the memory that the server will have', () => {
    const pool = (more: object) => {
      const server = settings({ target: '/b' }, more)?.server;
      return server && poolBytesOf(server, 8 * 1024 ** 3) / 1024 ** 3;
    };
    expect(pool({ buffer_pool_share: 0.25 })).toBe(2);
    expect(pool({ settings: { 'innodb-buffer-pool-size': '1G' } })).toBe(1);
  });

  it('has no default', () => {
    expect(settings(undefined)).toBeUndefined();
  });
});
