/** The port to the cloud: identity, members, tags and lifecycle hooks. */

import type { CallContext } from '../../model/call.ts';
import type { Identity, MemberList } from '../../model/membership.ts';
import type { Notice } from '../../model/notice.ts';

/** A member that a lifecycle hook is holding. */
export interface Awaited {
  readonly instance: string;
  readonly region?: string;
  readonly group?: string;
}

/** The lifecycle hook that holds a member. */
export interface Hook {
  readonly name: string;
  readonly rehearsed?: true;
  /** This hook was already completed for the member. It is then no error if only another hook still holds it. */
  readonly again?: true;
}

/** An image from which the cloud would start a new member. Each field is absent if the cloud does not tell it. */
export interface LaunchImage {
  readonly id?: string | undefined;
  /** That of its agent. */
  readonly release?: string | undefined;
}

/** This host's identity and its cluster's members. An incomplete or empty answer is a ProviderError, never a list. */
export interface Cloud {
  identify(ctx: CallContext): Promise<Identity>;
  /**
   * Whether the cloud has begun to terminate this host, according to the instance metadata. That costs no API call, so it
   * may be polled every few seconds.
   */
  departs(ctx: CallContext): Promise<boolean>;
  /** The next interruption of this host that the cloud has announced. As cheap as `departs`. */
  notice(ctx: CallContext): Promise<Notice | undefined>;
  /** All members, sorted by id. Reads every page, and looks up the addresses in batches. */
  members(identity: Identity, ctx: CallContext): Promise<MemberList>;
  /** Those of this host's group. None where people set the hosts up. */
  launchImages(identity: Identity, ctx: CallContext): Promise<readonly LaunchImage[]>;
  /**
   * Sets one tag of a member; idempotent. A cloud without tags rejects with a ProviderError. With `rehearsed`, it only tests
   * the permission.
   */
  tag(
    member: { readonly instance: string; readonly region?: string },
    tag: { readonly key: string; readonly value: string; readonly rehearsed?: true },
    ctx: CallContext,
  ): Promise<void>;
  /**
   * Completes the hook of a leaving or new member. Rejects if this hook is not holding the member. With `rehearsed`, it only
   * tests the permission, and releases no member.
   */
  release(member: Awaited, hook: Hook, ctx: CallContext): Promise<void>;
  /** Restarts the hook's timeout for the member. Otherwise like `release`. */
  prolong(member: Awaited, hook: Hook, ctx: CallContext): Promise<void>;
}
