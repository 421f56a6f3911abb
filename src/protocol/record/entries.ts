/**
 * Decodes the role store's entries into the role record, and encodes new ones (the record rule in docs/internals/protocol.md).
 * Pure.
 */
import { isFields, parseJson } from '../../lib/json.ts';
import { longestTerms } from '../../model/lease.ts';
import {
  type ActivationEntry,
  type ClaimEntry,
  type ClusterPause,
  type Holder,
  type OnceEntry,
  type ReturnedEntry,
  type RoleRecord,
  roleKeys,
  type SlotEntry,
  type Ticket,
  type VotersEntry,
} from '../../model/roles.ts';
import {
  isActivationEntry,
  isOnce,
  isPause,
  isPauseLifted,
  isReturned,
  isServerId,
  isSlot,
  isStoredClaim,
  isTicket,
  isTicketDone,
  isVoters,
  type PauseEntry,
  type PauseLiftedEntry,
  type ServerIdEntry,
  type StoredClaim,
  type TicketDoneEntry,
  type TicketEntry,
} from './shapes.ts';

/** One entry: key relative to the cluster's prefix. */
export interface RecordEntry {
  readonly key: string;
  readonly value: string;
}

type Decoded =
  | { readonly kind: 'writer'; readonly entry: ClaimEntry }
  | { readonly kind: 'opened'; readonly entry: ActivationEntry }
  | { readonly kind: 'returned'; readonly entry: ReturnedEntry }
  | { readonly kind: 'voters'; readonly entry: VotersEntry }
  | { readonly kind: 'server-id'; readonly entry: ServerIdEntry }
  | { readonly kind: 'ticket'; readonly entry: TicketEntry }
  | { readonly kind: 'ticket-done'; readonly entry: TicketDoneEntry }
  | { readonly kind: 'pause'; readonly entry: PauseEntry }
  | { readonly kind: 'pause-lifted'; readonly entry: PauseLiftedEntry }
  | { readonly kind: 'slot'; readonly entry: SlotEntry }
  | { readonly kind: 'once'; readonly entry: OnceEntry }
  | { readonly kind: 'foreign' | 'other'; readonly isMalformed?: true };

const unrelated = (value: unknown): Decoded => ({
  kind: isFields(value) && value.v === 1 ? 'other' : 'foreign',
});

/** A stored claim may lack its terms, and may tell of a takeover only in its reason. */
const claimOf = (stored: StoredClaim): ClaimEntry => ({
  ...(/^(orphaned )?takeover from /.test(stored.reason) && { takeover: true }),
  ...stored,
  terms: stored.terms ?? longestTerms,
});

/** Decoders by kind of key. An entry whose number differs from the number in its key is not accepted. */
const known: { readonly [kind: string]: (value: unknown, key: string) => Decoded } = {
  writer: (v, key) =>
    isStoredClaim(v) && key === roleKeys.writer(v.epoch)
      ? { kind: 'writer', entry: claimOf(v) }
      : { kind: 'foreign' },
  opened: (v, key) =>
    isActivationEntry(v) && key === roleKeys.opened(v.epoch)
      ? { kind: 'opened', entry: v }
      : { kind: 'foreign' },
  voters: (v, key) =>
    isVoters(v) && key === roleKeys.voters(v.number) ? { kind: 'voters', entry: v } : { kind: 'foreign' },
  'server-id': (v, key) =>
    isServerId(v) && key === roleKeys.serverId(v.serverId)
      ? { kind: 'server-id', entry: v }
      : { kind: 'foreign' },
  slots: (v, key) =>
    isSlot(v) && key === roleKeys.slot(v) ? { kind: 'slot', entry: v } : { kind: 'foreign' },
  once: (v, key) =>
    isOnce(v) && key === roleKeys.once(v) ? { kind: 'once', entry: v } : { kind: 'foreign' },
  // The rest does not decide who is the primary, so an unreadable entry must not keep a server read-only.
  returned: (v, key) =>
    isReturned(v) && key === roleKeys.returned(v.epoch) ? { kind: 'returned', entry: v } : unrelated(v),
  ticket: (v, key) =>
    isTicket(v) && key === roleKeys.ticket(v.number) ? { kind: 'ticket', entry: v } : unrelated(v),
  'ticket-done': (v, key) =>
    isTicketDone(v) && key === roleKeys.ticketDone(v.number)
      ? { kind: 'ticket-done', entry: v }
      : unrelated(v),
  pause: (v, key) =>
    isPause(v) && key === roleKeys.pause(v.number) ? { kind: 'pause', entry: v } : unrelated(v),
  'pause-lifted': (v, key) =>
    isPauseLifted(v) && key === roleKeys.pauseLifted(v.number)
      ? { kind: 'pause-lifted', entry: v }
      : unrelated(v),
};

/** An unknown kind of key is ignored, as long as the entry has this agent's format version. */
const decodeEntry = ({ key, value }: RecordEntry): Decoded => {
  const fields = parseJson(value);
  const kind = key.slice(0, key.indexOf('/'));
  const decode = Object.hasOwn(known, kind) ? known[kind] : undefined;
  if (decode === undefined) return unrelated(fields);
  const decoded = decode(fields, key);
  const isOtherVersion = isFields(fields) && typeof fields.v === 'number' && fields.v !== 1;
  // Compaction leaves a seal, which is meant to be unreadable and must stay.
  const isSeal = isFields(fields) && fields.sealed === true;
  return decoded.kind === 'foreign' && !isOtherVersion && !isSeal
    ? { ...decoded, isMalformed: true }
    : decoded;
};

const ascending =
  <T>(of: (entry: T) => number) =>
  (a: T, b: T): number =>
    of(a) - of(b);

/** Sorts by service, slot and epoch, so that a slot's newest entry comes last. */
const bySlot = (a: SlotEntry, b: SlotEntry): number => {
  if (a.service !== b.service) return a.service < b.service ? -1 : 1;
  return a.slot - b.slot || a.epoch - b.epoch;
};

/** The tickets, each with its result if it has ended; undefined if there are no tickets. */
const ticketsOf = (decoded: readonly Decoded[]): readonly Ticket[] | undefined => {
  const ends = new Map(
    decoded.flatMap((d) => (d.kind === 'ticket-done' ? [[d.entry.number, d.entry.result] as const] : [])),
  );
  const tickets = decoded.flatMap((d) => (d.kind === 'ticket' ? [d.entry] : []));
  if (tickets.length === 0) return undefined;
  return tickets
    .map(({ number, instance, unit, urgent }): Ticket => {
      const ended = ends.get(number);
      return { number, instance, unit, ...(urgent && { urgent }), ...(ended === undefined ? {} : { ended }) };
    })
    .sort(ascending((t) => t.number));
};

/** The pauses, each marked if it was lifted; undefined if there are no pauses. */
const pausesOf = (decoded: readonly Decoded[]): readonly ClusterPause[] | undefined => {
  const lifted = new Set(decoded.flatMap((d) => (d.kind === 'pause-lifted' ? [d.entry.number] : [])));
  const pauses = decoded.flatMap((d) => (d.kind === 'pause' ? [d.entry] : []));
  if (pauses.length === 0) return undefined;
  return pauses
    .map(({ number, by, reason, instance, at, until, rewind }): ClusterPause => {
      const mark = lifted.has(number) ? { lifted: true as const } : {};
      return { number, by, reason, instance, at, until, ...mark, ...(rewind && { rewind }) };
    })
    .sort(ascending((p) => p.number));
};

/** `foreign` holds the keys that this version cannot read: an agent that sees one neither claims nor activates an epoch. */
export const decodeRecord = (entries: readonly RecordEntry[]): RoleRecord => {
  const decoded = entries.map((entry) => ({ key: entry.key, ...decodeEntry(entry) }));
  const serverIds = decoded.flatMap((d) => (d.kind === 'server-id' ? [d.entry] : []));
  const tickets = ticketsOf(decoded);
  const pauses = pausesOf(decoded);
  const slots = decoded.flatMap((d) => (d.kind === 'slot' ? [d.entry] : [])).sort(bySlot);
  const once = decoded.flatMap((d) => (d.kind === 'once' ? [d.entry] : [])).sort(ascending((o) => o.epoch));
  const returned = decoded.flatMap((d) => (d.kind === 'returned' ? [d.entry] : []));
  const malformed = decoded.flatMap((d) => (d.kind === 'foreign' && d.isMalformed ? [d.key] : [])).sort();
  return {
    writers: decoded.flatMap((d) => (d.kind === 'writer' ? [d.entry] : [])).sort(ascending((w) => w.epoch)),
    opened: decoded.flatMap((d) => (d.kind === 'opened' ? [d.entry] : [])).sort(ascending((o) => o.epoch)),
    voters: decoded.flatMap((d) => (d.kind === 'voters' ? [d.entry] : [])).sort(ascending((v) => v.number)),
    serverIds: serverIds
      .map(({ serverId, holder }) => ({ serverId, holder }))
      .sort(ascending((s) => s.serverId)),
    ...(returned.length === 0 ? {} : { returned: returned.sort(ascending((r) => r.epoch)) }),
    ...(tickets === undefined ? {} : { tickets }),
    ...(pauses === undefined ? {} : { pauses }),
    ...(slots.length === 0 ? {} : { slots }),
    ...(once.length === 0 ? {} : { once }),
    foreign: decoded.flatMap((d) => (d.kind === 'foreign' ? [d.key] : [])).sort(),
    ...(malformed.length === 0 ? {} : { malformed }),
  };
};

const stored = (key: string, entry: object): RecordEntry => ({ key, value: JSON.stringify(entry) });

/** What a `store.create` step takes. */
export const encode = {
  writer: (entry: ClaimEntry) => stored(roleKeys.writer(entry.epoch), entry),
  opened: (entry: ActivationEntry) => stored(roleKeys.opened(entry.epoch), entry),
  returned: (entry: ReturnedEntry) => stored(roleKeys.returned(entry.epoch), entry),
  voters: (entry: VotersEntry) => stored(roleKeys.voters(entry.number), entry),
  serverId: (serverId: number, holder: Holder) =>
    stored(roleKeys.serverId(serverId), { v: 1, serverId, holder } satisfies ServerIdEntry),
  slot: (entry: SlotEntry) => stored(roleKeys.slot(entry), entry),
  once: (entry: OnceEntry) => stored(roleKeys.once(entry), entry),
  pause: (pause: Omit<ClusterPause, 'lifted'>) =>
    stored(roleKeys.pause(pause.number), { v: 1, ...pause } satisfies PauseEntry),
  pauseLifted: (number: number) =>
    stored(roleKeys.pauseLifted(number), { v: 1, number } satisfies PauseLiftedEntry),
} as const;
