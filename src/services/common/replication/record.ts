/** What most decisions ask of the role record's last reading. Pure. */
import { lastActivated } from '../../../cluster/record/epochs.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ClaimEntry } from '../../../model/roles.ts';

/** The claim of the newest epoch that was activated. */
export const activeEpoch = ({ roles }: Pick<Facts, 'roles'>): ClaimEntry | undefined => {
  const record = lastKnown(roles)?.value;
  return record && lastActivated(record);
};

/** The instances of the newest list of voters; none while the record is not known. */
export const voterIds = ({ roles }: Pick<Facts, 'roles'>): readonly string[] =>
  (lastKnown(roles)?.value.voters.at(-1)?.members ?? []).map(({ instance }) => instance);
