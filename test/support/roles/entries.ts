/** Entries of the role store as agents write them. */

import { holderTerms } from '../../../src/protocol/lease/terms.ts';
import { encode } from '../../../src/protocol/record/entries.ts';
import type { StoreEntry } from '../../../src/providers/role-store/port.ts';

export const longAgo = '2020-01-01T00:00:00.000Z';

export const votersEntry = (number: number, instances: readonly string[], at = longAgo): StoreEntry =>
  encode.voters({
    v: 1,
    number,
    at,
    members: instances.map((instance) => ({ instance, address: instance })),
  });

export const writerEntry = (epoch: number, instance: string): StoreEntry =>
  encode.writer({
    v: 1,
    epoch,
    holder: { instance, server: instance },
    recoveryUid: null,
    recoveries: [],
    reason: 'a recovery named it',
    terms: holderTerms(),
    baseGtid: '',
    voters: 1,
    at: longAgo,
  });

export const epochEntries = (count: number, instance: string): StoreEntry[] =>
  Array.from({ length: count }, (_, n) => [
    writerEntry(n + 1, instance),
    encode.opened({ v: 1, epoch: n + 1, previousClosed: 'ack', at: longAgo }),
  ]).flat();

/** Pauses that are over and lifted. */
export const pauseEntries = (count: number): StoreEntry[] =>
  Array.from({ length: count }, (_, n) => [
    encode.pause({ number: n + 1, by: 'ada', reason: 'work', instance: 'i-1', at: longAgo, until: longAgo }),
    encode.pauseLifted(n + 1),
  ]).flat();
