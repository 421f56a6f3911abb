/** Wraps a store, so that its caller learns of each entry that it has created or read by its key. */
import type { RoleStore, StoreEntry } from './port.ts';

export const observedStore = (store: RoleStore, onEntry: (entry: StoreEntry) => void): RoleStore => ({
  ...store,
  async create(key, value, ctx) {
    const result = await store.create(key, value, ctx);
    if (result === 'created') onEntry({ key, value });
    return result;
  },
  async get(key, ctx) {
    const value = await store.get(key, ctx);
    if (value !== undefined) onEntry({ key, value });
    return value;
  },
});
