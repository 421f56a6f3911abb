/** The package for Amazon Linux and its like, from a laid out tree. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Processor } from './node.ts';
import { buildOf, version } from './programs.ts';
import { scriptOf } from './scripts.ts';
import { layOut, type Places, settle } from './tree.ts';

const places: Places = {
  units: 'usr/lib/systemd/system',
  zsh: 'usr/share/zsh/site-functions',
};

const architectures = { x64: 'x86_64', arm64: 'aarch64' } as const;

/** Folders of ours; the others belong to the system. */
const ours = /(^|\/)hostkeel(\/|$)/;

const fileList = (root: string): string =>
  readdirSync(root, { recursive: true, withFileTypes: true })
    .map((entry) => ({ entry, path: `/${relative(root, join(entry.parentPath, entry.name))}` }))
    .filter(({ entry, path }) => !entry.isDirectory() || ours.test(path))
    .map(({ entry, path }) => {
      if (entry.isDirectory()) return `%dir ${path}`;
      return path.startsWith('/etc/') ? `%config(noreplace) ${path}` : path;
    })
    .sort()
    .join('\n');

/** Keeps rpmbuild from changing the tree, and from recording details of the build machine. */
const macros = (epoch: number): readonly string[] =>
  Object.entries({
    __spec_install_pre: '%{___build_pre}',
    __os_install_post: '%{nil}',
    __brp_compress: '%{nil}',
    debug_package: '%{nil}',
    _build_id_links: 'none',
    _buildhost: 'localhost',
    _binary_payload: 'w3.zstdio',
    clamp_mtime_to_source_date_epoch: '1',
    use_source_date_epoch_as_buildtime: '1',
    source_date_epoch_from_changelog: '0',
    optflags: '%{nil}',
    _source_date_epoch: String(epoch),
  }).flatMap(([name, value]) => ['--define', `${name} ${value}`]);

export interface About {
  readonly version: string;
  readonly licences: readonly string[];
  /** Seconds since the epoch. */
  readonly epoch: number;
}

/** Packs the tree as it is. Returns the path of the package in `out`. */
export const packRpm = (
  root: string,
  processor: Processor,
  { version, licences, epoch }: About,
  out: string,
): string => {
  const spec = scriptOf('rpm/hostkeel.spec', (text) => text.replaceAll('%', '%%'))
    .replaceAll('@VERSION@', version)
    .replace('@BUILD@', buildOf(epoch))
    .replace('@LICENCES@', licences.join(' AND '))
    .replace('@FILES@', fileList(root));
  const work = `${root}.rpmbuild`;
  mkdirSync(work);
  writeFileSync(join(work, 'hostkeel.spec'), spec);
  const architecture = architectures[processor];
  const argv = [
    '-bb',
    `--target=${architecture}-linux`,
    `--buildroot=${root}`,
    '--define',
    `_topdir ${work}`,
    ...macros(epoch),
    join(work, 'hostkeel.spec'),
  ];
  execFileSync('rpmbuild', argv, {
    env: { ...process.env, SOURCE_DATE_EPOCH: String(epoch) },
    // Printed only when it fails.
    stdio: 'pipe',
  });
  // The file's name stays the same for all builds of a release, because scripts have it.
  const name = `hostkeel-${version}-1.${architecture}.rpm`;
  const built = `hostkeel-${version}-1.${buildOf(epoch)}.${architecture}.rpm`;
  copyFileSync(join(work, 'RPMS', architecture, built), join(out, name));
  rmSync(work, { recursive: true });
  return join(out, name);
};

/** Returns the path of the package in `out`. */
export const buildRpm = async (
  root: string,
  processor: Processor,
  contents: Parameters<typeof layOut>[2],
  out: string,
): Promise<string> => {
  await layOut(root, places, contents);
  const { epoch, parts, node } = contents.bill;
  settle(root, epoch);
  const licences = [...new Set(['Apache-2.0', ...parts.map((part) => part.licence), node.licence])].sort();
  return packRpm(root, processor, { version, licences, epoch }, out);
};
