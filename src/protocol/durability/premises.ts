/** Collects what a successor records about premises (the premise rule in docs/internals/protocol.md). Pure. */

import { forRecord, type RecordedPremise } from '../../model/premise.ts';
import type { ClaimEntry, HandoverPremises } from '../../model/roles.ts';
import { knownVoters } from '../record/voters/listed.ts';
import { premisesReport, whyDiffers } from '../terms/premises-report.ts';
import type { RoleInput } from '../terms/types.ts';
import { reportsOf } from '../terms/voters.ts';

/** Any voter counts, because the successor may have fetched from it. */
const ofReplicas = (input: RoleInput): readonly RecordedPremise[] =>
  knownVoters(input).flatMap(({ instance }) =>
    premisesReport
      .anyAge(reportsOf(input, instance), input.service)
      .brokenPremises.map((one) => ({ ...one, instance })),
  );

/** `opened`: the old primary's epoch. */
export const premisesAtHandover = (input: RoleInput, { epoch, holder }: ClaimEntry): HandoverPremises => {
  const own = reportsOf(input, input.self.instance);
  const { primaryPremises } = premisesReport.anyAge(own, input.service);
  const ofPrimary = primaryPremises?.epoch === epoch ? primaryPremises.broken : [];
  const difference = whyDiffers(own, input.service);
  const broken = forRecord([
    ...ofPrimary.map((one) => ({ ...one, instance: holder.instance })),
    ...(difference === undefined
      ? []
      : [{ name: 'differing-data', instance: input.self.instance, because: difference }]),
    ...ofReplicas(input),
  ]);
  return { ...(broken.length > 0 && { broken }), ...(primaryPremises?.cancels && { cancelsSeen: true }) };
};
