/** Validates each kind of entry in the role store (the record rule in docs/internals/protocol.md). Pure. */
import * as z from 'zod';
import { isMemberId } from '../../model/member-id.ts';
import type {
  ActivationEntry,
  ClaimEntry,
  ClusterPause,
  Holder,
  OnceEntry,
  ReturnedEntry,
  SlotEntry,
  Ticket,
  VotersEntry,
} from '../../model/roles.ts';

export interface ServerIdEntry {
  readonly v: 1;
  readonly serverId: number;
  readonly holder: Holder;
}

export type StoredClaim = Omit<ClaimEntry, 'terms'> & Partial<Pick<ClaimEntry, 'terms'>>;

export type TicketEntry = Omit<Ticket, 'ended'> & { readonly v: 1 };
export interface TicketDoneEntry {
  readonly v: 1;
  readonly number: number;
  readonly result: 'done' | 'void';
}

export type PauseEntry = Omit<ClusterPause, 'lifted'> & { readonly v: 1 };
export interface PauseLiftedEntry {
  readonly v: 1;
  readonly number: number;
}

const text = z.string();
const count = z.int().min(0);

// Ids and addresses reach configuration files, commands and URLs. Reasons are free text, and are only shown.
const line = text.regex(/^\P{Cc}*$/u);
/** A part of a key, such as `zookeeper` or `zookeeper/leaving`. */
const service = text.regex(/^[\w-][\w.-]*(\/[\w-][\w.-]*)*$/);
const instance = text.refine(isMemberId);
/** A host and nothing else: no port, path, list or option. */
const address = text.regex(/^\w[\w.-]{0,252}$/);
/** MySQL breaks the line after each comma. */
const position = text.regex(/^[\P{Cc}\n]*$/u);
const holder = z.object({ instance, server: line });

/** Accepts an entry of format version 1 that has these fields. */
const entryGuard = <Entry>(fields: z.ZodRawShape) => {
  const shape = z.object({ v: z.literal(1), ...fields });
  return (value: unknown): value is Entry => shape.safeParse(value).success;
};

const termsShape = z.object({
  leaseMs: count,
  noticeMs: count,
  closeMs: count,
  staleMs: count,
  named: z.optional(z.literal(true)),
  gated: z.optional(z.literal(true)),
});

/** Extra fields come from a newer agent and are ignored. */
export const isStoredClaim = entryGuard<StoredClaim>({
  epoch: count,
  holder,
  recoveryUid: line.nullable(),
  recoveries: z.array(line),
  reason: text,
  takeover: z.optional(z.boolean()),
  noTakeovers: z.optional(z.literal(true)),
  adopted: z.optional(z.boolean()),
  terms: z.optional(termsShape),
  origin: z.optional(
    z.object({ defaults: count, adopted: z.boolean(), hadNoCertificate: z.optional(z.literal(true)) }),
  ),
  safeDefaults: z.optional(z.literal(true)),
  lossless: z.optional(z.object({ acks: count })),
  unproved: z.optional(line),
  elected: z.optional(line),
  skippedArbiter: z.optional(z.literal(true)),
  announces: z.optional(z.literal(true)),
  standby: z.optional(z.literal(true)),
  lostAt: z.optional(line),
  version: z.optional(line),
  baseGtid: position,
  voters: count,
  at: line,
});
const broken = z.optional(
  z.array(z.object({ name: text, instance: text, because: text, waived: z.optional(z.boolean()) })),
);
export const isActivationEntry = entryGuard<ActivationEntry>({
  epoch: count,
  previousClosed: z.enum(['none', 'ack', 'gone', 'lease']),
  handover: z.optional(
    z.object({
      kind: line,
      by: z.optional(line),
      why: z.optional(line),
      lacks: z.optional(text),
      cancellable: z.optional(z.boolean()),
      broken,
      cancelsSeen: z.optional(z.boolean()),
    }),
  ),
  position: z.optional(position),
  at: line,
});
export const isReturned = entryGuard<ReturnedEntry>({
  epoch: count,
  lacks: text,
  saved: z.optional(line),
  cancelled: z.optional(z.boolean()),
  broken,
  at: line,
});
export const isVoters = entryGuard<VotersEntry>({
  number: count,
  members: z.array(z.object({ instance, address: address.or(z.literal('')) })),
  at: line,
});
export const isServerId = entryGuard<ServerIdEntry>({ serverId: count, holder });

export const isTicket = entryGuard<TicketEntry>({
  number: count,
  instance,
  unit: line,
  urgent: z.optional(z.literal(true)),
});
export const isTicketDone = entryGuard<TicketDoneEntry>({
  number: count,
  result: z.enum(['done', 'void']),
});

const time = line.refine((v) => Number.isFinite(Date.parse(v)));
export const isPause = entryGuard<PauseEntry>({
  number: count,
  by: text,
  reason: text,
  instance,
  at: time,
  until: time,
  rewind: z.optional(z.object({ incarnation: text.regex(/^\w[\w.-]*$/), begin: text })),
});
export const isPauseLifted = entryGuard<PauseLiftedEntry>({ number: count });

const positive = z.int().min(1);
export const isSlot = entryGuard<SlotEntry>({
  service,
  slot: positive,
  epoch: positive,
  instance,
  address,
  volume: line.min(1),
  founding: z.boolean(),
  at: line,
});

export const pulsarOrigin = z.object({
  defaults: count,
  tls: z.boolean(),
  because: text.exactOptional(),
  changes: z.array(text).readonly().exactOptional(),
});

export const isOnce = entryGuard<OnceEntry>({
  service,
  epoch: positive,
  instance,
  at: line,
  origin: pulsarOrigin.exactOptional(),
  tls: z.literal(true).exactOptional(),
});
