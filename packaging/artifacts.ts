/** Makes the packages of the checkout, each with its bill of materials beside it. The same commit gives the same bytes. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { sha256Of } from './checksums.ts';
import { buildDeb } from './deb.ts';
import { partOf } from './licences.ts';
import { nodeFor, type Processor } from './node.ts';
import { buildPrograms, commit, top, version } from './programs.ts';
import { buildRpm } from './rpm.ts';
import { sbom } from './sbom.ts';
import { buildTarball } from './tarball.ts';

const builders = { deb: buildDeb, rpm: buildRpm };

export const processors = ['x64', 'arm64'] as const satisfies readonly Processor[];
/** `tgz` is for npm, and the same for all processors. */
export const formats = ['deb', 'rpm', 'tgz'] as const;

export interface Wanted {
  readonly processors: readonly Processor[];
  readonly formats: readonly (typeof formats)[number][];
  readonly out: string;
  readonly uncompressed?: boolean;
}

/** When the sources were committed, so that the packages do not tell when they were built. */
const epochOf = (): number => {
  const given = process.env['SOURCE_DATE_EPOCH'];
  return Number(given ?? execFileSync('git', ['-C', top, 'log', '-1', '--format=%ct'], { encoding: 'utf8' }));
};

/** Prints the path of each package. Returns those of all files. */
export const makeArtifacts = async (wanted: Wanted): Promise<readonly string[]> => {
  const { out, uncompressed = false } = wanted;
  const cache = resolve(process.env['HOSTKEEL_CACHE'] ?? join(top, '.cache'));
  const draft = mkdtempSync(join(tmpdir(), 'hostkeel-package-'));
  try {
    mkdirSync(out, { recursive: true });
    const programs = join(draft, 'programs');
    const parts = (await buildPrograms(programs)).map((folder) => partOf(join(top, folder)));
    const epoch = epochOf();
    const files: string[] = [];
    for (const processor of wanted.processors)
      for (const format of wanted.formats.filter((name) => name !== 'tgz')) {
        const node = nodeFor(processor, cache);
        const about = { version, commit: commit(), epoch, within: process.versions };
        const bill = { ...about, parts, node: partOf(node), nodeSha256: sha256Of(join(node, 'bin/node')) };
        const root = join(draft, `${format}-${processor}`);
        const file = await builders[format](root, processor, { programs, node, bill }, out, uncompressed);
        writeFileSync(`${file}.cdx.json`, sbom(bill));
        files.push(file, `${file}.cdx.json`);
        console.log(file);
        rmSync(root, { recursive: true, force: true });
      }
    if (wanted.formats.includes('tgz')) {
      const file = buildTarball(join(draft, 'tgz'), { programs, parts, epoch }, out);
      files.push(file);
      console.log(file);
    }
    return files;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
};
