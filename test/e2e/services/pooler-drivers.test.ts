/** Real drivers get their own answers through Debian 13's PgBouncer, with the settings of docs/postgresql/pooler.md. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  type Cluster,
  hurried,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
} from '../../../lab/cluster/cluster.ts';
import { sql, untilConverged } from '../../../lab/cluster/look.ts';
import { asShop, poolerPort } from '../../../lab/cluster/pooler.ts';
import { patiently, reconfigure } from '../../support/postgresql/cluster.ts';
import { answersOfEach, buildClients, driversImage, programs } from '../../support/router/drivers.ts';

vi.setConfig({ testTimeout: 600_000 });

/** Two server connections for eight clients, so that each changes hands all the time. */
const yamlWith = (option: string): string =>
  hurried(`${postgresqlYaml.replace('expected: 3', 'expected: 1')}      users: { migrate: { database: shop } }
  router: { profile: router, options: { bind: 127.0.0.1, pooler: { pool_size: 2, session_users: [migrate]${option} } } }
`);

let cluster: Cluster;
let host: Host;

const conninfo = (more = ''): string =>
  `host=127.0.0.1 port=${poolerPort} user=shop dbname=shop sslmode=disable ${more}`;
const run = (...argv: readonly string[]) => host.run(argv, { ...asShop, timeoutMs: 300_000 });
const answersOf = async (driver: keyof typeof programs, to: string): Promise<readonly string[]> =>
  (await run(...programs[driver], to)).trim().split('\n');
const poolerPid = () => run('systemctl', 'show', '--property=MainPID', 'hostkeel-router.pooler');

beforeAll(async () => {
  cluster = await layCluster({
    name: 'drivers',
    server: 'postgresql',
    size: 1,
    yaml: yamlWith(', reset: false'),
    image: await driversImage(),
  });
  await cluster.aws.world.putSecret(postgresqlSecretName, {
    ...postgresqlSecrets,
    migrate: postgresqlSecrets.db,
  });
  [host] = cluster.hosts as [Host];
  await cluster.bed.bootAll();
  await untilConverged([host]);
  await buildClients(host);
}, 2_400_000);
afterAll(() => cluster?.down(), 120_000);

it("with reset: false, clients of lib/pq run each other's statements, until a reload has brought the default", async () => {
  expect(await answersOf('lib/pq', conninfo())).toContain('false');
  const before = await poolerPid();
  await reconfigure([host], yamlWith(''));
  await expect.poll(() => answersOf('lib/pq', conninfo()), patiently).not.toContain('false');
  expect(await poolerPid()).toBe(before);
});

it("lib/pq without its setting gets errors, and never another's answer", async () => {
  const answers = await answersOf('lib/pq', conninfo());
  expect(answers).toContainEqual(expect.stringContaining('unnamed prepared statement does not exist'));
  expect(answers).not.toContain('false');
});

it.for([
  ['lib/pq', conninfo('binary_parameters=yes')],
  ['pgx', conninfo()],
  ['psycopg', conninfo()],
  ['pgjdbc', `jdbc:postgresql://127.0.0.1:${poolerPort}/shop`],
] as const)('%s gets all its answers with %s', async ([driver, to]) => {
  expect(await answersOf(driver, to)).toEqual(Array(answersOfEach).fill('true'));
});

it('a prepared statement works after a migration has changed its table', async () => {
  await run('psql', conninfo(), '-c', 'CREATE TABLE items AS SELECT 1 AS id');
  await host.writeFile('/srv/read.sql', 'SELECT * FROM items');
  const read = () =>
    run(
      'pgbench',
      '--no-vacuum',
      '--protocol=prepared',
      '--client=4',
      '--transactions=20',
      '--file=/srv/read.sql',
      conninfo(),
    );
  await read();
  await run('psql', conninfo('user=migrate'), '-c', 'ALTER TABLE items ADD name text');
  expect(await read()).toContain('actually processed: 80/80');
});

it("pg_dump's dump by a session user loads, and leaves no search_path behind", async () => {
  await run('psql', conninfo(), '-c', 'CREATE VIEW names AS SELECT name FROM items');
  await sql(host, 'CREATE DATABASE copy');
  await run('pg_dump', '--file=/srv/shop.sql', conninfo('user=migrate'));
  await run('psql', '--username=postgres', '--set=ON_ERROR_STOP=1', '--file=/srv/shop.sql', 'copy');
  expect(await sql(host, 'SELECT count(*) FROM public.names', 'copy')).toBe('1');
  for (const user of ['shop', 'migrate'])
    expect(await run('psql', '-At', conninfo(`user=${user}`), '-c', 'SELECT count(*) FROM names')).toBe(
      '1\n',
    );
});
