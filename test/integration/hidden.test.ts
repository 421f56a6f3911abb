/** Under `npm test`, a test finds a program only after it has asked for its package, whatever the machine has. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ensurePackages } from '../../lab/apt.ts';
import { must } from '../../lab/bed/run.ts';
import { hiding, unhidden } from '../../lab/hidden.ts';

const program = `
const { ensurePackages } = await import(process.argv[1]);
const { existsSync } = await import('node:fs');
const found = () => ['/usr/bin/strace', '/usr/bin/zstd'].filter(existsSync).join();
const before = found();
await ensurePackages(['strace']);
console.log(JSON.stringify([before, found()]));`;

it('hides installed programs, and shows those that are asked for', async () => {
  await ensurePackages(['strace', 'zstd']);
  const folder = mkdtempSync(join(tmpdir(), 'hostkeel-hidden-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const argv = [process.execPath, '-e', program, join(import.meta.dirname, '../../lab/apt.ts')];
  expect(JSON.parse(await must(unhidden(hiding(folder, argv))))).toEqual(['', '/usr/bin/strace']);
});
