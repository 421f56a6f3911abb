/**
 * The tarball for `npm install` on a laptop. Unlike that of `npm pack`, it has neither scripts nor V8's compiled form, whose
 * bytes differ from run to run. It runs on the machine's own Node.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { licences, type Part } from './licences.ts';
import { top, version } from './programs.ts';
import { packed, put, settle } from './tree.ts';

interface Contents {
  /** The folder that `buildPrograms` filled. */
  readonly programs: string;
  readonly parts: readonly Part[];
  readonly epoch: number;
}

/** Lays its files out in `draft`. Returns its path. */
export const buildTarball = (draft: string, { programs, parts, epoch }: Contents, out: string): string => {
  const root = join(draft, 'package');
  const {
    scripts: _,
    devDependencies: __,
    devEngines: ___,
    files,
    ...manifest
  } = JSON.parse(readFileSync(join(top, 'package.json'), 'utf8'));
  for (const path of [...(files as readonly string[]), 'README.md', 'LICENSE'])
    cpSync(path === 'dist' ? programs : join(top, path), join(root, path), { recursive: true });
  put(root, 'package.json', `${JSON.stringify(manifest, null, 2)}\n`);
  put(root, 'licences.txt', licences(parts));
  settle(root, epoch);
  const steady = ['--format=ustar', '--sort=name', '--owner=0', '--group=0', '--numeric-owner'];
  const tar = execFileSync('tar', ['-C', draft, ...steady, '-cf', '-', 'package'], { maxBuffer: 1 << 28 });
  const file = join(out, `hostkeel-${version}.tgz`);
  writeFileSync(file, packed(tar));
  return file;
};
