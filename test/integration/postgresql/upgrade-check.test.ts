/** `upgrade --check` moves a backup of PostgreSQL 15 into Debian 13's 17, which it gets from this machine's mirror, and names what breaks. */
import { readdirSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { openRepositoryCatalog, takeBackup } from '../../../src/backup/pgbackrest/take.ts';
import { styled } from '../../../src/lib/style.ts';
import { checkMajorUpgrade } from '../../../src/upgrade/check/postgresql/run.ts';
import { checkText } from '../../../src/upgrade/check/report.ts';
import { oldShop } from '../../support/postgresql/old-shop.ts';
import { startPlainServer } from '../../support/postgresql/plain.ts';

const outdated = `
ALTER SYSTEM SET vacuum_defer_cleanup_age = 1; ALTER SYSTEM SET work_mem = '9MB';
ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements, old_snapshot;
ALTER ROLE clerk SET force_parallel_mode = off;
CREATE EXTENSION adminpack;
CREATE VIEW checkpoints AS SELECT checkpoints_timed FROM pg_stat_bgwriter;
CREATE FUNCTION written() RETURNS bigint LANGUAGE sql AS 'SELECT buffers_backend FROM pg_stat_bgwriter';
CREATE MATERIALIZED VIEW favourites AS SELECT count(*) FROM best();
ALTER TABLE audit REPLICA IDENTITY FULL; ALTER TABLE cities REPLICA IDENTITY FULL; DROP TABLE bare;
ALTER TABLE orders ENABLE TRIGGER noted; ALTER TABLE events ENABLE TRIGGER noted;`;

it('names what 17 refuses and what would not arrive, and nothing else', { timeout: 1_200_000 }, async () => {
  const { open, sql, stop, top } = await startPlainServer(15, true);
  onTestFinished(stop);
  const check = (to?: string) => checkMajorUpgrade(open, { to, scratch: undefined, doing: () => undefined });
  await sql(`CREATE ROLE shop; CREATE ROLE clerk; GRANT clerk TO shop; CREATE DATABASE shop; CREATE TABLE t (n int PRIMARY KEY);
    CREATE DATABASE "port=1 é" TEMPLATE template0 ENCODING SQL_ASCII LOCALE 'C'`);
  await sql(String.raw`CREATE TABLE t (s text PRIMARY KEY); INSERT INTO t VALUES (E'\xff')`, 'port=1 é');
  await sql(oldShop, 'shop');
  await takeBackup(open, await openRepositoryCatalog(open), 'full', undefined);
  await sql(outdated, 'shop');
  await expect(check('15')).rejects.toMatchObject({ exit: 'refused' });
  await expect(check('17.2')).rejects.toMatchObject({ exit: 'usage' });
  const report = await check();
  const text = checkText(report, styled(false));
  expect(
    report.findings.map(({ subject }) => subject),
    text,
  ).toEqual([
    'shared_preload_libraries',
    'vacuum_defer_cleanup_age',
    'roles: ALTER ROLE clerk SET force_parallel_mode',
    'shop: CREATE EXTENSION IF NOT EXISTS adminpack WITH SCHEMA pg_catalog',
    'shop: CREATE VIEW public.checkpoints',
    'shop.public.orders',
    'shop.public.capitals',
    'shop.public.favourites',
    'shop.public.written()',
  ]);
  expect(text).toMatch(/11 tables checked.*15\.\d+ → 17\.\d+: 9 errors/s);
  expect(readdirSync(top).filter((name) => name.startsWith('hostkeel-'))).toEqual([]);
});
