import type { CallContext } from '../../model/call.ts';
import type { Identity, MemberList } from '../../model/membership.ts';

/** A member for whose word the cloud waits. */
export interface Awaited {
  readonly instance: string;
  readonly region?: string;
  readonly group?: string;
}

/** What the cloud knows that waiting by. */
export interface Hook {
  readonly name: string;
  readonly rehearsed?: true;
  /** It was completed for this member before: where the cloud waits by another hook only, there is nothing to do. */
  readonly again?: true;
}

/** Where this host runs, and with whom. Incomplete or empty answers are a ProviderError, never a list. */
export interface Cloud {
  identify(ctx: CallContext): Promise<Identity>;
  /**
   * Whether the cloud has begun to take this host away, by what the machine itself is told: it costs no call of the API, so it
   * may be asked every few seconds.
   */
  departs(ctx: CallContext): Promise<boolean>;
  /** All pages, addresses by batched ids, sorted by id. */
  members(identity: Identity, ctx: CallContext): Promise<MemberList>;
  /**
   * Sets one tag of a member; may be repeated. A cloud without tags rejects with a ProviderError. `rehearsed`: only
   * asks whether it might.
   */
  tag(
    member: { readonly instance: string; readonly region?: string },
    tag: { readonly key: string; readonly value: string; readonly rehearsed?: true },
    ctx: CallContext,
  ): Promise<void>;
  /**
   * Tells the cloud that it need not wait for a member any longer, one that leaves or one that is new. Rejects where it does
   * not wait for this hook. `rehearsed`: only asks whether it might; the cloud goes on waiting for whom it waits.
   */
  release(member: Awaited, hook: Hook, ctx: CallContext): Promise<void>;
  /** Asks the cloud to wait for it once more as long as it would at most. Otherwise like `release`. */
  prolong(member: Awaited, hook: Hook, ctx: CallContext): Promise<void>;
}
