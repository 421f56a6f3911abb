/** What a backup target brings, without any further option or command. */
import { expect } from 'vitest';
import type { Cluster } from '../../../../lab/cluster/cluster.ts';
import { sql } from '../../../../lab/cluster/look.ts';
import type { BackupReport } from '../../../../src/backup/report/backup.ts';
import { nextMoment } from '../../../support/journey/database.ts';
import { operate } from '../../../support/journey/steps.ts';
import { rolesOf } from '../../../support/postgresql/cluster.ts';
import { timersOf } from '../../../support/timers.ts';
import { patiently } from './laid.ts';

const leisurely = { ...patiently, interval: 10_000 };

export const backsUpByItself = async ({ hosts }: Cluster): Promise<void> => {
  const [primary] = await rolesOf(hosts);
  const list = async () =>
    JSON.parse(await primary.run(['agent', 'backup', 'list', '--format=json'])) as BackupReport;
  await expect.poll(async () => (await list()).backups, leisurely).not.toEqual([]);
  expect(await list()).toMatchObject({ keep: '14d' });

  // Only the archived logs have this table.
  await sql(primary, 'CREATE TABLE mishap (id INT PRIMARY KEY); INSERT INTO mishap VALUES (1), (2)', 'shop');
  const moment = await nextMoment();
  await sql(primary, 'DROP TABLE mishap', 'shop');
  const reach = async () => Date.parse((await list()).ranges?.at(-1)?.to ?? '');
  await expect.poll(reach, leisurely).toBeGreaterThan(Date.parse(`${moment}Z`));
  await operate(primary, `restore --table shop.mishap --to ${moment} --as found`);
  expect(await sql(primary, 'SELECT id FROM found ORDER BY id', 'shop')).toBe('1\n2');

  // The timers of the verification have a random minute, for which the test does not wait.
  const verified = async () => {
    for (const host of hosts)
      for (const unit of (await timersOf(host)).filter((one) => one.includes('proof')))
        await host.run(['systemctl', 'start', unit], { timeoutMs: patiently.timeout });
    return (await list()).backups.map((one) => one.verified);
  };
  await expect.poll(verified, leisurely).toContainEqual({ at: expect.any(String) });
};
