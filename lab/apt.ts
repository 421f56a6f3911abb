/** Installs Debian packages on this machine, one caller at a time, and patiently: a fresh machine updates itself. */
import { existsSync } from 'node:fs';
import { step } from './bed/progress.ts';
import { must } from './bed/run.ts';
import { type DebianPackage, debianPackages } from './debian-packages.ts';
import { refreshPrograms, reveal, unhidden } from './hidden.ts';

const script = `
install() { apt-get install -y -q --no-install-recommends -o DPkg::Lock::Timeout=600 "$@"; }
install "$@" 2>/dev/null && exit
# The lists are missing or old. Their lock has no time-out of its own.
until said=$(apt-get update -q 2>&1); do
  case $said in
    *'Could not get lock'*) sleep 1 ;;
    *) printf '%s\\n' "$said" >&2; exit 100 ;;
  esac
done
install "$@"`;

/** What the program sees of the environment. */
export const aptEnvironment = { DEBIAN_FRONTEND: 'noninteractive' } as const;

/** The command that installs them, for whichever way a caller runs programs; it may take minutes. */
export const aptInstall = (packages: readonly string[]): readonly string[] =>
  unhidden(['flock', '/run/lock/hostkeel-apt', 'sh', '-c', script, 'apt', ...packages]);

const isThere = (name: DebianPackage): boolean => {
  const [file] = debianPackages[name];
  return existsSync(file) || existsSync(file.replace('/usr/sbin/', '/sbin/'));
};

/** Makes their programs visible, and installs those that are missing. `debs`: the files to install instead, if Debian may lack them. */
export const ensurePackages = async (
  names: readonly DebianPackage[],
  debs?: () => Promise<readonly string[]>,
): Promise<void> => {
  reveal(names.flatMap((name) => debianPackages[name]));
  const missing = names.filter((name) => !isThere(name));
  if (missing.length === 0) return;
  if (process.getuid?.() !== 0)
    throw new Error(`installing ${missing.join(', ')} needs root. Remedy: run this as root.`);
  const argv = aptInstall((await debs?.()) ?? missing);
  const options = { env: aptEnvironment, timeoutMs: 1_200_000 };
  const shown = `apt-get install ${missing.join(' ')}`;
  await step(`installing ${missing.join(', ')}`, () => must(argv, options, shown));
  refreshPrograms();
};

/** The plugins come with mariadb-server, which would start a service. So they are only unpacked, in the version of the server. */
export const ensureMariadbPlugins = async (): Promise<void> => {
  await ensureMariadb();
  await ensurePackages(['mariadb-client']);
  const unpack = `[ ! -e /usr/lib/mysql/plugin/ha_archive.so ] || exit 0
top=$(mktemp -d); trap 'rm -r "$top"' EXIT; cd "$top"
wanted="mariadb-server=$(dpkg-query -W -f '\${Version}' mariadb-server-core)"
apt-get download -q "$wanted" || { apt-get update -q; apt-get download -q "$wanted"; }
dpkg-deb --fsys-tarfile ./*.deb | tar -x -C / --no-overwrite-dir ./usr/lib/mysql/plugin`;
  await must(
    ['flock', '/run/lock/hostkeel-apt', 'sh', '-ec', unpack],
    { timeoutMs: 1_200_000 },
    "unpacking MariaDB's plugins",
  );
};

/** Programs only: these packages bring no unit and start nothing. */
export const ensureMariadb = (): Promise<void> =>
  ensurePackages(['mariadb-server-core', 'mariadb-client-core', 'mariadb-backup', 'zstd']);
