/** The upgrade from a release before 0.5.0: all hosts get the package while no agent runs. */
import { afterAll, beforeAll, expect } from 'vitest';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../../lab/client/load.ts';
import { isAcknowledged } from '../../../../lab/client/row.ts';
import { storedCluster } from '../../../../lab/package/stored.ts';
import {
  type Database,
  type DatabaseCluster,
  storedYamls,
} from '../../../../lab/package/stored-databases.ts';
import { stepsWith } from '../../../support/journey/steps.ts';
import { untilCertificateNeeded } from '../../../support/postgresql/cluster.ts';
import { newSettings, untilSettingsAre } from './settings.ts';
import {
  expectStoredOrders,
  failsOver,
  fewClients,
  installWhileOff,
  restoresStoredBackup,
  untilChangedOver,
  untilReplicating,
} from './upgrade.ts';

export const upgradesWhileOff = (commit: string, server: Database): void => {
  let cluster: DatabaseCluster;
  let load: Load;
  let wanted: ReadonlySet<string>;

  beforeAll(async () => {
    wanted = await newSettings(commit, server, storedYamls[server]);
    cluster = await storedCluster(commit, server);
  }, 1_800_000);
  afterAll(() => cluster?.down(), 120_000);

  const step = stepsWith(() => expectStoredOrders(cluster.hosts));

  step('the present release opens its files as they were stored', async () => {
    for (const host of cluster.hosts) await installWhileOff(host);
    await cluster.bed.bootAll('started');
    await untilReplicating(cluster.hosts);
    load = await startLoad(cluster, fewClients);
  });

  step('it changes over by itself, and no commit fails', async () => {
    await untilChangedOver(cluster);
    if (server === 'postgresql') await untilCertificateNeeded(cluster.hosts);
    await load.untilAcknowledged(Date.now(), [load.writer]);
    expect(load.rows().filter((row) => !isAcknowledged(row))).toEqual([]);
  });

  step('has the settings of a new cluster', () => untilSettingsAre(cluster.hosts, wanted));

  step("the release's backup and logs restore", () => restoresStoredBackup(cluster.hosts));

  step('it fails over, and has lost no row', async () => {
    await failsOver(cluster.hosts, load);
    const seen = await load.stop(cluster.hosts);
    console.log(describeSeen(`${server} of ${commit}`, seen));
    expect(faultsOf(seen)).toEqual([]);
  });
};
