/** An instance refresh from MariaDB 10.11 to 11.8, under load. */
import { expect, it, onTestFinished } from 'vitest';
import { startLoad } from '../../../lab/client/load.ts';
import { debian13Image } from '../../../lab/cluster/images.ts';
import { untilConverged } from '../../../lab/cluster/look.ts';
import { enter, hurriedReplacingYaml, launch, layNewcomer, terminate } from '../../../lab/cluster/replace.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { operate } from '../../support/journey/steps.ts';
import {
  expectNothingLost,
  formAndFill,
  layOldCluster,
  rowsOn,
  versionsOf,
} from '../../support/upgrade/hosts.ts';

it('replaces each host by one of the new series, the primary first, and loses no row', async () => {
  const image = await debian13Image();
  const cluster = await layOldCluster('series-fresh', 'mariadb', hurriedReplacingYaml);
  onTestFinished(cluster.down, 120_000);
  await formAndFill(cluster, 'mariadb');
  const primary = await primaryHostOf(cluster.hosts);
  const rows = await rowsOn(primary);
  const launched = await Promise.all(
    [4, 5, 6].map((n) => layNewcomer(cluster, n, hurriedReplacingYaml, image)),
  );
  const load = await startLoad({ ...cluster, hosts: [...cluster.hosts, ...launched] }, { idle: false });
  // A new host takes no backup from the first minute in which the primary's agent watched its server.
  await load.untilAcknowledged(Date.now() + 60_000, [primary], 120_000);
  await operate(primary, 'backup now --here');
  const leaving = [primary, ...cluster.hosts.filter((host) => host !== primary)];
  for (const [at, host] of launched.entries()) {
    await cluster.withBackups(host);
    await launch(cluster, host);
    await enter(cluster, host);
    await terminate(cluster, leaving[at] ?? primary);
  }
  await untilConverged(launched);
  const { writer } = await expectNothingLost('a refresh', load, launched);
  expect(await versionsOf(launched)).toEqual(['11.8', '11.8', '11.8']);
  expect(await rowsOn(writer)).toEqual(rows);
}, 2_400_000);
