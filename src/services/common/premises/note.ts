/** What an agent keeps about premises, so that a verdict has them after any restart. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import { forRecord, type RecordedPremise } from '../../../model/premise.ts';
import { lastKnown } from '../../../model/reading.ts';
import { activationOf } from '../../../protocol/record/epochs.ts';
import { aftermathShape, observationShape } from '../../../protocol/terms/premises-report.ts';
import { currentNote } from '../replication/notes.ts';

export const premisesNote = declareNote('<service>.premises', 'The premises that were last seen broken', {
  incarnation: field.text('to which the epochs belong'),
  newest: observationShape.optional().describe("the newest observation of a primary's premises"),
  held: observationShape.optional().describe("this server's own last observation as the primary"),
  aftermath: aftermathShape.optional().describe('what has yet to be followed by a comparison'),
});

export const notedPremises = (facts: BaseFacts, service: string) => currentNote(facts, premisesNote(service));

/** What this server last found as the primary, if `successor` is the epoch that ended that. Its replicas may never have heard it. */
export const brokenBefore = (
  facts: BaseFacts,
  service: string,
  successor: number,
): readonly RecordedPremise[] => {
  const record = lastKnown(facts.roles)?.value;
  const claim = record?.writers.findLast(({ epoch }) => epoch < successor && activationOf(record, epoch));
  const { held } = notedPremises(facts, service) ?? {};
  if (claim === undefined || held?.epoch !== claim.epoch) return [];
  return forRecord(held.broken.map((one) => ({ ...one, instance: claim.holder.instance })));
};
