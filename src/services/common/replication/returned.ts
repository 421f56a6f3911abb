/**
 * Adds what an old primary found at its return to the role record, where it outlives the host. It is noted first: once the
 * server replicates or is rebuilt, it cannot be found again. Pure.
 */

import * as z from 'zod';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { field } from '../../../model/fields.ts';
import type { NoteWrites } from '../../../model/note.ts';
import { declareNote } from '../../../model/note.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ReturnedEntry } from '../../../model/roles.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { encode } from '../../../protocol/record/entries.ts';
import { activationOf } from '../../../protocol/record/epochs.ts';
import { isReturned } from '../../../protocol/record/shapes.ts';
import { sideStage } from '../desired-stage.ts';
import { brokenBefore } from '../premises/note.ts';
import { create, note } from './steps.ts';

export const returnNote = declareNote(
  '<service>.returned',
  'What a former primary found that its successor lacks',
  {
    incarnation: field.text('of the cluster'),
    entry: z.custom<ReturnedEntry>(isReturned).describe("the role record's entry `returned/<epoch>`"),
    told: field.flag('the entry has been written to the record'),
  },
);

/** An entry of the role store has a size limit. */
const mostCharacters = 1_500;

export const returnedNote = (
  service: string,
  facts: BaseFacts,
  { lacks, ...found }: Omit<ReturnedEntry, 'v' | 'at' | 'broken'>,
): NoteWrites => {
  const { at, members } = facts;
  const broken = brokenBefore(facts, service, found.epoch);
  const shown =
    lacks.length <= mostCharacters
      ? lacks
      : `${lacks.slice(0, mostCharacters).replace(/[^,:]*$/, '')} and more`;
  const entry = {
    v: 1 as const,
    ...found,
    lacks: shown,
    ...(broken.length > 0 && { broken }),
    at: new Date(at.wall).toISOString(),
  };
  return returnNote(service).write({ incarnation: lastKnown(members)?.value.incarnation ?? '', entry });
};

const notedOf = (service: string, { state, members }: BaseFacts) => {
  const { incarnation, entry, told } = returnNote(service).read(state);
  const isOurs = incarnation === lastKnown(members)?.value.incarnation;
  return isOurs && entry !== undefined ? { incarnation, entry, told } : undefined;
};

/** Whether the verdict on this epoch still needs the old primary's note. */
export const awaitsReturn = (service: string, facts: BaseFacts, epoch: number): boolean => {
  const record = lastKnown(facts.roles)?.value;
  const handover = record && activationOf(record, epoch)?.handover;
  const isKnown = handover?.kind === 'complete' ? !handover.cancellable : handover?.lacks !== undefined;
  const wasBroken = handover?.broken !== undefined || brokenBefore(facts, service, epoch).length > 0;
  return (!isKnown || wasBroken) && notedOf(service, facts)?.entry.epoch !== epoch;
};

export const returnedStages = (service: string, facts: BaseFacts): readonly DesiredStage[] => {
  const noted = notedOf(service, facts);
  if (noted === undefined || noted.told || facts.roles.kind === 'unknown') return [];
  const name = `${service}/returned`;
  const because = `agent failovers shows on every host what became of the commits before epoch ${noted.entry.epoch}`;
  return [
    sideStage({ service, name, timeoutMs: 10_000, because }, [
      create(name, encode.returned(noted.entry), because, true),
      note(name, 'told', { notes: returnNote(service).write({ ...noted, told: true }) }, because),
    ]),
  ];
};
