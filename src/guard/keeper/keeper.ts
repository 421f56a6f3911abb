/**
 * The keeper: a second process in the agent's unit, beside a writable server (the lease rule in docs/internals/protocol.md). It renews a
 * lease that the agent is late to renew, and kills a server that the agent is late to fence. The proof needs its renewals to be right,
 * but not that it runs: if it is stopped with the agent, the gate shuts, and systemd's watchdog ends both.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '../../host/clock/port.ts';
import { defaultTerms, enforcement, type Guarded, type LeaseRecord } from '../../model/lease.ts';
import type { VotersEntry } from '../../model/roles.ts';
import type { RenewalResult } from '../../protocol/lease/decide.ts';
import { fenceTime, killTime, leaseEnd, watchdogMs } from '../../protocol/lease/terms.ts';
import type { KeptGate } from '../gate/kept-gate.ts';
import type { LeaseFile } from '../lease-file/port.ts';

/** Whom the keeper asks for a renewal. */
export interface Electorate {
  readonly cluster: string;
  readonly incarnation: string;
  readonly self: string;
  readonly list: VotersEntry;
  readonly port: number;
}

/** What the agent tells the keeper after each request for a renewal. */
export interface Mandate {
  /** When, ms since boot. */
  readonly at: number;
  readonly lease: LeaseRecord;
  /** Absent: the agent wants the lease to end. */
  readonly electorate?: Electorate;
}

export interface KeeperDeps {
  readonly clock: Clock;
  readonly file: Pick<LeaseFile, 'read' | 'renewal' | 'leaveRenewal'>;
  readonly gate: Pick<KeptGate, 'start' | 'write' | 'shut'>;
  /** Asks the other voters. This host's vote is the agent's, which may acknowledge a higher epoch meanwhile. Never rejects; answers within D. */
  readonly prove: (guarded: Guarded, electorate: Electorate) => Promise<RenewalResult>;
  /** Returns whether the server still ran. */
  readonly kill: (guarded: Guarded) => boolean;
  /** Has systemd kill the agent's unit after this many ms, unless that is called off. */
  readonly watch: (ms: number) => void;
  /** Starts the renewer of restarts, which outlives the agent's unit. It waits for nothing. */
  readonly startRenewer: () => void;
  readonly say: (message: string) => void;
}

/** The keeper asks once the newest renewal has this age, ms. An agent in time has a newer one by then, and the watchdog has not expired. */
const overdueMs = 850;
/** For how long it stands in for an agent that says nothing, ms. Then the watchdog replaces that agent. */
export const standInMs = 10_000;
/** When it starts the renewer, ms. A busy host needs more than a lease to replace an agent, and seconds to start the renewer. */
const handOverMs = standInMs / 2;
const { pollMs, leaseMs } = defaultTerms;

export class Keeper {
  readonly #deps: KeeperDeps;
  #mandate: Mandate | undefined;
  #isAsking = false;
  /** These times are ms since boot. */
  #askedAt = Number.NEGATIVE_INFINITY;
  /** The mandate under which it has begun to ask, and those under which it has first renewed and started the renewer. */
  #begunUnder: Mandate | undefined;
  #renewedUnder: Mandate | undefined;
  #handedOverUnder: Mandate | undefined;

  constructor(deps: KeeperDeps) {
    this.#deps = deps;
  }

  take(mandate: Mandate): void {
    this.#mandate = mandate;
  }

  /** The agent has ended, so its lease is to end too. Only a stalled systemd leaves the keeper running then. */
  abandon(): void {
    if (this.#mandate !== undefined) this.#mandate = { at: this.#mandate.at, lease: this.#mandate.lease };
  }

  /** Does what is due, and returns the time until the next look, ms. It waits for nothing. */
  look(): number {
    const { clock, gate, kill, say } = this.#deps;
    const mandate = this.#mandate;
    const end = mandate && this.#endOf(mandate);
    if (mandate === undefined || end === undefined) return pollMs;
    const { guarded } = mandate.lease;
    const now = clock.now().mono;
    const killAt = killTime(end, guarded);
    if (now >= killAt) {
      if (!kill(guarded)) return pollMs;
      say(`${guarded.service} was killed: its lease is over, and its agent has not fenced it`);
      void gate.shut(guarded);
      return pollMs;
    }
    // The renewer's renewals leave the keeper nothing to ask for.
    if (this.#handedOverUnder === mandate) this.#feed(mandate, end);
    const dueAt = Math.max(end - leaseMs + overdueMs, this.#askedAt + pollMs);
    if (now >= dueAt && now < fenceTime(end, guarded)) void this.#renew(mandate, end);
    return Math.min(killAt - now, now < dueAt ? dueAt - now : pollMs / 5);
  }

  /** Undefined if the agent has dropped that lease. The file counts too, because a keeper that has not run may have mandates unread. */
  #endOf({ lease }: Mandate): number | undefined {
    const { file } = this.#deps;
    const isSame = (other: LeaseRecord | undefined): other is LeaseRecord =>
      isDeepStrictEqual(other?.guarded, lease.guarded);
    const stored = file.read();
    const renewal = file.renewal();
    return isSame(stored) ? Math.max(lease.end, stored.end, isSame(renewal) ? renewal.end : 0) : undefined;
  }

  /** Holds the watchdog off while it stands in for the agent, but never beyond the grace of a lease with this end. Where
   * the lease may lapse, the agent's own timeout is that long already. */
  #feed({ at, lease }: Mandate, end: number): void {
    const now = this.#deps.clock.now().mono;
    if (now - at < standInMs && !lease.guarded.mayLapse) this.#deps.watch(watchdogMs(now, killTime(end)));
  }

  /** Never rejects. */
  async #renew(mandate: Mandate, end: number): Promise<void> {
    const { clock, file, gate, prove, startRenewer, say } = this.#deps;
    const { at, lease, electorate } = mandate;
    const t0 = clock.now().mono;
    if (electorate === undefined || this.#isAsking || t0 - at > standInMs + enforcement.watchdogMs) return;
    this.#isAsking = true;
    this.#askedAt = t0;
    try {
      // Without renewals, a hung agent is better replaced soon.
      if (this.#begunUnder !== mandate) this.#feed(mandate, end);
      this.#begunUnder = mandate;
      const timer = gate.start(lease.guarded, leaseMs);
      const isProved = (await prove(lease.guarded, electorate)).kind === 'proved';
      const renewed = leaseEnd(t0, defaultTerms);
      // The agent may have fenced the server and lifted the gate meanwhile.
      if (this.#endOf(mandate) === undefined) return;
      if (!gate.write(lease.guarded, renewed, isProved ? timer : undefined) || !isProved) return;
      file.leaveRenewal({ ...lease, end: renewed });
      this.#feed(mandate, renewed);
      if (this.#renewedUnder !== mandate) say('the agent is late, so its keeper renews the lease');
      this.#renewedUnder = mandate;
      if (t0 - at < handOverMs || this.#handedOverUnder === mandate) return;
      this.#handedOverUnder = mandate;
      startRenewer();
    } catch {
      // The lease ends as it would without a keeper.
    } finally {
      this.#isAsking = false;
    }
  }
}
