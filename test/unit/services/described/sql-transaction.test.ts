/** Only a file that is one transaction, or says that it wants none, runs without the guard against COMMIT. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { statementsOf } from '../../../../src/services/described/sql/statements.ts';
import { transactionOf } from '../../../../src/services/described/sql/transaction.ts';

const kindOf = (text: string) => transactionOf(statementsOf(text));

it.each([
  ['CREATE TABLE a ();', 'guarded'],
  ['CREATE TABLE a (); COMMIT; CREATE TABLE b ();', 'guarded'],
  ['BEGIN; SELECT 1; COMMIT; BEGIN; SELECT 2; COMMIT;', 'guarded'],
  ['BEGIN; SELECT 1; ROLLBACK; SELECT 2; COMMIT;', 'guarded'],
  ['BEGIN; SELECT 1; -- COMMIT;', 'guarded'],
  ['-- a note\nbegin;\nSAVEPOINT a; ROLLBACK TO a;\ncommit', 'own'],
  ['START TRANSACTION; DO $x$ BEGIN NULL; END $x$; END;', 'own'],
  ['/* no transaction */ COMMIT;\nCREATE INDEX CONCURRENTLY ON t (a);', 'retried'],
  ['\uFEFFSET lock_timeout = 0; create unique index\nconcurrently i ON t (a)', 'retried'],
  ['UPDATE t SET a = 2 * a; DROP INDEX CONCURRENTLY i;', 'none'],
  ['REFRESH MATERIALIZED VIEW CONCURRENTLY v; /* /* */ ; VACUUM; */', 'guarded'],
  ["BEGIN; COPY t FROM stdin;\nit's; COMMIT;\n\\.\nCOMMIT;", 'own'],
  [
    'BEGIN; CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END; COMMIT;',
    'own',
  ],
])('%j: %s', (text, kind) => {
  expect(kindOf(text)).toBe(kind);
});

it('takes no text in a string, a name or a comment for a statement', async () => {
  const text = fc
    .array(fc.constantFrom('; COMMIT;', "'", '"', '--', '/*', '$$', '\\', 'e', ' '))
    .map((all) => all.join(''));
  const forms = [
    (s: string) => `'${s.replaceAll("'", "''")}'`,
    (s: string) => `E'${s.replaceAll(/['\\]/g, '\\$&')}'`,
    (s: string) => `"${s.replaceAll('"', '""')}"`,
    (s: string) => `$q$${s}$q$`,
    (s: string) => `--${s}\n`,
  ];
  await fc.assert(
    fc.property(text, fc.constantFrom(...forms), (inner, form) => {
      expect(kindOf(`BEGIN; SELECT ${form(inner)}; COMMIT;`)).toBe('own');
      expect(kindOf(`BEGIN; SELECT ${form(inner)}; COMMIT; SELECT 1; COMMIT;`)).toBe('guarded');
    }),
  );
});
