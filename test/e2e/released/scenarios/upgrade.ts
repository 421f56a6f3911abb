/** What every scenario of an upgrade does: it installs the present package, and waits for the change-over. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { must } from '../../../../lab/bed/run.ts';
import type { Load } from '../../../../lab/client/load.ts';
import type { Cluster } from '../../../../lab/cluster/cluster.ts';
import { overviewOf, sql, untilAnswered, untilConverged } from '../../../../lab/cluster/look.ts';
import { registerImage } from '../../../../lab/cluster/new-images.ts';
import { allowReviews } from '../../../../lab/cluster/policy.ts';
import { primaryHostOf, untilStreamed } from '../../../../lab/cluster/standing.ts';
import { presentDeb } from '../../../../lab/package/packages.ts';
import { changeOverTask } from '../../../../src/model/roles.ts';
import { untilCluster } from '../../../support/failover/operator.ts';
import { shownOf } from '../../../support/failover/restart.ts';
import { operate } from '../../../support/journey/steps.ts';
import { rolesOf } from '../../../support/postgresql/cluster.ts';

export const patiently = { timeout: 300_000, interval: 1_000 };
export const fewClients = { idle: false, clients: 2, betweenMs: 300, watchMs: 150 };

const slow = { timeoutMs: 600_000 };
const deb = '/srv/agent.deb';

/** All hosts get the same one, also if the sources change meanwhile. */
let built: Promise<string> | undefined;

const copyPackage = async ({ root }: Host): Promise<void> => {
  built ??= presentDeb();
  copyFileSync(await built, join(root, deb));
};

export const installWhileOff = async (host: Host): Promise<void> => {
  await copyPackage(host);
  await must(['chroot', host.root, 'dpkg', '--force-unsafe-io', '--install', deb], slow);
};

export const installByApt = async (host: Host): Promise<void> => {
  await copyPackage(host);
  const old = await shownOf(host, 'hostkeel', 'MainPID');
  expect(await host.run(['apt-get', '-qy', 'install', deb], slow)).toContain('1 upgraded');
  await expect.poll(() => shownOf(host, 'hostkeel', 'MainPID'), patiently).not.toBe(old);
};

/** The primary, once a row has reached all. Unlike `rolesOf`, it waits for no promise that a loss would be survived. */
export const untilReplicating = async (hosts: readonly Host[]): Promise<Host> => {
  await untilConverged(hosts, slow.timeoutMs);
  await untilStreamed(hosts, String(Date.now()), patiently.timeout);
  return primaryHostOf(hosts);
};

export const expectStoredOrders = async (hosts: readonly Host[]): Promise<void> => {
  for (const host of hosts)
    await expect.poll(() => sql(host, 'SELECT id FROM shop.orders ORDER BY id'), patiently).toBe('1\n2\n3');
};

export const untilRemarked = (host: Host, text: string): Promise<void> =>
  expect.poll(async () => (await overviewOf(host))?.remarks?.join('\n'), patiently).toContain(text);

/** The group's launch template gets an image with that release's tag, which the hosts may read. */
export const launchRelease = async (cluster: Cluster, release: string): Promise<void> => {
  const image = await registerImage(cluster, { tags: { 'hostkeel:release': release } });
  await cluster.aws.world.setLaunchImage(cluster.group.name, image);
  await allowReviews(cluster.aws, cluster.hosts);
};

export const hasChangedOver = async ({ aws }: Cluster): Promise<boolean> =>
  Object.keys(await aws.world.parameters('/hostkeel/orders')).some((key) => key.includes(changeOverTask));

export const untilChangedOver = (cluster: Cluster): Promise<void> =>
  untilCluster(cluster, 'the cluster has changed over', () => hasChangedOver(cluster));

/** The backup is the release's, and the logs behind it are of both releases. */
export const restoresStoredBackup = async (hosts: readonly Host[]): Promise<void> => {
  const [primary] = await rolesOf(hosts);
  const { backups } = JSON.parse(await primary.run(['agent', 'backup', 'list', '--format=json']));
  await untilAnswered(primary, ['backup', 'logs'], 0, '');
  await operate(primary, `backup verify ${backups[0].id} --logs`);
};

/** The primary loses its power, and comes back once a replica has taken a row. */
export const failsOver = async (hosts: readonly Host[], load: Load): Promise<void> => {
  const [lost, ...replicas] = await rolesOf(hosts);
  await lost.pullPlug();
  await load.untilAcknowledged(Date.now(), replicas, patiently.timeout);
  await lost.boot('started');
  await rolesOf(hosts);
};
