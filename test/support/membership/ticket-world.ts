/**
 * Hosts that take turns by tickets in one create-only store: readings may be old or fail, agents die and come back
 * without memory, hosts are terminated, a restart takes its time and may not succeed at once.
 */

import { decideTicket, type TicketMemory, type TicketView } from '../../../src/cluster/restarts/tickets.ts';
import type { GovernorStatus } from '../../../src/model/peer.ts';
import { known, type Reading, unknown } from '../../../src/model/reading.ts';
import type { RoleRecord, Ticket } from '../../../src/model/roles.ts';
import { quorumOf } from '../../../src/protocol/record/digest.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { answer, instant, list, member, silent, voters } from './build.ts';

export interface Happening {
  readonly host: number;
  readonly kind: 'pass' | 'pass' | 'die' | 'end' | 'want' | 'isolate';
  /** ms until it happens. */
  readonly after: number;
  /** How old the store's answer is, ms; `cached`: the last one is taken again; `none`: it is silent. */
  readonly lag: number | 'cached' | 'none';
  /** How long a restart takes that begins here, ms. */
  readonly takes: number;
}

interface Host {
  memory: TicketMemory | undefined;
  written: Set<string>;
  cache: RoleRecord | undefined;
  own: Pick<GovernorStatus, 'well' | 'wants'> | undefined;
  agent: boolean;
  gone: boolean;
  isolated: boolean;
  wants: boolean;
  /** Until when its service is down. */
  downUntil: number;
}

const unit = 'db.service';
export const intervalMs = 10_000;

export class TicketWorld {
  readonly hosts: readonly Host[];
  /** Entries with the time at which they were created. */
  readonly store = new Map<string, { readonly value: string; readonly at: number }>();
  now = 0;
  restarts = 0;
  /** Restarts of hosts whose ticket was not out, as the store knew it. */
  unlicensed = 0;
  readonly #turn: typeof decideTicket;

  /** `turn` stands in for the decision, for worlds with a broken rule. */
  constructor(size: number, turn: typeof decideTicket = decideTicket) {
    this.#turn = turn;
    this.store.set('voters/1', { value: JSON.stringify(voters(this.#numbers(size))), at: -60_000 });
    this.hosts = this.#numbers(size).map(() => ({
      memory: undefined,
      written: new Set(),
      cache: undefined,
      own: undefined,
      agent: true,
      gone: false,
      isolated: false,
      wants: true,
      downUntil: 0,
    }));
  }

  #numbers(size: number): number[] {
    return Array.from({ length: size }, (_, i) => i + 1);
  }

  isDown = (host: Host): boolean => host.downUntil > this.now;

  /** Hosts whose service is down by a restart: never more than one. */
  get down(): number {
    return this.hosts.filter((h) => !h.gone && this.isDown(h)).length;
  }

  #hostOf = (ticket: Ticket): Host | undefined => this.hosts[Number(ticket.instance.slice(2)) - 1];

  /** Whose tickets are out, as the store knows it. */
  get holders(): readonly (Host | undefined)[] {
    const { tickets = [] } = decodeRecord(this.#entries(0));
    return tickets.filter((t) => t.ended === undefined).map(this.#hostOf);
  }

  #entries(lag: number) {
    return [...this.store].flatMap(([key, { value, at }]) => (at <= this.now - lag ? [{ key, value }] : []));
  }

  /** An end that no holder wrote, of a holder that is not gone. */
  get wronglyVoid(): boolean {
    const { tickets = [] } = decodeRecord(this.#entries(0));
    return tickets.some((t) => t.ended === 'void' && this.#hostOf(t)?.gone === false);
  }

  happen({ host: index, kind, after, lag, takes }: Happening): void {
    this.now += after;
    const host = this.hosts[index % this.hosts.length];
    if (host === undefined || host.gone) return;
    if (kind === 'isolate') host.isolated = !host.isolated;
    if (kind === 'want') host.wants = true;
    // The service lives on, or goes on coming up, without its agent.
    if (kind === 'die') {
      const forgotten = { memory: undefined, written: new Set(), own: undefined, cache: undefined };
      Object.assign(host, { agent: !host.agent, ...forgotten });
    }
    // So many stay that each has a quorum without it.
    const living = this.hosts.filter((h) => !h.gone).length;
    if (kind === 'end') host.gone = living - 2 >= quorumOf(this.hosts.length);
    if (kind === 'pass' && host.agent) this.pass(host, lag, takes);
  }

  #read(host: Host, lag: Happening['lag']): Reading<RoleRecord> {
    if (lag === 'none') return unknown('throttled');
    if (lag !== 'cached' || host.cache === undefined) {
      host.cache = decodeRecord(this.#entries(lag === 'cached' ? 0 : lag));
    }
    return known(host.cache, instant(this.now));
  }

  #view(host: Host, lag: Happening['lag']): TicketView {
    const self = this.hosts.indexOf(host) + 1;
    const seen = list(
      this.hosts.map((h, i) => member(i + 1, h.gone ? { lifecycle: 'gone' } : {})),
      this.hosts.length,
    );
    const peers = this.hosts.flatMap((h, i) => {
      if (h === host) return [];
      const hears = h.agent && !h.gone && !h.isolated && !host.isolated && h.own !== undefined;
      return [hears && h.own ? answer(i + 1, seen, { governor: h.own }) : silent(i + 1)];
    });
    return {
      now: this.now,
      self: `i-${self}`,
      own: host.own,
      roles: this.#read(host, lag),
      members: host.isolated ? unknown('503') : known(seen, instant(this.now)),
      peers,
      written: host.written,
      intervalMs,
    };
  }

  pass(host: Host, lag: Happening['lag'], takes: number): void {
    const { memory, grants, entry } = this.#turn(this.#view(host, lag), host.memory);
    host.memory = memory;
    if (entry !== undefined) {
      if (!this.store.has(entry.key)) this.store.set(entry.key, { value: entry.value, at: this.now });
      host.written.add(entry.key);
      host.cache = undefined;
    }
    const restarts = grants.has(unit) && host.wants;
    if (restarts) {
      Object.assign(host, { wants: false, downUntil: this.now + takes });
      this.restarts += 1;
      if (!this.holders.includes(host)) this.unlicensed += 1;
    }
    const isChanged = restarts || entry !== undefined;
    host.own = { well: !isChanged && !this.isDown(host), wants: host.wants ? [unit] : [] };
  }

  get #isStill(): boolean {
    return this.hosts.every((h) => h.gone || !h.wants) && this.holders.length === 0;
  }

  /** Everybody lives, hears and reads, until each has had its turn or enough passes for it. */
  settle(): void {
    for (const host of this.hosts) Object.assign(host, { agent: true, isolated: false });
    for (let i = 0; i < 60 * this.hosts.length && !this.#isStill; i += 1) {
      this.happen({ host: i, kind: 'pass', after: 1_000, lag: 0, takes: 3_000 });
    }
  }
}
