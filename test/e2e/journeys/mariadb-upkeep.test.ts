/** A MariaDB cluster with Orchestrator is rewound and takes a minor upgrade, under one ledger. */

import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { agentYaml, hurried } from '../../../lab/cluster/cluster.ts';
import { updatableMariadbImage } from '../../../lab/cluster/images.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import {
  backupTarget,
  beginJourney,
  endJourney,
  firstBackup,
  form,
  life,
  nextMoment,
  roles,
} from '../../support/journey/database.ts';
import { operate } from '../../support/journey/steps.ts';
import { patiently } from '../../support/postgresql/cluster.ts';

const options = `    options:
      databases: [shop]
      backup: { target: ${backupTarget}, verify: never }
`;
const yaml = hurried(
  agentYaml.replace('profile: mysql\n', `$&${options}`),
  'cycle: 6s',
  'discovery: 4s',
  'restart_interval: 1s',
);

const step = beginJourney({ name: 'mariadb-upkeep', yaml, image: updatableMariadbImage });

const untilAllHaveOrders = () =>
  expect
    .poll(
      () =>
        Promise.all(life.hosts.map((host) => sql(host, 'SELECT COUNT(*) FROM shop.orders').catch(String))),
      patiently,
    )
    .toEqual(['20000', '20000', '20000']);

step('three blank hosts form a cluster, and back it up', async () => {
  await form();
  await firstBackup();
  const [primary] = await roles();
  await sql(
    primary,
    'CREATE TABLE shop.orders (id INT PRIMARY KEY) SELECT seq AS id FROM shop.seq_1_to_20000',
  );
  await untilAllHaveOrders();
});

step('a rewind takes the whole cluster back to before a mistake', async () => {
  const [primary] = await roles();
  // What the clients wrote after the moment would be given up with the mistake.
  await life.load.whileHeld(async () => {
    const moment = await nextMoment().then(nextMoment);
    await sql(primary, 'DROP TABLE shop.orders');
    expect(await operate(primary, `rewind --to ${moment}`, 2)).toContain('given up: 1 transaction');
    await operate(primary, `rewind --to ${moment} --yes --timeout 12m`);
  });
  await untilAllHaveOrders();
});

step('a minor upgrade moves the writes to the new version, and keeps the way back', async () => {
  const [old, ...replicas] = await roles();
  const release = async (host: Host) =>
    Number(/^10\.11\.(\d+)/.exec(await sql(host, 'SELECT @@version'))?.[1]);
  const before = await release(old);
  expect(await operate(old, 'upgrade --no-backup', 2)).toContain('--yes');
  expect(await operate(old, 'upgrade --yes --no-backup')).toContain('the way back is open');
  expect(replicas).toContain(await primaryHostOf(life.hosts));
  for (const host of replicas) expect(await release(host)).toBeGreaterThan(before);
  expect(await release(old)).toBe(before);
});

endJourney();
