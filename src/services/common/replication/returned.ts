/**
 * Adds what an old primary found at its return to the role record, where it outlives the host. It is noted first: once the
 * server replicates or is rebuilt, it cannot be found again. Pure.
 */
import { encode } from '../../../cluster/record/entries.ts';
import { activationOf } from '../../../cluster/record/epochs.ts';
import { isReturned } from '../../../cluster/record/shapes.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ReturnedEntry } from '../../../model/roles.ts';
import type { AgentState } from '../../../model/state.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { sideStage } from '../desired-stage.ts';
import { create, note } from './steps.ts';

const keyOf = (service: string): string => `${service}.returned`;

/** An entry of the role store has a size limit. */
const mostCharacters = 2_000;

export const returnedNote = (
  service: string,
  { at, members }: BaseFacts,
  { lacks, ...found }: Omit<ReturnedEntry, 'v' | 'at'>,
): AgentState['notes'] => {
  const shown =
    lacks.length <= mostCharacters
      ? lacks
      : `${lacks.slice(0, mostCharacters).replace(/[^,:]*$/, '')} and more`;
  const entry = { v: 1, ...found, lacks: shown, at: new Date(at.wall).toISOString() };
  return { [keyOf(service)]: { incarnation: lastKnown(members)?.value.incarnation ?? '', entry } };
};

/** `told`: the entry has been written to the role record. */
const notedOf = (service: string, { state, members }: BaseFacts) => {
  const { incarnation, entry, told } = state.notes[keyOf(service)] ?? {};
  const isOurs = incarnation === lastKnown(members)?.value.incarnation;
  return isOurs && isReturned(entry) ? { entry, isWritten: told === true } : undefined;
};

/** Whether the verdict on this epoch still needs the old primary's note. */
export const awaitsReturn = (service: string, facts: BaseFacts, epoch: number): boolean => {
  const record = lastKnown(facts.roles)?.value;
  const handover = record && activationOf(record, epoch)?.handover;
  const isKnown = handover?.kind === 'complete' ? !handover.cancellable : handover?.lacks !== undefined;
  return !isKnown && notedOf(service, facts)?.entry.epoch !== epoch;
};

export const returnedStages = (service: string, facts: BaseFacts): readonly DesiredStage[] => {
  const noted = notedOf(service, facts);
  if (noted === undefined || noted.isWritten || facts.roles.kind === 'unknown') return [];
  const [name, key] = [`${service}/returned`, keyOf(service)];
  const because = `agent failovers shows on every host what became of the commits before epoch ${noted.entry.epoch}`;
  return [
    sideStage({ service, name, timeoutMs: 10_000, because }, [
      create(name, encode.returned(noted.entry), because, true),
      note(name, 'told', { notes: { [key]: { ...facts.state.notes[key], told: true } } }, because),
    ]),
  ];
};
