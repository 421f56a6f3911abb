/**
 * This host's part in a rewind (the rewind rule in docs/internals/protocol.md): it archives its last binary logs, stops its server and puts the
 * data aside. Each step follows from what is seen. Pure.
 */

import type { Facts } from '../../../../model/facts.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import {
  rewound as because,
  lastArchive,
  primaryStopWants,
  stagesOfRewind,
} from '../../../common/replication/rewind.ts';
import { closeStage } from '../../../common/replication/role-stages.ts';
import { stopUnit } from '../../../common/wants.ts';
import { recipientUnit } from '../../datadir/copies.ts';
import { allAsideWants } from '../../datadir/desired/aside.ts';
import { waitFor } from '../../desired/steps.ts';
import { markerOf, type Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { roleContextOf } from '../../replication/desired/context.ts';
import { fenceWant } from '../../replication/desired/fence.ts';

const fenceWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  if (observed.server.kind === 'unknown' || observed.server.value.readOnly) return [];
  const turn = roleContextOf(input, facts, observed);
  return typeof turn === 'string' ? [] : [fenceWant({ ...turn, stage: closeStage(input.service) }, because)];
};

/** The replicas acknowledge the primary's last commits, so they stop after it is read-only. */
const lastCommitsWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  const { service } = input;
  if (observed.server.kind === 'unknown') return [];
  if (fenceWants(input, facts, observed).length > 0)
    return [waitFor('local', 'the server is read-only', [closeStage(service)], because)];
  return primaryStopWants(input, facts) ?? [lastArchive(service)];
};

const stopCopyWants = ({ service }: Input, { copy }: Observed): readonly Want[] => {
  return copy?.kind === 'known' && copy.value.runs
    ? [stopUnit(service, recipientUnit(service), because)]
    : [];
};

const asideWants = (input: Input, facts: Facts, observed: Observed): readonly Want[] | undefined => {
  const aside = allAsideWants(input, facts, observed, lastCommitsWants(input, facts, observed));
  return aside && [...stopCopyWants(input, observed), ...aside];
};

export const rewindStages = (
  input: Input,
  facts: Facts,
  observed: Observed,
): readonly DesiredStage[] | undefined =>
  stagesOfRewind(
    input,
    facts,
    markerOf(observed)?.incarnation,
    () => asideWants(input, facts, observed),
    () => fenceWants(input, facts, observed),
  );
