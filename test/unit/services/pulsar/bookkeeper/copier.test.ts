/** The copier's launcher falls back to BookKeeper's shell where Java has no compiler. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { copierLauncher } from '../../../../../src/services/pulsar/bookkeeper/copier.ts';

it.each([
  ['with', 0, 'copy.java'],
  ['without', 1, 'org.apache.bookkeeper.bookie.BookieShell'],
])('keeps all other arguments %s a compiler', (_has, exit, main) => {
  const folder = mkdtempSync(join(tmpdir(), 'copier-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const java = join(folder, 'java');
  writeFileSync(java, `#!/bin/sh\n[ "$1" != --describe-module ] || exit ${exit}\nprintf %s, "$@"`, {
    mode: 0o755,
  });
  const printed = execFileSync('/bin/sh', [
    '-c',
    copierLauncher,
    'launcher',
    java,
    '-cp',
    '/*',
    'copy.java',
    'recover',
  ]);
  expect(String(printed)).toBe(`-cp,/*,${main},recover,`);
});
