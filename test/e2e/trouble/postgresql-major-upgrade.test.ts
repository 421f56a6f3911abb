/** A cluster of PostgreSQL 15 is upgraded into one of 17 and back, while clients keep the address of one router. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Host, withAgent } from '../../../lab/bed/index.ts';
import { faultsIn } from '../../../lab/client/books.ts';
import { closeBooks, type Ledger, openLedger } from '../../../lab/client/ledger.ts';
import { outageOf } from '../../../lab/client/pauses.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import {
  type Cluster,
  hurried,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
  prepareHost,
} from '../../../lab/cluster/cluster.ts';
import { postgresql15Packages } from '../../../lab/cluster/images.ts';
import { sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { allowOwn } from '../../../lab/cluster/policy.ts';
import { sourceLogin } from '../../../lab/cluster/standby.ts';
import { literal } from '../../../src/lib/postgresql-quote.ts';
import { patiently, reconfigure, succeeds } from '../../support/postgresql/cluster.ts';

vi.setConfig({ testTimeout: 600_000 });

const address = '10.77.0.21';
const appPassword = 'S3cret-app-61d0';

/** One host each. Failovers during a move are in postgresql-moving-in. */
const yamlOf = (name: string, more = ''): string =>
  hurried(
    `${postgresqlYaml.replace('name: orders', `name: ${name}`).replace('expected: 3', 'expected: 1')}      settings: { wal_level: logical }
      databases: [crm]
      users: { app: { database: crm } }
${more}`,
    'cycle: 6s',
  );

let cluster: Cluster;
let old: Host;
let next: Host;
let ledger: Ledger;

/** Returns the new id and the server's version. */
const addLead = (before = 'SELECT WHERE false') =>
  old.run([
    ...[
      'env',
      `PGPASSWORD=${appPassword}`,
      'psql',
      '-XqAt',
      'host=127.0.0.1 port=6446 user=app dbname=crm sslmode=verify-full sslrootcert=/etc/hostkeel-db/authority.pem',
    ],
    ...[
      '-c',
      before,
      '-c',
      "INSERT INTO leads DEFAULT VALUES RETURNING id, left(current_setting('server_version'), 2)",
    ],
  ]);

const handOver = async (to: Host, ...args: readonly string[]): Promise<void> => {
  const since = Date.now();
  const rows = () => ledger.rows().filter(({ sent }) => sent > since);
  console.log(await succeeds(next, 'cutover', ...args, '--yes'));
  await expect
    .poll(() => rows().some((row) => isAcknowledged(row) && row.host === to.address), patiently)
    .toBe(true);
  console.log(`no acknowledged row for ${outageOf(rows())} ms`);
};

beforeAll(async () => {
  const yaml = yamlOf('orders', `      source: { hosts: [${address}] }\n`);
  cluster = await layCluster({ name: 'pg-major', server: 'postgresql', size: 1, yaml });
  const { aws, bed } = cluster;
  next = cluster.hosts[0] as Host;
  await aws.world.putSecret(postgresqlSecretName, {
    ...postgresqlSecrets,
    app: appPassword,
    source: sourceLogin,
  });
  const { instances } = await aws.world.createGroup({ name: 'old', instances: [{ address }] });
  const image = await withAgent(await postgresql15Packages());
  old = await bed.addHost({ name: 'old-1', address, instanceId: instances[0]?.id ?? '', image });
  await prepareHost(
    old,
    aws,
    yamlOf('old', '  router: { profile: router, options: { standby: { group: orders } } }\n'),
  );
  await allowOwn(aws, [old, next]);
  await old.boot('started');
  await untilConverged([old]);
  expect(await vi.waitFor(() => addLead('CREATE TABLE leads (id serial PRIMARY KEY)'), patiently)).toBe(
    '1|15\n',
  );
  await sql(old, `CREATE ROLE mover LOGIN SUPERUSER PASSWORD ${literal(sourceLogin.password)}`);
  ledger = await openLedger({ bed, hosts: [old, next] }, { clients: 2, router: old, idle: false });
  await next.boot('started');
}, 900_000);
afterAll(() => cluster?.down(), 120_000);

it('follows the old cluster, which keeps the clients', async () => {
  await untilAnswered(next, ['status'], 0, `follows ${address}`);
  await succeeds(next, 'cutover', '--check');
  expect(await addLead()).toBe('2|15\n');
});

it('cuts over, and the old agent leaves its server closed', async () => {
  await handOver(next);
  expect(await addLead()).toBe('3|17\n');
  console.log(await untilAnswered(old, ['status'], 0, 'follows cluster orders'));
  console.log(await untilAnswered(next, ['status'], 0, 'takes the writes'));
  expect(await sql(old, "SELECT has_database_privilege('app', 'crm', 'CONNECT')")).toBe('f');
});

it('goes back, and forth again, with a whole ledger', async () => {
  await handOver(old, '--demote');
  expect(await addLead()).toBe('4|15\n');
  await untilAnswered(next, ['cutover', '--check'], 0, 'all are equal');
  await handOver(next);
  expect(faultsIn(await closeBooks(await ledger.stop(), next, [old]), 'lossless')).toEqual([]);
});

it('is an ordinary cluster once it is detached', async () => {
  expect(await next.run(['ls', '/run/postgresql'])).toContain('hostkeel-db.source');
  await succeeds(next, 'cutover', '--detach', '--yes');
  await expect.poll(() => next.run(['ls', '/run/postgresql']), patiently).not.toContain('.source');
  await reconfigure([next], yamlOf('orders'));
  await expect
    .poll(() => next.run(['ls', '/etc/systemd/system']), patiently)
    .not.toContain('hostkeel-db.source');
  await untilAnswered(next, ['status'], 0, 'takes the writes');
  expect(await addLead()).toBe('5|17\n');
});
