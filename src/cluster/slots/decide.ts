/**
 * Decides this host's slot: its server's number in an ensemble. A slot is claimed create-only, and belongs to a data volume.
 * Invariants:
 * - A slot has one holder in each epoch, because only one create succeeds.
 * - The next epoch is claimed only once the previous holder is proved gone, or by that holder with another volume or address.
 * - A volume that ever held a slot takes no other.
 * - A host acts only on the newest epoch of its slot.
 * - Blank data takes over a slot only while the other servers are serving.
 */

import { lastKnown } from '../../model/reading.ts';
import { type RoleRecord, roleKeys, type SlotEntry } from '../../model/roles.ts';
import { wait } from '../../model/wait.ts';
import { whyUnreadable } from '../../protocol/record/unreadable.ts';
import { assignmentProblem } from './assigned.ts';
import { claim, holdersOf, isGone, nameOfSlot, refuse, slotCount, takeOver } from './claim.ts';
import { join } from './join.ts';
import type { SlotDecision, SlotView } from './view.ts';

/** A volume that held a slot before gets that slot or none. */
const known = (view: SlotView, own: SlotEntry, holder: SlotEntry): SlotDecision => {
  const { self, volume } = view;
  if (holder.volume !== volume.id) {
    return refuse(
      `${nameOfSlot(own)} of this data is superseded: ${holder.instance} has ${nameOfSlot(holder)} with other data`,
      'this data is an older copy: move it away, and the host joins with blank data; nothing here is deleted',
      true,
    );
  }
  if (holder.instance === self.instance && holder.address === self.address)
    return { kind: 'held', entry: holder };
  const whom = `${holder.instance} (${holder.address})`;
  if (holder.instance === self.instance) {
    return claim(view, holder.slot, holder, `its address was ${holder.address} and is ${self.address}`);
  }
  if (isGone(view, holder.instance)) {
    return claim(
      view,
      holder.slot,
      holder,
      `the data of ${whom} is now on this host, and that instance is proved gone`,
    );
  }
  return wait(
    `${whom} is proved gone`,
    [whom],
    `this data belongs to ${nameOfSlot(holder)}, which that instance still holds`,
  );
};

/** Repeats an earlier claim until its outcome is known. It may be in the store although this reading lacks it. */
const claimAgain = (view: SlotView, holders: ReadonlyMap<number, SlotEntry>): SlotDecision | undefined => {
  const { self, volume } = view;
  if (volume.claimed === undefined) return undefined;
  const { slot, epoch } = volume.claimed;
  const before = holders.get(slot);
  // Entries never change, and this one is not ours, so another host was first.
  if (before !== undefined && before.epoch >= epoch) return undefined;
  const key = roleKeys.slot({ service: view.service, slot, epoch });
  if ((before?.epoch ?? 0) + 1 < epoch) {
    return wait(
      'a newer reading of the role store',
      ['the role store'],
      `the last reading lacks the entry before ${key}`,
    );
  }
  const because = `${key} was tried before`;
  if (before === undefined) return claim(view, slot, undefined, because);
  if (before.instance === self.instance || isGone(view, before.instance))
    return takeOver(view, before, because);
  return wait(`${before.instance} is proved gone`, [`${before.instance} (slot ${slot})`], because);
};

const decide = (view: SlotView, record: RoleRecord): SlotDecision => {
  const { service, self, volume } = view;
  const holders = holdersOf(record, service);
  const own = (record.slots ?? []).findLast((e) => e.service === service && e.volume === volume.id);
  const holder = own === undefined ? undefined : holders.get(own.slot);
  const mine = [...holders.values()].find((e) => e.instance === self.instance);
  const count = slotCount(view.founders, holders);
  if (view.assigned !== undefined) {
    const { tag, unread } = view.assigned;
    if (unread !== undefined) return wait(`the tag ${tag} of this instance is read`, ['the cloud'], unread);
    const taken = own?.slot ?? volume.claimed?.slot ?? mine?.slot;
    const problem = assignmentProblem(view.assigned, Math.max(count, view.wanted), taken);
    if (problem !== undefined) return refuse(problem.because, problem.remedy);
  }
  if (own !== undefined && holder !== undefined) return known(view, own, holder);
  if (volume.used) {
    return refuse(
      'this data was in use, and the role store has no slot for it',
      'check whether roles.path or cluster.incarnation was changed; data of another cluster must be moved away',
    );
  }
  if (volume.instance !== self.instance) {
    return refuse(
      `this data volume was prepared on ${volume.instance}, and the role store has no slot for it`,
      'no server ever ran on it: remove its marker, and it counts as blank',
    );
  }
  if (view.members.kind === 'unknown') {
    return wait('a complete member list is read', ['the member list'], view.members.because);
  }
  const again = claimAgain(view, holders);
  if (again !== undefined) return again;
  if (mine !== undefined) return takeOver(view, mine, `this host had ${nameOfSlot(mine)} with other data`);
  return join(view, holders, view.members.value);
};

/** The key of a slot entry of that service that a newer version wrote, and that this agent cannot read. */
const foreignSlot = (record: RoleRecord, service: string): string | undefined =>
  record.foreign.find((key) => key.startsWith(`slots/${service}/`));

/**
 * Called on each pass. Entries never change, so during a store outage an earlier reading still shows who held a slot.
 * Nothing is claimed on such a reading, and a volume that it lacks may just be newer.
 */
export const decideSlot = (view: SlotView): SlotDecision => {
  const record = lastKnown(view.roles)?.value;
  if (record === undefined) {
    const because = view.roles.kind === 'unknown' ? view.roles.because : '';
    return wait('the role store is read', ['the role store'], because);
  }
  const foreign = foreignSlot(record, view.service);
  if (foreign !== undefined) {
    const { because, remedy } = whyUnreadable(record, [foreign]);
    return refuse(because, remedy);
  }
  const decision = decide(view, record);
  if (view.roles.kind === 'known' || decision.kind === 'held') return decision;
  return decision.kind === 'refuse' && decision.superseded
    ? decision
    : wait('the role store is read', ['the role store'], view.roles.because);
};
