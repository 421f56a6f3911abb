/**
 * The Node in a .deb or .rpm: the official build that runs this one, or for another processor the same version from Node's official
 * archive. So `process.versions` describes it in both cases.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Exit, OperatorError } from '../src/model/errors.ts';
import { sha256Of } from './checksums.ts';
import type { Part } from './licences.ts';

export type Processor = 'x64' | 'arm64';

const releases = 'https://nodejs.org/download/release/';

/** A Node that is installed has often lost its LICENSE, so the repository has a copy. */
export const nodePart = (): Part => ({
  name: 'node',
  version: process.versions.node,
  licence: 'MIT',
  text: readFileSync(join(import.meta.dirname, 'files/node-licence.txt'), 'utf8'),
});

export interface NodeBuild {
  readonly version: string;
  /** `process.config.variables`: how it was configured. */
  readonly variables: object;
}

/** Other builds need libraries that a host does not have. Fencing rests on node:ffi, which may change in another major version. */
export const needOfficial = ({ version, variables }: NodeBuild): void => {
  const settings = new Map<string, unknown>(Object.entries(variables));
  const isShared = settings
    .entries()
    .some(([name, value]) => /^node_shared|^icu_system$/.test(name) && value === true);
  const isOfficial = settings.get('node_release_urlbase') === releases && !isShared;
  const [major, minor = 0] = version.split('.').map(Number);
  if (isOfficial && major === 26 && minor >= 9) return;
  throw new OperatorError(
    'config',
    `a package gets the Node that runs its build, and this one is ${isOfficial ? version : 'not an official build'}`,
    `run the build with Node 26 from ${releases}, 26.9 or later`,
  );
};

const failure = (exit: Exit, what: string): OperatorError =>
  new OperatorError(
    exit,
    what,
    `set NODEJS_ORG_MIRROR to a folder or an https:// mirror that has ${process.version}/ as ${releases} does`,
  );

/** Never by plain HTTP: the checksums come the same way as the archive. */
const download = (url: string, file: string): void => {
  const safely = ['--proto', '=https,file', '--location', '--fail', '--connect-timeout', '15'];
  const argv = [...safely, '--speed-time', '60', '--silent', '--show-error', '--output', file, '--url', url];
  const { status, error, stderr } = spawnSync('curl', argv, { encoding: 'utf8' });
  const shown = url.replace(/(?<=\/\/)[^/]*@/, '');
  if (status !== 0)
    throw failure('unavailable', `${shown} is not fetched: ${error?.message ?? stderr.trim()}`);
};

/** Unpacks `node` from the archive into `folder`, and returns its path. `mirror` is a URL or a folder. */
export const fetchNode = (processor: Processor, folder: string, mirror: string): string => {
  const base = URL.canParse(mirror) ? mirror : pathToFileURL(mirror).href;
  const release = `${base.replace(/\/$/, '')}/${process.version}`;
  const name = `node-${process.version}-linux-${processor}`;
  const archive = `${name}.tar.gz`;
  mkdirSync(folder, { recursive: true });
  for (const file of ['SHASUMS256.txt', archive]) download(`${release}/${file}`, join(folder, file));
  const found = sha256Of(join(folder, archive));
  if (!readFileSync(join(folder, 'SHASUMS256.txt'), 'utf8').split('\n').includes(`${found}  ${archive}`))
    throw failure(
      'config',
      `${archive} has the checksum ${found}, which SHASUMS256.txt does not list for it`,
    );
  execFileSync('tar', ['-xzf', archive, `${name}/bin/node`], { cwd: folder });
  return join(folder, name, 'bin/node');
};

/** The path of `node`. It may be put into `folder`. */
export const nodeFor = (processor: Processor, folder: string): string => {
  needOfficial({ version: process.versions.node, variables: process.config.variables });
  if (process.platform === 'linux' && process.arch === processor) return process.execPath;
  return fetchNode(processor, folder, process.env['NODEJS_ORG_MIRROR'] || releases);
};
