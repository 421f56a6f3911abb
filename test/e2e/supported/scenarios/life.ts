/** What each cluster of the plan goes through, under one ledger. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createBackupDisk, mountBackupDisk, withBackupsByHand } from '../../../../lab/bed/backup-disk.ts';
import type { Image } from '../../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../../lab/client/load.ts';
import {
  agentYamlFor,
  type Cluster,
  hurried,
  layCluster,
  showAwsToAllUnits,
  spreadOverZones,
  withoutOrchestrator,
  withPostgresql,
} from '../../../../lab/cluster/cluster.ts';
import { attachDataDisks } from '../../../../lab/cluster/data-disks.ts';
import { doctor } from '../../../../lab/cluster/doctor.ts';
import { sql, untilConverged } from '../../../../lab/cluster/look.ts';
import { write } from '../../../../lab/cluster/standing.ts';
import { nextMoment } from '../../../support/journey/database.ts';
import { operate, stepsWith } from '../../../support/journey/steps.ts';
import { patiently, rolesOf } from '../../../support/postgresql/cluster.ts';
import { type Combination, plan } from './plan.ts';

type Series = keyof typeof plan;

const serverOf = (series: Series) => series.split('-')[0] as 'postgresql' | 'mariadb' | 'mysql';

const yamlOf = (series: Series, { store, hosts, orchestrator }: Combination): string => {
  const plain = agentYamlFor(hosts).replace('provider: ssm', `provider: ${store}`);
  const ofMysql = orchestrator ? plain : withoutOrchestrator(plain);
  return hurried(withBackupsByHand(serverOf(series) === 'postgresql' ? withPostgresql(plain) : ofMysql));
};

const describeLife = (series: Series, image: () => Promise<Image>, combination: Combination): void => {
  let cluster: Cluster;
  let load: Load;
  const roles = () => rolesOf(cluster.hosts);
  const step = stepsWith(async () => load.untilAcknowledged(Date.now(), await roles()));

  beforeAll(async () => {
    cluster = await layCluster({
      name: series.replaceAll('postgresql', 'pg').replace('.', '-'),
      server: serverOf(series),
      size: combination.hosts,
      yaml: yamlOf(series, combination),
      image: await image(),
    });
    if (combination.store === 'dynamodb') await cluster.aws.world.createTable('hostkeel');
    await spreadOverZones(cluster);
    createBackupDisk(cluster.bed);
    for (const host of cluster.hosts) {
      await attachDataDisks(host);
      await mountBackupDisk(cluster.bed, host);
      await showAwsToAllUnits(host, cluster.aws);
    }
  }, 1_800_000);
  afterAll(() => cluster?.down(), 120_000);

  step('forms, and its doctor knows the server', async () => {
    await Promise.all(cluster.hosts.map((host) => host.boot('started')));
    await untilConverged(cluster.hosts, 600_000);
    const [primary] = await roles();
    expect((await doctor(primary, 'support')).finding).toMatchObject({
      outcome: 'ok',
      found: expect.stringContaining(series),
    });
    const inSsm = Object.keys(await cluster.aws.world.parameters('/hostkeel'));
    expect(inSsm.length > 0).toBe(combination.store === 'ssm');
    load = await startLoad(cluster, { clients: 2, betweenMs: 200, watchMs: 500, idle: false });
  });

  step('makes a backup, which passes its verification', async () => {
    const [, one, other] = await roles();
    // 75: PostgreSQL's first backup is just running.
    const backUp = async () => (await one.exec(['agent', 'backup', 'now'], { timeoutMs: 600_000 })).code;
    await expect.poll(backUp, patiently).not.toBe(75);
    await operate(other, 'backup verify');
  });

  step('switches over', async () => {
    const [old] = await roles();
    await operate(old, 'switchover --yes');
    expect((await roles())[0]).not.toBe(old);
  });

  step("loses the primary's host, which rejoins when it returns", async () => {
    const [old, ...others] = await roles();
    await old.pullPlug();
    await load.untilAcknowledged(Date.now(), others, 120_000);
    await old.boot();
    expect((await roles())[0]).not.toBe(old);
  });

  step(
    'is restored to the second before a mistake, from the backup and the logs of three primaries',
    async () => {
      const [primary] = await roles();
      await write(
        cluster.hosts,
        'CREATE SCHEMA crm',
        'CREATE TABLE crm.leads (id INT PRIMARY KEY)',
        'INSERT INTO crm.leads VALUES (42)',
      );
      // What the clients wrote after the moment would be given up with the mistake.
      await load.whileHeld(async () => {
        const moment = await nextMoment().then(nextMoment);
        await sql(primary, 'DROP TABLE crm.leads');
        await operate(primary, `rewind --to ${moment} --yes --timeout 14m`);
      });
      const leads = () =>
        Promise.all(cluster.hosts.map((host) => sql(host, 'SELECT id FROM crm.leads').catch(String)));
      await expect.poll(leads, patiently).toEqual(cluster.hosts.map(() => '42'));
    },
  );

  it('never had two primaries, and every member has each acknowledged row', async () => {
    const seen = await load.stop(cluster.hosts);
    console.log(describeSeen(series, seen));
    expect(faultsOf(seen)).toEqual([]);
    await cluster.aws.assertNoUnknownActions();
  }, 300_000);
};

export const describeSeries = (series: Series, image: () => Promise<Image>): void => {
  for (const one of plan[series] as readonly Combination[])
    describe(`${one.hosts} hosts with ${one.store}${one.orchestrator ? ' and Orchestrator' : ''}`, () =>
      describeLife(series, image, one));
};
