/**
 * Gets the programs of a later major version, without installing them. Each release of Debian has one such version, so they may come
 * from the next release, with its C library and ICU, as a new image has them.
 */
import { join } from 'node:path';
import { isAccessible } from '../../../backup/runner/tool.ts';
import { runChild } from '../../../host/processes/child.ts';
import { complaint, succeeded } from '../../../host/processes/failed.ts';
import { OperatorError } from '../../../model/errors.ts';
import { usesDpkg } from '../../packages.ts';
import { unpackRelease } from '../programs.ts';

export interface Programs {
  readonly bin: string;
  /** The command prefix under which that folder exists. */
  readonly prefix: readonly string[];
}

/** The newest release of Debian, the one before it, and the newest one's major version. */
export const debian = { suite: 'trixie', before: 'bookworm', major: 17 } as const;

/**
 * Sets up an apt of its own with the host's mirrors and keys, edited by the sed script $1. It takes nothing for installed, so all
 * libraries are fetched. Prints the packages of version $3 that it offers for those of version $2, which include the extensions.
 */
const offerScript = String.raw`set -e; shopt -s nullglob; cd "$0"
rm -rf apt; mkdir -p apt/sources apt/lists/partial apt/cache/archives/partial; : >apt/status
for file in /etc/apt/*.list /etc/apt/sources.list.d/*.{list,sources}; do sed "$1" "$file" >"apt/sources/$((++n))-$(basename "$file")"; done
apt-config dump | grep -E '^Acquire::(https?|Retries|Force|Check)' >apt/config || :
cat >>apt/config <<END
Dir::Etc { main /dev/null; parts /dev/null; preferences /dev/null; preferencesparts /dev/null; sourcelist /dev/null; sourceparts "$0/apt/sources"; };
Dir::State { lists "$0/apt/lists"; status "$0/apt/status"; extended_states "$0/apt/states"; };
Dir::Cache "$0/apt/cache";
Acquire::Languages none;
END
export APT_CONFIG=$0/apt/config
# Other vendors' repositories may lack that release.
apt-get -qq update >&2 || :
apt-cache pkgnames "postgresql-" >apt/offered
grep -x "postgresql-$3" apt/offered
dpkg-query --show "postgresql-$2-*" "postgresql-pl*-$2" | awk '$2 { print $1 }' | sed "s/-$2\b/-$3/; s/:.*//" | grep -Fxf apt/offered || :`;

/** `directory`: an empty one of root's. */
export const programsOf = async (
  { from, to }: { readonly from: number; readonly to: number },
  directory: string,
  signal: AbortSignal,
): Promise<Programs> => {
  const bin = `/usr/lib/postgresql/${to}/bin`;
  for (const installed of [bin, `/usr/pgsql-${to}/bin`])
    if (await isAccessible(`${installed}/postgres`)) return { bin: installed, prefix: [] };
  const edits = [...(to === debian.major ? [String.raw`s/\b${debian.before}\b/${debian.suite}/g`] : []), ''];
  let because = '';
  for (const edit of usesDpkg() ? edits : []) {
    const offer = await runChild(['bash', '-c', offerScript, directory, edit, `${from}`, `${to}`], {
      signal,
      deadlineMs: 600_000,
    });
    if (succeeded(offer)) {
      // libc-bin has the locale C.UTF-8.
      const release = {
        version: `PostgreSQL ${to}`,
        packages: [...offer.stdout.trim().split('\n'), 'libc-bin'],
      };
      return { bin, prefix: await unpackRelease(release, directory, signal, join(directory, 'apt/config')) };
    }
    const stderr = offer.stderr.replaceAll(/^.*unsandboxed.*$/gm, '').trim();
    because ||= stderr && ` (${complaint({ ...offer, stderr })})`;
  }
  throw new OperatorError(
    'unavailable',
    `PostgreSQL ${to} is neither installed nor offered by apt on this host${because}`,
    usesDpkg()
      ? `add the PostgreSQL project's repository, or for ${debian.major} a mirror of Debian that has ${debian.suite}`
      : `install postgresql${to}-server from the PostgreSQL project's repository`,
  );
};
