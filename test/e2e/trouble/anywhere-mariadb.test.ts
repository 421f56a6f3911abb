/** The commands of a MariaDB cluster that need a certain host find it, from a member and from an operator's machine. */
import { expect } from 'vitest';
import { agentYaml, hurried, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { backupTarget, beginJourney, endJourney, form, life, roles } from '../../support/journey/database.ts';
import { operateFromAfar, pauseFromAfar } from '../../support/journey/from-afar.ts';
import { operate } from '../../support/journey/steps.ts';

const options = `profile: mysql\n    options:\n      backup: { target: ${backupTarget}, every: never }\n`;
const yaml = hurried(withoutOrchestrator(agentYaml.replace('profile: mysql\n', options)));

const step = beginJourney({ name: 'anywhere-maria', server: 'mariadb', yaml });

const afar = (line: string): Promise<string> => operateFromAfar(life.cluster, line);

step('forms', form);

step('a replica is paused, restarted and rebuilt from elsewhere', async () => {
  const [primary, one] = await roles();
  await pauseFromAfar(life.cluster, one, primary);
  expect(await afar(`restart mysql --host ${one.name}`)).toBe('mysql is restarted and ready\n');
  await roles();
  expect(await operate(primary, `rebuild --anyway --yes --host ${one.name}`)).toContain(
    'replicates from the primary again',
  );
});

step('the primary has a replica make the backup, and a replica has the primary restore a table', async () => {
  const [primary, ...replicas] = await roles();
  await sql(
    primary,
    'CREATE DATABASE crm; CREATE TABLE crm.leads (n INT PRIMARY KEY); INSERT INTO crm.leads VALUES (7)',
  );
  for (const host of replicas)
    await expect.poll(() => sql(host, 'SELECT n FROM crm.leads'), { timeout: 120_000 }).toBe('7');
  await untilAnswered(primary, ['backup', 'now'], 0, ' is in ', 300_000);
  expect(await operate(replicas[0], 'restore --table crm.leads --as earlier')).toContain(
    `on ${primary.name};`,
  );
  expect(await sql(primary, 'SELECT n FROM crm.earlier')).toBe('7');
});

step('a live drill is planned on a replica, and run from outside', async () => {
  const [primary, one] = await roles();
  expect(await operate(one, `drill --live --host ${one.name}`, 4)).toContain(
    `on ${primary.name}: agent drill --live`,
  );
  await untilAnswered(one, ['drill', '--live'], 2, `the server of ${primary.name} is killed`);
  expect(JSON.parse(await afar('drill --live --yes --format json')).outcome).toBe('nothing-lost');
  await roles();
});

endJourney();
