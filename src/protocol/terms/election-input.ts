/** What an agent's part in the election is derived from in each pass. */
import type { ArbiterView } from '../../model/arbiter.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import type { Reading } from '../../model/reading.ts';
import type { RoleRecord } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';

export interface ElectionInput {
  readonly at: Instant;
  /** This instance. */
  readonly self: string;
  /** The service that has a primary, and what it reports here. */
  readonly service: string;
  readonly own: object;
  readonly peers: readonly PeerAnswer[];
  readonly peersAsked?: number | undefined;
  readonly roles: Reading<RoleRecord>;
  /** The highest epoch on this agent's disk. */
  readonly acknowledged?: { readonly epoch: number } | undefined;
  readonly arbiter?: Reading<ArbiterView> | undefined;
  /** When a primary last asked this agent for its lease, or else when the agent started; ms since boot. */
  readonly askedAt: number;
}
