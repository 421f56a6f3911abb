/** With `binlog_ignore_db`, a database is on MariaDB's primary alone: a failover keeps its rows, and the manual's steps end the filter. */
import { afterAll, beforeAll, expect, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  layCluster,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { sql, untilAnswered, untilConverged, writableHostsOf } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { lastVerdictOn, statusOn, untilBroken } from '../../support/failover/premises.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';
import { patiently, reconfigure, rolesOf } from '../../support/postgresql/cluster.ts';

const yamlWith = (...options: readonly string[]): string =>
  hurried(
    withoutOrchestrator(agentYaml) + options.map((line) => `      ${line}\n`).join(''),
    'cycle: 6s',
    'restart_interval: 2s',
  );

const filter = 'settings: { binlog_ignore_db: crm }';

let cluster: Cluster;

beforeAll(async () => {
  cluster = await layCluster({
    name: 'premises-filter',
    yaml: yamlWith(filter, 'waive: [unlogged-changes]'),
  });
  await cluster.bed.bootAll();
}, 900_000);
afterAll(() => cluster?.down(), 120_000);

const step = stepsWith(async () => undefined, 400_000);

const roles = async (): Promise<readonly [Host, ...Host[]]> => {
  await untilConverged(cluster.hosts);
  const primary = await primaryHostOf(cluster.hosts);
  return [primary, ...cluster.hosts.filter((host) => host !== primary)];
};

const addLead = (host: Host, name: string) =>
  sql(
    host,
    `CREATE DATABASE crm; USE crm; CREATE TABLE leads (name CHAR(20) PRIMARY KEY); INSERT INTO crm.leads VALUES ('${name}')`,
  );

step('the cluster forms with a waiver, and is degraded without it', async () => {
  const [primary] = await roles();
  await untilAnswered(primary, ['status'], 0, 'would be survived, but');
  await reconfigure(cluster.hosts, yamlWith(filter));
  await untilAnswered(primary, ['status'], 1, 'could LOSE acknowledged commits');
  await sql(primary, 'CREATE DATABASE shop; USE shop; CREATE TABLE orders (id INT PRIMARY KEY)');
  await addLead(primary, 'first-lead');
});

step('a failover goes on, its verdict names the filter, and the old primary keeps the rows', async () => {
  const [old, ...replicas] = await roles();
  await cluster.bed.partition(
    [old.name],
    replicas.map(({ name }) => name),
  );
  // A statement that no replica acknowledges makes the old primary take a copy.
  await sql(old, 'USE shop; CREATE TABLE waiting (id INT PRIMARY KEY)').catch(() => undefined);
  await expect.poll(() => writableHostsOf(replicas), patiently).toHaveLength(1);
  await cluster.bed.heal();
  const successor = await primaryHostOf(replicas);
  await expect(sql(successor, 'SELECT name FROM crm.leads')).rejects.toThrow("doesn't exist");
  await vi.waitUntil(async () => (await lastVerdictOn(successor))?.saved, patiently);
  expect(await lastVerdictOn(successor)).toMatchObject({
    kind: 'may-be-lost',
    broken: [{ name: 'unlogged-changes' }],
  });
  await untilAnswered(successor, ['status'], 1, '2 of 2 replicas stream');
  expect(await old.run(['sh', '-c', 'ls /var/lib/mysql/lost+found/*/crm'])).toContain('leads.ibd');
});

step("the manual's steps end the filter, and every member has the database", async () => {
  const [primary, ...replicas] = await roles();
  await addLead(primary, 'second-lead');
  expect((await untilBroken(primary, 'unlogged-changes')).remedy).toContain('first copy those databases');
  for (const replica of replicas) {
    await untilAnswered(replica, ['rebuild', '--copy', '--anyway'], 2, '');
    await operate(replica, 'rebuild --copy --anyway --yes');
  }
  await reconfigure(cluster.hosts, yamlWith());
  for (const replica of replicas)
    await expect
      .poll(() => sql(replica, 'SHOW MASTER STATUS').catch(() => 'crm'), patiently)
      .not.toContain('crm');
  await untilAnswered(primary, ['switchover', '--yes'], 0, 'is the primary');
  await expect
    .poll(() => sql(primary, 'SHOW MASTER STATUS').catch(() => 'crm'), patiently)
    .not.toContain('crm');
  await untilBroken(primary, 'uncompared-data');
  expect(await statusOn(primary)).not.toMatchObject({ survives: true });
  await untilAnswered(primary, ['compare'], 0, '');
  for (const host of await rolesOf(cluster.hosts))
    expect(await sql(host, 'SELECT name FROM crm.leads')).toBe('second-lead');
});
