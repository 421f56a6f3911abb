/**
 * Creates an entry in the role store. If the outcome is uncertain or `exists`, the entry counts as ours when the stored
 * value is ours (the record rule in docs/internals/protocol.md).
 */
import { isDeepStrictEqual } from 'node:util';
import { isFields, parseJson } from '../../lib/json.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import type { RoleStore } from '../../providers/role-store/port.ts';

export type Ownership =
  | { readonly ours: true; readonly how: 'created' | 'found' }
  /** `stored` is the value that the store has instead. */
  | { readonly ours: false; readonly stored: string };

/**
 * Whether two values for one key are the same claim. `writer/` entries are compared by holder and recovery, because a
 * repeated claim may have newer GTIDs. Other entries are compared by every field except the timestamp `at`.
 */
export const isSameClaim = (key: string, stored: string, own: string): boolean => {
  if (stored === own) return true;
  const a = parseJson(stored);
  const b = parseJson(own);
  if (!isFields(a) || !isFields(b)) return false;
  if (key.startsWith('writer/'))
    return isDeepStrictEqual([a.v, a.holder, a.recoveryUid], [b.v, b.holder, b.recoveryUid]);
  return isDeepStrictEqual({ ...a, at: '' }, { ...b, at: '' });
};

export const isDoubt = (error: unknown): boolean => error instanceof ProviderError && error.fault === 'doubt';

/**
 * Creates the entry, and reads it back if the outcome is uncertain. Rejects with the store's error. If the read fails too,
 * or finds nothing (reads may be stale), it rejects with the first `doubt`. The deadline applies to each of the two calls.
 */
export const createIfOurs = async (
  store: RoleStore,
  key: string,
  value: string,
  ctx: CallContext,
): Promise<Ownership> => {
  let doubt: unknown;
  try {
    if ((await store.create(key, value, ctx)) === 'created') return { ours: true, how: 'created' };
  } catch (error) {
    if (!isDoubt(error) || ctx.signal.aborted) throw error;
    doubt = error;
  }
  const stored = await store.get(key, ctx).catch((error: unknown) => {
    throw doubt ?? error;
  });
  if (stored !== undefined)
    return isSameClaim(key, stored, value) ? { ours: true, how: 'found' } : { ours: false, stored };
  throw (
    doubt ??
    new ProviderError(
      'doubt',
      `the role store reports that ${key} exists, but returns no value for it`,
      'no action needed: the agent reads the entry again',
    )
  );
};
