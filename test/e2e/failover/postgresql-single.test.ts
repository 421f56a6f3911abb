/** A single PostgreSQL server of release 713d610 becomes the first primary of a cluster. */

import { copyFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, hurried, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { untilEpoch } from '../../../lab/cluster/record.ts';
import { presentDeb } from '../../../lab/package/packages.ts';
import { releasedDeb } from '../../../lab/package/released.ts';
import { patiently, underLoad } from '../../support/postgresql/cluster.ts';

let cluster: Cluster;

const yaml = hurried(postgresqlYaml, 'cycle: 5s');
const single = yaml
  .replace(/^cluster:\n( .*\n)+/m, 'cluster: { name: orders }\n')
  .replace(/^roles:\n( .*\n)+/m, '')
  .replace(/ +replication: true\n/, '');

const install = async (host: Host, deb: string): Promise<void> => {
  copyFileSync(deb, `/proc/${host.leaderPid()}/root/var/tmp/agent.deb`);
  await host.run(['dpkg', '--install', '/var/tmp/agent.deb'], { timeoutMs: 120_000 });
};

beforeAll(async () => {
  cluster = await layCluster({ name: 'pg-single', server: 'postgresql', yaml });
});
afterAll(() => cluster?.down());

it('stays as it is until its owner asks, and then brings its rows into the cluster', async () => {
  const [first, second, owner] = cluster.hosts as readonly [Host, Host, Host];
  const psql = async (statement: string) =>
    (await owner.run(['runuser', '-u', 'postgres', '--', 'psql', '-XAt', 'shop', '-c', statement])).trim();
  await owner.writeFile('/etc/hostkeel/agent.yaml', 'services: {}\n');
  await owner.boot();
  await install(owner, await releasedDeb('713d610'));
  await owner.writeFile('/etc/hostkeel/agent.yaml', single);
  await owner.run(['systemctl', 'restart', 'hostkeel'], { timeoutMs: 120_000 });
  await psql('CREATE TABLE orders AS SELECT 41; CREATE UNLOGGED TABLE carts AS SELECT 42');
  const started = await psql('SELECT pg_postmaster_start_time()');
  await owner.run(['systemctl', 'stop', 'hostkeel']);
  await install(owner, await presentDeb());
  await owner.run(['systemctl', 'start', 'hostkeel'], { timeoutMs: 120_000 });
  await untilAnswered(owner, ['status'], 0, '');
  expect(await psql('SELECT pg_postmaster_start_time()')).toBe(started);

  await owner.writeFile('/etc/hostkeel/agent.yaml', yaml);
  await owner.run(['systemctl', 'restart', '--no-block', 'hostkeel']);
  await Promise.all([first, second].map((host) => host.boot('started')));
  await expect
    .poll(async () => (await agent(owner, 'explain')).stdout, patiently)
    .toContain('unlogged tables in shop');
  await owner.run(['install', '-d', '-o', 'postgres', '/srv/cold']);
  await psql("CREATE TABLESPACE cold LOCATION '/srv/cold'");
  await psql('ALTER TABLE carts SET LOGGED');
  await expect
    .poll(async () => (await agent(owner, 'explain')).stdout, patiently)
    .toContain('tablespaces to its members: cold');
  await psql('DROP TABLESPACE cold');
  await expect.poll(() => sql(owner, 'SHOW synchronous_standby_names'), patiently).toContain('ANY 1');
  await untilEpoch(cluster.aws, 2);
  const { writer } = await underLoad(cluster, async (load, [primary]) => {
    expect(primary).toBe(owner);
    await owner.pullPlug();
    await load.untilAcknowledged(Date.now(), [first, second]);
    await owner.boot();
  });
  expect(await sql(writer, 'SELECT (TABLE orders) + (TABLE carts)', 'shop')).toBe('83');
});
