/** `upgrade --check` unpacks programs only where no other account can exchange them. */
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { placeForPrograms } from '../../../src/upgrade/check/programs-place.ts';

const nobody = 65_534;

it.for([
  ["root's own", () => undefined, true],
  ['sticky', (_: string, scratch: string) => chmodSync(scratch, 0o1777), true],
  ["another account's", (_: string, scratch: string) => chownSync(scratch, nobody, nobody), false],
  ["inside another account's", (top: string) => chownSync(top, nobody, nobody), false],
  ['writable by its group', (_: string, scratch: string) => chmodSync(scratch, 0o775), false],
] as const)('a scratch directory that is %s', async ([, change, isUsed]) => {
  const top = mkdtempSync('/tmp/hostkeel-programs-');
  onTestFinished(() => rmSync(top, { recursive: true }));
  const scratch = join(top, 'scratch');
  mkdirSync(scratch, { mode: 0o755 });
  symlinkSync(scratch, join(top, 'link'));
  change(top, scratch);
  expect(await placeForPrograms(join(top, 'link'))).toBe(isUsed ? scratch : '/var/tmp');
});
