/**
 * Five hosts with Debian 12's PostgreSQL 15, the oldest series.
 * By default: postgresql.test.ts holds the same promises for three hosts with PostgreSQL 17.
 */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { baseImage, withAgent, withPackages } from '../../../lab/bed/index.ts';
import { type Cluster, hurried, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { fillsOf, patiently, reconfigure, rolesOf, underLoad } from '../../support/postgresql/cluster.ts';

let cluster: Cluster;

const yaml = hurried(postgresqlYaml, 'cycle: 4s', 'restart_interval: 2s').replace(
  'expected: 3',
  'expected: 5',
);

/** The point release's version is installed. The newer package of the security updates waits in /opt. */
const withUpdate = `pg_dropcluster 15 main
awk '$3 == "bookworm" { sub("/$", "", $2); print $1, $2 "-security", $3 "-security", $4 }' /etc/apt/sources.list >/etc/apt/sources.list.d/security.list
cd /opt && apt-get update -q && apt-get download postgresql-15/bookworm-security`;

beforeAll(async () => {
  const packages = await withPackages(
    await baseImage('debian-12'),
    'postgresql-15',
    ['postgresql-15'],
    withUpdate,
  );
  cluster = await layCluster({
    name: 'pg-five',
    server: 'postgresql',
    size: 5,
    yaml,
    image: await withAgent(packages),
  });
  await cluster.bed.bootAll();
});
afterAll(() => cluster?.down());

it('keeps the commits that only one of four replicas has', async () => {
  await underLoad(cluster, async (load, [primary, ...replicas]) => {
    await cluster.bed.partition(
      [primary.name],
      replicas.slice(0, -1).map(({ name }) => name),
    );
    await load.untilAcknowledged(Date.now() + 300, [primary]);
    await primary.pullPlug();
    await cluster.bed.heal();
    await load.untilAcknowledged(Date.now(), replicas);
    await primary.boot();
  });
});

it('rewinds a primary that was cut off', async () => {
  const [old, ...replicas] = await rolesOf(cluster.hosts);
  await underLoad(cluster, async (load) => {
    await cluster.bed.partition(
      [old.name],
      replicas.map(({ name }) => name),
    );
    await load.untilAcknowledged(Date.now(), replicas);
    await cluster.bed.heal();
  });
  expect((await fillsOf(old)).at(-1)).toBe('rewound');
});

it('takes writes without two replicas', async () => {
  await underLoad(cluster, async (load, [primary, one, two]) => {
    await Promise.all([one.pullPlug(), two.pullPlug()]);
    await load.untilAcknowledged(Date.now() + 8_000, [primary]);
    await Promise.all([one.boot(), two.boot()]);
  });
});

it('goes to a new minor version in the maintenance window, the primary last', async () => {
  const time = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16);
  const opensIn = (hours: number) =>
    yaml.replace(
      '      database:',
      `      maintenance_window: "${time(hours)}-${time(hours + 2)}"\n      database:`,
    );
  const versions = async () =>
    [...new Set(await Promise.all(cluster.hosts.map((host) => sql(host, 'SHOW server_version_num'))))].join();
  await underLoad(cluster, async (load, [primary, ...replicas]) => {
    const old = await versions();
    await reconfigure(cluster.hosts, opensIn(6));
    for (const host of cluster.hosts)
      await host.run(['sh', '-c', 'dpkg --install /opt/postgresql-15_*.deb'], { timeoutMs: 120_000 });
    for (const { name } of replicas)
      await untilAnswered(
        primary,
        ['status'],
        0,
        `${name} restarts hostkeel-db.service in the next maintenance window`,
      );
    expect(await versions()).toBe(old);
    await reconfigure(cluster.hosts, opensIn(-1));
    await load.untilAcknowledged(Date.now(), replicas, 240_000);
    await expect.poll(async () => Number(await versions()), patiently).toBeGreaterThan(Number(old));
  });
}, 600_000);
