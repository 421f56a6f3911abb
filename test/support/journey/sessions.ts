/** A step for a database's journey: an operator on another machine finds out who blocks the others, and ends that session. */
import { expect } from 'vitest';
import { sql } from '../../../lab/cluster/look.ts';
import { asOperator } from '../../../lab/cluster/operator.ts';
import { driverOf } from '../../../lab/database/index.ts';
import type { SessionsReport } from '../../../src/activity/sessions-report.ts';
import { patiently } from '../postgresql/cluster.ts';
import { life, roles } from './database.ts';
import { operateFromAfar } from './from-afar.ts';
import { operate } from './steps.ts';

export const findsTheBlocker = async (): Promise<void> => {
  const [primary, replica] = await roles();
  const driver = driverOf(primary);
  await sql(primary, 'CREATE SCHEMA billing');
  await sql(primary, 'CREATE TABLE billing.invoices (id INT PRIMARY KEY, state VARCHAR(20))');
  await sql(primary, "INSERT INTO billing.invoices VALUES (7, 'open')");
  const connect = () =>
    driver.connect({ to: { root: `/proc/${primary.leaderPid()}/root` }, timeoutMs: 120_000 });
  const [forgetful, blocked] = await Promise.all([connect(), connect()]);
  try {
    await forgetful.query('BEGIN');
    await forgetful.query("UPDATE billing.invoices SET state = 'void' WHERE id = 7");
    // Each command below takes seconds on a busy machine.
    if (driver.name === 'mysql') await blocked.query('SET innodb_lock_wait_timeout = 600');
    const paid = blocked.query("UPDATE billing.invoices SET state = 'paid' WHERE id = 7");
    paid.catch(() => undefined);
    const read = async () => JSON.parse(await operate(primary, 'sessions --format=json')) as SessionsReport;
    await expect.poll(async () => (await read()).counts.waitingForLock, patiently).toBe(1);
    const root = (await read()).sessions[0]?.id;

    const seen = await operateFromAfar(life.cluster, 'sessions');
    expect(seen).toMatch(new RegExp(`^${primary.name} has .*\\nSession ${root}\\b.* blocks 1 session`));
    expect(seen).toContain("SET state = 'paid'");
    const byMember = await operate(replica, 'sessions --host primary');
    expect(byMember).toContain('waits for a row');
    expect(byMember).not.toContain('paid');

    const [, remedy = ''] = /run this command with (.*)/.exec(seen) ?? [];
    const planned = await asOperator(life.cluster, ['sessions', '--group', 'orders', ...remedy.split(' ')]);
    expect(planned).toMatchObject({ code: 2, stdout: expect.stringContaining('would be disconnected') });
    await operateFromAfar(life.cluster, `sessions ${remedy} --yes`);
    await paid;
    await expect(forgetful.query('COMMIT')).rejects.toThrow();
    expect(await sql(primary, 'SELECT state FROM billing.invoices')).toBe('paid');
    await expect
      .poll(() => operate(replica, 'events'), patiently)
      .toContain(`agent sessions --end ${root} --yes`);
  } finally {
    for (const connection of [forgetful, blocked]) connection.destroy();
  }
  await sql(primary, 'DROP TABLE billing.invoices');
  await sql(primary, 'DROP SCHEMA billing');
};
