/** Unpacks another version's packages into a directory. None is installed, and none of their scripts runs. */
import { runTool } from '../../backup/runner/tool.ts';
import { shellWord } from '../../lib/shell.ts';
import { OperatorError } from '../../model/errors.ts';
import { type ServerRelease, usesDpkg } from '../packages.ts';

/** The links make a package's /lib land in usr. */
const start = `set -e -o pipefail; shopt -s nullglob; umask 022
mkdir "$0/packages" "$0/tree"; cd "$0/packages"
for name in bin sbin lib lib64; do mkdir -p "../tree/usr/$name"; ln -s "usr/$name" "../tree/$name"; done
unpack() { tar --extract --keep-directory-symlink --directory=../tree "$@"; }`;

/** Each also fetches the libraries that the new packages need, and lists the files of the packages that would go. */
const fetches = {
  dpkg: `
apt-get --simulate --no-install-recommends install "$@" >plan || { tail -n 5 plan >&2; exit 1; }
sed -nE 's/^Inst (\\S+) (\\[\\S+\\] )?\\((\\S+) .*/\\1=\\3/p' plan | xargs -r apt-get -qq download
for file in *.deb; do dpkg-deb --fsys-tarfile "$file" | unpack; done
: >old
[ "$APT_CONFIG" ] || dpkg-query --listfiles "\${@%%=*}" $(sed -nE 's/^Remv (\\S+).*/\\1/p' plan) >old`,
  rpm: `
dnf -q -y install --downloadonly --downloaddir=. "\${@/=/-}"
for file in *.rpm; do rpm --checksig "$file" | grep 'signatures OK'; rpm2archive - <"$file" | unpack --gzip; done
rpm --query --list "\${@%%=*}" >old`,
};

/** An empty file hides a plugin that the new version lacks. PostGIS leaves the names of its extensions to update-alternatives. */
const finish = `
sed -n '\\,^/usr/.*/plugin/.*\\.so$,p' old | while read -r plugin; do
  [ -e "../tree$plugin" ] || [ -L "../tree$plugin" ] || install -D -m 644 /dev/null "../tree$plugin"
done
for file in ../tree/usr/share/postgresql/*/extension/*-[0-9].control; do cp "$file" "\${file%-*}.control"; done
cd ..; rm -r packages`;

const overlay =
  'cd "$0" && mount -n -t overlay -o ro,lowerdir=tree/usr:/usr hostkeel /usr && cd / && exec "$@"';

/** Returns the command prefix under which a program, and no other process, sees /usr as it would be after the upgrade. */
export const unpackRelease = async (
  { version, packages }: Pick<ServerRelease, 'version' | 'packages'>,
  directory: string,
  signal: AbortSignal,
  /** Of an apt apart from the host's, whose packages replace none. */
  aptConfig?: string,
): Promise<readonly string[]> => {
  const script = `${aptConfig === undefined ? '' : `export APT_CONFIG=${shellWord(aptConfig)}\n`}${start}${fetches[usesDpkg() ? 'dpkg' : 'rpm']}${finish}`;
  const prefix = ['unshare', '--mount', '--', 'sh', '-c', overlay, directory];
  try {
    await runTool(['bash', '-c', script, directory, ...packages], signal, 3_600_000);
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error;
    throw new OperatorError(
      'unavailable',
      `cannot download ${version}: ${error.message}`,
      aptConfig !== undefined
        ? 'check the mirrors in /etc/apt, and run this again'
        : usesDpkg()
          ? `apt-get install --download-only ${packages.join(' ')} shows more`
          : 'look at /etc/yum.repos.d',
    );
  }
  return prefix;
};
