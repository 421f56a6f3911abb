import type { CallContext } from '../../model/call.ts';

export interface StoreEntry {
  /** Relative to the cluster's prefix: `writer/1`. */
  readonly key: string;
  readonly value: string;
}

/** A store with create-only entries below one prefix (the record rule in docs/roles.md). Never overwrites or deletes. */
export interface RoleStore {
  /**
   * Its answers may lack what was created before the question, for any time, and then have it again: what is absent proves
   * nothing. Unset: an answer has all that was created before it was asked for.
   */
  readonly lags?: true;
  /** Atomic. `exists` whatever the present value is. A create that may have happened: ProviderError `doubt`. */
  create(key: string, value: string, ctx: CallContext): Promise<'created' | 'exists'>;
  /** Undefined only when the store says that there is no such entry: a proof (the lease rule), unless it lags. */
  get(key: string, ctx: CallContext): Promise<string | undefined>;
  /** Every entry below the prefix, all pages (an empty page with a token is not the end), sorted by key. */
  list(ctx: CallContext): Promise<readonly StoreEntry[]>;
  /** Of a store that reads a long record in fewer calls where it may: rejects where it may not. */
  tryShortReading?(ctx: CallContext): Promise<void>;
}
