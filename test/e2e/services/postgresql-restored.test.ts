/** What a host with PostgreSQL 15 on Debian 12 does with restored data: it takes a table back, and rehearses the upgrade to Debian 13's 17. */
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { baseImage, packageFiles, withAgent, withPackages, withRepository } from '../../../lab/bed/index.ts';
import { postgresql15Packages } from '../../../lab/cluster/images.ts';
import { bringsTableBack } from '../../support/journey/postgresql-table.ts';
import { configure, once, sql, writeSecret } from '../../support/postgresql/index.ts';

/** Its repository has Debian 13's packages, with all that they depend on. */
const image = async () =>
  withRepository(
    await withAgent(await withPackages(await postgresql15Packages(), 'ip4r', ['postgresql-15-ip4r'])),
    await packageFiles(
      await baseImage('debian-13'),
      ['postgresql-17', 'postgresql-17-ip4r', 'libc-bin'],
      ': >/var/lib/dpkg/status',
    ),
  );

describe('restored data of PostgreSQL', { timeout: 600_000 }, () => {
  const fixture = useBed('pg-restored', image, [{ name: 'r1' }]);
  const host = () => fixture.bed.host('r1');
  const sh = (script: string) => host().run(['sh', '-ec', script], { timeoutMs: 500_000, cwd: '/' });
  const agent = (line: string) => host().exec(['agent', ...line.split(' ')], { timeoutMs: 500_000 });

  beforeAll(async () => {
    await sh(`mkdir -m 755 /srv/backups /srv/bookworm; : >/srv/bookworm/Packages
      echo 'deb [trusted=yes] file:/srv/bookworm ./' >/etc/apt/sources.list.d/bed.list`);
    await writeSecret(host(), { db: 'a password' });
    await configure(host(), {
      db: { profile: 'postgresql', options: { database: 'shop', backup: { target: '/srv/backups' } } },
    });
    expect(await once(host())).toMatchObject({ code: 0 });
    await sql(
      host(),
      "CREATE EXTENSION ip4r; CREATE TABLE nets (net ip4r PRIMARY KEY); INSERT INTO nets VALUES ('10.0.0.0/8')",
      'shop',
    );
    await sql(
      host(),
      'ALTER SYSTEM SET max_logical_replication_workers = 3; ALTER SYSTEM SET max_worker_processes = 9',
    );
    // The timer's first backup may hold the lock.
    await vi.waitFor(() => sh('agent backup now'), { timeout: 300_000, interval: 5_000 });
  }, 600_000);

  it('brings a dropped table back', () => bringsTableBack(host(), host(), 'shop'));

  it('replaces nothing without --yes, and loads a table beside the live one', async () => {
    expect(await agent('restore --table shop.nets --replace')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('plan: replace shop.nets'),
    });
    const { table } = JSON.parse(await sh('agent restore --table shop.nets --as before --format json'));
    expect(table).toEqual({ name: 'shop.before', rows: 1, leftOut: [], orphans: [] });
    expect(await sql(host(), 'TABLE before', 'shop')).toBe('10.0.0.0/8');
  });

  it('runs no subscription on a copy, whatever ALTER SYSTEM has set', async () => {
    const [start, , stop] = (await sh('agent restore --into /srv/back'))
      .split('\n')
      .filter((line) => line.startsWith('  '));
    const show = "runuser -u postgres -- psql -XAt -h /srv/back -c 'SHOW max_logical_replication_workers'";
    expect(await sh(`${start} >&2; ${show}; ${stop} >&2`)).toBe('0\n');
  });

  it('rehearses the upgrade once its mirror has Debian 13, and leaves nothing behind', async () => {
    expect(await agent('upgrade --check')).toMatchObject({
      code: 69,
      stderr: expect.stringContaining('that has trixie'),
    });
    await sh('ln -s repo /srv/trixie');
    const traces = () =>
      sh(
        'cksum /var/lib/dpkg/status; ls /usr/lib/postgresql; find /var/tmp /var/lib/apt -maxdepth 2 -name "hostkeel*" -o -name "*trixie*"',
      );
    const before = await traces();
    expect(await sh('agent upgrade --check')).toMatch(
      /wal_level.*2 tables checked.*15\.\d+ → 17\.\d+: 0 errors, 1 warning/s,
    );
    expect(await traces()).toBe(before);
  });
});
