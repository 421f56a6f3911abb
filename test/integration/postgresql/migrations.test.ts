/** SQL tasks, judged by what a real PostgreSQL holds afterwards. */
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { startPostgresql } from '../../support/postgresql/server.ts';
import { migrator, type Server, type Texts } from './migrator.ts';

let server: Server;
beforeAll(async () => {
  server = await startPostgresql();
});
afterAll(() => server.stop());

const project = (texts: Texts) => migrator(server, texts);
const table = (name: string): string => `CREATE TABLE ${name} (x int);\n`;
const inSchema = (schema: string) => ({ environment: { PGOPTIONS: `-csearch_path=${schema}` } });
const prices = {
  'V1__init.sql': 'CREATE TABLE IF NOT EXISTS p AS SELECT 5 AS price;',
  'V2__cents.sql': 'UPDATE p SET price = price * 100;',
};

describe('layouts', () => {
  it('runs no undo part, and reports errors at their own lines', async () => {
    const { migrate, tables, write, folder } = await project({
      '1.sql': `\uFEFF-- Up Migration\n${table('a')}\n-- Down Migration\nDROP TABLE a;\n`.replaceAll(
        '\n',
        '\r\n',
      ),
    });
    expect([await migrate(), await tables()]).toEqual(['applied 1.sql', 'a']);
    write({
      '2.sql': `-- migrate:up\n${table('b')}-- migrate:down\nDROP TABLE b;\n-- migrate:up transaction:false\nCREATE INDEX CONCURRENTLY i ON b (x)\n-- migrate:down\nDROP INDEX i;`,
      '3.sql': `-- +goose Up\n${table('c')}-- +goose Down\nDROP TABLE c;`,
      '4.sql': `-- +migrate Down\nDROP TABLE a;\n-- +migrate Up\n${table('d')}SELECT 1/0;`,
    });
    expect(await migrate()).toContain(`exit code 3: psql:${folder}/m/4.sql:5: ERROR:  division by zero`);
    expect(await tables()).toBe('a b i c');
  });

  it.each([
    ['---- create above / drop below ----', /remedy: run tern itself: \{ name: schema, command: /],
    ['-- et retour', /2\.sql may have an undo part: line 3 /],
  ])('applies nothing of a folder with %s', async (marker, why) => {
    const { migrate, tables } = await project({
      '1.sql': table('a'),
      '2.sql': `${table('b')}${marker}\nDROP TABLE b;`,
    });
    expect([await migrate(), await tables()]).toEqual([expect.stringMatching(why), '']);
  });

  it("applies Flyway's subfolders, and its repeatable files last and again", async () => {
    const view = (n: number) => ({
      'R__v.sql': `CREATE OR REPLACE VIEW v AS SELECT count(*) + ${n} AS n FROM b;`,
    });
    const { migrate, write, sql } = await project({
      'V1__a.sql': table('a'),
      'v2/V2__b.sql': table('b'),
      ...view(1),
    });
    expect(await migrate()).toBe('applied V1__a.sql\napplied V2__b.sql\napplied R__v.sql');
    write(view(2));
    expect([await migrate(), await migrate(), await sql('TABLE v')]).toEqual(['applied R__v.sql', '', '2']);
  });

  it("lets Prisma's files commit, and repeats nothing that is committed", async () => {
    const file = (early: number, late: number) => ({
      '2_b/migration.sql': `INSERT INTO a VALUES (1/${early}); BEGIN; SELECT 1; COMMIT; SELECT 1/${late};`,
    });
    const { migrate, write, sql } = await project({ '1_a/migration.sql': table('a'), ...file(0, 0) });
    expect(await migrate()).toContain('division by zero');
    write(file(1, 0));
    expect(await migrate()).toContain('division by zero');
    write(file(1, 1));
    const [, remedy] = /may have a part of it.*run: (DELETE .*?);/.exec(await migrate()) ?? [];
    expect(await sql(`DELETE FROM a RETURNING x; ${remedy}`)).toBe('1');
    expect([await migrate(), await migrate(), await sql('TABLE a')]).toEqual([
      'applied 2_b/migration.sql',
      '',
      '1',
    ]);
  });

  it('remembers a half-applied file that is removed', async () => {
    const { migrate, write, remove, sql, folder } = await project({ '1.sql': table('a') });
    const again = () => migrate({}, 'web', `${folder}/home`);
    await again();
    write({ '2.sql': `${table('b')}VACUUM b; SELECT 1/0;` });
    expect(await again()).toContain('division by zero');
    remove('2.sql');
    const said = await again();
    expect(said).toMatch(/^failed.*2\.sql failed.*may have a part of it.*put the file back/);
    await sql(`DROP TABLE b; ${/run: (DELETE .*?);/.exec(said)?.[1]}`);
    expect(await again()).toBe('');
  });

  it('keeps nothing of a plain file that commits on its way', async () => {
    const { migrate, tables } = await project({
      '1.sql': `BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; ${table('a')} COMMIT;`,
      '2.sql': `${table('b')} COMMIT; ${table('c')}`,
    });
    expect([await migrate(), await tables()]).toEqual([
      expect.stringContaining('2.sql has a COMMIT before its end'),
      'a',
    ]);
  });
});

describe('CONCURRENTLY', () => {
  it('builds its index while another host waits for the lock', async () => {
    const another =
      "SELECT FROM pg_stat_activity WHERE query ~ 'advisory_[l]ock' AND datname = current_database()";
    const { migrate, tables, sql } = await project({
      '1_a.up.sql': `${table('a')}DO $$BEGIN WHILE NOT EXISTS (${another}) LOOP PERFORM pg_sleep(0.05), pg_stat_clear_snapshot(); END LOOP; END$$;`,
      '2_i.up.sql': 'CREATE INDEX CONCURRENTLY i ON a (x);',
    });
    const first = migrate();
    const isLocked = "SELECT granted FROM pg_locks WHERE locktype = 'advisory'";
    await vi.waitFor(async () => expect(await sql(isLocked)).toBe('t'), { timeout: 120_000, interval: 200 });
    expect([await migrate(), await first, await tables()]).toEqual([
      '',
      'applied 1_a.up.sql\napplied 2_i.up.sql',
      'a i',
    ]);
  });

  it('takes no invalid index for a finished one', async () => {
    const { migrate, sql } = await project({
      '1.sql': `${table('a')}INSERT INTO a VALUES (1), (1);`,
      '2.sql': 'CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS "I" ON a (x);',
    });
    expect(await migrate()).toContain('is duplicated');
    await sql(`DELETE FROM a; ${/invalid.*run: (.*)/.exec(await migrate())?.[1]}`);
    expect(await migrate()).toBe('applied 2.sql');
  });
});

describe('a database that exists', () => {
  it('is refused without any table of history, until a baseline is given', async () => {
    const { migrate, sql, write, folder } = await project({ ...prices, 'V3__b.sql': table('b') });
    await sql('CREATE TABLE p AS SELECT 500 AS price');
    expect(await migrate()).toMatch(/^failed.*public\.p.*remedy: add "baseline: FILE"/);
    expect(await sql("SELECT to_regclass('hostkeel_migrations')")).toBe('');
    expect(await migrate({ baseline: 2 })).toMatch(/not run: 2\napplied V3__b.sql$/);
    write({ '../more.sql': 'UPDATE p SET price = price + 1;' });
    const more = { name: 'more', sql: `${folder}/more.sql` };
    expect([await migrate(more), await sql('TABLE p')]).toEqual([
      expect.stringContaining('baseline: none'),
      '500',
    ]);
    expect(await migrate({ ...more, baseline: 'none' })).toBe('applied more.sql');
  });

  it.each([
    ["flyway_schema_history AS SELECT 'V2__cents.sql' AS script", 'Flyway'],
    ['acme AS SELECT 2 AS version, now() AS applied_on', 'something else'],
  ])("is refused for %s, despite another task's records", async (history, tool) => {
    const { migrate, sql, folder } = await project({
      ...prices,
      '../old.sql': `CREATE TABLE p AS SELECT 500 AS price; CREATE TABLE ${history};`,
    });
    await migrate({ name: 'old', sql: `${folder}/old.sql` });
    expect(await migrate()).toContain(`${tool} has migrated this database`);
    expect([await migrate({ baseline: 'V2__cents.sql' }), await sql('TABLE p')]).toEqual([
      expect.stringMatching(/not run: 2$/),
      '500',
    ]);
  });

  it('gets all files of all tasks if it is empty, whatever their baselines', async () => {
    const { migrate, sql, folder } = await project({
      ...prices,
      '../more.sql': 'UPDATE p SET price = price + 1;',
    });
    await migrate({ baseline: 2 });
    await migrate({ name: 'more', sql: `${folder}/more.sql`, baseline: 'more.sql' });
    expect(await sql('TABLE p')).toBe('501');
  });
});

describe('records', () => {
  it('are kept for each service and target', async () => {
    const { migrate, sql, tables } = await project({ '1.sql': table('a') });
    await sql('CREATE SCHEMA t1; CREATE SCHEMA t2; CREATE SCHEMA t3');
    await migrate(inSchema('t1'), 'one');
    await migrate(inSchema('t2'), 'two');
    await migrate(inSchema('t3'), 'two');
    await migrate({}, 'two');
    expect(await tables()).toBe('t1.a t2.a t3.a a');
    expect(await migrate(inSchema('t2,public'), 'two')).toBe('');
    expect(await migrate(inSchema('t1'), 'worker')).toMatch(
      /^skipped 1.sql: task schema@t1 of one has applied it/,
    );
  });

  it('count after a migration has changed the search path', async () => {
    const { migrate } = await project({
      '1.sql': 'CREATE SCHEMA app; ALTER ROLE CURRENT_USER SET search_path = app;',
    });
    expect([await migrate(), await migrate()]).toEqual(['applied 1.sql', '']);
    expect(await migrate({}, 'renamed')).toMatch(/^skipped/);
  });

  it.each([
    ['was only renamed', /renamed, run: (.*); to apply/, '500'],
    ['repeats it', /again, run: (.*)/, '50000'],
  ])(
    'stop a file with the text of one that is gone, until a person says that it %s',
    async (_, remedy, price) => {
      const { migrate, write, remove, sql } = await project(prices);
      await migrate();
      remove('V2__cents.sql');
      write({ 'V3__to_cents.sql': prices['V2__cents.sql'] });
      const refusal = await migrate();
      expect(await sql('TABLE p')).toBe('500');
      await sql(`${remedy.exec(refusal)?.[1]}`);
      expect(await migrate()).not.toContain('failed');
      expect(await sql('TABLE p')).toBe(price);
    },
  );

  it('have no empty file, and take the remedy for a changed one', async () => {
    const { migrate, write, sql } = await project({ '1.sql': '', "2 it's.sql": '-- to do\n' });
    expect(await migrate()).toBe('');
    write({ "2 it's.sql": table('a') });
    expect(await migrate()).toBe("applied 2 it's.sql");
    write({ "2 it's.sql": `-- a note\n${table('a')}` });
    await sql(`${/was changed after.*already: (.*)/.exec(await migrate())?.[1]}`);
    expect(await migrate()).toBe('');
  });

  it.each(['public', 't1'])(
    'of 713d610 count in %s, also for a file that would now be refused',
    async (schema) => {
      const old = { ...prices, 'V3__x.sql': `${table('x')}-- Down\nDROP TABLE x;`, 'V4__b.sql': '' };
      const { migrate, sql, write } = await project({ ...old, 'V4__b.sql': table('b') });
      // The statements of that release.
      const record = ([file, text]: [string, string]) =>
        `INSERT INTO public.hostkeel_migrations VALUES ('web', 'schema', '${file}', '${createHash('sha256').update(text).digest('hex')}') ON CONFLICT (service, task, file) DO UPDATE SET sha256 = excluded.sha256, applied_at = now();`;
      await sql(`CREATE TABLE IF NOT EXISTS public.hostkeel_migrations (service text, task text, file text, sha256 text NOT NULL, applied_at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (service, task, file));
      ${Object.entries(old).map(record).join('')} CREATE SCHEMA t1; CREATE TABLE ${schema}.p AS SELECT 500 AS price`);
      expect(await migrate(inSchema(schema))).toBe('applied V4__b.sql');
      // A host that is not upgraded yet goes on.
      const next = { ...prices, 'V5__c.sql': 'UPDATE p SET price = 0;' };
      write(next);
      await sql(Object.entries(next).map(record).join(''));
      expect([await migrate(inSchema(schema)), await sql(`TABLE ${schema}.p`)]).toEqual(['', '500']);
    },
  );

  it('of 713d610 keep a task running that has a subfolder, which a new task may not have', async () => {
    const texts = { '1.sql': table('a'), '2.sql': table('b'), 'scratch/9.sql': 'DROP TABLE b;' };
    const old = await project(texts);
    const fresh = await project(texts);
    expect([await fresh.migrate(), await fresh.tables()]).toEqual([
      expect.stringContaining('scratch is a subfolder with SQL'),
      '',
    ]);
    await old.sql(`CREATE TABLE public.hostkeel_migrations (service text, task text, file text, sha256 text NOT NULL, applied_at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (service, task, file));
      INSERT INTO public.hostkeel_migrations VALUES ('web', 'schema', '1.sql', '${createHash('sha256').update(table('a')).digest('hex')}')`);
    expect(await old.migrate()).toBe('applied 2.sql');
    old.write({ '3.sql': table('c') });
    expect([await old.migrate(), await old.tables()]).toEqual(['applied 3.sql', 'b c']);
  });
});
