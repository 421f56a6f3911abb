/** What decides which server of an ensemble a host is, and what comes out. */
import type { MemberList } from '../model/membership.ts';
import type { Reading } from '../model/reading.ts';
import type { RoleRecord, SlotEntry, VotersEntry } from '../model/roles.ts';
import type { Instant } from '../model/time.ts';

/** What stands on a host's data volume. It is written before a claim is sent: a reading that is older cannot mislead it. */
export interface SlotVolume {
  readonly id: string;
  /** Who gave it its identity, or claimed for it last. */
  readonly instance: string;
  /** What was last tried; whether it came to be, only the store tells. */
  readonly claimed?: { readonly slot: number; readonly epoch: number };
  /** A server ran on it: it did hold a slot. */
  readonly used: boolean;
}

/** What a person said about the slot of an instance. */
export interface Assigned {
  readonly tag: string;
  /** As it stands there; absent where the instance has no such tag. */
  readonly word?: string;
  /** Why the cloud has not told this instance's tags: it may well have that one. */
  readonly untold?: string;
  /** Other members with the same word. */
  readonly rivals: readonly string[];
}

export interface SlotView {
  readonly service: string;
  readonly at: Instant;
  readonly self: { readonly instance: string; readonly address: string };
  readonly volume: SlotVolume;
  /** The first members: as many slots as they are to begin with, and none of them begins with lost data. */
  readonly founders: VotersEntry;
  readonly roles: Reading<RoleRecord>;
  readonly members: Reading<MemberList>;
  /** Where slots are given by a tag; absent where the members take them by themselves. */
  readonly assigned?: Assigned;
  /** Instances whose server takes part in the quorum, by the word of their agents just now. */
  readonly serving: readonly string[];
  /** How many servers there shall be; more than there are slots: the ensemble grows. */
  readonly wanted: number;
  /** Slots beyond those of the first members whose server takes part, or did: the others count with it. */
  readonly added: readonly number[];
  /** Each server takes part in the quorum and has loaded the ensemble as it is now. */
  readonly settled: boolean;
}

export type SlotDecision =
  | { readonly kind: 'held'; readonly entry: SlotEntry }
  | { readonly kind: 'claim'; readonly entry: SlotEntry; readonly because: string }
  | {
      readonly kind: 'wait';
      readonly until: string;
      readonly for: readonly string[];
      readonly because: string;
      /** This host has no part in the ensemble yet, which is complete without it. */
      readonly idle?: true;
    }
  /** `superseded`: another holds the slot now, so what runs here has to stop. */
  | {
      readonly kind: 'refuse';
      readonly superseded: boolean;
      readonly because: string;
      readonly remedy: string;
    };
