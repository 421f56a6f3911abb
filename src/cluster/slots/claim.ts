/** Helpers for claiming a slot, a server's number in an ensemble, and the conditions for a claim. Pure. */

import type { Member } from '../../model/membership.ts';
import type { RoleRecord, SlotEntry, VotersEntry } from '../../model/roles.ts';
import { wait } from '../../model/wait.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import type { SlotDecision, SlotView } from './view.ts';

/** The holder of each slot, by slot; slots that were never claimed are not in it. */
export const holdersOf = (record: RoleRecord, service: string): ReadonlyMap<number, SlotEntry> =>
  new Map((record.slots ?? []).filter((e) => e.service === service).map((e) => [e.slot, e]));

/** The number of slots: one for each of the first members, plus those added since. */
export const slotCount = (founders: VotersEntry, holders: ReadonlyMap<number, SlotEntry>): number =>
  Math.max(founders.members.length, ...holders.keys());

export const nameOfSlot = ({ slot, epoch }: SlotEntry): string => `slot ${slot} (epoch ${epoch})`;

export const refuse = (because: string, remedy: string, superseded = false): SlotDecision => ({
  kind: 'refuse',
  superseded,
  because,
  remedy,
});

export const claim = (
  view: SlotView,
  slot: number,
  before: SlotEntry | undefined,
  because: string,
): SlotDecision => {
  const { service, self, volume, founders, at } = view;
  const entry: SlotEntry = {
    v: 1,
    service,
    slot,
    epoch: (before?.epoch ?? 0) + 1,
    instance: self.instance,
    address: self.address,
    volume: volume.id,
    // No server runs until all the first slots are taken. So the first claim of such a slot cannot lose any data.
    founding: before === undefined && slot <= founders.members.length,
    at: new Date(at.wall).toISOString(),
  };
  return { kind: 'claim', entry, because };
};

const memberOf = (view: SlotView, instance: string): Member | undefined =>
  view.members.kind === 'known' ? view.members.value.members.find((m) => m.id === instance) : undefined;

export const isGone = (view: SlotView, instance: string): boolean =>
  memberOf(view, instance)?.lifecycle === 'gone';

/** The slots that count for the quorum now. An added slot whose server never took part does not count. */
export const countedSlots = ({ founders, added }: SlotView): ReadonlySet<number> =>
  new Set([...founders.members.map((_, i) => i + 1), ...added]);

/** Claims a slot whose data is lost, with blank data. Only the others can refill it, so a quorum of them must serve. */
export const takeOver = (view: SlotView, before: SlotEntry, because: string): SlotDecision => {
  const needed = quorumOf(countedSlots(view).size);
  const others = view.serving.filter((instance) => instance !== before.instance);
  if (others.length >= needed) return claim(view, before.slot, before, because);
  const until = `${needed} other servers take part in the quorum`;
  const why = `${because}; its data is blank and must come from the other servers, of which ${others.length} are serving`;
  return wait(until, others.length === 0 ? ['the other servers'] : others, why);
};
