/**
 * Lets one host at a time restart a service where no service elects a leader, with tickets in the role store. A host creates
 * `ticket/<n>` with the next number, and `ticket-done/<n>` ends it. Both are create-only, so the store decides between two
 * hosts that want the same number, however stale their readings are. Invariants:
 * - A ticket is taken only when all earlier ones have ended.
 * - Its holder ends it when healthy again, with no restart pending. Others may end it only if the holder is gone for good.
 * - A host acts on its ticket only while all others are healthy.
 * - A host never acts on a reading that lacks its own writes.
 *
 * An urgent restart depends on its own service alone, or a broken broker could keep ZooKeeper's quorum at risk for good. Its
 * ticket waits only for earlier ones of the same unit, and ends when that service is healthy. No ordinary restart begins meanwhile.
 */
import type { MemberList } from '../../model/membership.ts';
import type { GovernorStatus, PeerAnswer } from '../../model/peer.ts';
import { lastKnown, type Reading } from '../../model/reading.ts';
import { type RoleRecord, roleKeys, type Ticket } from '../../model/roles.ts';
import { countedMembers, quorumOf } from '../../protocol/record/digest.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';

/** Since when (ms since boot) this agent sees that `last` is the newest number and that its ticket has ended. */
export interface TicketMemory {
  readonly last: number;
  readonly since: number;
}

export interface OwnRestarts extends Pick<GovernorStatus, 'well' | 'wants'> {
  /** The units whose pending restart is urgent. */
  readonly urgentUnits?: readonly string[];
  /** The units whose service is healthy, whatever else ails the host. */
  readonly wellUnits?: readonly string[];
}

export interface TicketView {
  /** ms since boot. */
  readonly now: number;
  readonly self: string;
  /** Undefined before this agent's first observation. */
  readonly own: OwnRestarts | undefined;
  readonly roles: Reading<RoleRecord>;
  readonly members: Reading<MemberList>;
  readonly peers: readonly PeerAnswer[];
  /** Keys of tickets and their ends that this process knows to exist. */
  readonly written: ReadonlySet<string>;
  readonly intervalMs: number;
}

/** An entry to create. If another host was first, that host's entry counts. */
export interface TicketEntry {
  readonly key: string;
  readonly value: string;
  readonly because: string;
}

export interface TicketDecision {
  readonly memory: TicketMemory | undefined;
  /** Units that this host may restart now. */
  readonly grants: ReadonlySet<string>;
  readonly entry?: TicketEntry;
}

/** The shortest wait between tickets, at any configured interval; ms. Longer than a reading of the store may be stale. */
const leastQuietMs = 5_000;
/** The delay between hosts that want a ticket at the same time, so that they normally do not race; ms. */
const staggerMs = 5_000;

const ending = ({ number }: Ticket, result: 'done' | 'void', because: string): TicketEntry => ({
  key: roleKeys.ticketDone(number),
  value: JSON.stringify({ v: 1, number, result }),
  because,
});

const isOld = (record: RoleRecord, written: ReadonlySet<string>): boolean => {
  const read = new Set(
    (record.tickets ?? []).flatMap((t) => [
      roleKeys.ticket(t.number),
      ...(t.ended === undefined ? [] : [roleKeys.ticketDone(t.number)]),
    ]),
  );
  return [...written].some((key) => !read.has(key));
};

const statusOf = ({ peers }: TicketView, instance: string): GovernorStatus | undefined =>
  peers.find((p) => p.instance === instance)?.status?.governor;

/** The hosts that must keep the cluster running during the restart: the other members, and voters not proved gone. */
const othersOf = (list: MemberList, voters: readonly string[], self: string): readonly string[] => {
  const gone = new Set(list.members.filter((m) => m.lifecycle === 'gone').map((m) => m.id));
  const all = new Set([...countedMembers(list).map((m) => m.id), ...voters.filter((v) => !gone.has(v))]);
  return [...all].filter((id) => id !== self);
};

/** Every other host must answer and be healthy, unless the restart is urgent. If there are voters, the others must be a quorum. */
const canBeSpared = (view: TicketView, record: RoleRecord, isUrgent = false): boolean => {
  if (view.members.kind === 'unknown') return false;
  const voters = newestVoters(record)?.members.map((v) => v.instance) ?? [];
  const others = othersOf(view.members.value, voters, view.self);
  const size = Math.max(others.length + 1, voters.length);
  const isQuorate = voters.length === 0 || size === 1 || others.length >= quorumOf(size);
  return isQuorate && (isUrgent || others.every((id) => statusOf(view, id)?.well === true));
};

/** Only a complete reading proves a host gone. One that does not answer may be in the middle of its restart. */
const isGone = ({ members }: TicketView, instance: string): boolean =>
  members.kind === 'known' && members.value.members.some((m) => m.id === instance && m.lifecycle === 'gone');

const isAnyUrgent = ({ own, peers }: TicketView): boolean =>
  (own?.urgentUnits ?? []).length > 0 || peers.some(({ status }) => status?.governor?.urgent === true);

const hold = (view: TicketView, record: RoleRecord, ticket: Ticket): TicketDecision => {
  const nothing = { memory: undefined, grants: new Set<string>() };
  if (ticket.instance !== view.self) {
    if (!isGone(view, ticket.instance)) return nothing;
    return { ...nothing, entry: ending(ticket, 'void', `its holder ${ticket.instance} is gone for good`) };
  }
  const { own } = view;
  const { unit } = ticket;
  const isWell = own?.well === true || (ticket.urgent === true && own?.wellUnits?.includes(unit) === true);
  if (isWell && !own?.wants.includes(unit)) {
    const because = `this host is healthy and no longer needs to restart ${unit}`;
    return { ...nothing, entry: ending(ticket, 'done', because) };
  }
  const isUrgent = ticket.urgent === true || own?.urgentUnits?.includes(unit) === true;
  if (isWell && !isUrgent && isAnyUrgent(view))
    return { ...nothing, entry: ending(ticket, 'done', `an urgent restart goes before that of ${unit}`) };
  return canBeSpared(view, record, isUrgent) ? { ...nothing, grants: new Set([unit]) } : nothing;
};

const urgentEntry = (
  view: TicketView,
  record: RoleRecord,
  open: readonly Ticket[],
  number: number,
): TicketEntry | undefined => {
  const unit = view.own?.urgentUnits?.find((name) => view.own?.wants.includes(name));
  if (unit === undefined || open.some((t) => t.urgent || t.unit === unit) || !canBeSpared(view, record, true))
    return undefined;
  return {
    key: roleKeys.ticket(number),
    value: JSON.stringify({ v: 1, number, instance: view.self, unit, urgent: true }),
    because: `the restart of ${unit} goes before all others, and no host holds a ticket for it`,
  };
};

const take = (view: TicketView, record: RoleRecord, memory: TicketMemory): TicketDecision => {
  const nothing = { memory, grants: new Set<string>() };
  const unit = view.own?.wants[0];
  if (unit === undefined || isAnyUrgent(view)) return nothing;
  const before = view.peers.filter(
    (p) => p.instance < view.self && (p.status?.governor?.wants.length ?? 0) > 0,
  );
  const quietMs = Math.max(view.intervalMs, leastQuietMs) + before.length * staggerMs;
  if (view.now - memory.since < quietMs || !canBeSpared(view, record)) return nothing;
  const number = memory.last + 1;
  const entry: TicketEntry = {
    key: roleKeys.ticket(number),
    value: JSON.stringify({ v: 1, number, instance: view.self, unit }),
    because: `${unit} has to be restarted, all other hosts are healthy, and no host holds a restart ticket`,
  };
  return { ...nothing, entry };
};

/** Describes which host has the ticket, which lasts until that host is healthy again. Undefined if no host has one. */
export const describeTicketHolder = (
  { roles, peers }: Pick<TicketView, 'roles' | 'peers'>,
  self?: string,
): string | undefined => {
  const open = lastKnown(roles)?.value.tickets?.findLast((t) => t.ended === undefined);
  if (open === undefined) return undefined;
  const { instance, unit } = open;
  if (instance === self) return `this host has it for ${unit}`;
  const governor = peers.find((p) => p.instance === instance)?.status?.governor;
  const health = governor === undefined ? 'its agent does not answer' : 'it is not healthy yet';
  return `${instance} has it for ${unit}${governor?.well === true ? '' : `, and ${health}`}`;
};

/** Called on each pass. Level-triggered: after a restart, the agent learns from the store whether it holds a ticket. */
export const decideTicket = (view: TicketView, before: TicketMemory | undefined): TicketDecision => {
  const { roles, now, written } = view;
  const nothing = { memory: before, grants: new Set<string>() };
  if (roles.kind === 'unknown' || isOld(roles.value, written)) return nothing;
  // A newer version wrote a ticket that this agent cannot read.
  if (roles.value.foreign.some((key) => /^ticket(-done)?\//.test(key))) return nothing;
  const tickets = roles.value.tickets ?? [];
  const open = tickets.filter((t) => t.ended === undefined);
  const last = tickets.at(-1)?.number ?? 0;
  const entry = urgentEntry(view, roles.value, open, last + 1);
  if (entry !== undefined) return { ...nothing, entry };
  const current = open.find((t) => t.urgent) ?? open[0];
  if (current !== undefined) return hold(view, roles.value, current);
  return take(view, roles.value, before?.last === last ? before : { last, since: now });
};
