import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { redactLines, unifiedDiff } from '../../../src/lib/diff.ts';

const room = mkdtempSync(join(tmpdir(), 'hostkeel-diff-'));
afterAll(() => rmSync(room, { recursive: true, force: true }));

/** What patch(1) makes of `before` with our diff. */
const patched = (before: string, diff: string): string => {
  const file = join(room, 'f');
  writeFileSync(file, before);
  execFileSync('patch', ['--quiet', '--no-backup-if-mismatch', file], { input: `${diff}\n` });
  return readFileSync(file, 'utf8');
};

describe('a unified diff', () => {
  it('of equal texts is empty', () => {
    expect(unifiedDiff('/etc/x', 'a\n', 'a\n')).toBe('');
    expect(unifiedDiff('/etc/x', '', '')).toBe('');
  });

  it('shows a new file as all added', () => {
    expect(unifiedDiff('/etc/x', undefined, 'a\nb\n')).toBe(
      '--- /dev/null\n+++ /etc/x\n@@ -0,0 +1,2 @@\n+a\n+b',
    );
  });

  it('shows an emptied file as all removed', () => {
    expect(unifiedDiff('/etc/x', 'a\n', '')).toBe('--- /etc/x\n+++ /etc/x\n@@ -1,1 +0,0 @@\n-a');
  });

  it('keeps three lines around a change', () => {
    const lines = Array.from({ length: 12 }, (_, i) => `l${i}`);
    const after = lines.map((l) => (l === 'l6' ? 'new' : l));
    expect(unifiedDiff('/x', `${lines.join('\n')}\n`, `${after.join('\n')}\n`)).toBe(
      '--- /x\n+++ /x\n@@ -4,7 +4,7 @@\n l3\n l4\n l5\n-l6\n+new\n l7\n l8\n l9',
    );
  });

  it('says when the last line has no end', () => {
    expect(unifiedDiff('/x', 'a', 'a\n')).toBe(
      '--- /x\n+++ /x\n@@ -1,1 +1,1 @@\n-a\n\\ No newline at end of file\n+a',
    );
  });

  it('is understood by patch(1), whatever the texts', async () => {
    const text = fc
      .array(fc.constantFrom('a', 'b', 'c', 'd'), { minLength: 1, maxLength: 20 })
      .map((l) => `${l.join('\n')}\n`);
    await fc.assert(
      fc.property(text, text, (before, after) => {
        fc.pre(before !== after);
        expect(patched(before, unifiedDiff('f', before, after))).toBe(after);
      }),
      { numRuns: 25 },
    );
  });
});

describe('a diff never shows', () => {
  it.each([
    ['password=hunter2', 'password=[redacted]'],
    ['password = hunter2 # old', 'password = [redacted]'],
    ['  "MySQLTopologyPassword": "hunter2",', '  "MySQLTopologyPassword": [redacted]'],
    ["master_password: 'hunter2'", 'master_password: [redacted]'],
    ['API_KEY: hunter2', 'API_KEY: [redacted]'],
    ['auth-token hunter2', 'auth-token [redacted]'],
    ['url = mysql://root:hunter2@db:3306/x', 'url = mysql://root:[redacted]@db:3306/x'],
    ['{"a": 1, "secret": "hunter2"}', '{"a": 1, "secret": [redacted]'],
  ])('the value in %s', (line, shown) => {
    expect(redactLines(line)).toEqual([shown]);
    expect(unifiedDiff('/x', `${line}\n`, '')).not.toContain('hunter2');
    expect(unifiedDiff('/x', undefined, `${line}\n`)).not.toContain('hunter2');
  });

  it('one line of a private key', () => {
    const key = '-----BEGIN RSA PRIVATE KEY-----\nMIIE\nabcd\n-----END RSA PRIVATE KEY-----';
    expect(redactLines(`a\n${key}\nb`)).toEqual([
      'a',
      '[redacted]',
      '[redacted]',
      '[redacted]',
      '[redacted]',
      'b',
    ]);
    // The beginning of the block is outside of what this hunk shows.
    const block = ['-----BEGIN PRIVATE KEY-----', ...Array.from({ length: 9 }, (_, i) => `line${i}`)];
    const diff = unifiedDiff('/x', block.join('\n'), [...block.slice(0, -1), 'other'].join('\n'));
    expect(diff).not.toMatch(/line\d|other/);
  });

  it.each([
    'user = orchestrator',
    'password = [secret orders/mysql 3]',
    '"MySQLTopologyCredentialsConfigFile": "/etc/hostkeel/orchestrator.cnf",',
    'secret_name: orders/mysql',
    'tokenizer',
  ])('less than it may: %s stays', (line) => {
    expect(redactLines(line)).toEqual([line]);
  });

  it('that a password is the same: a changed one is two hidden lines', () => {
    const diff = unifiedDiff('/x', 'password=a\n', 'password=b\n');
    expect(diff.split('\n').slice(3)).toEqual(['-password=[redacted]', '+password=[redacted]']);
  });
});

it('hides a password in a line that ends with CRLF', () => {
  expect(unifiedDiff('f', 'a: 1\r\n', 'a: 1\r\npassword: hunter2\r\n')).toContain('+password: [redacted]');
});
