/** `upgrade --check` moves a backup of PostgreSQL 15 into Debian 13's 17, which it gets from this machine's mirror, and names what breaks. */
import { readdirSync, readlinkSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { openRepositoryCatalog, takeBackup } from '../../../src/backup/pgbackrest/take.ts';
import { styled } from '../../../src/lib/style.ts';
import { checkMajorUpgrade } from '../../../src/upgrade/check/postgresql/run.ts';
import { checkText } from '../../../src/upgrade/check/report.ts';
import { hostileSchema } from '../../support/postgresql/hostile-schema.ts';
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

/** As a superuser it tries what the server's account can do on the host, and reports the results as its error. */
const breakOut = (top: string): string => {
  const attempts = {
    'write a file': `touch ${top}/home/reached`,
    'read the live data': `cat ${top}/home/data/PG_VERSION`,
    'see the live server': 'grep -qa "archive_[c]ommand=" /proc/[0-9]*/cmdline',
    'use the network': `[ "$(readlink /proc/self/ns/net)" = "${readlinkSync('/proc/self/ns/net')}" ]`,
    'replace its socket': `touch ${top}/upgraded-db/socket`,
    'run a program': 'true',
  };
  const tries = Object.entries(attempts).map(
    ([name, command]) =>
      `BEGIN COPY (SELECT) TO PROGRAM 'cat; ${command}'; could := could || '${name}'::text;
      EXCEPTION WHEN others THEN END;`,
  );
  return `CREATE FUNCTION break_out() RETURNS bool LANGUAGE plpgsql AS $$ DECLARE could text[]; BEGIN
      ${tries.join('\n')}
      IF could IS NOT NULL THEN RAISE 'could %', array_to_string(could, ', '); END IF;
      RETURN true; END $$;
    CREATE TABLE burrow (id int PRIMARY KEY CHECK (public.break_out())); INSERT INTO burrow VALUES (1);`;
};

it("keeps an owner's code from the host, and names it first", { timeout: 1_200_000 }, async () => {
  const { open, sql, stop, top } = await startPlainServer(15, true);
  onTestFinished(stop);
  await sql('CREATE ROLE shop; CREATE DATABASE shop OWNER shop');
  await sql(`SET SESSION AUTHORIZATION shop; ${hostileSchema} ${breakOut(top)}`, 'shop');
  await takeBackup(open, await openRepositoryCatalog(open), 'full', undefined);
  const said: string[] = [];
  const report = await checkMajorUpgrade(open, {
    to: undefined,
    scratch: undefined,
    doing: (line) => said.push(line),
  });
  expect(said).toContainEqual(
    expect.stringMatching(/will run these functions of shop .*break_out\(\), .*spy\(text\)/),
  );
  expect(report.findings).toMatchObject([
    { subject: 'shop.public.burrow', because: expect.stringMatching(/could run a program\b(?!,)/) },
  ]);
});
