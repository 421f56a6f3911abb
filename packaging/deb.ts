/** The Debian package, from a laid out tree. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { Processor } from './node.ts';
import { buildOf, top, version } from './programs.ts';
import { scriptOf } from './scripts.ts';
import { layOut, type Places, packed, put, settle } from './tree.ts';

const places: Places = {
  units: 'lib/systemd/system',
  zsh: 'usr/share/zsh/vendor-completions',
};

const architectures = { x64: 'amd64', arm64: 'arm64' } as const;

const filesOf = (root: string): readonly string[] =>
  readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)))
    .sort();

const md5 = (file: string): string => createHash('md5').update(readFileSync(file)).digest('hex');

const versionAt = (epoch: number): string => `${version}+${buildOf(epoch)}`;

const control = (root: string, files: readonly string[], processor: Processor, epoch: number): void => {
  const own = join(top, 'packaging/deb');
  const target = join(root, 'DEBIAN');
  mkdirSync(target);
  const kib = files.reduce((sum, file) => sum + Math.ceil(statSync(join(root, file)).size / 1024), 0);
  const text = readFileSync(join(own, 'control'), 'utf8')
    .replace('@VERSION@', versionAt(epoch))
    .replace('@ARCH@', architectures[processor])
    .replace('@SIZE@', String(kib));
  writeFileSync(join(target, 'control'), text, { mode: 0o644 });
  const conffiles = files.filter((file) => file.startsWith('etc/')).map((file) => `/${file}\n`);
  writeFileSync(join(target, 'conffiles'), conffiles.join(''), { mode: 0o644 });
  const sums = files
    .filter((file) => !file.startsWith('etc/'))
    .map((file) => `${md5(join(root, file))}  ${file}\n`);
  writeFileSync(join(target, 'md5sums'), sums.join(''), { mode: 0o644 });
  for (const script of ['preinst', 'postinst', 'prerm', 'postrm']) {
    writeFileSync(join(target, script), scriptOf(`deb/${script}`).replaceAll('@VERSION@', version));
    chmodSync(join(target, script), 0o755);
  }
};

const documents = (root: string, epoch: number): void => {
  const own = join(top, 'packaging/deb');
  put(root, 'usr/share/lintian/overrides/hostkeel', readFileSync(join(own, 'lintian-overrides')));
  put(root, 'usr/share/doc/hostkeel/copyright', readFileSync(join(own, 'copyright')));
  const date = new Date(epoch * 1000).toUTCString().replace('GMT', '+0000');
  const entry = readFileSync(join(own, 'changelog'), 'utf8')
    .replace('@VERSION@', versionAt(epoch))
    .replace('@DATE@', date);
  put(root, 'usr/share/doc/hostkeel/changelog.gz', packed(entry));
};

/** Links and not conffiles: these would outlast the package, and keep updates from a server that no agent runs. */
const upgradeSettings = (root: string): void => {
  const links = {
    'unattended-upgrades.conf': 'etc/apt/apt.conf.d/52hostkeel',
    'needrestart.conf': 'etc/needrestart/conf.d/hostkeel.conf',
  };
  for (const [name, link] of Object.entries(links)) {
    const file = `/usr/share/hostkeel/${name}`;
    put(root, file, readFileSync(join(top, 'packaging/deb', name)));
    mkdirSync(dirname(join(root, link)), { recursive: true });
    symlinkSync(file, join(root, link));
  }
};

/** Returns the path of the package in `out`. */
export const buildDeb = async (
  root: string,
  processor: Processor,
  contents: Parameters<typeof layOut>[2],
  out: string,
  uncompressed = false,
): Promise<string> => {
  await layOut(root, places, contents);
  documents(root, contents.bill.epoch);
  upgradeSettings(root);
  const { epoch } = contents.bill;
  control(root, filesOf(root), processor, epoch);
  settle(root, epoch);
  const file = join(out, `hostkeel_${version}_${architectures[processor]}.deb`);
  // Of the formats that every Debian tool reads this is the quick one; the published Node hardly shrinks further.
  const compression = uncompressed ? ['-Znone'] : ['-Zgzip', '-z4'];
  execFileSync('dpkg-deb', ['--root-owner-group', ...compression, '--build', root, file], {
    env: { ...process.env, SOURCE_DATE_EPOCH: String(epoch) },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return file;
};
