/** `restore --table` brings the tables of an old PostgreSQL schema back exactly, or changes nothing. One server stands for the restored data. */

import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadTables } from '../../../src/backup/pgbackrest/jobs/restore-table.ts';
import { readAll } from '../../../src/backup/pgbackrest/restore.ts';
import { withDatabase } from '../../../src/backup/pgbackrest/rows.ts';
import { wantedTables } from '../../../src/backup/pgbackrest/table/names.ts';
import { client } from '../../../src/backup/pgbackrest/tool.ts';
import { hostileSchema, notByOwner, spyLog } from '../../support/postgresql/hostile-schema.ts';
import { oldShop } from '../../support/postgresql/old-shop.ts';
import { type PlainServer, startPlainServer } from '../../support/postgresql/plain.ts';

const odd = String.raw`"Odd. ""one"."a.b'$(x)*\ %s é"`;

describe.for([15, 17])('PostgreSQL %i', { timeout: 300_000 }, (version) => {
  let then: PlainServer;
  let live: PlainServer;
  let count = 0;

  beforeAll(async () => {
    then = await startPlainServer(version);
    live = await startPlainServer(version);
    for (const { sql } of [then, live])
      await sql(`CREATE ROLE shop; CREATE ROLE clerk; ${oldShop}`, 'template1');
  }, 900_000);
  afterAll(() => Promise.all([then?.stop(), live?.stop()]));

  /** A database on both servers. `more` is in the backup too. */
  const shop = async (more = '') => {
    const name = `port=${++count} é`;
    for (const { sql } of [then, live])
      await sql(`CREATE DATABASE "${name}" STRATEGY file_copy`).then(() => sql(more, name));
    const load = (
      tables: string[],
      replaces: boolean,
      as?: string,
      doing = (_: string): void => undefined,
      signal = live.open.signal,
    ) => {
      const wanted = wantedTables(
        { tables: tables.map((table) => `${name}.${table}`), as, replaces },
        new Date(0),
      );
      return loadTables({ ...live.open, signal }, then.at, { tables: wanted, replaces, doing });
    };
    return {
      name,
      load,
      replace: (...tables: string[]) => load(tables, true),
      sql: (text: string) => live.sql(text, name),
      /** The server prints the check on `state` differently once it has read it back. */
      dump: async (...args: string[]) =>
        (await client(live.open, live.at, ['pg_dump', ...args], name)).replaceAll(
          /^\\(un)?restrict \w{9,}$|(?<=customers_state_check).*/gm,
          '',
        ),
    };
  };
  const withoutCopies = '--exclude-table=*.*_re(placed|stored)_1970*';
  const refusal = (text: string) => ({ exit: 'refused', message: expect.stringContaining(text) });

  it('loads copies that share nothing with the live tables, whatever the database has set', async () => {
    const { name, load, sql, dump } = await shop('ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC');
    const settings = [
      "DateStyle = 'SQL, DMY'",
      'extra_float_digits = -3',
      'IntervalStyle = sql_standard',
      'role = clerk',
      'client_encoding = LATIN1',
    ];
    await then.sql(settings.map((one) => `ALTER DATABASE "${name}" SET ${one};`).join(''));
    const before = await dump();
    const done = await load(['customers', 'orders', 'events', odd, 'bare', 'cities'], false);
    expect(done.map(({ rows }) => rows)).toEqual([2, 3, 3, 1, 1, 1]);
    expect(done[1]?.leftOut).toEqual([
      'default ticket',
      'identity id',
      'check positive',
      'trigger noted',
      'foreign key orders_customer_fkey of public.orders',
    ]);
    expect(done[5]?.leftOut).toEqual(['the rows of public.capitals, which inherits from it']);
    for (const table of ['customers', 'orders', 'events'])
      expect(await sql(`TABLE ${table}_restored_19700101000000 ORDER BY id`)).toBe(
        await sql(`TABLE ${table} ORDER BY id`),
      );
    expect(await dump(withoutCopies)).toBe(before);
    await expect(sql('SET ROLE clerk; TABLE customers_restored_19700101000000')).rejects.toThrow(
      'permission denied',
    );
    await expect(load(['orders'], false)).rejects.toMatchObject(refusal('already'));
  });

  it('replaces rows under views, grants and foreign keys, and fires no trigger', async () => {
    const { replace, sql, dump } = await shop();
    const before = await dump();
    await sql(
      `DELETE FROM customers WHERE id = 1; TRUNCATE events, audit, ONLY cities, bare, ${odd} RESTART IDENTITY`,
    );
    const done = await replace('orders', 'customers', 'events', odd, 'cities', 'bare');
    expect(done[1]).toEqual({
      name: expect.any(String),
      rows: 2,
      former: expect.stringContaining('customers_replaced'),
      leftOut: [],
      orphans: [],
    });
    expect(await dump(withoutCopies)).toBe(before);
    expect(await sql('SELECT id FROM customers_replaced_19700101000000')).toBe('2');
  });

  it('creates dropped tables as they were, and names what was built on them', async () => {
    const { replace, sql, dump } = await shop();
    await sql('DROP VIEW mails; DROP MATERIALIZED VIEW moods; DROP FUNCTION best');
    const before = await dump();
    await sql(
      'DROP TABLE orders, customers, events, capitals; DROP SEQUENCE tickets; DROP SCHEMA "Odd. ""one" CASCADE',
    );
    const done = await replace('orders', 'customers', 'events', odd, 'capitals');
    expect(done.flatMap(({ leftOut }) => leftOut)).toEqual([
      'function public.best()',
      'materialized view public.moods',
      'view public.mails',
    ]);
    expect(await dump()).toBe(before);
  });

  it.for([['events'], ['events_1', 'events_2']])(
    'attaches dropped partitions again, as %s',
    async (tables) => {
      const { replace, sql, dump } = await shop();
      const before = await dump();
      await sql(`DROP TABLE events_1, events_2; ${tables.length === 1 ? 'DROP INDEX by_kind' : ''}`);
      await replace(...tables);
      expect(await dump(withoutCopies)).toBe(before);
    },
  );

  it('undoes a migration, and says what the table loses', async () => {
    const { replace, sql, dump } = await shop();
    const before = await dump();
    await sql(`ALTER TABLE customers DROP cash, ADD vip bool NOT NULL DEFAULT false, ALTER score TYPE int, ALTER mail DROP NOT NULL;
      DROP INDEX by_state; CREATE UNIQUE INDEX later ON customers (born); DROP TRIGGER noted ON customers;
      ALTER TABLE orders DROP gross, DROP ticket, ALTER id DROP IDENTITY, DROP CONSTRAINT orders_customer_fkey`);
    const [done] = await replace('customers', 'orders');
    expect(await dump(withoutCopies)).toBe(before);
    await sql(done?.undone?.filter((one) => !one.includes('NOT NULL')).join(';') ?? '');
    expect(await sql("SELECT count(vip), 'later'::regclass FROM customers")).toBe('0|later');
  });

  it('brings a dropped serial column back, as the last one', async () => {
    const { replace, sql } = await shop();
    await sql(`ALTER TABLE ${odd} DROP "select"`);
    expect(await replace(odd)).toMatchObject([{ leftOut: ['the order of its columns'] }]);
    expect(await sql(`INSERT INTO ${odd} DEFAULT VALUES; TABLE ${odd}`)).toBe('odd|1\n|2');
  });

  it.for(['', 'DROP TABLE customers CASCADE'])(
    'reports orphans, and leaves their key in force: %s',
    async (mistake) => {
      const { replace, sql } = await shop();
      await sql(
        `INSERT INTO customers (mail) VALUES ('c'); INSERT INTO orders (customer, net) VALUES (3, 1); ${mistake}`,
      );
      expect(await replace('customers')).toMatchObject([{ orphans: [expect.stringContaining('for 1 row')] }]);
      expect(await sql("SELECT convalidated FROM pg_constraint WHERE contype = 'f'")).toBe('f');
      await expect(sql('INSERT INTO orders (customer, net) VALUES (9, 1)')).rejects.toThrow('foreign key');
      // A new customer must not inherit the orphan.
      expect(await sql("SELECT nextval('customers_id_seq')")).toBe('4');
    },
  );

  it('does without a role, a function and a parent that are gone', async () => {
    const { replace, sql } = await shop('CREATE ROLE intern; GRANT SELECT ON orders TO intern');
    await sql('DROP TABLE orders, customers CASCADE; DROP FUNCTION note CASCADE; DROP ROLE intern');
    expect((await replace('orders'))[0]?.leftOut.join()).toMatch(/role intern,trigger noted .*,foreign key/);
  });

  it('shows a logical consumer the restored rows, and no others', async () => {
    const { replace, sql } = await shop();
    await sql("DELETE FROM ONLY cities; SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
    await replace('cities');
    expect(
      await sql("SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL) WHERE data ~ '^table'"),
    ).toBe("table public.cities: INSERT: name[text]:'Lyon' size[integer]:1");
  });

  it('changes no table if one is refused, or arrives differently', async () => {
    const { replace, sql, dump } = await shop(`CREATE UNLOGGED TABLE cache AS SELECT 1;
      CREATE FUNCTION tax(int) RETURNS int IMMUTABLE RETURN 1; CREATE TABLE taxed (n int, t int GENERATED ALWAYS AS (tax(n)) STORED); INSERT INTO taxed VALUES (1)`);
    await sql(`DELETE FROM bare; CREATE OR REPLACE FUNCTION tax(int) RETURNS int IMMUTABLE RETURN 2; ALTER TABLE cities ADD mayor text;
      ALTER TABLE customers ADD vip bool; CREATE VIEW vips AS SELECT vip FROM customers; ALTER TABLE events DETACH PARTITION events_1`);
    const before = await dump();
    await expect(replace('bare', 'taxed')).rejects.toThrow('the values of column t differ');
    const refused = {
      customers: 'view public.vips',
      cache: 'unlogged',
      mails: 'a view',
      Orders: 'no table',
      cities: 'inherits',
      events: 'no longer a partition',
    };
    for (const [table, text] of Object.entries(refused))
      await expect(replace('bare', table)).rejects.toMatchObject(refusal(text));
    expect(await dump()).toBe(before);
  });

  it.for([
    'DELETE FROM den; DELETE FROM lair',
    'ALTER TABLE lair DROP next, DROP CONSTRAINT sound, ADD later watched; DROP TABLE den_all',
    'DROP TABLE den, lair',
  ])("runs an owner's code only as that owner, after %s", async (mistake) => {
    const { replace, load, sql } = await shop(`SET ROLE shop; ${hostileSchema}`);
    const spied = spyLog(...[then, live].map(({ top }) => join(top, 'home/log')));
    await sql(mistake);
    spied();
    expect(await load(['lair', 'den'], false)).toMatchObject([{ rows: 1 }, { rows: 1 }]);
    expect(await replace('lair', 'den')).toMatchObject([{ rows: 1 }, { rows: 1 }]);
    const calls = spied();
    expect(calls).toEqual(expect.arrayContaining(['shop in check', 'shop in domain', 'shop in partition']));
    expect(notByOwner(calls)).toEqual([]);
  });

  it("runs none of an owner's code to read every row, as the verification of a backup does", async () => {
    await shop(`SET ROLE shop; ${hostileSchema}`);
    const spied = spyLog(join(then.top, 'home/log'));
    expect(spied()).toContain('shop in index');
    expect((await readAll(then.open, then.at)).tables).toBeGreaterThan(2);
    expect(spied()).toEqual([]);
  });

  it.for(['DELETE FROM vault.ledger', 'DROP TABLE vault.ledger'])(
    'lends an owner what it lacks, and leaves all rights as they were, after %s',
    async (mistake) => {
      const { replace, sql, dump } =
        await shop(`CREATE SCHEMA vault; CREATE TABLE vault.kinds (id int PRIMARY KEY); INSERT INTO vault.kinds VALUES (1);
      CREATE FUNCTION vault.seal() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'; REVOKE ALL ON FUNCTION vault.seal FROM PUBLIC;
      CREATE TABLE vault.ledger (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, kind int REFERENCES vault.kinds); INSERT INTO vault.ledger (kind) VALUES (1);
      CREATE TRIGGER sealed BEFORE INSERT ON vault.ledger FOR EACH ROW EXECUTE FUNCTION vault.seal();
      ALTER TABLE vault.ledger OWNER TO shop, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; REVOKE DELETE ON vault.ledger FROM shop;
      GRANT SELECT (kind) ON vault.ledger TO clerk WITH GRANT OPTION; ALTER DEFAULT PRIVILEGES FOR ROLE shop GRANT SELECT ON TABLES TO PUBLIC`);
      const before = await dump();
      await sql(mistake);
      expect(await replace('vault.ledger')).toMatchObject([{ rows: 1, leftOut: [] }]);
      expect(await dump(withoutCopies)).toBe(before);
    },
  );

  it("changes nothing if an owner's function creates something with what the owner was lent", async () => {
    const { replace, sql, dump } = await shop(`CREATE SCHEMA vault; GRANT USAGE ON SCHEMA vault TO shop;
      CREATE FUNCTION tidy() RETURNS bool LANGUAGE plpgsql AS $$ BEGIN
        IF has_schema_privilege('vault', 'CREATE') THEN CREATE OR REPLACE FUNCTION vault.extra() RETURNS int RETURN 1; END IF;
        RETURN true; END $$;
      CREATE TABLE vault.ledger (id int CHECK (public.tidy())); ALTER TABLE vault.ledger OWNER TO shop;
      SET ROLE shop; INSERT INTO vault.ledger VALUES (1)`);
    await sql('DELETE FROM vault.ledger');
    const before = await dump();
    await expect(replace('vault.ledger')).rejects.toMatchObject(refusal('function vault.extra()'));
    expect(await dump()).toBe(before);
  });

  it('leaves nothing behind when it is interrupted', async () => {
    const { load, sql, dump } = await shop();
    await sql('DELETE FROM orders');
    const before = await dump();
    const stop = new AbortController();
    await expect(
      load(['orders'], true, undefined, (line) => line.startsWith('comparing') && stop.abort(), stop.signal),
    ).rejects.toThrow();
    expect(await dump()).toBe(before);
  });

  it.for(['TABLE public.orders', 'DELETE FROM public.orders'])(
    'names a transaction in its way, and waits: %s',
    async (statement) => {
      const { name, load } = await shop();
      await withDatabase(live.open, live.at, name, async ({ ask, value }) => {
        const pid = await value('BEGIN', statement, 'SELECT pg_backend_pid()');
        const done = await load(
          ['orders'],
          true,
          'kept',
          (line) => line.includes(`process ${pid} holds`) && ask('COMMIT'),
        );
        expect(done).toMatchObject([{ rows: 3, former: `${name}.kept` }]);
      });
    },
  );
});
