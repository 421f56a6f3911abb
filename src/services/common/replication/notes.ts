/** The agent's notes about its server's role. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { ActivationNote } from '../../../failover/role/types.ts';
import type { JsonObject } from '../../../model/json.ts';
import { lastKnown } from '../../../model/reading.ts';
export const roleNotes = {
  opening: (service: string): string => `${service}.opening`,
  /** The replica holds every commit that it acknowledged. */
  witness: (service: string): string => `${service}.witness`,
  /** The server was the primary of this epoch, and has not replicated since. It outlives the old primary's repair. */
  unattached: (service: string): string => `${service}.unattached`,
  /** The switchover for which the primary has tried to become read-only. */
  resigning: (service: string): string => `${service}.resigning`,
  /** What this host last wrote to Route 53. */
  route53: (service: string): string => `${service}.route53`,
} as const;

export const parseActivationNote = (note: JsonObject | undefined): ActivationNote | undefined => {
  const { epoch, start, phase } = note ?? {};
  return typeof epoch === 'number' &&
    typeof start === 'string' &&
    (phase === 'opening' || phase === 'open' || phase === 'closed')
    ? { epoch, start, phase }
    : undefined;
};

/** Notes name epochs, so those of another incarnation say nothing. */
export const inIncarnation = ({ members }: BaseFacts, note: JsonObject): JsonObject => ({
  ...note,
  incarnation: lastKnown(members)?.value.incarnation ?? '',
});

export const noteOf = ({ state, members }: BaseFacts, key: string): JsonObject | undefined => {
  const note = state.notes[key];
  const isOurs = note?.['incarnation'] === lastKnown(members)?.value.incarnation;
  return isOurs && typeof note?.['epoch'] === 'number' ? note : undefined;
};

/** Whether this host has not replicated since it was the primary. */
export const isUnattached = (facts: BaseFacts, service: string): boolean =>
  noteOf(facts, roleNotes.unattached(service)) !== undefined;
