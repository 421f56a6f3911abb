/** The images that hosts boot from: a minimal Debian, and layers of packages on top of it. */
import { copyFileSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { cached } from './cache.ts';
import { type Distribution, distributions } from './distributions.ts';
import { layerByScript } from './overlay.ts';
import { must } from './run.ts';
import { ensureBedTools } from './tools.ts';
import type { Image } from './types.ts';

// The agent's package depends on iproute2, libatomic1 and nftables.
const basePackages = [
  'systemd',
  'systemd-sysv',
  'dbus',
  'iproute2',
  'ca-certificates',
  'procps',
  'libatomic1',
  'nftables',
];

/** The mirror that this machine itself installs from, or mmdebstrap's own default. */
const mirrorOf = async (suite: string): Promise<readonly string[]> => {
  const format = '$(REPO_URI) $(CODENAME) $(COMPONENT) $(ORIGIN)';
  const text = await must(['apt-get', 'indextargets', '--format', format, 'Created-By: Packages']);
  const rows = text.split('\n').map((line) => line.split(' '));
  const debian = rows.filter(([, , component, origin]) => component === 'main' && origin === 'Debian');
  // The archive of any release has all others too. That of security updates does not.
  const own =
    debian.find(([, codename]) => codename === suite) ?? debian.find(([, name]) => !name?.includes('-'));
  return own?.[0] === undefined ? [] : [own[0]];
};

/** mmdebstrap installs what debootstrap does, in a fraction of the time. */
const bootstrap = async (suite: string, packages: readonly string[], directory: string): Promise<void> => {
  const options = [
    '--mode=root',
    '--variant=minbase',
    `--include=${packages.join(',')}`,
    '--skip=cleanup/apt/lists',
    '--aptopt=Acquire::Check-Valid-Until "false"',
    '--aptopt=Acquire::Retries "5"',
    '--dpkgopt=force-unsafe-io',
    // In later releases the packages themselves make /bin a link into /usr.
    ...(suite === 'bookworm' ? ['--hook-dir=/usr/share/mmdebstrap/hooks/merged-usr'] : []),
  ];
  const argv = ['mmdebstrap', ...options, suite, directory, ...(await mirrorOf(suite))];
  // What it mounts ends with it, also when it is killed.
  await must(['unshare', '--mount', ...argv], { timeoutMs: 900_000 }, argv.join(' '));
  rmSync(join(directory, 'var/cache/apt/archives'), { recursive: true, force: true });
  // Those options are for this build, not for hosts.
  for (const file of ['etc/apt/apt.conf.d/99mmdebstrap', 'etc/dpkg/dpkg.cfg.d/99mmdebstrap'])
    rmSync(join(directory, file));
  // Without these marks `apt-get autoremove` takes nothing of the base away.
  rmSync(join(directory, 'var/lib/apt/extended_states'), { force: true });
  // As the package of dbus leaves it on a real machine: the seal of an image has to remove it.
  writeFileSync(join(directory, 'var/lib/dbus/machine-id'), `${'0123456789abcdef'.repeat(2)}\n`);
  // A name and an identity of the building machine would travel into every host.
  writeFileSync(join(directory, 'etc/machine-id'), '');
  rmSync(join(directory, 'etc/hostname'), { force: true });
  rmSync(join(directory, 'etc/resolv.conf'), { force: true });
};

/** Debian 12 with systemd 252 or Debian 13 with 257, and nothing that a cluster needs. */
export const baseImage = async (distribution: Distribution = 'debian-12'): Promise<Image> => {
  await ensureBedTools();
  const recipe = { suite: distributions[distribution].suite, packages: basePackages, version: 2 };
  const layer = await cached({
    name: 'base',
    inputs: recipe,
    build: (directory) => bootstrap(recipe.suite, basePackages, directory),
  });
  return { name: 'base', layers: [layer], ...(distribution === 'debian-12' ? {} : { unified: true }) };
};

/** Where a layer that is being built finds apt's lists. No host has them. */
const lists = '/apt-lists';
const apt = `apt-get -q -o Dir::State::Lists=${lists}/lists -o Dir::Cache::srcpkgcache=${lists}/read.bin -o Dir::Cache::pkgcache=`;

/** The lists with which the lowest layer was made, as apt has read them: fetching and reading take longer than most installations. */
const listsOf = (image: Image): Promise<string> => {
  const below = image.layers.slice(-1);
  const script = `mkdir ${lists}; cp -a /var/lib/apt/lists ${lists}; ${apt} check`;
  return cached({
    name: 'apt-lists',
    inputs: { below, script },
    build: (directory) => layerByScript(below, directory, script),
  });
};

/**
 * The lists are fetched anew only when the mirror no longer has what they name. A mirror that is a copy may be older than a
 * rolling release promises to be good for.
 */
const download = (packages: readonly string[]): string => `
mkdir -p /var/cache/apt/archives/partial
fetch() { ${apt} install -y --no-install-recommends --download-only ${packages.join(' ')}; }
fetch || { ${apt} update -o Acquire::Check-Valid-Until=false -o Acquire::Languages=none; fetch; }`;

const installScript = (packages: readonly string[], finish: string): string => `
printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d
${download(packages)}
${apt} install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io ${packages.join(' ')}
${finish}
rm -rf /usr/sbin/policy-rc.d /etc/resolv.conf ${lists} /var/lib/apt/lists/* /var/cache/apt/*.bin
find /var/cache/apt/archives -name '*.deb' -delete
`;

/** With this machine's name service, so that apt finds its mirror. */
const layerOnline = async (image: Image, directory: string, script: string): Promise<void> => {
  await must(['mkdir', '-p', join(directory, 'etc')]);
  if (existsSync('/etc/resolv.conf')) copyFileSync('/etc/resolv.conf', join(directory, 'etc/resolv.conf'));
  await layerByScript([await listsOf(image), ...image.layers], directory, script);
};

/** The package files that such a host would install: these and all that they need beyond the image. `first`: a script. */
export const packageFiles = async (
  image: Image,
  packages: readonly string[],
  first = '',
): Promise<readonly string[]> => {
  const directory = await cached({
    name: 'packages',
    inputs: { below: image.layers, packages, first: first || undefined, version: 1 },
    build: (to) => layerOnline(image, to, first + download(packages)),
  });
  const archives = join(directory, 'var/cache/apt/archives');
  const names = readdirSync(archives).filter((name) => name.endsWith('.deb'));
  return names.map((name) => join(archives, name));
};

const addSecurity = `
awk '$3 == "bookworm" { sub("/$", "", $2); print $1, $2 "-security", $3 "-security", $4 }' /etc/apt/sources.list >/etc/apt/sources.list.d/security.list
${apt} update -o Acquire::Check-Valid-Until=false -o Acquire::Languages=none`;

/**
 * The files of these packages in Debian 12's security updates. Images have those of its last point release, which no longer
 * catch up.
 */
export const securityUpdates = async (packages: readonly string[]): Promise<readonly string[]> =>
  (await packageFiles(await baseImage(), packages, addSecurity)).filter((file) =>
    packages.some((name) => basename(file).startsWith(`${name}_`)),
  );

/** The image with Debian packages added as one more layer. Services are installed, never started. */
export const withPackages = async (
  image: Image,
  name: string,
  packages: readonly string[],
  finish = '',
): Promise<Image> => {
  const layer = await cached({
    name,
    inputs: { below: image.layers, packages, finish, version: 3 },
    build: (directory) => layerOnline(image, directory, installScript(packages, finish)),
  });
  return { ...image, name, layers: [layer, ...image.layers] };
};

/** Units off and the data directory empty, as on a host that never ran the server. */
const neverRan = (units: string): string => `
systemctl disable ${units}
rm -rf /var/lib/mysql
install -d -o mysql -g mysql -m 0755 /var/lib/mysql`;

/** Debian's MariaDB 10.11, and nothing of it ran. */
export const mariadbImage = async (): Promise<Image> =>
  withPackages(
    await baseImage(),
    'mariadb',
    ['mariadb-server', 'mariadb-backup'],
    neverRan('mariadb.service mariadb.socket'),
  );

/** Debian sid with Oracle's MySQL 9.7 and systemd 262. */
export const mysqlImage = async (): Promise<Image> => {
  await ensureBedTools();
  const packages = [...basePackages, 'mysql-server-core'];
  const layer = await cached({
    name: 'mysql',
    inputs: { suite: 'sid', packages, version: 2 },
    build: (directory) => bootstrap('sid', packages, directory),
  });
  return { name: 'mysql', layers: [layer], unified: true };
};

/** Debian sid, for what no release has yet. */
export const sidImage = async (): Promise<Image> => {
  await ensureBedTools();
  const layer = await cached({
    name: 'sid',
    inputs: { suite: 'sid', packages: basePackages, version: 2 },
    build: (directory) => bootstrap('sid', basePackages, directory),
  });
  return { name: 'sid', layers: [layer], unified: true };
};

/** Debian sid with the package of MySQL that its users install, of which nothing ran. */
export const mysqlServerImage = async (): Promise<Image> =>
  withPackages(await mysqlImage(), 'mysql-server', ['mysql-server'], neverRan('mysql.service'));
