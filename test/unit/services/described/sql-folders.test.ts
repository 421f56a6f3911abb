/** Which files of a folder run, and which are refused. The markers and names of "unknown" tools are made up. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { optionsSchema, type Task } from '../../../../src/services/described/options.ts';
import { readMigrations } from '../../../../src/services/described/sql/read.ts';
import { sectionsOf } from '../../../../src/services/described/sql/sections.ts';
import { DescribedHost } from './host.ts';

/** The names in their order, or the first refusal. */
const judged = async (texts: { [name: string]: string }, options: object = {}): Promise<string> => {
  const { files } = new DescribedHost('');
  for (const [name, text] of Object.entries(texts)) files.put(`/m/${name}`, text);
  const [task] = optionsSchema.parse({ tasks: [{ name: 'schema', sql: '/m', ...options }] }).tasks;
  const found = await readMigrations(files, task as Task, '/m');
  const refusal = 'because' in found ? found : found.find(({ doubt }) => doubt)?.doubt;
  return refusal || 'because' in found
    ? `refused: ${refusal?.because}; ${refusal?.remedy}`
    : found.map(({ name }) => name).join(' ');
};
const named = (names: string) => Object.fromEntries(names.split(' ').map((name) => [name, 'SELECT 1;']));

it.each([
  ['10_b.sql 2_a.sql 2_a.sql~ .3.sql README.md docs/1_notes.md embed.go', '2_a.sql 10_b.sql'],
  ['1_a.sql 2_revert_prices.sql 2_1_more.sql', '1_a.sql 2_1_more.sql 2_revert_prices.sql'],
  ['tables.sql views.sql', 'tables.sql views.sql'],
  ['1_a_up.sql 1_a_down.sql', '1_a_up.sql'],
  ['1_a.up.sql 1_a.down.sql 2_scale_down.up.sql', '1_a.up.sql 2_scale_down.up.sql'],
  [
    'R__10.sql R__2.sql V10__c.sql z/V1_1__b.sql V1.2__b.sql V1__a.sql U1__a.sql',
    'V1__a.sql V1_1__b.sql V1.2__b.sql V10__c.sql R__10.sql R__2.sql',
  ],
  [
    '2_b/migration.sql 2_b/down.sql 10_a/migration.sql migration_lock.toml',
    '10_a/migration.sql 2_b/migration.sql',
  ],
])('orders %s', async (names, order) => {
  expect(await judged(named(names))).toBe(order);
});

it.each([
  ['1_a.sql 1_a.rollback.sql', /run yoyo itself/],
  ['001.do.sql 001.undo.sql', /run Postgrator itself/],
  ['deploy/a.sql revert/a.sql sqitch.plan', /run Sqitch itself/],
  ['V1__a.sql afterMigrate.sql', /afterMigrate.sql.*run Flyway itself/],
  ['V1__a.sql V2__b.java', /V2__b.java.*run Flyway itself/],
  ['V1__a.sql retour/V1.0__a.sql', /same version/],
  ['V1__a.sql rollback/V2__a.sql', /folder of undo scripts/],
  ['1_a/migration.sql 1_a/retour.sql', /retour.sql.*run Prisma itself/],
  ['1_a.up.sql 1_a.dn.sql', /1_a.dn.sql/],
  ['1_aller.sql 1_retour.sql', /same number/],
  ['F1_a.sql B1_a.sql', /same number/],
  ['1_a.sql retour_1_a.sql', /no number/],
  ['a.sql a.retour.sql', /like an undo script/],
  ['install.sql uninstall.sql', /like an undo script/],
  ['1_a.sql 2_scale_down.sql', /like an undo script/],
  ['1_a.sql retour/1_a.sql', /retour is a subfolder/],
  ['1_a.sql b.pgsql', /not a .sql file/],
])('refuses %s', async (names, why) => {
  expect(await judged(named(names))).toMatch(new RegExp(`^refused: .*${why.source}`));
});

it('refuses a file that takes its work back, whatever the comment between says', async () => {
  const pairs = fc.constantFrom(
    [
      'CREATE TABLE IF NOT EXISTS "a" (x int); INSERT INTO a VALUES (1); UPDATE z SET y = 1',
      'DROP TABLE IF EXISTS public.A',
    ],
    ['DROP TABLE IF EXISTS a; CREATE TABLE a (); CREATE TABLE b AS SELECT * FROM a', 'DROP TABLE b, a'],
    ['ALTER TABLE a ADD b int; UPDATE a SET b = 1', 'ALTER TABLE a DROP COLUMN b'],
    ['ALTER TABLE a DROP b', 'ALTER TABLE a ADD COLUMN b int'],
    ['ALTER TABLE a RENAME b TO c', 'ALTER TABLE a RENAME c TO b'],
    ['ALTER TABLE a RENAME TO b', 'ALTER TABLE b RENAME TO a'],
    ['BEGIN; CREATE INDEX i ON a (b); COMMIT', 'BEGIN; DROP INDEX i; COMMIT'],
    ['ALTER TABLE a ALTER b TYPE bigint', 'ALTER TABLE a ALTER b TYPE int'],
    ['CREATE OR REPLACE VIEW v AS SELECT 2', 'CREATE OR REPLACE VIEW v AS SELECT 1'],
    ['INSERT INTO a VALUES (1)', 'DELETE FROM a'],
    ['GRANT SELECT ON a TO b', 'REVOKE SELECT ON a FROM b'],
  );
  await fc.assert(
    fc.property(pairs, fc.string(), async ([up, down], marker) => {
      expect(await judged({ '1.sql': `${up};\n--${marker}\n${down};` })).toMatch(/^refused: .*undo part/);
    }),
  );
});

it.each([
  '-- ==== DOWN ====',
  '/* Roll back */',
  '-- +acme Retour',
  '-- acme:retour',
  '-- @retour',
  '-- [retour]',
  '-- Undo: the old prices',
  '-- migrate: down',
  '-- Down Migration',
])('refuses what follows %s, whatever that does', async (marker) => {
  const texts = { '1.sql': `UPDATE p SET a = a * 100;\n${marker}\nUPDATE p SET a = a / 100;` };
  expect(await judged(texts)).toMatch(/^refused: .*undo part.*line 2.*apply_whole: \["1.sql"\]/);
  expect(await judged(texts, { apply_whole: ['1.sql'] })).toBe('1.sql');
});

it.each([
  '-- ==== Tables ====\nCREATE TABLE a (up int, -- down\n down int);\n-- Note: round prices down\nUPDATE p SET a = floor(a);',
  '-- Rollback:\n-- DROP TABLE a;\nCREATE TABLE a ();\n-- Down\n-- DROP TABLE a;',
  "ALTER TYPE t ADD VALUE 'a';\n-- and\nALTER TYPE t ADD VALUE 'b';",
  'CREATE INDEX ON a (x);\n-- and\nCREATE INDEX ON a (y);',
  'CREATE FUNCTION f(int) RETURN 1;\n-- and\nCREATE FUNCTION f(text) RETURN 1;',
  'DROP VIEW IF EXISTS v;\n-- anew\nCREATE VIEW v AS SELECT 1;',
  'CREATE TABLE t AS SELECT 1 x; UPDATE a SET x = t.x FROM t;\n-- clean up\nDROP TABLE t;',
  'CREATE TABLE b (); INSERT INTO b SELECT * FROM a;\n-- swap\nDROP TABLE a; ALTER TABLE b RENAME TO a;',
  "CREATE TABLE a ();--> statement-breakpoint\nINSERT INTO a VALUES ('\n-- migrate:up\n-- migrate:down\n');",
])('accepts %j', async (text) => {
  expect(await judged({ '1.sql': text })).toBe('1.sql');
});

it("sorts dbmate's files as text, and believes their markers", async () => {
  const text = '-- migrate:up\nSELECT 1;\n-- migrate:down\n';
  expect(await judged({ '2_scale_down.sql': text, '10_a.sql': text })).toBe('10_a.sql 2_scale_down.sql');
});

it.each([
  ['migrate:up', 'migrate:donw', 3, 'migrate:down'],
  ['migrate:up', 'migrate: Down', 3, 'migrate:down'],
  ['migarte:up transaction:false', 'migrate:down', 1, 'migrate:up'],
  ['+goose Up', '+goose Dwon', 3, '+goose Down'],
  ['+migrate Up', '+migrat Down', 3, '+migrate Down'],
  ['Up Migration', 'Donw Migration', 3, 'Down Migration'],
])('says which of the markers %s and %s to correct', async (up, down, line, meant) => {
  const said = await judged({ '1.sql': `-- ${up}\nUPDATE p SET a = 2;\n-- ${down}\nUPDATE p SET a = 1;` });
  expect(said).toContain(`nothing is applied; correct the marker in line ${line} to "-- ${meant}"`);
});

it.each(['-- Up Migration\n-- DB migration', '-- migrate:up\n-- migrate users', '-- migrate up'])(
  'sees no mistyped marker in %j',
  async (comments) => expect(await judged({ '1.sql': `${comments}\nSELECT 1;` })).toBe('1.sql'),
);

it('lets other work run while it reads a long statement', async () => {
  let turns = 0;
  const count = (): void => {
    turns += 1;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  await judged({ '1.sql': `INSERT INTO a VALUES ${'(1),'.repeat(10_000)}(1);` });
  clearImmediate(next);
  expect(turns).toBeGreaterThan(3);
});

it("refuses a file that needs its tool's table of history", async () => {
  const said = await judged({ '1.sql': '-- migrate:up\nANALYZE schema_migrations;' });
  expect(said).toMatch(/uses the table schema_migrations in line 2.*run dbmate itself/);
});

it('names a remedy that is a valid task', async () => {
  const said = await judged({ 'V1__a.sql': 'GRANT ALL ON a TO ${owner};' });
  const [, task] = /placeholder \$\{owner\}.*run Flyway itself: (\{.*\}); or/.exec(said) ?? [];
  const host = new DescribedHost(`  job: { profile: service, options: { tasks: [${task}] } }`);
  host.files.put('/m/V1__a.sql', '');
  await host.settle();
  expect(host.ran[0]?.argv).toEqual(['sh', '-c', 'flyway -locations="filesystem:$0" migrate', '/m']);
});

it('leaves out what the task ignores, and refuses a baseline that is no file', async () => {
  expect(await judged(named('1.sql dump.sql old/1.sql'), { ignore: ['./dump.sql', 'old/'] })).toBe('1.sql');
  expect(await judged(named('1.sql'), { baseline: 2 })).toMatch(/^refused: the baseline 2 /);
});

it('evaluates any text, and keeps nothing of an undo part', async () => {
  const pieces = [
    "'",
    "E'",
    '"',
    '$$',
    '$a$',
    '/*',
    '*/',
    '--',
    '\\',
    '\n',
    '\r',
    ';',
    '(',
    ')',
    ' ',
    '.',
    ',',
    'a',
    'drop table ',
    'create table ',
    'alter table a ',
    'rename ',
    'to ',
    'copy stdin',
  ];
  const text = fc.array(fc.constantFrom(...pieces), { size: 'medium' }).map((all) => all.join(''));
  await fc.assert(
    fc.property(text, text, async (up, down) => {
      expect(await judged({ '1.sql': up + down })).toMatch(/^(refused: )?1\.sql/);
      const { rest = '' } = sectionsOf(`-- migrate:up\n${up}\n-- migrate:down\n${down}`) ?? {};
      expect(rest.trim()).toBe(`-- migrate:up\n${up}`.trim());
    }),
  );
});
