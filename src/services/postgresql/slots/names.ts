/** The names of the physical slots by which the agent carries logical ones, and the kinds of logical slots. Pure. */
import { standbyName } from '../cluster/connection.ts';
import type { Slot, SlotState } from './state.ts';

/** The slot by which a member receives. It stands where that member has flushed the WAL. */
export const receiverSlot = (instance: string): string => `${standbyName(instance)}__rx`;

export const isReceiverSlot = (name: string): boolean => /^hostkeel_.*__rx$/.test(name);

/** On a replica, it keeps the WAL and the catalog rows for the slots that have yet to be copied. */
export const holdSlot = 'hostkeel__hold';

/** Without those by which a subscription copies a table, which come and go. */
export const consumerSlots = ({ all }: SlotState): readonly Slot[] =>
  all.filter(({ name, isLogical, isTemporary }) => isLogical && !isTemporary && !/^pg_\d+_sync_/.test(name));

export const slotNamed = ({ all }: SlotState, name: string): Slot | undefined =>
  all.find((slot) => slot.name === name);

/** It does nothing to a slot that is gone or in use. A slot's name needs no quoting. */
export const dropIfIdle = (name: string): string =>
  `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '${name}' AND NOT active`;
