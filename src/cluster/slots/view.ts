/** The input and the possible results of choosing a host's slot, which is its server's number in an ensemble. */

import type { MemberList } from '../../model/membership.ts';
import type { Reading } from '../../model/reading.ts';
import type { RoleRecord, SlotEntry, VotersEntry } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import type { Wait } from '../../model/wait.ts';

/** The marker on a host's data volume. It is written before a claim is sent, so a stale reading cannot mislead it. */
export interface SlotVolume {
  readonly id: string;
  /** The instance that gave the volume its identity, or last claimed a slot for it. */
  readonly instance: string;
  /** The last claim that was tried. Only the store shows whether it succeeded. */
  readonly claimed?: { readonly slot: number; readonly epoch: number };
  /** A server has run on this volume, so it did hold a slot. */
  readonly used: boolean;
}

/** The slot that an operator assigned to an instance with a tag. */
export interface Assigned {
  readonly tag: string;
  /** The tag's raw value; absent if the instance has no such tag. */
  readonly value?: string;
  /** Why this instance's tags could not be read. It may have the tag all the same. */
  readonly unread?: string;
  /** Other members with the same value. */
  readonly rivals: readonly string[];
}

export interface SlotView {
  readonly service: string;
  readonly at: Instant;
  readonly self: { readonly instance: string; readonly address: string };
  readonly volume: SlotVolume;
  /** The first members. There is one initial slot for each, and none of them starts with lost data. */
  readonly founders: VotersEntry;
  readonly roles: Reading<RoleRecord>;
  readonly members: Reading<MemberList>;
  /** Set if a tag assigns the slots; absent if the members choose their own. */
  readonly assigned?: Assigned;
  /** The instances whose agents have just reported that their server takes part in the quorum. */
  readonly serving: readonly string[];
  /** The wanted number of servers. If it exceeds the number of slots, the ensemble grows. */
  readonly wanted: number;
  /** The slots beyond the initial ones whose server takes part, or once did. The others count them for the quorum. */
  readonly added: readonly number[];
  /** Every server takes part in the quorum and has loaded the current ensemble. */
  readonly settled: boolean;
}

export type SlotDecision =
  | { readonly kind: 'held'; readonly entry: SlotEntry }
  | { readonly kind: 'claim'; readonly entry: SlotEntry; readonly because: string }
  | (Wait & {
      /** This host has no part in the ensemble yet, which is complete without it. */
      readonly idle?: true;
    })
  /** `superseded`: another host holds the slot now, so the server here must stop. */
  | {
      readonly kind: 'refuse';
      readonly superseded: boolean;
      readonly because: string;
      readonly remedy: string;
    };
