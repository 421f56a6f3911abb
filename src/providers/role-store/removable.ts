/**
 * Decides which entries of a record may be deleted. A host with a stale reading could claim a freed number a second time, so
 * no number is freed while anybody could win a majority with it. See docs/internals/aws.md, "Why compaction is safe". Pure.
 */

import { isFields, parseJson } from '../../lib/json.ts';
import { rewindIn } from '../../model/rewind.ts';
import { changeOverTask, type RoleRecord, roleKeys } from '../../model/roles.ts';
import { decodeRecord } from '../../protocol/record/entries.ts';
import type { StoreEntry } from './port.ts';

/** What is removed from a sealed record. The policy of `agent iam-policy --compact` allows no other kind. */
export const removableKinds: readonly string[] = [
  'doctor',
  'opened',
  'pause',
  'pause-lifted',
  'returned',
  'server-id',
  'voters',
  'writer',
];

/** Any host may take a turn to restart, voter or not. So a seal does not make these safe to delete. */
const ticketKinds = ['ticket', 'ticket-done'];

const kindOf = (key: string): string => /^([a-z-]+)\/\d+$/.exec(key)?.[1] ?? '';

/** A seal takes the key of the next list of voters. It has no members, so every release refuses to act on the record. */
export const sealAt = (number: number, at: string): StoreEntry => ({
  key: roleKeys.voters(number),
  value: JSON.stringify({ v: 1, number, sealed: true, at }),
});

const isSeal = ({ key, value }: StoreEntry): boolean => {
  const fields = parseJson(value);
  return kindOf(key) === 'voters' && isFields(fields) && fields['v'] === 1 && fields['sealed'] === true;
};

export interface Contents {
  readonly record: RoleRecord;
  readonly isSealed: boolean;
  /** Why the record cannot be cleared safely even with a seal; undefined if it can. */
  readonly unsealable: string | undefined;
  /** Keys that may be deleted from any record, even one in use. */
  readonly spare: readonly string[];
  /** Keys that may be deleted once the record is sealed. */
  readonly afterSeal: readonly string[];
}

/**
 * Only the newest pause's `pause-lifted` is ever read, and `doctor/1` only tests a create. Creating either a second time
 * changes nothing.
 */
const spareIn = (keys: readonly string[], { pauses = [] }: RoleRecord): readonly string[] => [
  ...keys.filter((key) => key === 'doctor/1' && keys.length > 1),
  ...pauses.slice(0, -1).flatMap(({ number, lifted }) => (lifted ? [roleKeys.pauseLifted(number)] : [])),
];

const whyUnsealable = (keys: readonly string[], record: RoleRecord): string | undefined => {
  if (record.slots !== undefined || record.once !== undefined)
    return 'a new host with an old data volume can bring a Pulsar cluster back';
  if (rewindIn(record) !== undefined) return 'it leads new hosts to the incarnation that a rewind began';
  const strange = keys.find((key) => ![...removableKinds, ...ticketKinds].includes(kindOf(key)));
  return strange && `this release does not know entries such as ${strange}`;
};

export const contentsOf = (entries: readonly StoreEntry[]): Contents => {
  const isSealed = entries.some(isSeal);
  // The entry of a change-over stays, and is in nobody's way.
  const changeOver = roleKeys.once({ service: changeOverTask, epoch: 1 });
  const others = entries.filter((entry) => !isSeal(entry) && entry.key !== changeOver);
  const keys = others.map(({ key }) => key);
  const record = decodeRecord(others);
  const [foreign] = record.foreign;
  if (foreign !== undefined)
    return { record, isSealed, unsealable: `this release cannot read ${foreign}`, spare: [], afterSeal: [] };
  return {
    record,
    isSealed,
    unsealable: whyUnsealable(keys, record),
    spare: spareIn(keys, record),
    // voters/1 stays. Without it, blank hosts could form a new cluster in this record.
    afterSeal: keys.filter((key) => removableKinds.includes(kindOf(key)) && key !== roleKeys.voters(1)),
  };
};
