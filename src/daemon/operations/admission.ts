/** Tells routers to hold new connections while a planned step is about to make this host's server read-only. */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { sessionsNote } from '../../operations/switchover/sessions.ts';
import { lastActivated } from '../../protocol/record/epochs.ts';

/** The longest time that each phase of a planned step holds new connections while the primary is still writable, ms. */
const longestMs = 5_000;
/** An older note is of a change that did not come about, and holds nothing after the agent's next start; ms. */
const staleMs = 30_000;

type Known = Pick<
  Facts,
  'identity' | 'inquiry' | 'switchover' | 'peers' | 'state' | 'roles' | 'at' | 'writability'
>;

/** The id of the inquiry or switchover order that moves the primary role to another host, if any. */
const switchoverAway = (facts: Known): string | undefined => {
  const self = lastKnown(facts.identity)?.value.instance;
  return [facts, ...facts.peers.flatMap(({ status }) => status ?? [])]
    .map(({ inquiry, switchover }) => switchover ?? (inquiry?.imminent ? inquiry : undefined))
    .find((one) => one !== undefined && one.to !== self)?.id;
};

/** The phase of the change of durability that this primary has just begun, until the next epoch is active. */
const changeBegun = ({ state, roles, at }: Known): string | undefined => {
  const { id, phase, epoch, since = 0 } = sessionsNote().read(state);
  const record = lastKnown(roles)?.value;
  const isCurrent = at.wall - since < staleMs && record && lastActivated(record)?.epoch === epoch;
  return isCurrent ? `${id} ${phase}` : undefined;
};

export class Admission {
  #seen: { readonly id: string; readonly since: number } | undefined;

  /** Whether routers may send new connections. `now` is in ms since boot. */
  admits(facts: Known | undefined, now: number): boolean {
    // The server's own answer may be from before it became read-only, so a hold lasts until a pass has seen it writable.
    const isWritable = Object.values(facts?.writability ?? {}).some(({ open }) => open);
    const lasting = isWritable ? undefined : this.#seen?.id;
    const id = facts && (switchoverAway(facts) ?? changeBegun(facts) ?? lasting);
    if (id === undefined) return true;
    if (this.#seen?.id !== id) this.#seen = { id, since: now };
    return now - this.#seen.since >= longestMs;
  }
}
