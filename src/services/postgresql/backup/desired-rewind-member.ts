/** A member's part in a rewind (the rewind rule in docs/internals/protocol.md): it stops its server and puts the data aside. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { backupUnitOf } from '../../../model/repository.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import {
  rewound as because,
  lastArchive,
  primaryStopWants,
  stagesOfRewind,
} from '../../common/replication/rewind.ts';
import { command } from '../../common/replication/steps.ts';
import { waitFor } from '../../common/wants.ts';
import { memberPlacesOf } from '../cluster/places.ts';
import { memberOf, serverOf } from '../cluster/reports.ts';
import { removeStep } from '../cluster/steps.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { account, placesOf } from '../places.ts';
import { keptPathOf } from './desired-rewind.ts';

/** Arguments: units. 5 is the code for one that does not exist. */
const stop = 'for unit; do systemctl stop "$unit" || [ $? = 5 ] || exit; done';

/** Arguments: the data directory, its new name, the files that describe it. */
const move =
  'set -e; data=$1; [ ! -e "$1" ] || mv -T "$1" "$2"; shift 2; rm -f "$@"; sync "$(dirname "$data")"';

const asideWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] | undefined => {
  const { service } = input;
  const { unit, folder, data, witness } = placesOf(input);
  const { member, order, role, fillUnit } = memberPlacesOf(input);
  const { disk, backups } = observed;
  if (disk.kind === 'unknown') return [waitFor('local', 'the data directory is read', [data], disk.because)];
  const files = observed.cluster?.files;
  if (files?.kind === 'unknown')
    return [waitFor('local', 'the member file is read', [member], files.because)];
  const begin = backups?.begin?.unit;
  const hasFiles = disk.value.folder.some((name) => [data, member, order].includes(`${folder}/${name}`));
  const isRestoring = begin?.kind === 'known' && begin.value.active === 'active';
  if (!hasFiles && !isRestoring && disk.value.witness === undefined) return undefined;
  const isPrimary = serverOf(observed)?.readOnly === false;
  const waiting = isPrimary ? undefined : primaryStopWants(input, facts);
  const units = [unit, fillUnit, backupUnitOf(service, 'begin'), backupUnitOf(service, 'backup')];
  const paths = [data, keptPathOf(input, facts.at), member, order, role];
  return (
    waiting ?? [
      ...(isPrimary ? [lastArchive(service)] : []),
      command(service, 'stop', ['/bin/sh', '-c', stop, 'stop', ...units], because),
      ...(hasFiles
        ? [command(service, 'aside', ['/bin/sh', '-c', move, 'aside', ...paths], because, account)]
        : []),
      removeStep({ stage: service, input, facts, observed }, witness, because),
      waitFor('local', 'the data is aside', [data], because),
    ]
  );
};

export const rewindStages = (
  input: Input,
  facts: Facts,
  observed: Observed,
): readonly DesiredStage[] | undefined =>
  stagesOfRewind(input, facts, memberOf(observed)?.incarnation, () => asideWants(input, facts, observed));
