/**
 * Keeps a replay away from the live server's tablespaces. CREATE TABLESPACE in the WAL names the live directory, so the server
 * that replays it sees an empty directory of its own there.
 */
import { join } from 'node:path';
import { outputOf, type Work } from './tool.ts';

const listScript = String.raw`for link in "$1"/pg_tblspc/*; do
  if [ -d "$link" ] && [ -O "$link" ]; then printf '%s\0' "$link"; realpath --zero "$link" || exit; fi
done`;

/** The links in a data directory that lead to a directory of the server's account, each with its path. That account follows them. */
export const tablespacesOf = async (
  work: Work,
  datadir: string,
): Promise<readonly (readonly [link: string, path: string])[]> => {
  const listed = await outputOf(work, ['sh', '-c', listScript, 'list', datadir]);
  return [...listed.matchAll(/([^\0]+)\0([^\0]+)\0/g)].map(([, link = '', path = '']) => [link, path]);
};

export interface Covers {
  /** The command prefix under which the server sees them. */
  readonly prefix: readonly string[];
  /** Once the server has stopped: makes the restored data's links lead to where it has written. */
  readonly relink: (directory: string) => Promise<void>;
}

/** Root runs it. The account can replace a path at any time, so each directory is opened first, and then checked and mounted. */
const mountScript = `set -e
user=$1
shift
check() {
  [ "$(readlink /proc/self/fd/$1)" = "$2" ] && [ "$(stat -L -c %u /proc/self/fd/$1)" = "$(id -u "$user")" ] && return
  echo "$2 is no longer a directory of $user" >&2
  exit 1
}
while [ "$1" != -- ]; do
  { check 3 "$1"; check 4 "$2"; mount -n --no-canonicalize --bind /proc/self/fd/3/. /proc/self/fd/4/.; } 3<"$1/." 4<"$2/."
  shift 2
done
shift
exec "$@"`;

/** `place`: a directory of the server's account. */
export const coverLive = async (work: Work, place: string): Promise<Covers> => {
  const { datadir, user } = work.repository.server;
  const live = await tablespacesOf(work, datadir);
  const real = (await outputOf(work, ['realpath', '--zero', place])).slice(0, -1);
  const covers = new Map(live.map(([, path], n) => [path, join(real, `.later-${n}`)]));
  for (const own of covers.values()) await outputOf(work, ['mkdir', '-m', '700', own]);
  const pairs = [...covers].flatMap(([path, own]) => [own, path]);
  return {
    prefix:
      covers.size === 0
        ? []
        : ['unshare', '--mount', '--', 'sh', '-c', mountScript, 'cover', user, ...pairs, '--'],
    relink: async (directory) => {
      for (const [link, path] of await tablespacesOf(work, directory)) {
        const own = covers.get(path);
        if (own !== undefined) await outputOf(work, ['ln', '-sfn', own, link]);
      }
    },
  };
};
