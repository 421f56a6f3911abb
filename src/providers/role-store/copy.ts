/**
 * This host's copy of the record. It stands in for an unreachable store (the store-outage rule in docs/internals/protocol.md), and
 * spares the next agent the reading of a long record. It is ignored if it is missing, damaged or of another record.
 */

import { isFields } from '../../lib/json.ts';
import type { CallContext } from '../../model/call.ts';
import { type CopyPlace, copyFileAt } from '../copy-file.ts';
import type { RoleStore, StoreEntry } from './port.ts';

export interface RecordCopy {
  load(
    ctx: CallContext,
  ): Promise<{ readonly entries: readonly StoreEntry[]; readonly isOfThisBoot: boolean }>;
  /** Never rejects. */
  save(entries: readonly StoreEntry[]): Promise<void>;
}

export interface CopyOrigin {
  readonly prefix: string;
  /** The kind of store. A copy without it is SSM's. */
  readonly provider: string;
  /** The id of the host's boot. */
  readonly boot: string;
}

const isEntry = (value: unknown): value is StoreEntry =>
  isFields(value) && typeof value['key'] === 'string' && typeof value['value'] === 'string';

export const recordCopy = (place: CopyPlace, origin: CopyOrigin): RecordCopy => {
  const file = copyFileAt(place);
  return {
    async load(ctx) {
      const { prefix, provider = 'ssm', boot, entries } = await file.load(ctx);
      const isOurs = prefix === origin.prefix && provider === origin.provider;
      return {
        entries: isOurs && Array.isArray(entries) && entries.every(isEntry) ? entries : [],
        isOfThisBoot: boot === origin.boot,
      };
    },
    save: (entries) => file.save({ ...origin, entries }),
  };
};

/** Saves each reading. None waits for the disk. */
export const copying = (store: RoleStore, copy: RecordCopy | undefined): RoleStore => ({
  ...store,
  async list(ctx) {
    const entries = await store.list(ctx);
    void copy?.save(entries);
    return entries;
  },
});
