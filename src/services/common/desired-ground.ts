/** The user and the data directories that a service needs. Pure. */

import type { Want } from '../../model/want.ts';
import { markerName } from './marker.ts';
import { directoryWant } from './wants.ts';

/** These wants come before any that put files into the directories. */
export const groundwork = (
  { user, home }: { readonly user: string; readonly home: string },
  directories: readonly string[],
): readonly Want[] => [
  {
    kind: 'user',
    name: user,
    home,
    owns: [...new Set(directories)].map((directory) => ({ directory, sample: markerName })),
    because: 'the server runs as this user',
  },
  ...[...new Set(directories)].map((path) =>
    directoryWant(path, 0o750, user, 'the server keeps its data there'),
  ),
];
