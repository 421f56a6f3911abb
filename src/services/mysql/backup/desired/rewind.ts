/**
 * This host's part in a rewind (the rewind rule in docs/internals/protocol.md): it archives its last binary logs, stops its server and puts the
 * data aside. Each step follows from what is seen. Pure.
 */

import type { ProfileInput } from '../../../../engine/profile/profile.ts';
import type { Facts } from '../../../../model/facts.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import {
  rewound as because,
  lastArchive,
  primaryStopWants,
  stagesOfRewind,
} from '../../../common/replication/rewind.ts';
import { recipientUnit } from '../../datadir/copies.ts';
import { allAsideWants } from '../../datadir/desired/aside.ts';
import { waitFor } from '../../desired/steps.ts';
import type { Observed } from '../../observed.ts';
import type { MysqlOptions } from '../../options.ts';
import { roleContextOf } from '../../replication/desired/context.ts';
import { fenceWant } from '../../replication/desired/fence.ts';
import { markerOf } from '../../replication/desired/role-input.ts';

type Input = ProfileInput<MysqlOptions>;

/** The replicas acknowledge the primary's last commits, so they stop after it is read-only. */
const lastCommitsWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const { service } = input;
  if (observed.server.kind === 'unknown') return [];
  const turn = roleContextOf(input, facts, observed);
  if (!observed.server.value.readOnly && typeof turn !== 'string')
    return [
      fenceWant({ ...turn, stage: service }, because),
      waitFor('local', 'the server is read-only', [service], because),
    ];
  return primaryStopWants(input, facts) ?? [lastArchive(service)];
};

const stopCopyWants = ({ service }: Input, { copy }: Observed): readonly Want[] => {
  const unit = recipientUnit(service);
  if (copy?.kind !== 'known' || !copy.value.runs) return [];
  return [{ kind: 'do', step: { id: `${service}/unit.stop/${unit}`, kind: 'unit.stop', unit, because } }];
};

const asideWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] | undefined => {
  const { datadir } = observed;
  if (datadir.kind === 'unknown')
    return [waitFor('local', 'the data directory is read', [input.options.datadir], datadir.because)];
  const aside = allAsideWants(
    input,
    facts,
    observed,
    datadir.value,
    lastCommitsWants(input, facts, observed),
  );
  return aside && [...stopCopyWants(input, observed), ...aside];
};

export const rewindStages = (
  input: Input,
  facts: Facts,
  observed: Observed,
): readonly DesiredStage[] | undefined =>
  stagesOfRewind(input, facts, markerOf(observed)?.incarnation, () => asideWants(input, facts, observed));
