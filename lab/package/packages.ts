/** The packages of the sources as they are now, built once for each state of them. */

import { linkSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeProgram } from '../../packaging/link.ts';
import { commit, version } from '../../packaging/programs.ts';
import { chunksOf, programIn } from '../../test/support/bundle/program.ts';
import { ensurePackages } from '../apt.ts';
import { cached } from '../bed/cache.ts';
import { top } from '../bed/paths.ts';
import { must } from '../bed/run.ts';
import { digestOf, ofSteadySources, packageDigest, packagingDigest, sourcesDigest } from '../build.ts';
import { nodeMirror, otherProcessor } from './node-mirror.ts';

export interface Wanted {
  readonly format: 'deb' | 'rpm';
  readonly processor: 'x64' | 'arm64';
  /** As it is published. Compression takes half of the time of a build and of an installation. */
  readonly compressed?: true;
}

export const processor = process.arch === 'arm64' ? 'arm64' : 'x64';

/** `npm run package` from a checkout anywhere, which answers a path for each format; `within` is a command that runs it. */
export const makePackages = async (
  checkout: string,
  formats: readonly Wanted['format'][],
  { processor, compressed }: Omit<Wanted, 'format'>,
  out: string,
  env: Readonly<Record<string, string>> = {},
  within: readonly string[] = [],
): Promise<readonly string[]> => {
  if (formats.includes('rpm')) await ensurePackages(['rpm']);
  const wanted = formats.flatMap((format) => ['--format', format]);
  const packing = compressed ? [] : ['--uncompressed'];
  const argv = ['packaging/package.ts', '--arch', processor, ...wanted, ...packing, '--out', out];
  const environment = {
    PATH: process.env['PATH'] ?? '',
    ...(processor === otherProcessor && { NODEJS_ORG_MIRROR: await nodeMirror() }),
    ...env,
  };
  const said = await must([...within, process.execPath, '--disable-warning=ExperimentalWarning', ...argv], {
    cwd: checkout,
    env: environment,
    timeoutMs: 600_000,
  });
  return said.trim().split('\n');
};

/** The path of the package. */
export const packageOf = async (wanted: Wanted): Promise<string> => {
  const folder = await ofSteadySources(packageDigest, (sources, assertSame) =>
    cached({
      name: `package-${wanted.format}-${wanted.processor}`,
      inputs: [sources, digestOf(top, ['CHANGELOG.md', 'docs']), commit(), wanted.compressed],
      build: async (directory) => {
        await makePackages(top, [wanted.format], wanted, directory);
        assertSame();
      },
    }),
  );
  return join(folder, readdirSync(folder).find((name) => name.endsWith(`.${wanted.format}`)) ?? '');
};

/** The .deb for this machine. */
export const presentDeb = (): Promise<string> => packageOf({ format: 'deb', processor });

/**
 * A .deb with the present packaging, and the digest of the sources of its programs. An edit in src makes no new one, and so no
 * new image.
 */
export const keptDeb = async (): Promise<{ readonly deb: string; readonly sources: string }> => {
  const folder = await ofSteadySources(sourcesDigest, (sources, assertSame) =>
    cached({
      name: 'kept-package',
      inputs: [packagingDigest(), processor],
      build: async (directory) => {
        linkSync(await presentDeb(), join(directory, 'hostkeel.deb'));
        writeFileSync(join(directory, 'sources'), sources);
        assertSame();
      },
    }),
  );
  return { deb: join(folder, 'hostkeel.deb'), sources: readFileSync(join(folder, 'sources'), 'utf8') };
};

/** 150 MB are packed and unpacked. */
const slow = { timeoutMs: 600_000 } as const;

/** The program tells its version, and as with every change of the sources it has a name of its own. */
const renewPrograms = async (programs: string): Promise<void> => {
  const path = programIn(programs);
  const renewed = [...chunksOf(path)].map(
    ([name, text]) => [name, text.replaceAll(`"${version}"`, `"${version}+next"`)] as const,
  );
  rmSync(path);
  await writeProgram(programs, new Map(renewed));
};

/** A version that follows. */
export const nextDeb = async (deb: string, folder: string): Promise<string> => {
  const tree = join(folder, 'next');
  await must(['dpkg-deb', '--raw-extract', deb, tree], slow);
  const control = join(tree, 'DEBIAN/control');
  writeFileSync(control, readFileSync(control, 'utf8').replace(/^Version: .*$/m, '$&+next'));
  await renewPrograms(join(tree, 'usr/lib/hostkeel'));
  const next = join(folder, 'hostkeel-next.deb');
  await must(['dpkg-deb', '--root-owner-group', '-Znone', '--build', tree, next], slow);
  return next;
};

/** A version that follows the one that is installed below `root`. */
export const nextRpm = async (root: string, folder: string): Promise<string> => {
  const tree = join(folder, 'next');
  mkdirSync(tree);
  const paths = await must(['rpm', '--root', root, '--query', '--list', 'hostkeel']);
  const copy = 'tar -C "$0" --no-recursion -cf - -T - | tar -C "$1" -xf -';
  await must(['sh', '-c', copy, root, tree], { ...slow, input: paths.replaceAll(/^\//gm, '') });
  await renewPrograms(join(tree, 'usr/lib/hostkeel'));
  // With it comes every command: only here.
  const { packRpm } = await import('../../packaging/rpm.ts');
  return packRpm(tree, 'x64', { version: `${version}+next`, licences: ['none'], epoch: 0 }, folder);
};
