/** The order of system calls that makes a write survive a loss of power: seen by strace, not believed. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { ensurePackages } from '../../lab/apt.ts';
import { ownFolder } from '../support/engine/folder.ts';

beforeAll(() => ensurePackages(['strace']), 600_000);

const disk = join(import.meta.dirname, '../../src/host/files/disk.ts');

/** The calls that touch the new file or its directory, in their order. */
const trace = (root: string, script: string): readonly string[] => {
  const log = join(root, 'trace');
  const watched = 'trace=openat,fchown,fchmod,write,pwrite64,fsync,rename,renameat2';
  execFileSync('strace', [
    '-f',
    '-y',
    '-o',
    log,
    '-e',
    watched,
    process.execPath,
    '--input-type=module',
    '-e',
    script,
  ]);
  return readFileSync(log, 'utf8')
    .split('\n')
    .flatMap((line) => {
      const call = /^\d+ +(\w+)\(/
        .exec(line)?.[1]
        ?.replace(/^pwrite64$/, 'write')
        .replace(/^renameat2$/, 'rename');
      if (call === undefined) return [];
      if (/\(.*hostkeel-new/.test(line))
        return [call === 'openat' && !line.includes('O_EXCL') ? 'other' : call];
      return call === 'fsync' && line.includes(`<${root}/etc>`) ? ['fsync of the directory'] : [];
    });
};

it('mode before any byte, fsync before the rename, fsync of the directory after it', async () => {
  const root = await ownFolder();
  mkdirSync(join(root, 'etc'));
  writeFileSync(join(root, 'etc/passwd'), `keeper:x:${process.getuid?.()}:7::/:/bin/false\n`);
  writeFileSync(join(root, 'etc/group'), `keepers:x:${process.getgid?.()}:\n`);
  const script = `
    import { diskFiles } from '${disk}';
    const files = diskFiles({ root: '${root}', state: '/s' });
    await files.write({ path: '/etc/a', mode: 0o644, owner: 'keeper', group: 'keepers', content: ['x'] });`;
  expect(trace(root, script)).toEqual([
    'openat',
    'fchmod',
    'write',
    'fsync',
    'rename',
    'fsync of the directory',
  ]);
}, 60_000);
