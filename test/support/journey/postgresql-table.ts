/** The journey's step for `restore --table` on PostgreSQL. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { sql } from '../postgresql/index.ts';

/** `reader`: a replica, or the single server itself. */
export const bringsTableBack = async (primary: Host, reader: Host, database: string): Promise<void> => {
  await sql(
    primary,
    'CREATE TABLE mishap (id serial PRIMARY KEY); INSERT INTO mishap VALUES (DEFAULT), (DEFAULT)',
    database,
  );
  const moment = await sql(primary, "SELECT date_trunc('second', now() AT TIME ZONE 'UTC') + '1s'");
  await sql(primary, `SELECT pg_sleep_until('${moment}Z'); DROP TABLE mishap`, database);
  const argv = ['agent', 'restore', '--table', `${database}.mishap`, '--to', moment, '--replace', '--yes'];
  expect(await primary.run(argv, { timeoutMs: 300_000 })).toContain(
    `${database}.mishap is in the cluster, with 2 rows`,
  );
  await sql(primary, 'INSERT INTO mishap DEFAULT VALUES', database);
  await expect
    .poll(() => sql(reader, 'SELECT count(*) FROM mishap', database), { timeout: 90_000 })
    .toBe('3');
  await sql(primary, 'DROP TABLE mishap', database);
};
