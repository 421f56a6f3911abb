/**
 * A member's host keeps its data off the root disk, and its users from the instance's role, while PostgreSQL archives to S3 with
 * credentials that expire. The metadata service is the emulator's, in the bed's network.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { metadataAddress } from '../../../lab/bed/netns.ts';
import {
  agentYamlFor,
  type Cluster,
  hurried,
  layCluster,
  prepareHost,
  withPostgresql,
} from '../../../lab/cluster/cluster.ts';
import { doctor } from '../../../lab/cluster/doctor.ts';
import { agent, sql, untilConverged } from '../../../lab/cluster/look.ts';
import { startTemporaryKeysBeside, tlsS3 } from '../../../lab/s3/beside-hosts.ts';
import { reconfigure, succeeds } from '../../support/postgresql/cluster.ts';

const patiently = { timeout: 120_000, interval: 1_000 };
const folder = '/var/lib/hostkeel-db';
const yaml = hurried(
  `${withPostgresql(agentYamlFor(1))}      backup: { target: "s3://backups/shop", ca_file: ${tlsS3.caFile} }\n`,
  'cycle: 5s',
);

/** Prints the metadata service's answer for a path, or `refused`. */
const ask = `#!/bin/bash
call() { exec 3<>/dev/tcp/${metadataAddress}/80 && printf '%s HTTP/1.0\\r\\n%s\\r\\n\\r\\n' "$1" "$2" >&3 && tail -n 1 <&3; }
token=$(call 'PUT /latest/api/token' 'X-aws-ec2-metadata-token-ttl-seconds: 60' 2>/dev/null) || { echo refused; exit; }
call "GET /latest/meta-data/$1" "X-aws-ec2-metadata-token: $token"
`;

let cluster: Cluster;
let host: Host;
let keys: Awaited<ReturnType<typeof startTemporaryKeysBeside>>;

const askedBy = async (user: string) =>
  (await host.run(['runuser', '-u', user, '--', '/opt/ask', 'instance-id'])).trim();
const askedByServer = (path: string) =>
  sql(host, `CREATE TEMP TABLE t (a text); COPY t FROM PROGRAM '/opt/ask ${path}'; TABLE t`);

beforeAll(async () => {
  cluster = await layCluster({ name: 'member-host', server: 'postgresql', size: 1, yaml });
  [host] = cluster.hosts as [Host];
  const sts = { AWS_ENDPOINT_URL_STS: `http://${cluster.bed.address}:4567` };
  await prepareHost(host, { environment: { ...cluster.aws.environment, ...sts } }, yaml);
  await host.writeFile('/opt/ask', ask, { mode: 0o755 });
  await host.writeFile('/etc/fstab', `/srv/volume ${folder} none bind,noauto 0 0\n`);
  await host.boot('started');
  keys = await startTemporaryKeysBeside(cluster.bed, host, 'backups');
}, 900_000);
afterAll(() => cluster?.down());

it('makes no data until the volume is mounted, and says so', async () => {
  const refusal = `no data is made in ${folder} while a volume is not mounted: /srv/volume`;
  await vi.waitFor(async () => expect((await agent(host, 'status')).stdout).toContain(refusal), patiently);
  expect((await doctor(host, 'volume of db')).finding).toMatchObject({
    outcome: 'bad',
    remedy: expect.stringContaining('host.data_on_root: true'),
  });
  expect((await host.exec(['test', '-e', folder])).code).toBe(1);
  await host.run(['sh', '-ec', `mkdir /srv/volume ${folder}; mount ${folder}`]);
  await untilConverged([host], patiently.timeout);
  expect(await host.run(['ls', '/srv/volume/data'])).toContain('PG_VERSION');
}, 600_000);

it("gives the instance's role to root alone, and the server no more than its repository", async () => {
  await expect.poll(() => askedBy('nobody'), patiently).toBe('refused');
  expect(await askedBy('root')).toBe(host.instanceId);
  expect(await askedByServer('iam/security-credentials')).toBe('backups');
  expect(await askedBy('postgres')).not.toContain(host.instanceId);
  const list = (...more: string[]) =>
    host.exec([
      'runuser',
      '-u',
      'postgres',
      '--',
      'pgbackrest',
      '--config=/etc/hostkeel-db/pgbackrest.conf',
      ...more,
      'repo-ls',
      'archive',
    ]);
  expect(await list()).toMatchObject({ code: 0 });
  expect((await list('--repo1-path=/shop/pgbackrest/other/repo1')).stderr).toContain('403');
  expect((await doctor(host, 'instance metadata')).finding).toMatchObject({
    outcome: 'ok',
    found: 'denied to local users; db gets credentials for its backups alone',
  });
}, 300_000);

it("archives past a credential's expiry", async () => {
  await vi.waitFor(() => succeeds(host, 'backup', 'now'), patiently);
  const issued = keys.expiries();
  await sleep(Math.max(...issued) - Date.now() + 1_000);
  await sql(host, "CREATE TABLE late AS SELECT 'after the expiry' AS note");
  const segment = await sql(host, 'SELECT pg_walfile_name(pg_switch_wal())');
  await expect
    .poll(() => sql(host, `SELECT last_archived_wal >= '${segment}' FROM pg_stat_archiver`), patiently)
    .toBe('t');
  expect(keys.expiries().length).toBeGreaterThan(issued.length);
  const get = `pgbackrest --config=/etc/hostkeel-db/pgbackrest.conf --stanza=db archive-get ${segment} /tmp/wal`;
  await host.run([
    'runuser',
    '-u',
    'postgres',
    '--',
    'sh',
    '-ec',
    `cd /; ${get}; grep -q 'after the expiry' /tmp/wal`,
  ]);
}, 600_000);

it('loads the rules again after a flush, and lets a listed user through', async () => {
  await host.run(['nft', 'flush', 'ruleset']);
  await expect.poll(() => askedBy('nobody'), patiently).toBe('refused');
  await reconfigure([host], `${yaml}host: { instance_metadata: [nobody] }\n`);
  await expect.poll(() => askedBy('nobody'), patiently).toBe(host.instanceId);
  expect(await askedBy('daemon')).toBe('refused');
}, 400_000);

it('names the step when the role may not assume itself', async () => {
  keys.endTrust();
  await sleep(Math.max(0, Math.max(...keys.expiries()) - Date.now()));
  const { code, stdout, stderr } = await agent(host, 'backup', 'list');
  expect([code === 0, stdout + stderr]).toEqual([
    false,
    expect.stringContaining("let the host's role assume itself"),
  ]);
  expect((await doctor(host, 'instance metadata')).finding).toMatchObject({
    outcome: 'warn',
    found: expect.stringContaining('may not assume itself'),
  });
}, 300_000);
