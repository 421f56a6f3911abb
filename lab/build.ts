/** The bundles of the sources as they are now: built once for each state of them, never a stale or half-written folder. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { cached } from './bed/cache.ts';
import { top } from './bed/paths.ts';
import { must } from './bed/run.ts';

/** Everything that the bundles are made from; the lock file stands for all packages. */
const ingredients = ['src', 'packaging', 'package.json', 'package-lock.json'];

const filesBelow = (root: string, path: string): readonly string[] => {
  const full = join(root, path);
  if (!existsSync(full)) return [];
  if (statSync(full).isFile()) return [full];
  // A folder's entries may vanish while we read, which the second digest notices.
  const entries = readdirSync(full, { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
};

/** Changes when a file is added, removed, renamed or edited, and with Node, which packages contain; not when a file is only touched. */
export const digestOf = (root: string, paths: readonly string[]): string => {
  const hash = createHash('sha256').update(process.version);
  for (const file of paths.flatMap((path) => filesBelow(root, path)).sort())
    hash
      .update(`${relative(root, file)}\0`)
      .update(readFileSync(file))
      .update('\0');
  return hash.digest('hex');
};

export const sourcesDigest = (root: string = top): string => digestOf(root, ingredients);

/** Of all that a host has of the package. */
export const packageDigest = (): string => digestOf(top, [...ingredients, 'systemd', 'examples']);

/** Of what installs the package and bakes an image with it. */
export const packagingDigest = (): string =>
  digestOf(top, ['packaging', 'package.json', 'package-lock.json', 'systemd', 'examples', 'src/image']);

export interface EnsureBuildOptions {
  /** With the fault decorator: for the bed only. Default false. */
  readonly faults?: boolean;
}

class Edited extends Error {}

const attempts = 5;

/** Makes something of the sources under their digest; what began before an edit and ended after it belongs to neither state. */
export const ofSteadySources = async (
  digest: () => string,
  make: (sources: string, assertSame: () => void) => Promise<string>,
): Promise<string> => {
  for (let attempt = 1; ; attempt += 1) {
    const sources = digest();
    const assertSame = (): void => {
      if (digest() !== sources) throw new Edited('the sources were edited while they were built');
    };
    try {
      return await make(sources, assertSame);
    } catch (error) {
      if (!(error instanceof Edited) || attempt === attempts) throw error;
    }
  }
};

const buildInto = async (directory: string, faults: boolean): Promise<void> => {
  const argv = [process.execPath, join(top, 'packaging/build.ts'), '--out', directory];
  const env = { PATH: process.env['PATH'] ?? '' };
  await must([...argv, ...(faults ? ['--faults'] : [])], { env, timeoutMs: 300_000 });
};

/**
 * The folder of what `npm run build` makes of the present sources, built now if it is missing. Nothing writes to it
 * afterwards, so a test may read it while somebody else edits and builds. Rejects with the compiler's words.
 */
export const ensureBuild = ({ faults = false }: EnsureBuildOptions = {}): Promise<string> =>
  ofSteadySources(sourcesDigest, (sources, assertSame) =>
    cached({
      name: 'build',
      inputs: { sources, faults },
      build: async (directory) => {
        await buildInto(directory, faults);
        assertSame();
      },
    }),
  );
