/**
 * Checks in a preview that the server could load each library that the settings name. It only reads the files, because loading a
 * library runs its code. Pure.
 */

import { posix } from 'node:path';
import type { DoWant } from '../../model/want.ts';
import type { Input } from './options.ts';
import { placesOf } from './places.ts';
import { asked } from './settings.ts';
import { serverCommand } from './steps.ts';

const preloadSettings = ['shared_preload_libraries', 'session_preload_libraries', 'local_preload_libraries'];

const refusedCode = 78;

/** Takes pg_config, the library in words, and the paths at which the server would look. Each of its modules has the symbol below. */
const script = `folder=$("$0" --pkglibdir) || exit 0
library=$1
shift
for path; do
  case $path in '$libdir'/*) path=$folder/\${path#*/} ;; esac
  [ -f "$path" ] || continue
  ! grep -qas Pg_magic_func "$path" || exit 0
  printf '%s, but %s is no library for PostgreSQL, or its account may not read it\\n' "$library" "$path" >&2
  exit ${refusedCode}
done
printf '%s, which is not installed\\n' "$library" >&2
exit ${refusedCode}`;

/** A name in double quotes may have commas. */
const namesIn = (list: string): readonly string[] =>
  [...list.matchAll(/\s*"((?:[^"]|"")*)"\s*|[^,]+/g)]
    .map(([whole, quoted]) => quoted?.replaceAll('""', '"') ?? whole.trim())
    .filter((name) => name !== '');

/** In the server's order: the name as it is in each folder, then with the suffix. */
const pathsOf = (input: Input, setting: string, name: string): readonly string[] => {
  const searched = String(asked(input)['dynamic_library_path'] ?? '$libdir').split(':');
  const folders = setting === 'local_preload_libraries' ? ['$libdir/plugins'] : searched;
  const paths = (name.includes('/') ? [name] : folders.map((folder) => `${folder}/${name}`)).map((path) =>
    path.startsWith('$libdir/') ? path : posix.resolve(placesOf(input).data, path),
  );
  return [...paths, ...paths.map((path) => `${path}.so`)];
};

export const preloadWants = (input: Input, stage: string, bin: string): readonly DoWant[] =>
  preloadSettings.flatMap((setting) =>
    namesIn(String(asked(input)[setting] ?? '')).map((name) => {
      const args = [`${bin}/pg_config`, `${setting} names ${name}`, ...pathsOf(input, setting, name)];
      const because = 'without it the server would not start, or would refuse every login';
      const command = { argv: ['/bin/sh', '-c', script, ...args], timeoutMs: 30_000, because };
      return {
        ...serverCommand(input, `${setting}/${name}`, command, stage),
        refusesWith: refusedCode,
        unlessInstalling: (input.options.packages ?? []).map((one) => [one].flat()),
      };
    }),
  );
