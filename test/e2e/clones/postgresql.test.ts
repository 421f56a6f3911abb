/**
 * Clones of a PostgreSQL server from its bucket: a masked single server, a recovery from an incomplete copy of the bucket, and a cluster with
 * backups of its own. Each test builds on the one before.
 */

import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Host, withAgent, withPackages } from '../../../lab/bed/index.ts';
import {
  type Cluster,
  hurried,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
} from '../../../lab/cluster/cluster.ts';
import { postgresqlMajor, postgresqlPackages } from '../../../lab/cluster/images.ts';
import { agent, untilConverged } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { tlsS3 } from '../../../lab/s3/beside-hosts.ts';
import {
  cloneRecordOn,
  doctorOnOrigin,
  filesWithPersonal,
  nextSecond,
  originKey,
  personal,
  reader,
  type S3,
  sh,
  startS3,
  untilStatusSays,
  wordsInRepository,
  writer,
} from '../../support/clones.ts';
import { cloneToSingleServer } from '../../support/journey/clone.ts';
import { configure, once, secretPath, sql, writeSecret } from '../../support/postgresql/index.ts';

const patiently = { timeout: 400_000, interval: 2_000 };
const atS3 = { endpoint: tlsS3.endpoint, ca_file: tlsS3.caFile };
const place = { of: 'shop', from: 's3://backups/production' };
const settings = {
  shared_preload_libraries: 'pg_cron',
  'cron.database_name': 'shop',
  'cron.use_background_workers': true,
};
const originSecret = { db: 'password-of-origin', 'backup-encryption': originKey, 'backup-s3': writer };
const cloneSecret = { db: 'password-of-clone', 'clone-encryption': originKey, 'clone-s3': reader };
const mask = "UPDATE people SET email = id || '@example.com'; ALTER TABLE cards DROP COLUMN number;\n";
const task = '/etc/hostkeel/mask.sql';
const disk = sharedDisk('/srv/backups');

let cluster: Cluster;
let origin: Host;
let single: Host;
let s3: S3;
const seen = { moment: '', early: '', last: '', system: '', bucket: [] as readonly object[] };

const service = (options: object) => ({
  db: { profile: 'postgresql', options: { database: 'shop', memory: '256MiB', settings, ...options } },
});
const shop = (host: Host, statements: string) => sql(host, statements, 'shop');
const orders = (host: Host) =>
  shop(host, "SELECT count(*), md5(string_agg(o::text, '' ORDER BY id)) FROM orders o");
const add = (from: number) =>
  shop(
    origin,
    `INSERT INTO orders SELECT n, gen_random_uuid() FROM generate_series(${from}, ${from + 199}) n`,
  );
const logsIn = async (host: Host, user: string, password: string): Promise<boolean> =>
  (
    await host.exec([
      'env',
      `PGPASSWORD=${password}`,
      'psql',
      '-Xw',
      '-h',
      '127.0.0.1',
      '-U',
      user,
      'shop',
      '-c',
      'SELECT',
    ])
  ).code === 0;
const systemOf = (host: Host) => sql(host, 'SELECT system_identifier FROM pg_control_system()');
const loseAll = (host: Host) =>
  sh(
    host,
    `systemctl stop hostkeel 'hostkeel-db*'; systemctl reset-failed
    rm -rf /var/lib/hostkeel* /etc/hostkeel-db /run/hostkeel/* /etc/systemd/system/hostkeel-db*; systemctl daemon-reload`,
  );
const untilBackedUp = (host: Host) =>
  vi.waitFor(async () => expect((await agent(host, 'backup', 'list')).stdout).toMatch(/\d{6}F/), patiently);

beforeAll(async () => {
  const image = await withAgent(
    await withPackages(await postgresqlPackages(), 'pg-cron', [`postgresql-${postgresqlMajor}-cron`]),
  );
  cluster = await layCluster({ name: 'pg-clones', server: 'postgresql', image });
  origin = await cluster.bed.addHost({ name: 'origin', address: '10.77.0.31' });
  single = await cluster.bed.addHost({ name: 'single', address: '10.77.0.32' });
  for (const host of [origin, single]) await host.boot();
  s3 = await startS3(cluster.bed, origin);
  await s3.introduce(single);
  await s3.allowReader({
    secrets: { provider: 'file', credentials: secretPath },
    services: service({ clone: place }),
  });
  await writeSecret(origin, originSecret);
  await configure(
    origin,
    service({ backup: { target: place.from, name: 'shop', incremental: 'never', ...atS3 } }),
  );
  expect(await once(origin)).toMatchObject({ code: 0 });
  await untilBackedUp(origin);
  // No WAL has this.
  await sql(origin, "ALTER SYSTEM SET work_mem = '7MB'");
  await vi.waitFor(() => sh(origin, 'agent backup now'), patiently);
  await shop(
    origin,
    `CREATE EXTENSION pg_cron; CREATE EXTENSION postgres_fdw;
    CREATE TABLE orders (id int PRIMARY KEY, item text); CREATE TABLE ticks (at timestamptz);
    CREATE TABLE people AS SELECT n AS id, '${personal}-' || n % 7 AS email FROM generate_series(1, 500) n;
    CREATE TABLE cards AS SELECT id, email AS number FROM people; ANALYZE;
    CREATE ROLE analyst LOGIN PASSWORD 'password-of-analyst';
    SELECT cron.schedule('1 seconds', 'INSERT INTO ticks VALUES (now())');
    CREATE SERVER billing FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '${origin.address}');
    CREATE USER MAPPING FOR PUBLIC SERVER billing OPTIONS (user 'analyst', password 'password-of-analyst');
    CREATE DATABASE closed`,
  );
  await sql(
    origin,
    `CREATE SUBSCRIPTION feed CONNECTION 'host=${origin.address} port=5499' PUBLICATION feed WITH (connect = false);
    ALTER SUBSCRIPTION feed ENABLE`,
    'closed',
  );
  await sql(origin, 'ALTER DATABASE closed ALLOW_CONNECTIONS false');
  await add(1);
  seen.system = await systemOf(origin);
  seen.early = await orders(origin);
  seen.moment = await nextSecond();
  await shop(origin, 'DELETE FROM orders WHERE id % 3 = 0');
  await vi.waitFor(() => sh(origin, 'agent backup now'), patiently);
  await add(201);
  seen.last = await orders(origin);
  await sh(origin, 'agent backup logs');
  for (const from of [401, 601]) {
    await add(from);
    await sh(origin, 'agent backup logs');
  }
  await origin.pullPlug();
  seen.bucket = await s3.objects('backups/production');
}, 1_200_000);

afterAll(async () => {
  await disk.remove();
  await cluster?.down();
}, 120_000);

it('says what is wrong with the name, the moment, the key and the rights', async () => {
  const said = async (clone: object, secret: object = {}): Promise<string> => {
    await writeSecret(single, { ...cloneSecret, ...secret });
    await configure(single, service({ clone: { ...place, ...atS3, ...clone } }));
    return doctorOnOrigin(single);
  };
  expect(await said({})).toMatch(/ ok .*would begin with backup/);
  expect(await said({ of: 'shpo' }, { 'clone-s3': writer })).toMatch(
    /no complete backup of shpo; it has shop.*\n.*clone\.of/,
  );
  expect(await said({ of: 'other' })).toMatch(/403.*\n.*agent iam-policy/);
  expect(await said({ to: '2020-01-01 00:00:00' })).toMatch(
    /no backup from before 2020.*\n.*set clone\.to to "20/,
  );
  expect(await said({}, { 'clone-encryption': 'another key' })).toContain('as "clone-encryption"');
}, 600_000);

it('stays closed while its task fails, and after a power loss in the task', async () => {
  await writeSecret(single, cloneSecret);
  await configure(single, service({ clone: { ...place, ...atS3, to: seen.moment, sql: task } }));
  await single.writeFile(task, `${mask}UPDATE nobody SET email = NULL;\n`);
  await sh(single, 'systemctl enable hostkeel; systemctl restart --no-block hostkeel');
  const said = await untilStatusSays(single, 'line 2: ERROR:  relation "nobody" does not exist');
  expect(said).toContain('correct the file');
  expect(await filesWithPersonal(single, '/var/lib/hostkeel-db')).toBe('');
  await single.writeFile(task, `${mask}\\! touch /tmp/in-task; sleep 600\n`);
  await vi.waitFor(() => sh(single, 'test -e /tmp/in-task'), patiently);
  expect(await logsIn(single, 'shop', originSecret.db)).toBe(false);
  await sh(single, 'test ! -e /var/lib/hostkeel-db/data; sync');
  await single.pullPlug();
}, 900_000);

it('equals its origin at the named second, masked, and has none of its logins, jobs and settings', async () => {
  await single.writeFile(task, mask);
  await single.boot('started');
  await untilStatusSays(single, 'is healthy');
  await untilStatusSays(single, `a clone of shop at ${seen.moment} UTC`);
  expect(await orders(single)).toBe(seen.early);
  expect(await shop(single, 'SELECT email FROM people WHERE id = 7')).toBe('7@example.com');
  expect(await filesWithPersonal(single, '/var/lib/hostkeel-db')).toBe('');
  expect(await logsIn(single, 'shop', cloneSecret.db)).toBe(true);
  expect(await logsIn(single, 'shop', originSecret.db)).toBe(false);
  await sql(single, 'ALTER ROLE analyst LOGIN');
  expect(await logsIn(single, 'analyst', 'password-of-analyst')).toBe(false);
  expect(await shop(single, `SELECT count(*) FROM ticks WHERE at > '${seen.moment}+00'`)).toBe('0');
  expect(await sql(single, 'SELECT subenabled, subslotname FROM pg_subscription; SHOW work_mem')).toBe(
    'f|\n4MB',
  );
  expect(await single.journal('hostkeel-db.service')).not.toContain('logical replication apply worker');
  expect(
    (await cloneRecordOn(single))?.disabled.map(({ what, names }) => `${what}: ${names}`).toSorted(),
  ).toEqual([
    'foreign servers: shop.billing',
    'jobs of pg_cron: shop.1',
    'logins: analyst',
    'settings of ALTER SYSTEM: work_mem',
    'subscriptions: closed.feed',
  ]);
  expect(await sh(single, `grep -rlF ${originKey} /etc /run /var/lib/hostkeel* /var/log || true`)).toBe(
    `${secretPath}\n`,
  );
  await shop(single, 'SELECT cron.alter_job(1, active := true)');
  await vi.waitFor(
    async () =>
      expect(await shop(single, `SELECT count(*) FROM ticks WHERE at > '${seen.moment}+00'`)).not.toBe('0'),
    patiently,
  );
}, 900_000);

it('recovers from a copy of the bucket that lacks files of the newest backup and a recent WAL segment', async () => {
  await s3.mc('mb', 's3/copy');
  await s3.mc('mirror', '--quiet', 's3/backups/production', 's3/copy/production');
  const keys = (await s3.objects('copy')).map(({ key }) => key);
  const late = [
    keys.findLast((key) => key.includes('/bundle/')),
    keys.filter((key) => /\/[0-9A-F]{24}-/.test(key)).at(-2),
  ];
  for (const key of late) await s3.mc('rm', `s3/copy/${key}`);
  const before = await s3.objects('copy/production');
  await loseAll(single);
  await writeSecret(single, originSecret);
  const clone = { ...place, ...atS3, from: 's3://copy/production', recovery: true };
  await configure(single, service({ clone, backup: { target: clone.from, name: 'shop', ...atS3 } }));
  expect((await agent(single, 'config', 'validate')).stderr).toContain("where the origin's are");
  const backup = { target: 's3://copy/anew', name: 'shop', incremental: 'never', ...atS3 };
  await configure(single, service({ clone, backup }));
  await sh(single, 'systemctl start --no-block hostkeel');
  await untilStatusSays(single, 'Later logs were there, behind a gap');
  await untilBackedUp(single);
  expect(await orders(single)).toBe(seen.last);
  expect(await single.journal('hostkeel-db.begin.service')).toContain(
    'is not complete, so an older one is tried',
  );
  expect(await logsIn(single, 'analyst', 'password-of-analyst')).toBe(true);
  expect(
    await shop(single, 'SELECT active FROM cron.job; SHOW work_mem; SELECT subenabled FROM pg_subscription'),
  ).toBe('t\n7MB\nf');
  // Its login could have written there.
  expect(await s3.objects('copy/production')).toEqual(before);

  await shop(single, "INSERT INTO orders VALUES (0, 'only in the clone')");
  const own = await orders(single);
  await vi.waitFor(() => sh(single, 'agent backup logs'), patiently);
  await loseAll(single);
  await sh(single, 'systemctl start --no-block hostkeel');
  await untilStatusSays(single, 'holds backups of this clone');
  await configure(single, service({ clone, backup: { ...backup, begin: 'latest' } }));
  await sh(single, 'systemctl restart --no-block hostkeel');
  await vi.waitFor(async () => expect(await orders(single)).toBe(own), patiently);
  await single.pullPlug();
}, 1_200_000);

it('forms a cluster whose replicas, backups and WAL have only masked rows, and leaves the bucket as it was', async () => {
  const { hosts, aws } = cluster;
  const options = {
    settings,
    users: { analyst: { grants: { shop: 'SELECT' } } },
    backup: { target: '/srv/backups', incremental: 'never' },
    clone: { ...place, ...atS3, to: seen.moment, sql: task },
  };
  const lines = Object.entries(options).map(([key, value]) => `      ${key}: ${JSON.stringify(value)}\n`);
  await aws.world.rotateSecret(postgresqlSecretName, {
    ...postgresqlSecrets,
    ...cloneSecret,
    analyst: 'analyst-of-clone',
  });
  for (const host of hosts) {
    await host.writeFile('/etc/hostkeel/agent.yaml', hurried(postgresqlYaml + lines.join('')));
    await host.writeFile(task, mask);
    await s3.introduce(host);
    await disk.mountOn(host, aws);
    await host.enable('hostkeel.service');
  }
  await Promise.all(hosts.map((host) => host.boot('started')));
  await untilConverged(hosts, 600_000);
  const primary = await primaryHostOf(hosts);
  await untilBackedUp(primary);
  for (const host of hosts) {
    expect(await orders(host)).toBe(seen.early);
    expect(await filesWithPersonal(host, '/var/lib/hostkeel-db')).toBe('');
  }
  await vi.waitFor(
    async () => expect(await logsIn(primary, 'analyst', 'analyst-of-clone')).toBe(true),
    patiently,
  );
  await untilStatusSays(primary, 'is healthy');
  expect(await logsIn(primary, 'analyst', 'password-of-analyst')).toBe(false);
  expect(await cloneRecordOn(primary)).toMatchObject({ of: 'shop', task });
  expect(await systemOf(primary)).not.toBe(seen.system);
  await vi.waitFor(() => sh(primary, 'agent backup logs && agent backup verify --logs'), patiently);
  const repository = join(primary.root, 'srv/backups');
  expect(wordsInRepository(repository, [personal, '@example.com'])).toEqual(['@example.com']);
  expect(await s3.objects('backups/production')).toEqual(seen.bucket);
}, 1_500_000);

it('clones that cluster to a single server, from a directory', async () => {
  await cloneToSingleServer(cluster.bed, await primaryHostOf(cluster.hosts), { settings });
}, 600_000);
