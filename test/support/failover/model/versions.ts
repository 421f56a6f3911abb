/** Agents of two versions in one cluster: what each of them can read of the other. */

import type { PeerAnswer, PeerStatus } from '../../../../src/model/peer.ts';
import type { HolderTerms, RoleRecord } from '../../../../src/model/roles.ts';
import { holderTerms } from '../../../../src/protocol/lease/terms.ts';
import { decodeRecord, type RecordEntry } from '../../../../src/protocol/record/entries.ts';
import { decodeStatus } from '../../../../src/providers/peers/status.ts';
import type { World } from './world.ts';

/** What the next version changes: a field more, or the format version of what it tells or writes. */
export interface Change {
  readonly addition: boolean;
  readonly raisesPeer: boolean;
  readonly raisesRecord: boolean;
}

export const sameVersion: Change = { addition: false, raisesPeer: false, raisesRecord: false };

const withField = (fields: object, { addition }: Change): object =>
  addition ? { ...fields, added: { by: 'the next version' } } : fields;

/** What a host of the next version writes to the store. */
export const written = (value: string, change: Change): string => {
  const fields: object = JSON.parse(value);
  return JSON.stringify({ ...withField(fields, change), ...(change.raisesRecord ? { v: 2 } : {}) });
};

/** The next version reads both. */
const asPresent = ({ key, value }: RecordEntry): RecordEntry => ({
  key,
  value: JSON.stringify({ ...JSON.parse(value), v: 1 }),
});

export const readRecord = (entries: readonly RecordEntry[], isNext: boolean): RoleRecord =>
  decodeRecord(isNext ? entries.map(asPresent) : entries);

/** An answer as the present version hears one of the next; anybody else hears what is said. */
export const heard = (status: PeerStatus, change: Change): Pick<PeerAnswer, 'status' | 'because'> => {
  if (!change.raisesPeer && !change.addition) return { status };
  const body = { ...withField(status, change), ...(change.raisesPeer ? { v: 2 } : {}) };
  const read = decodeStatus(JSON.stringify(body));
  return 'v' in read ? { status: read } : read;
};

/** The terms by which the hosts end their leases, where they would claim `terms`. */
export const keptTerms = ({ rules }: World, terms = holderTerms()): HolderTerms =>
  rules.isSlow ? { ...holderTerms(), noticeMs: 1_500, closeMs: 2_000 } : terms;
