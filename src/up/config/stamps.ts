/** Detects which files of `agent up` changed since it read them. Another process lacks its options and environment to load them. */

import { readdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { attempt } from '../../lib/attempt.ts';
import type { ByName } from '../../model/in-force.ts';

/** When each of `paths` and of the fragments beside `file` last changed. Empty for one that is absent or cannot be reached. */
export const stampsOf = (file: string, paths: readonly string[]): ByName => {
  const folder = resolve(dirname(file), 'conf.d');
  const fragments = (attempt(() => readdirSync(folder)) ?? [])
    .filter((name) => /^[^.].*\.ya?ml$/i.test(name))
    .map((name) => resolve(folder, name));
  return Object.fromEntries(
    [...paths, ...fragments].map((path) => [
      resolve(path),
      String(attempt(() => statSync(path).ctimeMs) ?? ''),
    ]),
  );
};
