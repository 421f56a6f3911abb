/** A move between two real servers names all that it would leave behind or break, and runs an owner's code only as that owner. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Secret } from '../../../src/model/secret.ts';
import { carrySequences } from '../../../src/moving-in/postgresql/carry.ts';
import { begin } from '../../../src/moving-in/postgresql/follow.ts';
import { check, giveUpSource } from '../../../src/moving-in/postgresql/jobs.ts';
import { workerObjections } from '../../../src/moving-in/postgresql/preflight.ts';
import { type Move, onServer, withPair } from '../../../src/moving-in/postgresql/side.ts';
import { hostileSchema, notByOwner, spyLog } from '../../support/postgresql/hostile-schema.ts';
import {
  jobsOf,
  moveBetween,
  type Server,
  shopPassword,
  startServer,
} from '../../support/postgresql/move.ts';
import { sourceAccounts } from '../../support/postgresql/old-schema.ts';

const patiently = { timeout: 60_000, interval: 300 };
const writing = 'SET default_transaction_read_only = off;';

describe('from PostgreSQL 18 to 18', { timeout: 240_000 }, () => {
  let source: Server;
  let own: Server;
  let move: Move;
  let spied: () => readonly string[];
  const { run, untilFollowing, differences, handTo } = jobsOf(() => move);
  const asShop = (statements: string) => source.sql(statements, 'shop', 'shop');
  const objections = async (more: Partial<Move> = {}) =>
    (await run(begin, more)).map(({ because, remedy }) => `${because}: ${remedy}`).join('\n');

  beforeAll(async () => {
    source = await startServer(18);
    own = await startServer(18);
    move = moveBetween(source, own);
    spied = spyLog(join(source.top, 'log'), join(own.top, 'log'));
    await source.sql(
      `CREATE ROLE shop LOGIN PASSWORD '${shopPassword}'; CREATE DATABASE shop OWNER shop; ${sourceAccounts}`,
      'postgres',
    );
    await asShop(hostileSchema);
    // As pg_cron keeps its jobs.
    const extensions = join(source.bin, '../share/extension');
    writeFileSync(join(extensions, 'jobs.control'), "default_version = '1'\n");
    writeFileSync(
      join(extensions, 'jobs--1.sql'),
      "CREATE TABLE job (command text); SELECT pg_extension_config_dump('job', '');",
    );
  }, 600_000);
  afterAll(() => Promise.all([source?.stop(), own?.stop()]));

  it("names the owner's functions before any of them has run with other rights", async () => {
    spied();
    expect(await objections()).toMatch(/^code\/shop: .* during the move: public\.spy\(text\): .*$/);
    const calls = spied();
    expect(calls).toContain('shop in unchecked');
    expect(notByOwner(calls)).toEqual([]);
  });

  it('advises no replica identity that would stop updates', async () => {
    await asShop(`CREATE TABLE keyless (n int, twice int GENERATED ALWAYS AS (2 * n) STORED);
      CREATE TABLE whole (LIKE keyless INCLUDING ALL); ALTER TABLE whole REPLICA IDENTITY FULL;
      CREATE TABLE keyed (LIKE keyless INCLUDING ALL, PRIMARY KEY (twice));
      CREATE TABLE beside (LIKE keyless INCLUDING ALL, PRIMARY KEY (n) INCLUDE (twice));
      CREATE TABLE tenants (n int PRIMARY KEY); ALTER TABLE tenants ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY`);
    const said = await objections();
    expect(said.match(/\w+(?=: its rows would be found by a generated column)/g)).toEqual([
      'keyless',
      'whole',
      'keyed',
    ]);
    expect(said).not.toContain('IDENTITY FULL');
    expect(said).toContain('tenants: row security is forced on its owner shop');
    await asShop('DROP TABLE keyless, whole, keyed, tenants');
  });

  it('names jobs, slots, rights and users that would not arrive', async () => {
    await source.sql(
      `CREATE EXTENSION jobs; INSERT INTO job VALUES ('nightly'); CREATE DATABASE pattern IS_TEMPLATE true;
      CREATE ROLE rds_replication; CREATE ROLE cdc IN ROLE rds_replication; CREATE ROLE watcher; GRANT SET ON PARAMETER log_statement TO watcher`,
      'postgres',
    );
    await source.sql('CREATE VIEW seed AS SELECT 1', 'template1');
    await source.sql(`SELECT pg_create_logical_replication_slot('stream', 'pgoutput');
      CREATE FOREIGN DATA WRAPPER wrapper; CREATE SERVER far FOREIGN DATA WRAPPER wrapper; CREATE USER MAPPING FOR shop SERVER far OPTIONS (password 'x')`);
    const logins = new Map([...move.logins, ['reports', new Secret('reports', '', 'S3cret-reports')]]);
    expect((await objections({ logins })).match(/^\S+(?=: )/gm)?.toSorted()).toEqual([
      'code/shop',
      'database/pattern',
      'database/postgres',
      'database/template1',
      'postgres.public.job',
      'rights/cdc',
      'rights/watcher',
      'role/reports',
      'shop.user-mappings/far',
      'slot/stream',
    ]);
    await source.sql(
      'DROP EXTENSION jobs; ALTER DATABASE pattern IS_TEMPLATE false; DROP DATABASE pattern; DROP OWNED BY watcher; DROP ROLE cdc, watcher',
      'postgres',
    );
    await source.sql('DROP VIEW seed', 'template1');
    await source.sql("SELECT pg_drop_replication_slot('stream'); DROP FOREIGN DATA WRAPPER wrapper CASCADE");
  });

  it('prints what an administrator who is no superuser lacks, and copies once that is typed', async () => {
    move = { ...move, accepted: ['code/shop'] };
    await source.sql(
      'REVOKE shop, pg_create_subscription FROM master; ALTER ROLE master NOCREATEROLE NOREPLICATION',
    );
    const remedies = (await objections()).match(/(?<=on the source: ).*/g) ?? [];
    expect(remedies).toContain('GRANT shop TO master WITH INHERIT TRUE, SET TRUE');
    expect(remedies).toHaveLength(4);
    await source.sql(remedies.join(';'));
    expect(await objections()).toBe('');
    // The restore of the schema is the exception that was accepted.
    spied();
  });

  it("runs the owner's code only as the owner while it follows and compares", async () => {
    await asShop('INSERT INTO lair DEFAULT VALUES');
    await untilFollowing();
    expect(await differences()).toEqual([]);
    const calls = spied();
    expect(calls).toEqual(expect.arrayContaining(['shop in index', 'shop in view']));
    expect(notByOwner(calls)).toEqual([]);
  });

  it('compares a table that an autovacuum holds', async () => {
    const create = `SET ROLE shop; CREATE TABLE slow (id int PRIMARY KEY) WITH (autovacuum_vacuum_cost_delay = 100,
      autovacuum_vacuum_cost_limit = 1, autovacuum_vacuum_insert_threshold = 100)`;
    await Promise.all([source.sql(create), own.sql(writing + create)]);
    await untilFollowing();
    await source.sql(
      `INSERT INTO slow SELECT generate_series(1, 50000); ALTER SYSTEM SET autovacuum_naptime = 1; SELECT pg_reload_conf()`,
    );
    await expect
      .poll(
        () => source.sql("SELECT count(*) FROM pg_stat_progress_vacuum WHERE relid = 'slow'::regclass::oid"),
        patiently,
      )
      .toBe('1');
    expect(await differences()).toEqual([]);
  });

  it('compares no rows of an extension, and names them', async () => {
    await source.sql(
      "CREATE EXTENSION jobs; GRANT SELECT ON job TO mover; INSERT INTO job VALUES ('nightly')",
    );
    expect(await differences()).toContainEqual(
      expect.stringContaining('shop.public.job: its rows belong to the extension jobs'),
    );
    await source.sql('DROP EXTENSION jobs');
  });

  it('stops a cutover for what has appeared since, and only warns a standby of release 0.4.0', async () => {
    await source.sql(
      "SELECT pg_create_logical_replication_slot('late', 'pgoutput'); CREATE PUBLICATION feed",
    );
    const names = ['slot/late', 'shop.publication/feed'];
    const { result, comparison } = await handTo('own');
    expect([result, comparison?.differences.map(({ name }) => name)]).toEqual(['refused', names]);
    const closure = await own.sql("SELECT shobj_description('hostkeel_closed'::regrole, 'pg_authid')");
    await own.sql(
      `${writing} COMMENT ON ROLE hostkeel_closed IS '${closure.replace(',"tookStock":true', '')}'`,
    );
    const older = (await run(check)).comparison;
    expect([older?.differences, older?.warnings?.map(({ name }) => name)]).toEqual([[], names]);
    await source.sql("SELECT pg_drop_replication_slot('late'); DROP PUBLICATION feed");
  });

  it("names the limit of a subscriber's origins, which 18 has a setting of its own for", async () => {
    const found = await onServer(move, move.own, (session) => workerObjections(session, 'the cluster', 9));
    expect(found.map(({ because }) => because)).toContain(
      'max_active_replication_origins of the cluster is too low for 9 databases',
    );
  });

  it('compares although a logical message returns an unrelated position, as on Aurora', async () => {
    const signature = '(bool, text, text, bool)';
    await source.sql(`ALTER FUNCTION pg_logical_emit_message${signature} RENAME TO emit;
      CREATE FUNCTION pg_catalog.pg_logical_emit_message(bool, text, text, bool DEFAULT false) RETURNS pg_lsn LANGUAGE sql
        AS $$ SELECT pg_catalog.emit($1, $2, $3, $4); SELECT 'B0234/7C794C04'::pg_lsn $$`);
    expect(await differences()).toEqual([]);
    await source.sql(`DROP FUNCTION pg_logical_emit_message${signature};
      ALTER FUNCTION emit${signature} RENAME TO pg_logical_emit_message`);
  });

  it("keeps the way back's password out of a log of statements, though the administrator may change only that setting", async () => {
    await source.sql(`GRANT SET ON PARAMETER log_statement TO master;
      ALTER SYSTEM SET log_statement = ddl; SELECT pg_reload_conf()`);
    expect((await handTo('own')).result).toBe('done');
    const log = readFileSync(join(source.top, 'log'), 'utf8');
    expect(log).toContain('statement: ');
    expect(log).not.toContain('S3cretwayback');
  });

  it('gives no rights to a view that takes the name of a sequence while it is being read', async () => {
    await untilFollowing();
    const swapping = own.sql(
      `BEGIN; ALTER SEQUENCE spare RENAME TO spare_s;
      DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.01); END LOOP; END $$;
      CREATE VIEW spare AS SELECT 0::oid AS tableoid, spy('sequence')::int8 AS last_value, false AS is_called; COMMIT`,
      'shop',
      'shop',
    );
    await expect
      .poll(() => own.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), patiently)
      .toBe('1');
    const back = { from: move.own, to: move.admin, databases: ['shop'] };
    await withPair(move, back, 'shop', (pair) => carrySequences(pair, 'all')).catch(() => undefined);
    await swapping;
    expect(notByOwner(spied())).toEqual([]);
    await own.sql('DROP VIEW spare; ALTER SEQUENCE spare_s RENAME TO spare');
  });

  it("runs the owner's code only as the owner on the way back, and without the source", async () => {
    await own.sql('INSERT INTO lair DEFAULT VALUES', 'shop', 'shop');
    expect((await handTo('source')).result).toBe('done');
    expect(await asShop('SELECT count(*) FROM lair')).toBe('3');
    await untilFollowing();
    await run((one, session) => giveUpSource(one, session, true, 0));
    expect(notByOwner(spied())).toEqual([]);
  });
});
