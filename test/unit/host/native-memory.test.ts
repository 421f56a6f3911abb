/** The functions are found by the names that the pinned Node exports. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

it('collects the garbage at once', () => {
  const program = `
import { giveMemoryBack } from ${JSON.stringify(import.meta.resolve('../../../src/host/native/memory.ts'))};
const garbage = new WeakRef({});
await new Promise(setImmediate);
giveMemoryBack();
console.log(typeof garbage.deref());`;
  const argv = ['--no-warnings', '--input-type=module', '-e', program];
  expect(execFileSync(process.execPath, argv, { encoding: 'utf8' })).toBe('undefined\n');
}, 30_000);
