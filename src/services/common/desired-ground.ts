/** What a service stands on: its user and its directories. Pure. */
import type { Want } from '../../model/want.ts';

/** Before anything is put into them. */
export const groundwork = (
  { user, home }: { readonly user: string; readonly home: string },
  directories: readonly string[],
): readonly Want[] => [
  { kind: 'user', name: user, home, because: 'the server runs as it' },
  ...[...new Set(directories)].map(
    (path): Want => ({
      kind: 'directory',
      path,
      mode: 0o750,
      owner: user,
      group: user,
      because: 'the server keeps its data there',
    }),
  ),
];
