/** What status and a switchover's plan say of a MariaDB cluster that refuses writes, runs out of ids, or has a huge transaction. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  layCluster,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { agent, overviewOf, sql } from '../../../lab/cluster/look.ts';
import { statusSaying, typeRemedyOn } from '../../support/forecasts-on-hosts.ts';
import { rolesOf } from '../../support/postgresql/cluster.ts';

let cluster: Cluster;
let primary: Host;
let replica: Host;

const write = () => sql(primary, 'INSERT INTO store.orders () VALUES ()');

beforeAll(async () => {
  cluster = await layCluster({ name: 'forecasts', yaml: hurried(withoutOrchestrator(agentYaml)) });
  await cluster.bed.bootAll();
  [primary, replica] = await rolesOf(cluster.hosts);
  await sql(
    primary,
    'CREATE DATABASE store; CREATE TABLE store.orders (id INT AUTO_INCREMENT PRIMARY KEY) AUTO_INCREMENT = 1800000000',
  );
});
afterAll(() => cluster?.down());

it('is down while tx_read_only is on, without a failover', async () => {
  const { epoch } = (await overviewOf(replica)) ?? {};
  await sql(primary, 'SET GLOBAL tx_read_only = ON');
  await expect(write()).rejects.toThrow('READ ONLY');
  await typeRemedyOn(
    primary,
    await statusSaying(replica, 1, /is down\. .* is refusing writes[\s\S]*tx_read_only is ON/),
  );
  await statusSaying(replica, 0, /is healthy\. \S+ takes the writes/);
  await write();
  expect((await overviewOf(replica))?.epoch).toBe(epoch);
});

it('warns of an AUTO_INCREMENT on every host, until the remedy is typed', async () => {
  await typeRemedyOn(primary, await statusSaying(replica, 0, /warning: .*AUTO_INCREMENT of store.orders.id/));
  await statusSaying(replica, 0, /^(?![\s\S]*AUTO_INCREMENT)/);
});

it("names a huge idle transaction in a switchover's plan, and does not refuse for it", async () => {
  const statements = 'BEGIN; INSERT INTO store.orders SELECT seq FROM store.seq_1_to_200000;';
  const client = primary.exec(
    ['bash', '-c', `(echo '${statements}'; until [ -e /run/end ]; do sleep 0.5; done) | mariadb`],
    {
      timeoutMs: 180_000,
    },
  );
  await vi.waitFor(
    async () => {
      const { code, stdout } = await agent(replica, 'switchover');
      expect(stdout).toMatch(
        new RegExp(`on ${primary.name} has changed 200,000 rows in an idle transaction`),
      );
      expect(code).toBe(2);
      console.log(stdout);
    },
    { timeout: 90_000, interval: 1_000 },
  );
  await primary.run(['touch', '/run/end']);
  await client;
});
