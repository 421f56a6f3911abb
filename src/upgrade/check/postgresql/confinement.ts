/**
 * Confines the server that loads a dump. It runs the owners' functions as its superuser, who can start any program as the server's
 * account. So it gets no network, sees no other process, and has no files but the host's programs and its own two directories.
 */
import { runTool } from '../../../backup/runner/tool.ts';

/** What the C library and extensions read outside /usr. Debian's libraries, control files and dictionaries may be links to the last two. */
const shared = `/etc/passwd /etc/group /etc/nsswitch.conf /etc/localtime /etc/locale.alias /etc/ld.so.cache /etc/ssl/openssl.cnf \
  /dev/null /dev/zero /dev/random /dev/urandom /etc/alternatives /var/cache/postgresql/dicts`;

/**
 * Root runs it. The account may be able to replace the data's path, so that directory is opened first, and then checked and mounted.
 * Arguments: an empty directory of root's, the account, the data, the socket's directory.
 */
const script = `set -e; umask 022
root=$0 user=$1 data=$2 runtime=$3
shift 3
mount -n -t tmpfs -o mode=755 hostkeel "$root"
show() {
  mkdir -p "$root\${2%/*}"
  if [ -d "$1" ]; then mkdir -p "$root$2"; else : >"$root$2"; fi
  mount -n --no-canonicalize --bind "$1" "$root$2"
}
for path in /usr /bin /sbin /lib /lib64; do
  if [ -L $path ]; then cp -P $path "$root"; elif [ -d $path ]; then show $path $path; mount -n -o remount,bind,ro "$root$path"; fi
done
for path in ${shared}; do [ ! -e $path ] || show $path $path; done
mkdir -m 1777 "$root/dev/shm" "$root/tmp" "$root/proc"
mount -n -t proc proc "$root/proc"
exec 3<"$data/."
[ "$(readlink /proc/self/fd/3)" = "$(realpath "\${data%/*}")/\${data##*/}" ] && [ "$(stat -L -c %U /proc/self/fd/3)" = "$user" ] ||
  { echo "$data is no longer a directory of $user" >&2; exit 1; }
show /proc/self/fd/3/. "$data"
show "$runtime" "$runtime"
exec chroot "$root" "$@" 3<&-`;

export interface Places {
  /** An empty directory that only root can change. */
  readonly root: string;
  readonly user: string;
  readonly directory: string;
  readonly runtime: string;
}

/** A command prefix for root. */
export const confined = ({ root, user, directory, runtime }: Places): readonly string[] => [
  ...['setpriv', '--pdeathsig=KILL', '--'],
  ...['unshare', '--mount', '--net', '--ipc', '--pid', '--kill-child', '--'],
  ...['sh', '-c', script, root, user, directory, runtime],
];

/** Before any owner's code runs. Otherwise that code could make the socket a link, which would lead our clients to the live server. */
export const fixSocket = async (runtime: string, signal: AbortSignal): Promise<void> => {
  await runTool(['sh', '-ec', 'chown root "$0"; chmod 750 "$0"', runtime], signal);
};
