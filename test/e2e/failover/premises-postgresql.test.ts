/** A subscription, a role and an unlogged table break the premises of a PostgreSQL cluster: status and verdicts say so. */
import { afterAll, beforeAll, expect, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, hurried, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered, writableHostsOf } from '../../../lab/cluster/look.ts';
import { addPublisher, type Publisher } from '../../../lab/cluster/outsiders.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import {
  lastVerdictOn,
  statusOn,
  typeRemedy,
  untilBroken,
  untilMended,
} from '../../support/failover/premises.ts';
import { stepsWith } from '../../support/journey/steps.ts';
import { patiently, reconfigure, rolesOf, succeeds } from '../../support/postgresql/cluster.ts';

const yamlWith = (...options: readonly string[]): string =>
  hurried(postgresqlYaml + options.map((line) => `      ${line}\n`).join(''), 'cycle: 6s');

const hiding = 'settings: { zero_damaged_pages: true }';

let cluster: Cluster;
let publisher: Publisher;

beforeAll(async () => {
  cluster = await layCluster({ name: 'premises-pg', server: 'postgresql', yaml: yamlWith(hiding) });
  await cluster.bed.bootAll('started');
}, 900_000);
afterAll(() => cluster?.down(), 120_000);

const step = stepsWith(async () => undefined, 400_000);

const lastRowOf = async (host: Host, database?: string): Promise<number> =>
  Number(await sql(host, 'SELECT coalesce(max(n), 0) FROM feed', database));

/**
 * Cuts the primary from the members alone while the publisher writes. Returns how many of its rows the cluster then lacks.
 * A subscription passes no gate, so one that does not wait is ended only by the fence.
 */
const failOver = async (
  [primary, ...replicas]: readonly [Host, Host, Host],
  doesWait: boolean,
): Promise<number> => {
  const stop = await publisher.feed();
  const before = await lastRowOf(publisher.host);
  await expect.poll(() => lastRowOf(replicas[0], 'shop'), patiently).toBeGreaterThan(before);
  await cluster.bed.partition(
    [primary.name],
    replicas.map(({ name }) => name),
  );
  await expect.poll(() => writableHostsOf(replicas), patiently).toHaveLength(1);
  if (doesWait) await expect.poll(() => writableHostsOf([primary]), patiently).toEqual([]);
  expect(await writableHostsOf([primary])).toEqual([]);
  await stop();
  await sql(publisher.host, 'INSERT INTO feed DEFAULT VALUES');
  const successor = await primaryHostOf(replicas);
  await expect.poll(() => lastRowOf(successor, 'shop'), patiently).toBe(await lastRowOf(publisher.host));
  await cluster.bed.heal();
  const count = 'SELECT count(*) FROM feed';
  return Number(await sql(publisher.host, count)) - Number(await sql(successor, count, 'shop'));
};

step('an empty cluster forms with a setting that hides damage only once that is waived by name', async () => {
  const host = cluster.bed.host('orders-1');
  await expect
    .poll(async () => (await agent(host, 'status')).stdout.replaceAll(/\s+/g, ' '), patiently)
    .toContain('accept the loss with the option waive: [skipped-errors]');
  await reconfigure(cluster.hosts, yamlWith(hiding, 'waive: [skipped-errors]'));
  await untilAnswered(host, ['status'], 0, 'would be survived, but', 240_000);
  await reconfigure(cluster.hosts, yamlWith());
  await rolesOf(cluster.hosts);
});

step(
  'a role that does not wait and an unlogged table are named, and each remedy works when typed',
  async () => {
    const [primary, replica] = await rolesOf(cluster.hosts);
    await sql(primary, 'CREATE DATABASE "a=b\'s"');
    await sql(primary, 'CREATE UNLOGGED TABLE "Cart\'s" (id int)', "a=b's");
    const volatile = await untilBroken(replica, 'volatile-tables');
    expect(await statusOn(replica)).toMatchObject({
      code: 0,
      sentence: expect.stringContaining('would be survived, but'),
    });
    await sql(
      primary,
      'CREATE ROLE "o\'hara"; ALTER ROLE "o\'hara" IN DATABASE shop SET synchronous_commit = off',
    );
    const lowered = await untilBroken(replica, 'commits-without-wait');
    expect(await statusOn(replica)).toMatchObject({ code: 1, survives: false });
    for (const { name, remedy } of [volatile, lowered]) {
      await typeRemedy(remedy, replica, cluster.hosts);
      await untilMended(replica, name);
    }
  },
);

let missing = 0;

step('a subscription that is waived loses rows, and the verdict admits the loss', async () => {
  await reconfigure(cluster.hosts, yamlWith('waive: [subscriptions-without-wait]'));
  const roles = await rolesOf(cluster.hosts);
  const [primary, replica] = roles;
  publisher = await addPublisher(cluster);
  await publisher.subscribe(primary);
  await untilBroken(replica, 'subscriptions-without-wait');
  console.log((await agent(replica, 'status')).stdout);
  missing = await failOver(roles, false);
  expect(missing).toBeGreaterThan(0);
  await vi.waitUntil(async () => (await lastVerdictOn(replica))?.saved, patiently);
  expect(await lastVerdictOn(replica)).toMatchObject({
    kind: 'may-be-lost',
    broken: [{ name: 'subscriptions-without-wait' }],
  });
  console.log(`${missing} rows are missing\n${await succeeds(replica, 'failovers')}`);
  await untilAnswered(replica, ['status'], 0, '2 of 2 replicas stream');
});

step('without the waiver, the agent makes it wait, and a failover loses none of its rows', async () => {
  const primary = await primaryHostOf(cluster.hosts);
  await reconfigure(cluster.hosts, yamlWith());
  await untilAnswered(primary, ['events'], 0, 'now wait for a replica (feed in shop)');
  await untilMended(primary, 'subscriptions-without-wait');
  const roles = await rolesOf(cluster.hosts);
  expect(await failOver(roles, true)).toBe(missing);
  await expect.poll(() => lastVerdictOn(roles[1]), patiently).toMatchObject({ kind: 'nothing-lost' });
});
