/**
 * A plain PostgreSQL 15 under load moves into a cluster of 17, through a failover, and back. HOSTKEEL_MOVE_SQL may name a file with more
 * contents, such as a sample database.
 */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Host, withAgent, withPackages } from '../../../lab/bed/index.ts';
import { faultsIn } from '../../../lab/client/books.ts';
import { closeBooks, type Ledger, openLedger, password } from '../../../lab/client/ledger.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import {
  type Cluster,
  hurried,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
} from '../../../lab/cluster/cluster.ts';
import { postgresqlMajor, postgresqlPackages } from '../../../lab/cluster/images.ts';
import { agent, sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { cutover, sourceLogin, standstillMs, untilFollowed } from '../../../lab/cluster/standby.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { patiently, succeeds, untilWhole } from '../../support/postgresql/cluster.ts';
import { adminLogin, oldSchema, sourceAccounts } from '../../support/postgresql/old-schema.ts';
import { startPlainPostgresql } from '../../support/postgresql/plain-host.ts';

vi.setConfig({ testTimeout: 600_000 });

const address = '10.77.0.30';
const yaml = hurried(
  `${postgresqlYaml}      source: { hosts: [${address}], authority: none }
      settings: { wal_level: logical, max_connections: 60 }
      users: { client: {} }
`,
  'cycle: 6s',
);

let cluster: Cluster;
let plain: Host;
let ledger: Ledger;
let primary: Host;

const asShop = (host: Host, ...argv: readonly string[]) =>
  plain.exec(
    ['env', `PGHOST=${host.address}`, 'PGUSER=shop', `PGPASSWORD=${postgresqlSecrets.db}`, ...argv],
    { timeoutMs: 900_000 },
  );
const refusalOf = async (host: Host) => (await asShop(host, 'psql', '-c', 'SELECT')).stderr;
const bench = (host: Host) => void asShop(host, 'pgbench', '-nc2', '-R20', '-T890').catch(() => undefined);
const untilStatus = (part: string) =>
  expect
    .poll(async () => (await agent(primary, 'status')).stdout.replaceAll(/\s+/g, ' '), {
      ...patiently,
      interval: 3_000,
    })
    .toContain(part);
const untilWrites = async (host: Host) => {
  const since = Date.now();
  await expect
    .poll(
      () => ledger.rows().some((row) => isAcknowledged(row) && row.sent > since && row.host === host.address),
      patiently,
    )
    .toBe(true);
};

beforeAll(async () => {
  const image = await withAgent(
    await withPackages(await postgresqlPackages(), 'pgvector', [`postgresql-${postgresqlMajor}-pgvector`]),
  );
  cluster = await layCluster({ name: 'pg-moving-in', yaml, server: 'postgresql', image });
  await cluster.aws.world.putSecret(postgresqlSecretName, {
    ...postgresqlSecrets,
    client: password,
    source: sourceLogin,
    'source-admin': adminLogin,
  });
  plain = await cluster.bed.addHost({ name: 'plain', address });
  await startPlainPostgresql(plain, ['postgresql=15', 'pgvector']);
  await sql(plain, `CREATE ROLE shop LOGIN PASSWORD '${postgresqlSecrets.db}'; ${sourceAccounts}`);
  await sql(plain, 'CREATE DATABASE shop OWNER shop');
  await sql(
    plain,
    `${oldSchema} CREATE EXTENSION vector; SET ROLE shop; CREATE TABLE items (id int PRIMARY KEY, v vector(3));
    INSERT INTO items SELECT n, ARRAY[n, random(), 0.1] FROM generate_series(1, 500) n; CREATE INDEX ON items USING ivfflat (v) WITH (lists = 2)`,
    'shop',
  );
  const more = process.env['HOSTKEEL_MOVE_SQL'];
  await plain.writeFile('/srv/more.sql', more === undefined ? '' : readFileSync(more, 'utf8'));
  expect(
    await asShop(plain, 'sh', '-ec', 'psql -q -v ON_ERROR_STOP=1 -f /srv/more.sql; pgbench -iq'),
  ).toMatchObject({ code: 0 });
  bench(plain);
  ledger = await openLedger(
    { bed: cluster.bed, hosts: [plain, ...cluster.hosts] },
    { clients: 2, asksServers: true, idle: false },
  );
  await sql(
    plain,
    'ALTER SCHEMA client OWNER TO shop; ALTER TABLE client.numbers OWNER TO shop; GRANT CREATE ON DATABASE postgres TO mover',
  );
  await Promise.all(cluster.hosts.map((host) => host.boot('started')));
  primary = await vi.waitFor(() => primaryHostOf(cluster.hosts), { ...patiently, timeout: 300_000 });
}, 1_500_000);
afterAll(() => cluster?.down(), 120_000);

it('names a table without a key, and follows once the remedy is typed', async () => {
  const remedy = 'ALTER TABLE public.pgbench_history REPLICA IDENTITY FULL';
  await untilStatus(remedy);
  expect(await sql(plain, 'SELECT count(*) FROM pg_replication_slots')).toBe('0');
  await sql(plain, remedy, 'shop');
  await untilAnswered(primary, ['status'], 0, `follows ${address}`);
  for (const host of cluster.hosts) expect(await sql(host, 'SHOW max_connections')).toBe('60');
  expect(await refusalOf(primary)).toContain('permission denied for database');
});

it('loses nothing through a failover of its own', async () => {
  const lost = primary;
  const others = cluster.hosts.filter((host) => host !== primary);
  // The source goes on sending to a primary whose replicas receive nothing.
  await cluster.bed.partition(
    [lost.name],
    others.map(({ name }) => name),
  );
  await untilFollowed(ledger, others);
  await cluster.bed.heal();
  primary = await untilWhole(cluster.hosts);
  expect(primary).not.toBe(lost);
  console.log(await succeeds(primary, 'cutover', '--check'));
});

it('names a change of schema', async () => {
  await sql(plain, 'ALTER TABLE items ADD label text', 'shop');
  await untilStatus('shop.public.items: cluster orders lacks its column label');
  await succeeds(primary, 'sql', '-e', 'BEGIN READ WRITE; ALTER TABLE items ADD label text; COMMIT');
  // The earlier comparison has not seen that column.
  await untilAnswered(primary, ['cutover', '--check'], 0, 'all are equal');
});

it('cuts over, and the source follows through a switchover', async () => {
  console.log(await succeeds(primary, 'cutover', '--wait', '2m', '--yes'));
  await untilWrites(primary);
  console.log(`no acknowledged row for ${standstillMs({ rows: ledger.rows(), reads: [] }, primary)} ms`);
  expect(await refusalOf(plain)).toContain('permission denied for database');
  await untilFollowed(ledger, [plain]);
  await untilWhole(cluster.hosts);
  const kept = "SELECT count(*) FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary";
  await expect
    .poll(() => Promise.all(cluster.hosts.map((host) => sql(host, kept))), patiently)
    .toEqual(['2', '2', '2']);
  await succeeds(primary, 'switchover', '--yes');
  primary = await untilWhole(cluster.hosts);
  bench(primary);
  expect(
    await asShop(primary, 'psql', '-Atqc', 'INSERT INTO orders DEFAULT VALUES RETURNING id'),
  ).toMatchObject({ stdout: '2001\n' });
  await untilFollowed(ledger, [plain]);
});

it('goes back with equal rows, sequences and grants, and a whole ledger', async () => {
  console.log(await succeeds(primary, 'cutover', '--demote', '--yes'));
  await untilWrites(plain);
  expect(faultsIn(await closeBooks(await ledger.stop(), plain, cluster.hosts), 'lossless')).toEqual([]);
  expect((await cutover(primary, 0, '--check')).comparison?.differences).toEqual([]);
  for (const query of [
    'SELECT sequencename, last_value FROM pg_sequences ORDER BY 1',
    "SELECT table_name, grantee, privilege_type FROM information_schema.table_privileges WHERE table_schema !~ '^(pg_|inf)' ORDER BY 1, 2, 3",
    "SELECT md5(string_agg(a::text, '' ORDER BY aid)), (SELECT sum(delta) FROM pgbench_history) FROM pgbench_accounts a",
  ])
    expect(await sql(primary, query, 'shop')).toBe(await sql(plain, query, 'shop'));
});

it('leaves no slot on the source, and no password in a log', async () => {
  await cutover(primary, 0, '--detach', '--yes');
  expect(await sql(plain, 'SELECT count(*) FROM pg_replication_slots')).toBe('0');
  for (const host of [plain, ...cluster.hosts])
    expect(await host.run(['journalctl', '-o', 'cat'])).not.toContain('S3cret');
});
