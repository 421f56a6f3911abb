/** The tests that clones of MariaDB and of MySQL share: an origin with backups in a bucket, and single servers that are cloned from it. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, layCluster, secrets } from '../../../lab/cluster/cluster.ts';
import type { ServerName } from '../../../lab/cluster/images.ts';
import { agent, sql, untilConverged } from '../../../lab/cluster/look.ts';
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
  writer,
} from '../clones.ts';

export const patiently = { timeout: 400_000, interval: 2_000 };
export const place = { of: 'shop', from: 's3://backups/production' };
export const task = '/etc/hostkeel/mask.sql';
export const mask =
  "USE shop;\nBEGIN; UPDATE contacts SET email = ''; UPDATE people SET email = CONCAT(id, '@example.com')";
export const options = {
  // With another size than the origin's, the clone's server would make its redo log anew by itself.
  settings: { event_scheduler: 'ON', loose_innodb_log_file_size: '64M' },
  users: { app: { database: 'shop' } },
  databases: { shop: {} },
};
const originSecret = {
  replication: 'replication-of-origin',
  monitor: 'monitor-of-origin',
  peer: 'peer-key-of-origin-0123456789abcdef',
  app: 'app-of-origin',
  'backup-encryption': originKey,
};
export const cloneSecret = {
  ...secrets,
  app: 'app-of-clone',
  'clone-encryption': originKey,
  'clone-s3': reader,
};

const configOf = ({ address }: Host, name: string, more: object) => ({
  cluster: {
    name,
    provider: 'static',
    expected: 1,
    incarnation: 'first',
    settle: '1s',
    members: [{ id: 'alone', address }],
  },
  secrets: { provider: 'file', credentials: '/etc/hostkeel/credentials.json' },
  roles: { provider: 'file', path: '/var/lib/hostkeel-roles' },
  timing: { forming_cycle: '2s' },
  services: { mysql: { profile: 'mysql', options: { failover: 'agents', ...options, ...more } } },
});

const configure = async (host: Host, name: string, more: object, secret: object): Promise<void> => {
  await host.writeFile('/etc/hostkeel/agent.yaml', JSON.stringify(configOf(host, name, more)));
  await host.writeFile('/etc/hostkeel/credentials.json', JSON.stringify(secret), { mode: 0o600 });
};

export const orders = (host: Host) =>
  sql(host, "SELECT COUNT(*), SUM(CRC32(CONCAT(id, ' ', item))) FROM shop.orders");

export const logsIn = async (host: Host, user: string, password: string): Promise<boolean> =>
  (await host.exec(['mysql', '--no-defaults', '-h', host.address, '-u', user, `-p${password}`, '-e', 'DO 1']))
    .code === 0;

export const untilBackedUp = (host: Host) =>
  vi.waitFor(async () => expect((await agent(host, 'backup', 'list')).stdout).toMatch(/ up to /), patiently);

/** `size`: the hosts of a cluster that are laid out besides. */
export const singleClones = (server: ServerName, size: number) => {
  const world = { moment: '', early: '', last: '', bucket: [] as readonly object[] } as {
    cluster: Cluster;
    s3: S3;
    moment: string;
    early: string;
    last: string;
    bucket: readonly object[];
  };
  let single: Host;
  const addHost = async (name: string, address: string): Promise<Host> => {
    const host = await world.cluster.bed.addHost({ name, address, memoryMb: 1_536 });
    await host.disable('hostkeel.service');
    return host;
  };
  const letWrite = (host: Host) =>
    host.writeFile(
      '/root/.aws/credentials',
      `[default]\naws_access_key_id = ${writer.username}\naws_secret_access_key = ${writer.password}\n`,
      { mode: 0o600 },
    );
  const start = (host: Host) => sh(host, 'systemctl enable hostkeel; systemctl restart --no-block hostkeel');
  const ticks = (host: Host) => sql(host, `SELECT COUNT(*) FROM shop.ticks WHERE at > '${world.moment}'`);

  beforeAll(async () => {
    world.cluster = await layCluster({ name: `${server}-clones`, server, size });
    const s3 = await startS3(world.cluster.bed);
    world.s3 = s3;
    const origin = await addHost('origin', '10.77.0.31');
    single = await addHost('single', '10.77.0.32');
    await s3.allowReader(configOf(single, 'staging', { clone: place }));
    const federated = server === 'mysql' ? { federated: 'ON' } : { plugin_load_add: 'ha_federatedx' };
    const backup = { target: place.from, endpoint: s3.endpoint, every: 'never' };
    await configure(
      origin,
      'shop',
      { backup, settings: { ...options.settings, ...federated } },
      originSecret,
    );
    await letWrite(origin);
    await origin.boot();
    await start(origin);
    await untilConverged([origin], 600_000);
    await vi.waitFor(async () => expect(await logsIn(origin, 'app', originSecret.app)).toBe(true), patiently);
    const digits = '(SELECT 0 AS d UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4)';
    await sql(
      origin,
      `USE shop; CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, item VARCHAR(40));
      CREATE TABLE ticks (at DATETIME(6) PRIMARY KEY); CREATE TABLE people (id INT AUTO_INCREMENT PRIMARY KEY, email VARCHAR(99), KEY (email));
      INSERT INTO people (email) SELECT CONCAT('${personal}-', a.d, b.d, c.d) FROM ${digits} a, ${digits} b, ${digits} c;
      CREATE USER analyst IDENTIFIED BY 'analyst-of-origin'; GRANT SELECT ON shop.* TO analyst;
      CREATE TABLE remote (id INT PRIMARY KEY) ENGINE=FEDERATED CONNECTION='mysql://analyst:analyst-of-origin@${origin.address}/shop/people'`,
    );
    const history = server === 'mariadb' ? 'WITH SYSTEM VERSIONING' : '';
    await sql(
      origin,
      `USE shop; CREATE TABLE contacts (id INT PRIMARY KEY, email VARCHAR(99)) ${history}; INSERT INTO contacts SELECT * FROM people`,
    );
    const add = () =>
      sql(
        origin,
        `USE shop; INSERT INTO orders (item) SELECT CONCAT(NOW(6), a.d, b.d) FROM ${digits} a, ${digits} b`,
      );
    await add();
    await sh(origin, 'agent backup now --here');
    await sql(
      origin,
      'CREATE EVENT shop.tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO shop.ticks VALUES (UTC_TIMESTAMP(6))',
    );
    await add();
    await sql(origin, `INSERT INTO shop.people (email) VALUES ('${personal}-logged')`);
    if (server === 'mariadb') await sql(origin, 'ANALYZE TABLE shop.people PERSISTENT FOR ALL');
    world.early = await orders(origin);
    // Until the agent has noted that the event is meant to run.
    await vi.waitFor(
      async () => expect(await sql(origin, 'SELECT enabled FROM hostkeel.event')).toBe('1'),
      patiently,
    );
    world.moment = await nextSecond();
    await sql(origin, 'DELETE FROM shop.orders WHERE id % 3 = 0');
    await sh(origin, 'agent backup logs');
    world.last = await orders(origin);
    for (const step of ['logs', 'logs', 'now --here']) {
      await add();
      await sh(origin, `agent backup ${step}`);
    }
    await origin.pullPlug();
    world.bucket = await s3.objects('backups/production');
    await single.boot();
  }, 1_500_000);

  afterAll(() => world.cluster?.down(), 120_000);

  it('says what is wrong with the name, the moment, the key and the rights', async () => {
    const said = async (clone: object, secret: object = {}): Promise<string> => {
      await configure(
        single,
        'staging',
        { clone: { ...place, endpoint: world.s3.endpoint, ...clone } },
        { ...cloneSecret, ...secret },
      );
      return doctorOnOrigin(single);
    };
    expect(await said({ to: world.moment })).toMatch(new RegExp(` ok .*leads to ${world.moment}`));
    expect(await said({ of: 'shpo' }, { 'clone-s3': writer })).toMatch(
      /no complete backup of shpo; it has shop.*\n.*clone\.of/,
    );
    expect(await said({ of: 'other' })).toContain('a bucket of another account');
    expect(await said({ to: '2020-01-01 00:00:00' })).toMatch(
      /no backup from before 2020.*\n.*set clone\.to to "20/,
    );
    expect(await said({ to: '2120-01-01 00:00:00' })).toContain('after the last transaction');
    expect(await said({}, { 'clone-encryption': 'another key' })).toMatch(
      /another key\n.*as "clone-encryption"/,
    );
  }, 600_000);

  it('stays closed while its task fails, and then equals its origin at the named second, masked and detached', async () => {
    const clone = { ...place, endpoint: world.s3.endpoint, to: world.moment, sql: task };
    await configure(single, 'staging', { clone }, cloneSecret);
    await single.writeFile(task, `${mask};\nCOMMIT; UPDATE nobody SET email = NULL;\n`);
    await start(single);
    expect(await untilStatusSays(single, "at line 3: Table 'shop.nobody' doesn't exist")).toContain(
      'correct the file',
    );
    expect(await logsIn(single, 'app', originSecret.app)).toBe(false);
    await single.writeFile(task, mask);
    await untilStatusSays(single, `a clone of shop at ${world.moment} UTC`);
    await untilConverged([single], 400_000);
    await vi.waitFor(async () => expect(await logsIn(single, 'app', cloneSecret.app)).toBe(true), patiently);
    expect(await orders(single)).toBe(world.early);
    expect(await sql(single, 'SELECT email FROM shop.people WHERE id = 7')).toBe('7@example.com');
    expect(await filesWithPersonal(single, '/var/lib/mysql')).toBe('');
    await sql(single, 'ALTER USER analyst ACCOUNT UNLOCK');
    for (const [user, password] of Object.entries({ ...originSecret, analyst: 'analyst-of-origin' }))
      expect(await logsIn(single, user, password), user).toBe(false);
    await vi.waitFor(async () => expect(await sql(single, 'SELECT @@event_scheduler')).toBe('ON'), patiently);
    await nextSecond().then(nextSecond);
    expect(await ticks(single)).toBe('0');
    expect((await cloneRecordOn(single))?.disabled.map(({ what, names }) => `${what}: ${names}`)).toEqual([
      'events: shop.tick',
      'tables on other servers: shop.remote',
      'logins: analyst@%',
    ]);
    await sql(single, 'ALTER EVENT shop.tick ENABLE');
    await vi.waitFor(async () => expect(await ticks(single)).not.toBe('0'), patiently);
    expect(await world.s3.objects('backups/production')).toEqual(world.bucket);
    await single.pullPlug();
  }, 1_200_000);

  it('recovers under the same name from a copy of the bucket that lacks the newest backup and a recent log', async () => {
    const { s3 } = world;
    await s3.mc('mb', 's3/copy');
    await s3.mc('mirror', '--quiet', 's3/backups/production', 's3/copy/production');
    const data = (await s3.objects('copy')).map(({ key }) => key).filter((key) => !key.endsWith('.json'));
    const late = [
      data.findLast((key) => key.includes('/backups/')),
      data.filter((key) => key.includes('/logs/')).at(-2),
    ];
    for (const key of late) await s3.mc('rm', `s3/copy/${key}`);
    const before = await s3.objects('copy/production');
    const anew = await addHost('anew', '10.77.0.33');
    await letWrite(anew);
    await anew.boot();
    const clone = { ...place, from: 's3://copy/production', endpoint: s3.endpoint, recovery: true };
    const federated = server === 'mysql' ? { federated: 'ON' } : {};
    const backedUpTo = (target: string, more = {}) =>
      configure(
        anew,
        'shop',
        {
          clone,
          settings: { ...options.settings, ...federated },
          backup: { target, endpoint: s3.endpoint, every: 'never', ...more },
        },
        originSecret,
      );
    await backedUpTo(clone.from);
    expect((await agent(anew, 'config', 'validate')).stderr).toContain("where the origin's are");
    await backedUpTo('s3://copy/anew');
    await start(anew);
    await untilStatusSays(anew, 'Later logs were there, behind a gap');
    await untilBackedUp(anew);
    expect(await orders(anew)).toBe(world.last);
    expect(await logsIn(anew, 'analyst', 'analyst-of-origin')).toBe(true);
    const counted = await ticks(anew);
    await vi.waitFor(async () => expect(await ticks(anew)).not.toBe(counted), patiently);
    // Its login could have written there.
    expect(await s3.objects('copy/production')).toEqual(before);

    await sql(anew, "INSERT INTO shop.orders (item) VALUES ('only in the clone')");
    const own = await orders(anew);
    await vi.waitFor(() => sh(anew, 'agent backup logs'), patiently);
    const unit = server === 'mysql' ? 'mysql' : 'mariadb';
    await sh(
      anew,
      `systemctl stop hostkeel; systemctl stop ${unit}; rm -rf /var/lib/hostkeel* /run/hostkeel/*; find /var/lib/mysql -mindepth 1 -delete`,
    );
    await start(anew);
    await untilStatusSays(anew, 'holds backups of this clone');
    await backedUpTo('s3://copy/anew', { begin: 'latest' });
    await start(anew);
    await vi.waitFor(async () => expect(await orders(anew)).toBe(own), patiently);
    await anew.pullPlug();
  }, 1_500_000);

  return world;
};
