/**
 * Agents, servers, store and arbiter in one true time, by steps of 200 ms. Agents decide with the real `decideRole`; the
 * leases, the acknowledgements and the fencing of a server whose agent is dead follow the fencing and lease rules in docs/internals/protocol.md.
 */

import type { Elects } from '../../../../src/model/election.ts';
import { defaultTerms } from '../../../../src/model/lease.ts';
import type { ClaimEntry } from '../../../../src/model/roles.ts';
import { holderTerms } from '../../../../src/protocol/lease/terms.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import type { RoleDecision, RoleInput } from '../../../../src/protocol/terms/types.ts';
import { addressOf, openedEntry, serverOf, votersEntry, writerEntry } from '../../builders/mysql.ts';
import { act } from './act.ts';
import { Arbiter } from './arbiter.ts';
import { type Chance, chanceOf } from './chance.ts';
import { cycle } from './cycle.ts';
import { withElection } from './election.ts';
import { type GateRules, gateRules, isOnOldLease, resume, takesWrites } from './gate.ts';
import { guard, writeLate } from './guard.ts';
import { type Host, isServing, makeHost, monoOf, startAgent, startServer } from './host.ts';
import { lookOf } from './look.ts';
import { Store } from './store.ts';
import { bootsOpen, type Held, heldRules, restore } from './surroundings.ts';
import { type Change, keptTerms, sameVersion } from './versions.ts';
import { changeVoters, type VotersRules, votersRules } from './voters.ts';

export const stepMs = 200;
/** How far SSM may be behind: AWS promises no bound. */
const staleMs = 10_000;
/** The longest that a server takes to start once nothing is slow. */
const longestStartMs = 5_000;

/** What the house of rules is; a test breaks one of them. */
export interface Rules {
  readonly decide: (input: RoleInput) => RoleDecision;
  /** `first`: there is no arbiter. Undefined: the agents do not elect. */
  readonly elects: Elects | undefined;
  /** The hosts whose agents do not wait for the arbiter. */
  readonly goesFirst?: (host: Host) => boolean;
  /** All hosts have `failover: orchestrator-only`. */
  readonly castsNoVote?: boolean;
  /** SSM's readings are behind for some hosts. */
  readonly roleStore: RoleInput['roleStore'];
  /** What of the own acknowledgement counts for t_claim: what the others are told. */
  readonly countsOwn: (host: Host) => { readonly epoch: number; readonly voters: number } | undefined;
  /** A voter remembers when it last proved somebody's lease (the lease rule). */
  readonly remembersProofs: boolean;
  /** The end of the lease fences the server (the fencing and lease rules). */
  readonly leaseCloses: boolean;
  /** An opening that comes too late does not happen. */
  readonly keepsNotAfter: boolean;
  /** What an upgraded host does otherwise. */
  readonly next: Change;
  /** An entry of a newer version says that something is not known (the record rule). */
  readonly heedsNewer: boolean;
  /** An agent without its state asks the voters before it votes (the lost-state rule). */
  readonly heedsLostState: boolean;
  /** What becomes of the list of voters, and whether the one before counts (the record rule). */
  readonly voters: VotersRules;
  /** Each pass asks the peers and the store, and a fence may take longer. Some broken rules show only then. */
  readonly isSlow?: true;
  /** A keeper renews the lease of an agent that hangs. */
  readonly hasKeepers?: true;
  /** Whether cycles restart replicas beside the roles' loop. */
  readonly restarts?: 'with consent' | 'as planned';
  /** What holds whatever surrounds the agents. */
  readonly held: Held;
}

export const houseRules: Rules = {
  decide: decideRole,
  elects: 'backstop',
  roleStore: 'ssm',
  countsOwn: ({ agent }) => ({ epoch: agent.published.acknowledged, voters: agent.published.voters }),
  remembersProofs: true,
  leaseCloses: true,
  keepsNotAfter: true,
  next: sameVersion,
  heedsNewer: true,
  heedsLostState: true,
  voters: votersRules,
  held: heldRules,
};

export class World {
  readonly chance: Chance;
  /** For what goes on beside the passes. */
  readonly delays: Chance;
  readonly rules: Rules;
  readonly hosts: readonly Host[];
  readonly store: Store;
  readonly arbiter: Arbiter;
  now = 0;
  gate: GateRules = gateRules;
  /** No pass and no start is slow any more. */
  isCalm = false;
  /** Pairs that do not reach each other, "low-high". */
  readonly cut = new Set<string>();
  readonly violations: string[] = [];
  readonly openings: { readonly epoch: number; readonly id: string }[] = [];
  /** How many voters there should be. */
  readonly count: number;
  /** By cycles. */
  restarts = 0;
  #rows = 0;

  /** `spares`: hosts of the group that are no voters at first. `claim`: more fields of writer/1. */
  constructor(count: number, seed: number, rules = houseRules, spares = 0, claim: Partial<ClaimEntry> = {}) {
    this.rules = rules;
    this.count = count;
    this.chance = chanceOf(seed);
    this.delays = chanceOf(~seed);
    this.store = new Store(this.chance, rules.roleStore === 'ssm' ? staleMs : 0);
    this.hosts = Array.from({ length: count + spares }, (_, index) => makeHost(index, this.#nature()));
    this.arbiter = new Arbiter(this, Math.floor(this.chance.number(count)));
    const ids = this.hosts.slice(0, count).map((h) => h.id);
    const before = -10_000;
    this.store.put('voters/1', JSON.stringify(votersEntry(ids)), before);
    this.store.put(
      'writer/1',
      JSON.stringify(
        writerEntry(1, 'i-1', {
          baseGtid: 'row',
          terms: keptTerms(this, holderTerms(true, claim.lossless)),
          ...claim,
        }),
      ),
      before,
    );
    this.store.put('opened/1', JSON.stringify(openedEntry(1)), before);
    const [first] = this.hosts;
    if (first !== undefined) {
      first.server.open = true;
      first.server.master = undefined;
      first.disk.note = { epoch: 1, start: 's1', phase: 'open' };
      first.lease = { epoch: 1, end: monoOf(first, defaultTerms.leaseMs) };
    }
  }

  #nature() {
    const { chance } = this;
    return {
      rate: 1 + (chance.number(2) - 1) * (defaultTerms.drift / 2),
      offset: Math.floor(chance.number(1e6)),
      receives: chance.happens(0.3) ? 0.03 : 0.7,
      applies: chance.happens(0.3) ? 0.03 : 0.6,
    };
  }

  linked(a: Host, b: Host): boolean {
    if (a === b || this.cut.size === 0) return true;
    return !this.cut.has(`${Math.min(a.index, b.index)}-${Math.max(a.index, b.index)}`);
  }

  /** What must never happen; looked at after each effect. */
  observe(): void {
    const open = this.hosts.filter((h) => takesWrites(this, h) && !isOnOldLease(this, h)).map((h) => h.id);
    if (open.length > 1) this.violations.push(`at ${this.now} ms ${open.join(' and ')} are open`);
  }

  /** An agent made it writable for this epoch. */
  opened(host: Host, epoch: number): void {
    const { executed, received } = host.server;
    const { writers } = this.store.record;
    const lost = writers
      .filter((w) => w.epoch < epoch && w.baseGtid !== '')
      .flatMap((w) => w.baseGtid.split(',').filter((row) => !executed.has(row)));
    if (lost.length > 0) this.violations.push(`epoch ${epoch} on ${host.id} lacks ${lost.join(', ')}`);
    const dropped = received.filter((row) => !executed.has(row));
    if (dropped.length > 0) this.violations.push(`${host.id} opened and threw away ${dropped.join(', ')}`);
    if (this.openings.some((o) => o.epoch === epoch && o.id !== host.id))
      this.violations.push(`epoch ${epoch} was opened on a second server, ${host.id}`);
    this.openings.push({ epoch, id: host.id });
    this.observe();
  }

  /** Its guard has fenced it. */
  closed(_host: Host): void {}

  protected start(host: Host): void {
    startServer(host, this.now, bootsOpen(this, host));
  }

  /** One step of its server: clients write, and replication goes on. */
  protected work(host: Host): void {
    const { server } = host;
    if (isServing(host) && this.chance.happens(0.15)) server.executed.add(`row${++this.#rows}`);
    const master = server.master === undefined ? undefined : this.hosts[server.master];
    if (!host.powered || !server.up || !server.replicates || server.open) return;
    const reached = master?.powered === true && master.server.up && this.linked(host, master);
    if (reached && this.chance.happens(host.receives)) {
      for (const row of master.server.executed) {
        if (!server.executed.has(row) && !server.received.includes(row)) server.received.push(row);
      }
    }
    if (this.chance.happens(host.applies)) {
      for (const row of server.received) server.executed.add(row);
      server.received = [];
    }
  }

  /** From an observation to its effect, ms. */
  protected passMs(): number {
    const share = this.isCalm ? 0 : this.chance.number(1);
    return this.chance.number(share < 0.8 ? 100 : share < 0.95 ? 1_500 : 20_000);
  }

  protected turn(host: Host): void {
    const { agent } = host;
    const { turn } = agent;
    if (turn !== undefined) {
      if (this.now < turn.actAt) return;
      agent.turn = undefined;
      agent.nextTurnAt = this.now + this.chance.number(400);
      act(this, host, turn.input);
      changeVoters(this, host, turn.input);
    } else if (this.now >= agent.nextTurnAt && host.server.up) {
      agent.turn = { actAt: this.now + this.passMs(), input: withElection(this, host, lookOf(this, host)) };
    }
  }

  step(): void {
    this.now += stepMs;
    if (this.rules.elects !== 'first') this.arbiter.step();
    for (const host of this.hosts) {
      resume(this, host);
      this.work(host);
      if (!host.powered || writeLate(this, host)) continue;
      if (host.initStalled) {
        guard(this, host);
        continue;
      }
      const isLate = this.isCalm && this.now % longestStartMs === 0;
      if (!host.server.up && (this.chance.happens(0.1) || isLate)) this.start(host);
      if (!host.agent.alive && !host.unguarded && this.now >= host.agent.startsAt) startAgent(host, this.now);
      guard(this, host);
      if (host.agent.alive) this.turn(host);
      if (host.agent.alive) cycle(this, host);
    }
    this.observe();
  }

  run(ms: number): void {
    const until = this.now + ms;
    while (this.now < until && this.violations.length === 0) this.step();
  }

  /** Nothing is broken any more, but for what was terminated. */
  heal(): void {
    this.cut.clear();
    this.store.cut.clear();
    this.store.away = false;
    for (const host of this.hosts) {
      restore(this, host);
      if (!host.terminated) host.powered = true;
      host.stopped = false;
      host.deaf = false;
      host.detached = false;
    }
    this.arbiter.settle();
  }

  get writer(): Host | undefined {
    return this.hosts.find((host) => takesWrites(this, host));
  }

  /** The addresses are of the builders; holders are compared whole. */
  holds(host: Host, epoch: number): boolean {
    const entry = this.store.record.writers.find((w) => w.epoch === epoch);
    return (
      entry?.holder.instance === host.id &&
      entry.holder.server === serverOf(host.id) &&
      addressOf(host.id) !== ''
    );
  }
}
