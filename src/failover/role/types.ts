/** What a decision about roles looks at, and what it may answer. */
import type { VotersDecision } from '../../membership/voters-decision.ts';
import type { ArbiterView } from '../../model/arbiter.ts';
import type { RolesConfig } from '../../model/config.ts';
import type { Exit } from '../../model/errors.ts';
import type { MemberList } from '../../model/membership.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import type { PromotionOrder } from '../../model/promotion.ts';
import type { Reading } from '../../model/reading.ts';
import type { Holder, RoleRecord } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import type { RecordEntry } from '../record/entries.ts';

/** How long the successor of a takeover may be open before it claimed (the closing rule in docs/roles.md), ms. */
export const takeoverGraceMs = 30_000;

/** This host's own server, as it answered in this pass. */
export interface LocalServer {
  readonly open: boolean;
  readonly blank: boolean;
  readonly executed: string;
  /** Differs for each start of the server; empty where systemd does not tell. */
  readonly start: string;
  /** Its data was there before the agent, or before the cluster. */
  readonly adopted: boolean;
  /** Of which backup it is, and up to where that goes. */
  readonly restored?: string;
  /** It is empty because no backup was ever made that the cluster could begin with. */
  readonly unpreceded?: true;
  /** It may listen to the network, and does. */
  readonly reachable: boolean;
  /** Whether everything it received from its old master is applied (the opening rule). */
  readonly received: 'applied' | 'pending' | 'unknown';
  /** Its receiver is not stopped: more may come after the look, and a reset would lose it. */
  readonly receives?: boolean;
  /** Since when it is seen open, or closed, without a break: monotonic ms. Absent: not known. */
  readonly openSince?: number;
  readonly closedSince?: number;
}

/**
 * Noted on disk before an opening (`opening`), after it was seen (`open`), and when this host's own guard closed it
 * again (`closed`): the opening rule in docs/roles.md.
 */
export interface OpeningNote {
  readonly epoch: number;
  readonly start: string;
  readonly phase: 'opening' | 'open' | 'closed';
}

/** How GTID sets compare; each dialect has its own. */
export interface Gtids {
  /** Every transaction of `b` is in `a`; false also where one of the texts cannot be read. */
  readonly contains: (a: string, b: string) => boolean;
  /** What of `b` is not in `a`, for people; undefined where one of the texts cannot be read. */
  readonly lacks: (a: string, b: string) => readonly string[] | undefined;
}

export interface RoleInput {
  readonly at: Instant;
  readonly service: string;
  readonly cluster: string;
  readonly incarnation: string;
  readonly self: Holder & { readonly address: string };
  readonly local: LocalServer;
  readonly roles: Reading<RoleRecord>;
  readonly voters: VotersDecision;
  readonly members: Reading<MemberList>;
  readonly digest: string;
  readonly peers: readonly PeerAnswer[];
  /** When the asking of `peers` began, monotonic ms; without it their answers prove nothing. */
  readonly peersAsked?: number;
  readonly acknowledged?: { readonly epoch: number; readonly voters: number };
  readonly opening?: OpeningNote;
  /** Undefined where no service of this host arbitrates. */
  readonly arbiter?: Reading<ArbiterView>;
  /** Of the writer from whom a switchover that was asked for here failed a moment ago (the reopening rule). */
  readonly failedSwitchover?: number;
  /** A person wants this server promoted. */
  readonly promotion?: PromotionOrder;
  /** The members stand in the configuration: no cloud says that one is gone. */
  readonly unproved?: boolean;
  /** Since when a majority of the voters is known to have acknowledged this host's claim: t_claim (the claim rule), monotonic. */
  readonly claimed?: { readonly epoch: number; readonly mono: number; readonly lastProof?: number };
  /** ms from the claim of the voters until an absent one is a reason to refuse. */
  readonly bootstrapTimeoutMs: number;
  readonly gtid: Gtids;
  /** How far its readings may be behind is a term of the fence wait (the lease rule). */
  readonly roleStore: RolesConfig['provider'];
  /** See the fast-fencing rule in docs/roles.md. */
  readonly fencing: 'strict' | 'fast';
}

export interface WaitDecision {
  readonly kind: 'wait';
  readonly until: string;
  readonly for: readonly string[];
  readonly because: string;
  /** Monotonic instant at which it may be over, ms. */
  readonly due?: number;
}

export interface RefuseDecision {
  readonly kind: 'refuse';
  readonly exit: Exit;
  readonly because: string;
  readonly remedy: string;
}

export interface AcknowledgeDecision {
  readonly kind: 'acknowledge';
  readonly epoch: number;
  /** Number of the voters' list that it counts for. */
  readonly voters: number;
  readonly because: string;
}

export type RoleDecision =
  /** Before everything else: it is open and may not be. */
  | { readonly kind: 'close'; readonly because: string }
  | { readonly kind: 'create'; readonly entry: RecordEntry; readonly because: string }
  | AcknowledgeDecision
  /** The role is decided: the server may listen to the network. */
  | { readonly kind: 'admit'; readonly because: string }
  /** What was received from the old master is applied before anything else (the opening rule). */
  | { readonly kind: 'apply'; readonly because: string }
  /** `notAfter`: monotonic ms; later, or once the lease is over, the server stays closed. */
  | { readonly kind: 'open'; readonly epoch: number; readonly notAfter: number; readonly because: string }
  /** It is open for this epoch, and this start of it is (to be) noted as such. */
  | { readonly kind: 'serve'; readonly epoch: number; readonly noted: boolean }
  | {
      readonly kind: 'follow';
      readonly epoch: number;
      readonly writer: Holder;
      readonly address: string;
      /** The writer's executed set as its agent published it; undefined when it did not answer. */
      readonly executed?: string;
    }
  | WaitDecision
  | RefuseDecision;

export const wait = (until: string, whom: readonly string[], because: string): WaitDecision => ({
  kind: 'wait',
  until,
  for: whom,
  because,
});
