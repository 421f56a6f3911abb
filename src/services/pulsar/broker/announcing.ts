/**
 * Publishes the premises that the broker's last check has found, and announces each restart or unload by the agent that delivers
 * acknowledged messages again. Nothing is held back for them.
 */
import { brokerPremisesReport, type Premise } from '../../../cluster/reports/pulsar-premises.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import type { Step } from '../../../model/step.ts';
import { note } from '../../common/desired-steps.ts';

/** By machine. Reading them takes too long for a pass. */
const found = new Map<string, readonly Premise[]>();

export const keepPremises = ({ host }: BaseFacts, premises: readonly Premise[]): void => {
  found.set(host.machineId, premises);
};

export const keptPremises = ({ host }: BaseFacts): readonly Premise[] => found.get(host.machineId) ?? [];

export const publishPremises = (premises: readonly Premise[] = []) =>
  brokerPremisesReport.write({ premises: premises.length > 0 ? premises : undefined });

export const redeliveryNote = declareNote(
  '<service>.redelivery',
  'The last restart or unload that delivered acknowledged messages again',
  { at: field.number('when it began, Unix ms') },
);

/** The step that logs the event; none if all acknowledgements are stored. `action`: "the broker restarts". */
export const announceRedelivery = (
  service: string,
  { at }: Pick<Facts, 'at'>,
  premises: readonly Premise[] | undefined,
  action: string,
): readonly Step[] =>
  (premises ?? [])
    .filter(({ kind, isBroken }) => kind === 'acknowledgements' && isBroken)
    .map(({ because }) => ({
      ...note(service, redeliveryNote(service).write({ at: at.wall }), because),
      event: `${action}; ${because}`,
    }));
