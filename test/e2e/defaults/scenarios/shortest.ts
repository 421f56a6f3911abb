/** A cluster forms from the file that docs/choosing.md shows, and its clients find each default. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../../lab/client/load.ts';
import type { Cluster } from '../../../../lab/cluster/cluster.ts';
import { agent, untilConverged } from '../../../../lab/cluster/look.ts';
import type { Database } from '../../../../lab/package/stored-databases.ts';
import { rolesOf } from '../../../support/postgresql/cluster.ts';
import { backsUpByItself } from './backups.ts';
import { closesLaggingSessions, resetsPooledConnections, urlAsksForTls } from './clients.ts';
import { answersNoForeignName, keepsTheRoleFromUsers } from './host.ts';
import { layShortest, patiently } from './laid.ts';
import { keepsSubscribedRows } from './subscription.ts';

export const findsTheDefaults = (server: Database): void => {
  let cluster: Cluster;
  let load: Load;

  beforeAll(async () => {
    cluster = await layShortest(server);
    await cluster.bed.bootAll('started');
    await untilConverged(cluster.hosts, 600_000);
    await rolesOf(cluster.hosts);
    load = await startLoad(cluster, { idle: false, clients: 2, betweenMs: 300, watchMs: 150 });
  }, 1_800_000);
  afterAll(() => cluster?.down(), 120_000);

  /** None of these tests needs the one before. */
  const finds = (title: string, act: (cluster: Cluster) => Promise<unknown>) =>
    it(title, () => act(cluster), 900_000);

  finds("neither a server nor a local login gets the instance's role", keepsTheRoleFromUsers);
  finds('the listener answers no foreign host name', answersNoForeignName);
  finds("a dependent's URL asks for TLS", urlAsksForTls);
  finds('a target alone brings a backup, archived logs, a verification and 14 days', backsUpByItself);
  finds('port 6447 closes the sessions of a replica that stays behind', closesLaggingSessions);
  if (server === 'postgresql') {
    finds("the pooler runs no other client's statement", resetsPooledConnections);
    finds("a failover loses none of a subscription's rows", keepsSubscribedRows);
  }

  finds('a lost primary is replaced, and no row is lost', async ({ hosts }) => {
    const [lost, ...replicas] = await rolesOf(hosts);
    await lost.pullPlug();
    await load.untilAcknowledged(Date.now(), replicas, patiently.timeout);
    await lost.boot('started');
    await rolesOf(hosts);
    const seen = await load.stop(hosts);
    console.log(describeSeen(server, seen));
    expect(faultsOf(seen)).toEqual([]);
  });

  finds('status says so once the target is taken away', async ({ hosts }) => {
    const [primary] = await rolesOf(hosts);
    expect((await agent(primary, 'status')).stdout).not.toContain('there are no backups');
    for (const host of hosts)
      await host.run([
        'sh',
        '-ec',
        "sed -i '/^ *backup:/d' /etc/hostkeel/agent.yaml; systemctl reload hostkeel",
      ]);
    await expect
      .poll(async () => (await agent(primary, 'status')).stdout, patiently)
      .toContain('there are no backups');
  });
};
