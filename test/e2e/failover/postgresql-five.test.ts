/** Five hosts with Debian 12's PostgreSQL 15, the oldest series. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cluster, hurried, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { updatablePostgresqlImage } from '../../../lab/cluster/images.ts';
import { fillsOf, rolesOf, underLoad } from '../../support/postgresql/cluster.ts';

let cluster: Cluster;

const yaml = hurried(postgresqlYaml, 'cycle: 4s', 'restart_interval: 2s').replace(
  'expected: 3',
  'expected: 5',
);

beforeAll(async () => {
  const image = await updatablePostgresqlImage();
  cluster = await layCluster({ name: 'pg-five', server: 'postgresql', size: 5, yaml, image });
  await cluster.bed.bootAll();
});
afterAll(() => cluster?.down());

it('loses the primary and one of the two replicas with its last commits at once', async () => {
  await underLoad(cluster, async (load, [primary, ...replicas]) => {
    await cluster.bed.partition(
      [primary.name],
      replicas.slice(0, 2).map(({ name }) => name),
    );
    await load.untilAcknowledged(Date.now() + 300, [primary]);
    const lost = [primary, ...replicas.slice(-1)];
    await Promise.all(lost.map((host) => host.pullPlug()));
    await cluster.bed.heal();
    await load.untilAcknowledged(Date.now(), replicas);
    await Promise.all(lost.map((host) => host.boot()));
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
