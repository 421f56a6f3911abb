/** Makes the packages of the checkout, each with its bill of materials beside it. The same commit and Node give the same bytes. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes, OperatorError } from '../src/model/errors.ts';
import { sha256Of } from './checksums.ts';
import { buildDeb } from './deb.ts';
import { partOf } from './licences.ts';
import { nodeFor, nodePart, type Processor } from './node.ts';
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
  /** Processors that are left out, with a warning, if their Node cannot be fetched. */
  readonly optional?: readonly Processor[];
  readonly formats: readonly (typeof formats)[number][];
  readonly out: string;
  readonly uncompressed?: boolean;
}

/** When the sources were committed, so that the packages do not tell when they were built. */
const epochOf = (): number => {
  const given = process.env['SOURCE_DATE_EPOCH'];
  return Number(given ?? execFileSync('git', ['-C', top, 'log', '-1', '--format=%ct'], { encoding: 'utf8' }));
};

const nodesFor = (wanted: Wanted, folder: string): ReadonlyMap<Processor, string> => {
  const nodes = new Map<Processor, string>();
  if (wanted.formats.every((format) => format === 'tgz')) return nodes;
  for (const processor of wanted.processors)
    try {
      nodes.set(processor, nodeFor(processor, folder));
    } catch (error) {
      const isUnreachable = error instanceof OperatorError && error.exit === 'unavailable';
      if (!isUnreachable || !wanted.optional?.includes(processor)) throw error;
      console.error(`warning: no packages for ${processor}: ${error.message}. Remedy: ${error.remedy}.`);
    }
  return nodes;
};

/** For a command: ends it with the message and the exit code of an error that is meant for people. */
export const exitWith = (error: unknown): never => {
  if (!(error instanceof OperatorError)) throw error;
  console.error(`${error.message}. Remedy: ${error.remedy}.`);
  return process.exit(exitCodes[error.exit].code);
};

/** Prints the path of each package. Returns those of all files. */
export const makeArtifacts = async (wanted: Wanted): Promise<readonly string[]> => {
  const { out, uncompressed = false } = wanted;
  const draft = mkdtempSync(join(tmpdir(), 'hostkeel-package-'));
  try {
    const nodes = nodesFor(wanted, join(draft, 'node'));
    mkdirSync(out, { recursive: true });
    const programs = join(draft, 'programs');
    const parts = (await buildPrograms(programs)).map((folder) => partOf(join(top, folder)));
    const epoch = epochOf();
    const files: string[] = [];
    for (const [processor, node] of nodes)
      for (const format of wanted.formats.filter((name) => name !== 'tgz')) {
        const about = { version, commit: commit(), epoch, within: process.versions };
        const bill = { ...about, parts, node: nodePart(), nodeSha256: sha256Of(node) };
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
