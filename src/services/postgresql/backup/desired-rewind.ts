/** Puts the data that `agent rewind` has restored in the place of the server's. Each step follows from what is seen. Pure. */
import { rewindNames } from '../../../model/repository.ts';
import type { Step } from '../../../model/step.ts';
import type { Instant } from '../../../model/time.ts';
import type { Want } from '../../../model/want.ts';
import { note } from '../../common/desired-steps.ts';
import { waitFor } from '../../common/wants.ts';
import { loginNote } from '../notes.ts';
import type { Disk } from '../observed.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';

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
  const { unit, folder, data, as } = placesOf(input);
  const argv = ['/bin/sh', '-c', swap, 'swap', data, keptPathOf(input, at), `${folder}/${rewindNames.ready}`];
  const steps: readonly Step[] = [
    { id: `${service}/unit.stop/${unit}`, kind: 'unit.stop', unit, because },
    note(service, loginNote(service).clear(), 'the restored data may be older than the login'),
    {
      id: `${service}/command.run/rewind`,
      kind: 'command.run',
      argv,
      ...as,
      directory: '/',
      timeoutMs: 60_000,
      because,
    },
  ];
  return [
    ...steps.map((step): Want => ({ kind: 'do', step })),
    waitFor('local', 'the restored data is found', [data], because),
  ];
};
