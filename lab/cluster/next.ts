/**
 * An agent of the next version, as it might be: made of the present sources with a field more in what it publishes and
 * writes, or with raised formats, of which it reads the present ones as well.
 */
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { buildAgent } from '../../packaging/link.ts';
import { agentOptions } from '../../packaging/options.ts';
import { cached } from '../bed/cache.ts';
import type { Host } from '../bed/index.ts';
import { top } from '../bed/paths.ts';
import { ensureBuild, sourcesDigest } from '../build.ts';

export type NextVersion = 'adds a field' | 'raises the formats';

/** What stands in which source, and what the next version has instead; each of them wherever it stands. */
type Edits = { readonly [source: string]: readonly (readonly [now: string, next: string])[] };

const edits: { readonly [version in NextVersion]: Edits } = {
  'adds a field': {
    'daemon/status/own-status': [['v: 1,', "v: 1, ...{ added: { by: 'next' } },"]],
    'protocol/record/entries': [['JSON.stringify(entry)', "JSON.stringify({ ...entry, added: 'next' })"]],
  },
  'raises the formats': {
    'daemon/status/own-status': [['v: 1,', 'v: 2,']],
    'providers/peers/status': [['v: oneOf(1),', 'v: oneOf(1, 2),']],
    'protocol/record/entries': [['JSON.stringify(entry)', 'JSON.stringify({ ...entry, v: 2 })']],
    'protocol/record/shapes': [['z.literal(1)', 'z.literal([1, 2])']],
  },
};

const edited = (path: string, all: Edits): string => {
  let text = readFileSync(path, 'utf8');
  const [, changes = []] = Object.entries(all).find(([source]) => path.endsWith(`/${source}.ts`)) ?? [];
  for (const [now, next] of changes) {
    if (!text.includes(now)) throw new Error(`${path} has no "${now}" that the next version could change`);
    text = text.replaceAll(now, next);
  }
  return text;
};

/** The changed sources of the next version, by their path below src/; throws where there is nothing to change. */
export const nextSources = (version: NextVersion): ReadonlyMap<string, string> => {
  const all = edits[version];
  return new Map(Object.keys(all).map((source) => [source, edited(join(top, 'src', `${source}.ts`), all)]));
};

const editing = (all: Edits): Plugin => ({
  name: 'next version',
  setup(using) {
    const filter = new RegExp(`/src/(${Object.keys(all).join('|')})\\.ts$`);
    using.onLoad({ filter }, ({ path }) => ({ contents: edited(path, all), loader: 'ts' }));
  },
});

/** The folder of its build. */
export const nextBuild = async (version: NextVersion): Promise<string> => {
  const present = await ensureBuild();
  const all = edits[version];
  return cached({
    name: 'next',
    inputs: [sourcesDigest(), all],
    build: async (directory) => {
      for (const name of ['agent', 'hook.cjs', 'close.mjs', 'keeper.mjs', 'page.html'])
        copyFileSync(join(present, name), join(directory, name));
      const options = agentOptions(directory);
      const define = {
        HOSTKEEL_VERSION: '"0.0.0-next"',
        HOSTKEEL_COMMIT: '"next"',
        HOSTKEEL_FAULTS: 'false',
      };
      await buildAgent(directory, {
        ...options,
        define,
        plugins: [editing(all), ...(options.plugins ?? [])],
      });
    },
  });
};

/** The programs of a build, in the place of the package's. */
export const copyPrograms = (host: Host, folder: string): void => {
  for (const name of readdirSync(folder))
    copyFileSync(join(folder, name), join(host.root, 'usr/lib/hostkeel', name));
};

/** As a package does it: the files are replaced, and the agent restarts. */
export const upgradeHost = async (host: Host, folder: string): Promise<void> => {
  copyPrograms(host, folder);
  await host.run(['systemctl', 'restart', '--no-block', 'hostkeel.service']);
};
