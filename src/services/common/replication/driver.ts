/**
 * What a replicated database provides, so that the protocol of docs/internals/protocol.md can be carried out on it. The protocol decides,
 * and the driver says by which steps. Types only.
 */

import type { Reading } from '../../../model/reading.ts';
import type { UnitState } from '../../../model/units.ts';
import type { Want } from '../../../model/want.ts';
import type { RoleDecision } from '../../../protocol/terms/types.ts';

export type Decided<K extends RoleDecision['kind']> = Extract<RoleDecision, { readonly kind: K }>;

/** The decisions that change the server. */
type OfServer = Exclude<RoleDecision['kind'], 'create' | 'acknowledge' | 'wait' | 'refuse'>;

/** Turns each decision into wants. A driver is built for one reading of one server, and one stage. */
export type ReplicationDriver = {
  readonly [K in OfServer]: (decision: Decided<K>) => readonly Want[];
} & {
  /** What must precede the claim by which the primary ends that epoch. Empty once it is done. */
  readonly beforeChange: (change: { readonly ends: number; readonly because: string }) => readonly Want[];
};

/** What is known of a server that may be down. */
export interface ServerEvidence {
  /** From the cloud's member list, otherwise from the data. */
  readonly incarnation: string | undefined;
  /** The identity of the data that is here. */
  readonly server: string | undefined;
  readonly answers: boolean;
  /** The server reports read-only, or has no process that could take a write. */
  readonly isSeenClosed: boolean;
  /** The epoch whose clients have been disconnected. */
  readonly fenced: number | undefined;
}

/** One reading of a server, in the terms that all databases share. */
export interface ServerView {
  /** The identity of the data that is here. */
  readonly identity: string | undefined;
  readonly unit: Reading<UnitState>;
  /** Undefined if the server does not answer. */
  readonly state:
    | {
        readonly readOnly: boolean;
        readonly executed: string;
        /** Set if the cluster follows an outside source. */
        readonly standby?: object | undefined;
      }
    | undefined;
}
