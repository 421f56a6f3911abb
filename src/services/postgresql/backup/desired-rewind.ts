/** Puts the data that `agent rewind` has restored in the place of the server's. Each step follows from what is seen. Pure. */

import { rewindNames } from '../../../model/repository.ts';
import type { Instant } from '../../../model/time.ts';
import type { Want } from '../../../model/want.ts';
import { note } from '../../common/desired-steps.ts';
import { stopUnit, waitFor } from '../../common/wants.ts';
import { loginNote } from '../notes.ts';
import type { Disk } from '../observed.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { serverCommand } from '../steps.ts';

const because = 'the database is rewound';

export const keptPathOf = (input: Input, at: Instant): string => {
  const time = new Date(at.wall).toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
  return `${placesOf(input).folder}/${rewindNames.kept}${time}`;
};

/** Arguments: the data directory, its new name, the restored data. */
const swap = 'set -e; [ ! -e "$1" ] || mv -T "$1" "$2"; mv -T "$3" "$1"; sync "$1/.."';

/** Swaps in the restored data; undefined unless there is any. */
export const rewindWants = (input: Input, disk: Disk, at: Instant): readonly Want[] | undefined => {
  if (!disk.folder.includes(rewindNames.ready)) return undefined;
  const { service } = input;
  const { unit, folder, data } = placesOf(input);
  const argv = ['/bin/sh', '-c', swap, 'swap', data, keptPathOf(input, at), `${folder}/${rewindNames.ready}`];
  return [
    stopUnit(service, unit, because),
    {
      kind: 'do',
      step: note(service, loginNote(service).clear(), 'the restored data may be older than the login'),
    },
    serverCommand(input, 'rewind', { argv, timeoutMs: 60_000, because }),
    waitFor('local', 'the restored data is found', [data], because),
  ];
};
