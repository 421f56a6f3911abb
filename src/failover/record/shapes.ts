/** Validates each kind of entry in the role store (the record rule in docs/roles.md). Pure. */
import { isFields } from '../../lib/json.ts';
import type {
  ClusterPause,
  Holder,
  OnceEntry,
  OpenedEntry,
  ReturnedEntry,
  SlotEntry,
  Ticket,
  VotersEntry,
  WriterEntry,
} from '../../model/roles.ts';

export interface ServerIdEntry {
  readonly v: 1;
  readonly serverId: number;
  readonly holder: Holder;
}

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

type Check = (value: unknown) => boolean;

const isText: Check = (v) => typeof v === 'string';
const isNumber: Check = (v) => Number.isSafeInteger(v) && Number(v) >= 0;
const listOf =
  (check: Check): Check =>
  (v) =>
    Array.isArray(v) && v.every(check);
/** A field that an older version does not write. */
const added =
  (check: Check): Check =>
  (v) =>
    v === undefined || check(v);
const shape =
  (checks: { readonly [name: string]: Check }): Check =>
  (v) =>
    isFields(v) && Object.entries(checks).every(([name, check]) => check(v[name]));

const isHolder = shape({ instance: isText, server: isText });
const isVersion: Check = (v) => v === 1;

const termsShape = shape({
  leaseMs: isNumber,
  noticeMs: isNumber,
  closeMs: isNumber,
  staleMs: isNumber,
  named: added((v) => v === true),
});

/** The required fields of each kind. Extra fields come from a newer agent and are ignored. */
const writerShape = shape({
  v: isVersion,
  epoch: isNumber,
  holder: isHolder,
  recoveryUid: (v) => v === null || isText(v),
  recoveries: listOf(isText),
  reason: isText,
  takeover: added((v) => typeof v === 'boolean'),
  adopted: added((v) => typeof v === 'boolean'),
  terms: added(termsShape),
  origin: added(shape({ defaults: isNumber, adopted: (v) => typeof v === 'boolean' })),
  lossless: added(shape({ acks: isNumber })),
  unproved: added(isText),
  elected: added(isText),
  lostAt: added(isText),
  baseGtid: isText,
  voters: isNumber,
  at: isText,
});
const openedShape = shape({
  v: isVersion,
  epoch: isNumber,
  previousClosed: (v) => ['none', 'ack', 'gone', 'lease'].includes(String(v)),
  handover: added(shape({ kind: isText, lacks: added(isText) })),
  at: isText,
});
const returnedShape = shape({
  v: isVersion,
  epoch: isNumber,
  lacks: isText,
  saved: added(isText),
  at: isText,
});
const votersShape = shape({
  v: isVersion,
  number: isNumber,
  members: listOf(shape({ instance: isText, address: isText })),
  at: isText,
});
const serverIdShape = shape({ v: isVersion, serverId: isNumber, holder: isHolder });

const ticketShape = shape({ v: isVersion, number: isNumber, instance: isText, unit: isText });
const ticketDoneShape = shape({
  v: isVersion,
  number: isNumber,
  result: (v) => v === 'done' || v === 'void',
});

const isTime: Check = (v) => typeof v === 'string' && Number.isFinite(Date.parse(v));
const pauseShape = shape({
  v: isVersion,
  number: isNumber,
  by: isText,
  reason: isText,
  instance: isText,
  at: isTime,
  until: isTime,
  rewind: added(shape({ incarnation: (v) => isText(v) && /^\w[\w.-]*$/.test(String(v)), begin: isText })),
});
const pauseLiftedShape = shape({ v: isVersion, number: isNumber });

/** A name or address must not be empty. */
const isName: Check = (v) => isText(v) && v !== '';
const isPositive: Check = (v) => isNumber(v) && Number(v) >= 1;
const slotShape = shape({
  v: isVersion,
  service: isName,
  slot: isPositive,
  epoch: isPositive,
  instance: isName,
  address: isName,
  volume: isName,
  founding: (v) => typeof v === 'boolean',
  at: isText,
});

const onceShape = shape({ v: isVersion, service: isName, epoch: isPositive, instance: isName, at: isText });

export const isOnce = (v: unknown): v is OnceEntry => onceShape(v);
export const isSlot = (v: unknown): v is SlotEntry => slotShape(v);
export const isWriter = (v: unknown): v is WriterEntry => writerShape(v);
export const isOpened = (v: unknown): v is OpenedEntry => openedShape(v);
export const isReturned = (v: unknown): v is ReturnedEntry => returnedShape(v);
export const isVoters = (v: unknown): v is VotersEntry => votersShape(v);
export const isServerId = (v: unknown): v is ServerIdEntry => serverIdShape(v);
export const isTicket = (v: unknown): v is TicketEntry => ticketShape(v);
export const isTicketDone = (v: unknown): v is TicketDoneEntry => ticketDoneShape(v);
export const isPause = (v: unknown): v is PauseEntry => pauseShape(v);
export const isPauseLifted = (v: unknown): v is PauseLiftedEntry => pauseLiftedShape(v);
