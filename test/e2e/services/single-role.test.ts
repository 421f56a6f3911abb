/**
 * A single PostgreSQL server gets credentials for its repository alone, and archives to S3 while its agent is stopped. The metadata
 * service is the emulator's, in the bed's network.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  agentYamlFor,
  type Cluster,
  hurried,
  layCluster,
  prepareHost,
  withPostgresql,
} from '../../../lab/cluster/cluster.ts';
import { doctor } from '../../../lab/cluster/doctor.ts';
import { sql, untilConverged } from '../../../lab/cluster/look.ts';
import { startTemporaryKeysBeside, tlsS3 } from '../../../lab/s3/beside-hosts.ts';
import { reconfigure, succeeds } from '../../support/postgresql/cluster.ts';

const patiently = { timeout: 120_000, interval: 1_000 };
const single = withPostgresql(agentYamlFor(1)).replace('      replication: true\n', '');
const yaml = hurried(
  `${single}      backup: { target: "s3://backups/shop", ca_file: ${tlsS3.caFile} }\n`,
  'cycle: 5s',
);

let cluster: Cluster;
let host: Host;
let keys: Awaited<ReturnType<typeof startTemporaryKeysBeside>>;

beforeAll(async () => {
  cluster = await layCluster({ name: 'single-role', server: 'postgresql', size: 1, yaml });
  [host] = cluster.hosts as [Host];
  const sts = { AWS_ENDPOINT_URL_STS: `http://${cluster.bed.address}:4567` };
  await prepareHost(host, { environment: { ...cluster.aws.environment, ...sts } }, yaml);
  await host.boot('started');
  keys = await startTemporaryKeysBeside(cluster.bed, host, 'backups');
}, 900_000);
afterAll(() => cluster?.down());

it('reaches no other repository', async () => {
  await untilConverged([host], 240_000);
  await vi.waitFor(() => succeeds(host, 'backup', 'now'), patiently);
  const pgbackrest = [
    'runuser',
    '-u',
    'postgres',
    '--',
    'pgbackrest',
    '--config=/etc/hostkeel-db/pgbackrest.conf',
  ];
  const other = await host.exec([...pgbackrest, '--repo1-path=/shop/pgbackrest/other/repo1', 'repo-ls']);
  expect(other.stderr).toContain('403');
  expect((await doctor(host, 'instance metadata')).finding?.found).toContain(
    'db gets credentials for its backups alone',
  );
}, 600_000);

it("archives past a credential's expiry while the agent is stopped", async () => {
  await host.run(['systemctl', 'stop', 'hostkeel']);
  const issued = keys.expiries();
  await sleep(Math.max(...issued) - Date.now() + 1_000);
  await sql(host, 'CREATE TABLE late ()');
  const segment = await sql(host, 'SELECT pg_walfile_name(pg_switch_wal())');
  await expect
    .poll(() => sql(host, `SELECT last_archived_wal >= '${segment}' FROM pg_stat_archiver`), patiently)
    .toBe('t');
  expect(keys.expiries().length).toBeGreaterThan(issued.length);
  await host.run(['systemctl', 'start', 'hostkeel']);
}, 400_000);

it('leaves neither rules nor a unit once it is allowed the role', async () => {
  expect(await host.run(['ss', '-ltn'])).toContain(':8702');
  await reconfigure([host], yaml.replace('    options:', '    instance_metadata: allow\n$&'));
  await expect
    .poll(() => host.run(['ls', '/etc', '/etc/systemd/system']), patiently)
    .not.toMatch(/hostkeel(-metadata|-repositories|\.credentials)/);
  expect(await host.run(['ss', '-ltn'])).not.toContain(':8702');
}, 300_000);
