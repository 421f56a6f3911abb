/** Wraps a lagging store, so that an entry that was seen once is always returned. */

import { byKey } from './key.ts';
import { observedStore } from './observed.ts';
import type { RoleStore } from './port.ts';

/** Entries never change or disappear. If a later answer lacks one, it just has not propagated everywhere yet. */
export const remembering = (store: RoleStore): RoleStore => {
  const seen = new Map<string, string>();
  const observed = observedStore(store, ({ key, value }) => void seen.set(key, value));
  return {
    ...observed,
    get: async (key, ctx) => (await observed.get(key, ctx)) ?? seen.get(key),
    async list(ctx) {
      for (const { key, value } of await store.list(ctx)) seen.set(key, value);
      return [...seen].map(([key, value]) => ({ key, value })).sort(byKey);
    },
  };
};
