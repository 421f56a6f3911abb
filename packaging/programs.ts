/** Makes the programs of the agent in a folder, and knows what went into them. */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BuildOptions, build, type Metafile } from 'esbuild';
import { buildAgent } from './link.ts';
import { agentOptions, closeOptions, copyOptions, hookOptions, keeperOptions } from './options.ts';
import { buildPage } from './page.ts';

export const top = join(import.meta.dirname, '..');

/** Of the sources; `unknown` where they are no checkout. */
export const commit = (): string => {
  try {
    return execFileSync('git', ['-C', top, 'rev-parse', '--short=12', 'HEAD'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  } catch {
    return 'unknown';
  }
};

export const { version } = JSON.parse(readFileSync(join(top, 'package.json'), 'utf8')) as { version: string };

/**
 * Part of a package's version: the time of its commit in UTC, as `20261230092657`. So a later build of one release sorts above
 * an earlier one for apt and dnf. `epoch`: that time in seconds.
 */
export const buildOf = (epoch: number): string =>
  new Date(epoch * 1000).toISOString().replaceAll(/\D/g, '').slice(0, 14);

/** Folders of the packages of which something is in the output, below `node_modules`. */
export const bundledPackages = (metafiles: readonly Metafile[]): readonly string[] => {
  const inputs = metafiles.flatMap(({ outputs }) => Object.values(outputs).map((output) => output.inputs));
  const used = inputs.flatMap((files) =>
    Object.entries(files).flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? [path] : [])),
  );
  const folders = used.flatMap((path) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(path)?.[1] ?? []);
  return [...new Set(folders)].sort();
};

/** Bundles, and the page and the launcher beside them. `faults` adds the fault decorator: for the test bed only. */
export const buildPrograms = async (out: string, faults = false): Promise<readonly string[]> => {
  const define = {
    HOSTKEEL_VERSION: JSON.stringify(version),
    HOSTKEEL_COMMIT: JSON.stringify(commit()),
    HOSTKEEL_FAULTS: String(faults),
  };
  const bundle = async (options: BuildOptions): Promise<Metafile> =>
    (await build({ ...options, define, metafile: true })).metafile;
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  const page = await buildPage();
  writeFileSync(join(out, 'page.html'), page.html);
  const metafiles = [
    page.metafile,
    await buildAgent(out, { ...agentOptions(out), define }),
    await bundle(hookOptions(out)),
    await bundle(closeOptions(out)),
    await bundle(keeperOptions(out)),
    await bundle(copyOptions(out)),
  ];
  copyFileSync(join(top, 'packaging', 'launcher.sh'), join(out, 'agent'));
  chmodSync(join(out, 'agent'), 0o755);
  return bundledPackages(metafiles);
};
