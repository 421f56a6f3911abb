/** PostgreSQL's backups on a host: made, verified, all lost, and restored row by row. Each test builds on the one before. */
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { startMinioBeside, tlsS3 } from '../../../lab/s3/beside-hosts.ts';
import { login } from '../../../lab/s3/minio.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import { postgresqlImage } from '../../support/postgresql/index.ts';

const patiently = { timeout: 90_000, interval: 300 };
const passphrase = 'a "long" #passphrase=1';
const secret = {
  db: 'a password',
  'backup-encryption': passphrase,
  'backup-s3': { username: login.AWS_ACCESS_KEY_ID, password: login.AWS_SECRET_ACCESS_KEY },
};

const targets = [
  { kind: 'directory', place: { target: '/srv/backups' } },
  { kind: 's3', place: { target: 's3://backups/shop', endpoint: tlsS3.endpoint, ca_file: tlsS3.caFile } },
];

describe.for(targets)('backups in $kind', ({ kind, place }) => {
  const fixture = useBed(`pg-backups-${kind}`, postgresqlImage, [{ name: 'b1' }]);
  const host = () => fixture.bed.host('b1');
  const sh = (script: string) => host().run(['sh', '-ec', script], { timeoutMs: 180_000, cwd: '/' });
  const agent = async (...args: string[]) => {
    const { code, stdout, stderr } = await host().exec(['agent', ...args], { timeoutMs: 240_000 });
    return { code, stdout, said: stdout + stderr };
  };
  const ok = async (...args: string[]): Promise<string> => {
    const result = await agent(...args);
    expect(result.code, result.said).toBe(0);
    return result.stdout;
  };
  const report = async (...args: string[]) =>
    JSON.parse(await ok(...args, '--format', 'json')) as BackupReport;
  const sql = (text: string, socket = '/run/postgresql') =>
    host().run(['runuser', '-u', 'postgres', '--', 'psql', '-XAtq', '-h', socket, 'shop', '-c', text], {
      cwd: '/',
    });
  const rows = (socket?: string) => sql('SELECT * FROM orders ORDER BY id', socket);
  const add = (from: number) =>
    sql(`INSERT INTO orders SELECT n, gen_random_uuid() FROM generate_series(${from}, ${from + 199}) n`);
  const configure = (more: object = {}) => {
    const db = {
      profile: 'postgresql',
      options: {
        database: 'shop',
        settings: { shared_preload_libraries: 'pg_stat_statements' },
        backup: { ...place, keep: 2, verify: 'never', ...more },
      },
    };
    const config = {
      secrets: { provider: 'file', credentials: '/etc/hostkeel/secrets.json' },
      services: { db },
    };
    return host().writeFile('/etc/hostkeel/agent.yaml', JSON.stringify(config));
  };
  const setSecret = (keys: object) =>
    host().writeFile('/etc/hostkeel/secrets.json', JSON.stringify(keys), { mode: 0o600 });
  const loseAll = () =>
    sh(`systemctl stop hostkeel-db.backup.timer hostkeel-db.backup.service hostkeel-db.service
      rm -rf /var/lib/hostkeel* /etc/hostkeel-db /run/hostkeel/* /etc/systemd/system/hostkeel-db*; systemctl daemon-reload`);
  /** Waits until the timer's run has made a backup that is not `known`. */
  const backedUp = (known = '') =>
    vi.waitFor(async () => {
      const note = JSON.parse(await host().readFile('/var/lib/hostkeel/backups-db.json'));
      expect(note, JSON.stringify(note)).toMatchObject({ newest: { id: expect.stringMatching(/F$/) } });
      expect(note.newest.id).not.toBe(known);
      expect(note.making).toBeUndefined();
      await sh(
        '! systemctl -q is-active hostkeel-db.backup.service; [ -z "$(systemctl list-jobs --no-legend)" ]',
      );
    }, patiently);
  const seen = { moment: '', before: '', all: '', newest: '' };

  beforeAll(async () => {
    if (kind === 's3') await startMinioBeside(fixture.bed, host(), 'backups');
    else await sh('mkdir -m 755 /srv/backups');
    await setSecret(secret);
  }, 600_000);

  it('makes a first backup by itself, encrypted, and an incremental one that restores', async () => {
    await configure();
    await ok('once');
    await backedUp();
    await sql('CREATE TABLE orders (id int PRIMARY KEY, item text)');
    await add(1);
    const { backups } = await report('backup', 'now', '--incremental');
    expect(backups).toMatchObject([{ type: 'incremental', encrypted: true }]);
    seen.newest = backups[0]?.id ?? '';
    await add(201);
    seen.before = await rows();
    seen.moment = (await sh('sleep 1; date -u "+%F %T"')).trim();
    await sql('DELETE FROM orders WHERE id % 3 = 0');
    await add(401);
    seen.all = await rows();
    await ok('backup', 'logs');
    expect(await report('backup', 'verify', '--logs')).toMatchObject({
      tables: 1,
      backups: [{ id: seen.newest }],
    });
    expect(await sh('ls /var/tmp')).not.toContain('hostkeel-proof');
    const holders = await sh(
      `grep -rlF '${passphrase.slice(-13)}' /etc /run/hostkeel /var/lib/hostkeel /var/log | xargs stat -c '%a %U %n' | sort`,
    );
    expect(holders).toBe(
      '600 postgres /etc/hostkeel-db/pgbackrest.conf\n600 root /etc/hostkeel/secrets.json\n',
    );
  }, 300_000);

  it("verifies without anything that the database's owner has defined or set", async () => {
    await sql(`SET ROLE shop;
      CREATE VIEW public.pg_stat_user_tables AS SELECT generate_series(1, 4242) WHERE current_setting('is_superuser') = 'on';
      ALTER DATABASE shop SET search_path = public, pg_catalog`);
    await ok('backup', 'logs');
    expect(await report('backup', 'verify', '--logs')).toMatchObject({ tables: 1 });
    await sql(`SET ROLE shop; DROP VIEW public.pg_stat_user_tables;
      ALTER DATABASE shop SET role = shop; ALTER DATABASE shop SET local_preload_libraries = nosuch`);
    await ok('backup', 'logs');
    expect(await report('backup', 'verify', '--logs')).toMatchObject({ tables: 1 });
    await sh("runuser -u postgres -- psql -c 'ALTER DATABASE shop RESET ALL'");
    await ok('backup', 'logs');
  }, 300_000);

  it("confines a private server, and mounts nothing over root's directories for it", async () => {
    const links = '/var/lib/hostkeel-db/data/pg_tblspc';
    const pid = '/var/tmp/hostkeel-proof-db/postmaster.pid';
    const server =
      await sh(`mkdir -p /srv/probe/inner; mv ${links} ${links}.own; runuser -u postgres -- ln -s /srv/probe ${links}
      agent backup verify >&2 & until [ -s ${pid} ]; do kill -0 $!; sleep 0.01; done
      read -r pid <${pid}; cat /proc/$pid/status /proc/$pid/mountinfo
      wait $!; rm ${links}; mv ${links}.own ${links}`);
    expect(server).not.toContain('/srv/probe');
    expect(server).toMatch(/^NoNewPrivs:\s+1$/m);
  }, 300_000);

  it('restores to a moment beside the server, and the commands that it prints work', async () => {
    const printed = await ok('restore', '--to', seen.moment, '--into', '/srv/back');
    const [start = '', dump = '', stop = ''] = printed.split('\n').filter((line) => line.startsWith('  '));
    await sh(start);
    expect(await rows('/srv/back')).toBe(seen.before);
    expect(await sql('SHOW archive_mode', '/srv/back')).toBe('off\n');
    await sql('CREATE EXTENSION pg_stat_statements; SELECT FROM pg_stat_statements', '/srv/back');
    expect(await sh(dump.replace('TABLE DATABASE > table.sql', 'orders shop'))).toContain(
      'COPY public.orders',
    );
    await sh(stop);
    expect(await rows()).toBe(seen.all);
  }, 300_000);

  it('tells when archiving fails, and why', async () => {
    const archive = async () => {
      const { stdout } = await agent('check', '--format', 'json');
      return /"check":\s*"backup-archive".*?"outcome":\s*"(\w+)"/s.exec(stdout)?.[1] ?? stdout;
    };
    expect(await archive()).toBe('pass');
    await sh('sed -i "s/^repo1-cipher-pass=/&x/" /etc/hostkeel-db/pgbackrest.conf');
    await sql('SELECT txid_current(), pg_switch_wal()');
    await sh('touch -d "-1 hour" /var/lib/hostkeel-db/data/pg_wal/archive_status/*.ready');
    expect(await archive()).toBe('fail');
    expect(await agent('backup', 'logs')).toMatchObject({
      code: 1,
      said: expect.stringContaining('"backup-encryption"'),
    });
  }, 300_000);

  it('makes no empty database over backups, and restores every row with begin, also after a kill', async () => {
    const authority = await ok('authority', 'db');
    await loseAll();
    const refused = await agent('once');
    expect(refused).toMatchObject({
      code: 4,
      said: expect.stringMatching(/holds 2 backups.*backup\.begin: latest/s),
    });
    await configure({ begin: 'latest' });
    const once = ok('once');
    await sh(`until [ -e /var/lib/hostkeel-db/.hostkeel-restoring/postmaster.pid ]; do sleep 0.02; done
      systemctl kill --signal=KILL hostkeel-db.begin.service; [ ! -e /var/lib/hostkeel-db/data ]`);
    await once;
    expect(await rows()).toBe(seen.all);
    await host().writeFile('/srv/authority.pem', authority);
    const verifying = 'host=127.0.0.1 user=shop sslmode=verify-full sslrootcert=/srv/authority.pem';
    await host().run(['env', `PGPASSWORD=${secret.db}`, 'psql', '-Xw', verifying, '-c', '']);
    await backedUp(seen.newest);
  }, 300_000);

  it('begins at a moment, but not with a wrong key, and its new timeline survives the next loss', async () => {
    seen.newest = (await report('backup', 'list')).backups.at(-1)?.id ?? '';
    await loseAll();
    await setSecret({ ...secret, 'backup-encryption': 'another' });
    await configure({ begin: `latest to ${seen.moment}` });
    expect(await agent('once')).toMatchObject({
      code: 1,
      said: expect.stringContaining('"backup-encryption"'),
    });
    await setSecret(secret);
    await ok('once');
    expect(await rows()).toBe(seen.before);
    await backedUp(seen.newest);
    expect((await report('backup', 'list')).backups.map(({ type }) => type)).toEqual(['full', 'full']);
    await add(1001);
    const later = await rows();
    seen.newest = (await report('backup', 'list')).backups.at(-1)?.id ?? '';
    await ok('backup', 'logs');
    await loseAll();
    await configure({ begin: 'latest' });
    // This time the daemon does it, from within its sandbox.
    await sh('systemctl start hostkeel');
    await ok('once');
    expect(await rows()).toBe(later);
    await backedUp(seen.newest);
  }, 600_000);

  it('rewinds twice in a row, the second time to what the first gave up, also when the agent is killed', async () => {
    const moment = async () => (await sh('sleep 1; date -u "+%F %T"')).trim();
    await sh('systemctl start hostkeel');
    const first = await rows();
    const early = await moment();
    await add(5001);
    // Made after the first moment, so it does not lead to the rewound database.
    const givenUp = (await report('backup', 'now', '--incremental')).backups[0]?.id ?? '';
    await add(6001);
    const second = await rows();
    const late = await moment();
    await sql('DROP TABLE orders');
    expect(await agent('rewind', '--to', early)).toMatchObject({
      code: 2,
      stdout: expect.stringContaining('given up'),
    });
    // The command and the agent are killed as soon as the restored data is handed over, so no backup follows.
    await sh(`agent rewind --to '${early}' --yes & until [ -e /var/lib/hostkeel-db/.hostkeel-rewound ]; do kill -0 $!; sleep 0.01; done
      kill -KILL $!; systemctl kill --kill-who=main --signal=KILL hostkeel`);
    await vi.waitFor(async () => expect(await rows()).toBe(first), patiently);
    await add(7001);
    const third = await rows();
    await ok('backup', 'logs');
    expect((await report('backup', 'list')).backups.find(({ id }) => id === givenUp)).toMatchObject({
      givenUp: true,
    });
    expect((await report('backup', 'verify', '--logs')).backups[0]?.id).not.toBe(givenUp);
    await ok('backup', 'verify', givenUp, '--logs');
    const rewound = await moment();
    await ok('rewind', '--to', late, '--yes');
    expect(await rows()).toBe(second);
    await ok('rewind', '--to', rewound, '--yes');
    expect(await rows()).toBe(third);
    expect(await sh('ls -A /var/lib/hostkeel-db')).toMatch(/^(before-rewind-\S+\n){3}data\n$/);
  }, 600_000);

  it('replays CREATE TABLESPACE away from the live files, and refuses to rewind with one', async () => {
    await sh('install -d -o postgres -g postgres /srv/space');
    await sql("CREATE TABLESPACE space LOCATION '/srv/space'");
    await sql('CREATE TABLE apart TABLESPACE space AS SELECT 1 AS n');
    const moment = (await sh('sleep 1; date -u "+%F %T"')).trim();
    await sql('UPDATE apart SET n = 2; CHECKPOINT');
    await ok('backup', 'logs');
    const live = () => sh('find /srv/space -type f -exec md5sum {} +');
    const before = await live();
    const printed = await ok('restore', '--to', moment, '--into', '/srv/spaced');
    const [start = '', , stop = ''] = printed.split('\n').filter((line) => line.startsWith('  '));
    await sh(start);
    expect(await sql('SELECT n FROM apart', '/srv/spaced')).toBe('1\n');
    await sh(stop);
    expect(await live()).toBe(before);
    expect(await agent('rewind', '--to', moment, '--yes')).toMatchObject({
      code: 4,
      said: expect.stringContaining('/srv/space'),
    });
  }, 300_000);

  if (kind === 'directory')
    it('takes neither an unreadable nor a missing WAL file for the end of the archive', async () => {
      await add(3001);
      const middle = (await sql('SELECT pg_walfile_name(pg_switch_wal())')).trim();
      await add(2001);
      await ok('backup', 'logs');
      const each = `find /srv/backups -name '${middle}-*'`;
      await sh(`${each} -exec chmod 0 {} +`);
      expect(await agent('backup', 'verify', '--logs')).toMatchObject({
        code: 1,
        said: expect.stringContaining(middle),
      });
      await sh(`${each} -delete`);
      expect(await agent('backup', 'verify', '--logs')).toMatchObject({
        code: 1,
        said: expect.stringContaining('has a gap'),
      });
    }, 600_000);

  if (kind === 'directory')
    it('reports a gap that it cannot fill, and makes a backup from which the newest rows restore', async () => {
      await add(8001);
      const lost = (await sql('SELECT pg_walfile_name(pg_switch_wal())')).trim();
      await add(9001);
      await sql('CHECKPOINT');
      await agent('backup', 'logs');
      await sh(`find /srv/backups /var/lib/hostkeel-db/data/pg_wal -name '${lost}*' -delete`);
      expect(await agent('backup', 'logs')).toMatchObject({
        code: 1,
        said: expect.stringContaining('the archive lacks'),
      });
      await sh('systemctl start hostkeel-db.backup');
      await ok('once');
      await vi.waitFor(async () => expect(await ok('status')).toContain('the archive lacks'), patiently);
      await ok('backup', 'logs');
      await ok('backup', 'verify', '--logs');
    }, 600_000);

  it('gives up a backup to the previous repository, and makes one in a new repository at once', async () => {
    const newest = (await report('backup', 'list')).backups.at(-1)?.id;
    // A backup waits for its WAL, which a stopped archiver does not send.
    const archiver = (await sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'archiver'")).trim();
    await sh(`kill -STOP ${archiver}`);
    await configure({ name: 'second' });
    await ok('once');
    await vi.waitFor(
      () =>
        sh(
          'ls /var/lib/hostkeel-db/data/pg_wal/archive_status/*.ready; grep making /var/lib/hostkeel/backups-db.json',
        ),
      patiently,
    );
    await configure({ name: 'third' });
    await ok('once');
    await sh(`kill -CONT ${archiver}`);
    await backedUp(newest);
    expect(await report('backup', 'verify', '--logs')).toMatchObject({
      target: expect.stringContaining('/third/'),
      tables: 2,
    });
  }, 600_000);
});
