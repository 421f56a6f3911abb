/** Chooses a slot for a host that never had one: a lost server's slot, or a new one if the ensemble grows. Pure. */
import type { MemberList } from '../../model/membership.ts';
import type { SlotEntry } from '../../model/roles.ts';
import { wait } from '../../model/wait.ts';
import { countedMembers, quorumOf } from '../../protocol/record/digest.ts';
import { claim, countedSlots, isGone, nameOfSlot, refuse, slotCount, takeOver } from './claim.ts';
import type { SlotDecision, SlotView } from './view.ts';

const startOverRemedy =
  'delete the group and make a new one, or set cluster.incarnation to a new value on all hosts and move away what their data directories hold';

const lostForGood = (view: SlotView, held: readonly SlotEntry[]): SlotDecision | undefined => {
  const counted = countedSlots(view);
  const count = counted.size;
  const gone = held.filter((e) => counted.has(e.slot) && isGone(view, e.instance));
  if (count - gone.length >= quorumOf(count)) return undefined;
  const names = gone.map((e) => `${e.instance} (slot ${e.slot})`).join(', ');
  const because = `the majority is lost for good: ${names} are proved gone, and ${quorumOf(count)} of ${count} servers must live`;
  const free = view.founders.members.findIndex((_, i) => !held.some((e) => e.slot === i + 1)) + 1;
  if (free > 0)
    return refuse(
      `${because}; no server ever ran, because no host took slot ${free}`,
      `no data is lost: ${startOverRemedy}`,
    );
  return refuse(
    because,
    `attach the volume of a lost server to a new instance, until a majority is back; without those volumes the data is lost, and to begin empty, ${startOverRemedy}`,
  );
};

/** The ensemble is complete without this host. */
const waitIdle = (...words: Parameters<typeof wait>): SlotDecision => ({ ...wait(...words), idle: true });

/**
 * Adds one server. Quorums of the old and the new ensemble share a server only if the two differ by one. So no server may
 * still run with an older ensemble.
 */
const grow = (view: SlotView, count: number): SlotDecision => {
  const because = `${view.wanted} servers are wanted and there are ${count}`;
  if (view.settled) return claim(view, count + 1, undefined, because);
  const until = `all ${count} servers take part and know each other`;
  return waitIdle(until, ['the other servers'], `${because}: servers are added one at a time`);
};

/** Claims the slot that an operator assigned to this host, once it is free. */
const joinAs = (view: SlotView, count: number, slot: number, before: SlotEntry | undefined): SlotDecision => {
  if (slot === count + 1) return grow(view, count);
  if (slot > count)
    return waitIdle(`slot ${slot - 1} has a server`, [`slot ${slot - 1}`], `its tag says slot ${slot}`);
  if (before === undefined) return claim(view, slot, undefined, `its tag says slot ${slot}`);
  const whom = `${before.instance} (${before.address})`;
  if (isGone(view, before.instance)) {
    return takeOver(view, before, `${whom}, which had ${nameOfSlot(before)}, is proved gone`);
  }
  return waitIdle(
    `${whom} is proved gone`,
    [whom],
    `its tag says slot ${slot}, and that instance holds ${nameOfSlot(before)}`,
  );
};

/** Each joiner tries a different slot, so that they normally do not collide. If they do, only one create succeeds. */
export const join = (
  view: SlotView,
  holders: ReadonlyMap<number, SlotEntry>,
  list: MemberList,
): SlotDecision => {
  const { self, founders } = view;
  const held = [...holders.values()];
  const count = slotCount(founders, holders);
  const lost = lostForGood(view, held);
  if (lost !== undefined) return lost;
  const given = view.assigned?.value;
  if (given !== undefined) return joinAs(view, count, Number(given), holders.get(Number(given)));
  const numbers = Array.from({ length: count }, (_, i) => i + 1);
  const ownIndex = founders.members.findIndex((m) => m.instance === self.instance);
  if (ownIndex >= 0 && !holders.has(ownIndex + 1)) {
    return claim(view, ownIndex + 1, undefined, `it is number ${ownIndex + 1} of the first members`);
  }
  const free = numbers.filter((slot) => {
    const holder = holders.get(slot);
    const whose = holder?.instance ?? founders.members[slot - 1]?.instance ?? '';
    return isGone(view, whose);
  });
  if (list.members.some(({ id, lifecycle }) => id === self.instance && lifecycle === 'leaving'))
    return waitIdle('this host has left', [self.instance], 'a host that leaves the group takes no slot');
  const holding = new Set(held.map((e) => e.instance));
  const joiners = countedMembers(list).filter((m) => !holding.has(m.id));
  const rank = Math.max(
    0,
    joiners.findIndex((m) => m.id === self.instance),
  );
  const slot = free[Math.min(rank, free.length - 1)];
  // A single server must restart before a second can join it, and until then neither has a quorum.
  if (slot === undefined && count >= 3 && view.wanted > count) return grow(view, count);
  if (slot === undefined) {
    const whom = held.map((e) => `${e.instance} (slot ${e.slot})`);
    return waitIdle(
      'a slot is free',
      whom,
      `all ${numbers.length} slots have a holder that is not proved gone`,
    );
  }
  const before = holders.get(slot);
  if (before === undefined) return claim(view, slot, undefined, `no host ever took slot ${slot}`);
  return takeOver(view, before, `${before.instance}, which had ${nameOfSlot(before)}, is proved gone`);
};
