/** A MariaDB cluster that release 0.2.0 formed gets lossless commits, TLS and automatic failover by itself, under load. */
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect } from 'vitest';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  layCluster,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { overviewOf, sql } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { releasedImage } from '../../../lab/package/released.ts';
import { version } from '../../../packaging/programs.ts';
import { authorityOf, handOutAuthority, untilCluster } from '../../support/failover/operator.ts';
import { hourMs, setWindow } from '../../support/failover/window.ts';
import { stepsWith } from '../../support/journey/steps.ts';
import { rolesOf } from '../../support/postgresql/cluster.ts';
import { newSettings, untilSettingsAre } from './scenarios/settings.ts';
import {
  failsOver,
  fewClients,
  hasChangedOver,
  installWhileOff,
  launchRelease,
  patiently,
  untilChangedOver,
  untilRemarked,
  untilReplicating,
} from './scenarios/upgrade.ts';

const twoCyclesMs = 12_000;
const commit = '713d610';
const yaml = hurried(withoutOrchestrator(agentYaml), 'restart_interval: 2s', 'cycle: 6s');

let cluster: Cluster;
let load: Load;
let wanted: ReadonlySet<string>;

beforeAll(async () => {
  wanted = await newSettings(commit, 'mariadb', yaml);
  cluster = await layCluster({ name: `mariadb-${commit}`, yaml, image: await releasedImage(commit) });
  await cluster.bed.bootAll('started');
  await untilReplicating(cluster.hosts);
  await Promise.all(cluster.hosts.map((host) => host.powerOff()));
  await launchRelease(cluster, '0.2.0');
}, 1_800_000);
afterAll(() => cluster?.down(), 120_000);

const step = stepsWith(async () => undefined);

step('all hosts get the package while they are off, and status says what is coming', async () => {
  for (const host of cluster.hosts) await installWhileOff(host);
  await cluster.bed.bootAll('started');
  const primary = await untilReplicating(cluster.hosts);
  load = await startLoad(cluster, { ...fewClients, authority: authorityOf(cluster) });
  await untilRemarked(primary, 'will change over to lossless commits, then automatic failover, then TLS');
  await untilRemarked(primary, 'has release 0.2.0');
  expect(await sql(primary, 'SELECT @@have_ssl')).not.toBe('YES');
  expect(await hasChangedOver(cluster)).toBe(false);
});

step('with a new image it waits for its maintenance window', async () => {
  await setWindow(cluster.hosts, Date.now() + 5 * hourMs);
  for (const host of cluster.hosts) await untilRemarked(host, 'the next maintenance window is');
  await launchRelease(cluster, version);
  const primary = await primaryHostOf(cluster.hosts);
  await expect
    .poll(async () => (await overviewOf(primary))?.remarks?.join('\n'), patiently)
    .not.toContain('has release 0.2.0');
  await pause(twoCyclesMs);
  expect(await hasChangedOver(cluster)).toBe(false);
});

step('inside the window it changes over by itself, with one switchover', async () => {
  await setWindow(cluster.hosts, Date.now());
  await untilChangedOver(cluster);
  await untilCluster(cluster, 'all offer TLS', async () =>
    (await Promise.all(cluster.hosts.map((host) => sql(host, 'SELECT @@have_ssl')))).every(
      (has) => has === 'YES',
    ),
  );
  const [primary] = await rolesOf(cluster.hosts);
  await handOutAuthority(cluster);
  await load.untilAcknowledged(Date.now(), [primary]);
  const writers = load
    .rows()
    .filter(isAcknowledged)
    .map(({ host }) => host);
  expect(writers.filter((host, at) => host !== writers[at - 1])).toEqual([
    load.writer.address,
    primary.address,
  ]);
});

// Outsiders may use the agent's accounts, so these go on admitting a login without a certificate.
step('has the settings of a new cluster', () => untilSettingsAre(cluster.hosts, wanted, /: account /));

step('it fails over, and has lost no row', async () => {
  await failsOver(cluster.hosts, load);
  const seen = await load.stop(cluster.hosts);
  console.log(describeSeen(`mariadb of ${commit}`, seen));
  expect(faultsOf(seen)).toEqual([]);
});
