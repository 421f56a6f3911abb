/** Only a file that is one transaction, or says that it wants none, runs without the guard against COMMIT. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { sqlScript } from '../../../../src/services/described/desired-sql.ts';
import { transactionOf } from '../../../../src/services/described/sql-transaction.ts';

it.each([
  ['CREATE TABLE a ();', undefined],
  ['CREATE TABLE a (); COMMIT; CREATE TABLE b ();', undefined],
  ['BEGIN; SELECT 1; COMMIT; BEGIN; SELECT 2; COMMIT;', undefined],
  ['BEGIN; SELECT 1; ROLLBACK; SELECT 2; COMMIT;', undefined],
  ['BEGIN; SELECT 1; -- COMMIT;', undefined],
  ['-- a note\nbegin;\nSAVEPOINT a; ROLLBACK TO a;\ncommit', 'own'],
  ['START TRANSACTION; DO $x$ BEGIN NULL; END $x$; END;', 'own'],
  ['/* no transaction */ COMMIT;\nCREATE INDEX CONCURRENTLY ON t (a);', 'none'],
])('%j: %s', (text, kind) => {
  expect(transactionOf(text)).toBe(kind);
});

it('takes no text in a string, a name or a comment for a statement', () => {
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
  fc.assert(
    fc.property(text, fc.constantFrom(...forms), (inner, form) => {
      expect(transactionOf(`BEGIN; SELECT ${form(inner)}; COMMIT;`)).toBe('own');
      expect(transactionOf(`BEGIN; SELECT ${form(inner)}; COMMIT; SELECT 1; COMMIT;`)).toBeUndefined();
    }),
  );
});

it('guards an ordinary file, and records one that commits itself before its COMMIT', () => {
  const script = (transaction?: 'own') =>
    sqlScript({
      service: 's',
      task: 't',
      repeatable: false,
      files: [{ path: '/a', name: 'a', sha256: '0', transaction }],
    });
  expect(script()).toMatch(/CURSOR WITH HOLD.*\n\\include '\/a'\nCLOSE /);
  expect(script('own')).toMatch(/BEGIN;\nINSERT .*\n\\include '\/a'\n/);
});
