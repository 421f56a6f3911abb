/** The short life of a MySQL cluster whose agents fail over by default, under one ledger. */

import { expect } from 'vitest';
import { agentYaml, hurried, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { untilOutOfSync } from '../../../lab/cluster/in-sync.ts';
import { sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { typeRemedy, untilBroken } from '../../support/failover/premises.ts';
import { replacedWithoutInit } from '../../support/failover/stalled-init.ts';
import { dataOf } from '../../support/failover/waiting-commit.ts';
import { statusSaying, typeRemedyOn } from '../../support/forecasts-on-hosts.ts';
import { sendsToCloudWatch } from '../../support/journey/cloudwatch.ts';
import {
  backupTarget,
  beginJourney,
  endJourney,
  firstBackup,
  form,
  life,
  roles,
} from '../../support/journey/database.ts';
import { showsTheLoad } from '../../support/journey/queries.ts';
import { findsTheBlocker } from '../../support/journey/sessions.ts';
import { operate } from '../../support/journey/steps.ts';

const yaml = hurried(withoutOrchestrator(agentYaml, `backup: { target: ${backupTarget} }`));

const step = beginJourney({ name: 'journey-mysql', server: 'mysql', yaml });

step('three blank hosts form a cluster', async () => {
  await form();
  const [primary, one] = await roles();
  expect(await sql(primary, 'SELECT @@version_comment')).not.toMatch(/mariadb/i);
  await untilAnswered(one, ['status'], 0, '2 of 2 replicas stream');
});

step('a replica makes a backup by itself, which restores', async () => {
  const id = await firstBackup();
  expect(await operate((await roles())[1], 'backup verify')).toContain(id);
});

step('status withdraws a promise and foretells a stop, until their remedies are typed', async () => {
  const [primary, one] = await roles();
  await sql(primary, 'SET GLOBAL sync_binlog = 0');
  await sql(one, 'SET GLOBAL transaction_read_only = ON');
  const { remedy } = await untilBroken(one, 'unsynced-commits');
  await untilAnswered(primary, ['status', '--format', 'text'], 1, 'it would refuse writes');
  await typeRemedy(remedy, one, life.hosts);
  await typeRemedyOn(one, await statusSaying(primary, 0, /would be survived\.[\s\S]*it would refuse writes/));
  await statusSaying(primary, 0, /^(?![\s\S]*refuse writes)/);
});

step('agent sessions finds a forgotten transaction, and ends it', findsTheBlocker);

step('agent queries and agent top show what the clients run', showsTheLoad);

step('the hosts send their metrics to CloudWatch', () =>
  sendsToCloudWatch(life.cluster, life.hosts, ['Writable', 'ReplicaLag', 'ConnectionsUsed']),
);

step('a primary that is cut off is fenced, replaced and locked out, and rejoins without a copy', async () => {
  const [old, ...replicas] = await roles();
  const { bed } = life.cluster;
  const { created } = await dataOf(old);
  await bed.partition(
    [old.name],
    replicas.map(({ name }) => name),
  );
  await life.load.untilAcknowledged(Date.now(), replicas);
  await untilOutOfSync(replicas, old);
  const locks = `SELECT count(*) FROM mysql.user WHERE host = '${old.address}' AND account_locked = 'Y'`;
  const successor = await primaryHostOf(replicas);
  expect(await sql(successor, locks)).toBe('1');
  await bed.heal();
  expect((await roles())[0]).toBe(successor);
  expect(await Promise.all(life.hosts.map((host) => sql(host, locks)))).toEqual(['0', '0', '0']);
  expect(await dataOf(old)).toMatchObject({ created });
});

step(
  "a primary's systemd stalls and its agent dies: no client reaches it, and a replica succeeds it",
  async () => {
    const [old, ...replicas] = await roles();
    await replacedWithoutInit(life.load, old, replicas);
    expect(replicas).toContain((await roles())[0]);
  },
);

endJourney();
