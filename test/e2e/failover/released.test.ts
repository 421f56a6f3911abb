/** Clusters that releases 0.3.0 and 0.4.0 stored come up, and their agents are upgraded under load. Each step builds on the one before. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import { sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { registerImage } from '../../../lab/cluster/new-images.ts';
import { unitOf } from '../../../lab/cluster/server.ts';
import { presentDeb } from '../../../lab/package/packages.ts';
import { storedCluster } from '../../../lab/package/stored.ts';
import { version } from '../../../packaging/programs.ts';
import { shownOf } from '../../support/failover/restart.ts';
import { rollOut } from '../../support/journey/new-image.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';
import {
  asReplicator,
  patiently,
  rolesOf,
  untilCertificateNeeded,
} from '../../support/postgresql/cluster.ts';

const stored = ['289bc3a', 'f03c596'].flatMap((commit) =>
  (['mariadb', 'postgresql'] as const).map((server) => [server, commit] as const),
);

describe.each(stored)('%s of %s', (server, commit) => {
  let cluster: Cluster;
  let load: Load;
  let upgraded: Host;

  beforeAll(async () => {
    const deb = await presentDeb();
    cluster = await storedCluster(commit, server);
    for (const { root } of cluster.hosts) copyFileSync(deb, join(root, 'srv/agent.deb'));
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  const step = stepsWith(async () => {
    for (const host of await rolesOf(cluster.hosts))
      expect(await sql(host, 'SELECT id FROM shop.orders ORDER BY id')).toBe('1\n2\n3');
  });

  step(
    'a host of the present release opens its files as they were stored, beside two of the old one',
    async () => {
      upgraded = cluster.bed.host('orders-3');
      await must(['chroot', upgraded.root, 'dpkg', '--force-unsafe-io', '--install', '/srv/agent.deb']);
      await cluster.bed.bootAll();
      await rolesOf(cluster.hosts);
      expect(await operate(upgraded, 'version')).toContain(`hostkeel ${version} `);
    },
  );

  step('agents of the old release stop the roll of an image before the first host', async () => {
    const { tags } = JSON.parse(await operate(upgraded, 'image tags --format=json'));
    const printed = await rollOut(cluster, await registerImage(cluster, { tags }), 4);
    expect(printed.match(/its agent is of a release before 0\.5\.0/g)).toHaveLength(2);
    expect(await cluster.aws.world.rootVolumes.tasks()).toEqual([]);
  });

  if (commit === 'f03c596')
    step("while releases are mixed, it survives the loss of either release's primary", async () => {
      const mixed = await startLoad(cluster, { idle: false, clients: 2 });
      for (const to of [cluster.bed.host('orders-1'), upgraded]) {
        const [primary] = await rolesOf(cluster.hosts);
        await untilAnswered(primary, ['status'], 0, 'would be survived.');
        if (primary !== to)
          await untilAnswered(upgraded, ['switchover', '--to', to.name, '--yes'], 0, 'is the primary');
        const [lost, ...replicas] = await rolesOf(cluster.hosts);
        await untilAnswered(lost, ['status'], 0, 'would be survived.');
        await lost.pullPlug();
        await mixed.untilAcknowledged(Date.now(), replicas);
        await lost.boot('started');
      }
      await rolesOf(cluster.hosts);
      expect(faultsOf(await mixed.stop(cluster.hosts))).toEqual([]);
    });

  step('apt upgrades the others, and no server restarts and no commit fails', async () => {
    load = await startLoad(cluster, { idle: false, clients: 2 });
    const starts = () =>
      Promise.all(cluster.hosts.map((host) => shownOf(host, unitOf(host), 'InvocationID')));
    const before = await starts();
    for (const host of cluster.hosts.filter((one) => one !== upgraded)) {
      expect(await operate(host, 'version')).toContain(commit);
      const old = await shownOf(host, 'hostkeel', 'MainPID');
      const said = await host.run(['apt-get', '-qy', 'install', '/srv/agent.deb'], { timeoutMs: 300_000 });
      expect(said).toContain('1 upgraded');
      await expect.poll(() => shownOf(host, 'hostkeel', 'MainPID'), patiently).not.toBe(old);
      await rolesOf(cluster.hosts);
    }
    expect(await starts()).toEqual(before);
    expect(load.rows().filter((row) => !isAcknowledged(row))).toEqual([]);
  });

  step("the old release's backup and logs restore", async () => {
    const [primary] = await rolesOf(cluster.hosts);
    await untilAnswered(primary, ['backup', 'logs'], 0, '');
    await operate(primary, 'backup verify --logs');
  });

  if (server === 'postgresql' && commit === '289bc3a')
    step(
      'its members need no certificates until verify_members is set, and then no commit fails',
      async () => {
        const [primary, one] = await rolesOf(cluster.hosts);
        expect(await asReplicator(one, primary, 'sslmode=disable')).toBe('ok');
        await untilAnswered(primary, ['status'], 0, 'verify_members');
        for (const host of cluster.hosts) {
          const path = '/etc/hostkeel/agent.yaml';
          await host.writeFile(
            path,
            (await host.readFile(path)).replace(/^( +)replication: true$/m, '$&\n$1verify_members: true'),
          );
          await host.run(['systemctl', 'reload', 'hostkeel']);
        }
        await untilCertificateNeeded(cluster.hosts);
        expect(load.rows().filter((row) => !isAcknowledged(row))).toEqual([]);
      },
    );

  step('it fails over, and has lost no row', async () => {
    const [lost, ...replicas] = await rolesOf(cluster.hosts);
    await lost.pullPlug();
    await load.untilAcknowledged(Date.now(), replicas);
    await lost.boot('started');
    await rolesOf(cluster.hosts);
    const seen = await load.stop(cluster.hosts);
    console.log(describeSeen(`${server} from ${commit}`, seen));
    expect(faultsOf(seen)).toEqual([]);
  });
});
