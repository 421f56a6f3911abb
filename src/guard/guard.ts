/**
 * Keeps the lease of this host's writable server (the fencing and lease rules in docs/internals/protocol.md). Every P it renews
 * the lease, by confirming that no higher epoch exists. It fences the server when the lease is over or a higher epoch is known.
 * Invariants: a lease ends L after an instant before its renewal was requested. It is in the kernel's gate and in the runtime directory
 * before the server becomes writable. A new agent inherits the expiry that it finds; only a renewal extends it.
 */

import { Wakeups } from '../host/clock/wakeups.ts';
import {
  enforcement,
  type Guarded,
  type GuardedView,
  type LeaseRecord,
  type LeaseState,
  type LeaseTerms,
  type LeaseView,
} from '../model/lease.ts';
import type { Serving } from '../model/verdict.ts';
import type { RenewalResult } from '../protocol/lease/decide.ts';
import { fenceTime, leaseEnd } from '../protocol/lease/terms.ts';
import { Fencer, type FencerDeps } from './fence/fencer.ts';
import type { KeptGate } from './gate/kept-gate.ts';
import type { Timer } from './gate/port.ts';
import { HeldLease, isSameActivation, type Lease } from './held-lease.ts';
import type { LeaseFile } from './lease-file/port.ts';
import type { WritableWatch } from './writable-watch.ts';
import { type Probing, seenWritable } from './write-probe.ts';

/** What the newest pass saw. */
export interface LatestPass {
  /** When the pass read the server, ms since boot. */
  readonly mono: number;
  readonly guarded: GuardedView;
  /** Why no service reports this host's server. If set, the lease is not renewed, so a writable server is fenced. */
  readonly unmanaged?: string;
}

export interface GuardDeps extends FencerDeps {
  readonly terms: LeaseTerms;
  readonly pid: number;
  readonly file: LeaseFile;
  readonly gate: KeptGate;
  /** Undefined before the first pass. */
  readonly present: () => LatestPass | undefined;
  readonly leaseChanged: () => void;
  /** Called at least after each request for a renewal. `isWanted`: the keeper may renew that lease. */
  readonly tellKeeper: (lease: LeaseRecord | undefined, isWanted: boolean) => void;
  readonly probe: Probing;
  /** Requests a renewal. Never rejects; answers within D. */
  readonly prove: (guarded: Guarded) => Promise<RenewalResult>;
  /** Polls the server itself between passes. Its results are part of `present`. */
  readonly watch: Pick<WritableWatch, 'run' | 'lastPoll'>;
}

/** Interval between checks of the clock, ms. One is also made at the end of the lease. */
const checkMs = 200;

/** A takeover or an operator made the server writable. Its agent has a short, fixed time to claim, and serves no clients. */
const unclaimed = 'it was made writable without holding an epoch';

const withoutGate = (fault: string): string =>
  `its epoch's terms need the kernel to end the lease, but ${fault}`;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

export class Guard {
  readonly #deps: GuardDeps;
  readonly #lease: HeldLease;
  readonly #fencer: Fencer;
  readonly #renewals: Wakeups;
  readonly #checks: Wakeups;
  #target: Guarded | undefined;
  #hasSeenPass = false;
  /** Why the last renewal failed. */
  #missing = 'the lease has not been renewed yet';
  /** The voters would renew the lease, but this host must not hold one. */
  #isWithheld = false;
  /** The lease with which the gate was written in this round. */
  #written: Lease | undefined;
  #longestPauseMs = 0;

  constructor(deps: GuardDeps) {
    this.#deps = deps;
    this.#lease = new HeldLease(deps.file, deps.pid, deps.leaseChanged);
    this.#fencer = new Fencer({
      ...deps,
      fenceServer: async (guarded, withinMs) => {
        const ended = deps.gate.shut(guarded);
        if (guarded.mayLapse) await ended;
        return deps.fenceServer(guarded, withinMs);
      },
    });
    this.#checks = new Wakeups(deps.clock);
    this.#renewals = new Wakeups(deps.clock);
  }

  get view(): LeaseView {
    return { ...this.#state(), ...this.#deps.gate.view };
  }

  #state(): LeaseState {
    const lease = this.#held();
    if (lease !== undefined) {
      const { guarded, end, because } = lease;
      return { kind: 'held', epoch: guarded.epoch, start: guarded.start, end, because };
    }
    if (this.mayLapse && (this.remainingMs ?? 0) <= 0 && this.#fencer.running === undefined)
      return { kind: 'closed', because: `its lease has lapsed, so its clients wait: ${this.#missing}` };
    const { since, because } = this.#fencer.closed ?? {};
    const isUnclaimed = this.#lease.now?.guarded.until !== undefined;
    if (since === undefined) return { kind: 'none', because: isUnclaimed ? unclaimed : this.#missing };
    const when = new Date(since).toISOString();
    return { kind: 'closed', because: `fenced by its agent at ${when}: ${because}; now ${this.#missing}` };
  }

  /** Time until the lease expires, ms; negative afterwards. Undefined while no server is guarded. */
  get remainingMs(): number | undefined {
    const lease = this.#lease.now;
    return lease === undefined ? undefined : lease.end - this.#deps.clock.now().mono;
  }

  /** When this agent must have fenced its server, ms since boot. Undefined while it keeps no lease. After a stall, the keeper's renewals count. */
  get killAt(): number | undefined {
    this.#lease.renewed();
    return this.#lease.killAt;
  }

  /** Whether the end of the present lease is only a pause at first. */
  get mayLapse(): boolean {
    return this.#lease.now?.guarded.mayLapse === true;
  }

  get lastPoll(): WritableWatch['lastPoll'] {
    return this.#deps.watch.lastPoll;
  }

  /** The longest time that this process did not run, ms. */
  get longestPauseMs(): number {
    return this.#longestPauseMs;
  }

  /** The answer for load balancers: without a lease the server is no primary, whatever it says itself. */
  serving(seen: Serving): Serving {
    if (!seen.primary || this.#held() !== undefined) return seen;
    return { primary: false, replica: false, because: `it has no lease: ${this.view.because}` };
  }

  /** Takes over the lease of the agent before, and returns the guard's loops. All of them must run, each until its signal. */
  begin() {
    const { probe, watch, present } = this.#deps;
    this.#target = this.#lease.inherit();
    return {
      writeProbe: (signal: AbortSignal) =>
        probe.run(signal, () => seenWritable(this.#held(), present()?.guarded)),
      leaseChecks: (signal: AbortSignal) => this.#keepChecking(signal),
      renewals: (signal: AbortSignal) => this.#keepRenewing(signal),
      writableWatch: (signal: AbortSignal) => watch.run(signal),
    };
  }

  /** Resolves when a fencing that is under way has ended. */
  async end(): Promise<void> {
    await this.#fencer.running;
  }

  /** A server that is to become writable gets its lease without waiting for the next check, nor for the next renewal after one that came too early. */
  noticePass(): void {
    if (this.#target?.open === false && this.#lease.now === undefined)
      this.#renewals.wake('the voters may know more now');
    this.#checks.wake('a pass has published its facts');
  }

  #held(): Lease | undefined {
    const lease = this.#lease.now;
    if (this.#target === undefined || lease?.guarded.until !== undefined) return undefined;
    const isHeld = lease !== undefined && this.#fencer.running === undefined;
    return isHeld && this.#deps.clock.now().mono < lease.end ? lease : undefined;
  }

  async #keepChecking(signal: AbortSignal): Promise<void> {
    const { clock, terms, log } = this.#deps;
    while (!signal.aborted) {
      this.checkLease();
      const started = clock.now().mono;
      const left = this.remainingMs ?? checkMs;
      const ms = left > 0 ? Math.min(checkMs, left) : checkMs;
      await this.#checks.wait(ms, signal);
      const pauseMs = clock.now().mono - started - ms;
      this.#longestPauseMs = Math.max(this.#longestPauseMs, pauseMs);
      if (pauseMs > terms.pauseMs) log.warn({ ms: pauseMs }, `the agent did not run for ${seconds(pauseMs)}`);
    }
  }

  async #keepRenewing(signal: AbortSignal): Promise<void> {
    const { clock, terms } = this.#deps;
    while (!signal.aborted) {
      const started = clock.now().mono;
      await this.renew();
      this.#repairGate();
      this.#tellKeeper();
      await this.#renewals.wait(Math.max(0, terms.pollMs - (clock.now().mono - started)), signal);
    }
  }

  /** A reload of the firewall removes the gate, so it is written in each round, also without a renewal. */
  #repairGate(): void {
    const lease = this.#lease.now;
    if (lease !== undefined && lease !== this.#written && this.#fencer.running === undefined)
      this.#deps.gate.write(lease.guarded, lease.end);
    this.#written = undefined;
  }

  /** Whether the lease is to go on. */
  #isWanted(): boolean {
    const target = this.#target;
    return (
      target !== undefined &&
      !this.#isWithheld &&
      this.#fencer.running === undefined &&
      this.#deps.probe.stalled(target) === undefined
    );
  }

  #tellKeeper(): void {
    this.#deps.tellKeeper(this.#lease.own, this.#isWanted());
  }

  /** Takes in what the newest pass saw, and fences a server that has no valid lease. */
  checkLease(): void {
    this.#takeClosed();
    if (this.#fencer.running !== undefined) return;
    this.#trackServer();
    const lease = this.#lease.renewed();
    const because = lease && this.#whyFence(lease);
    if (lease !== undefined && because !== undefined) this.#fence(this.#target ?? lease.guarded, because);
    else if (lease?.guarded.gate === undefined) this.#liftGate();
  }

  /** Before the first pass, a rule that this agent has not written may still belong to a writable server. */
  #liftGate(): void {
    const { gate } = this.#deps;
    if (this.#hasSeenPass) gate.look();
    void gate.lift();
  }

  /** Why the server must be fenced now; undefined if it may stay writable. */
  #whyFence({ guarded, end }: Lease): string | undefined {
    const { clock, probe, gate, terms } = this.#deps;
    const now = clock.now().mono;
    const over = now - end;
    const { gateFault } = gate.view;
    // The successor allows no time for a fence, so it has to be over when the lease ends.
    if (guarded.needsGate && gateFault !== undefined && over >= -terms.closeMs) return withoutGate(gateFault);
    if (over < 0) return probe.stalled(guarded);
    if (now < fenceTime(end, guarded) && this.#isWanted()) return undefined;
    return guarded.until === undefined
      ? `its lease expired ${seconds(over)} ago, because ${this.#missing}`
      : `${unclaimed}, and its time to claim one ran out ${seconds(over)} ago`;
  }

  /** Requests one renewal. t0 is now, so a renewal never counts from before a pause. */
  async renew(): Promise<void> {
    const { clock, probe, prove, terms, gate } = this.#deps;
    const asked = this.#target;
    if (asked === undefined || asked.until !== undefined || this.#fencer.running !== undefined) return;
    const t0 = clock.now().mono;
    const timer = gate.start(asked, terms.leaseMs);
    const fault = asked.needsGate && gate.view.gateFault;
    // A voter that is asked counts the fence wait from then.
    const objection = probe.stalled(asked) ?? (fault && withoutGate(fault));
    if (objection !== undefined) {
      this.#missing = objection;
      return;
    }
    const renewal = await prove(asked);
    const target = this.#target;
    if (target?.epoch !== asked.epoch || this.#fencer.running !== undefined) return;
    if (renewal.kind !== 'none' || renewal.isWithheld) this.#isWithheld = renewal.kind !== 'proved';
    const missing = renewal.kind === 'proved' ? probe.stalled(target) : renewal.because;
    if (missing !== undefined) {
      this.#missing = missing;
      if (renewal.kind === 'higher' && this.#lease.now !== undefined) this.#fence(target, renewal.because);
      return;
    }
    const end = leaseEnd(t0, terms);
    if (end > clock.now().mono) this.#grant({ guarded: target, end, because: renewal.because }, timer);
  }

  #grant(lease: Lease, timer: Timer | undefined): void {
    const { wake, log, gate, clock } = this.#deps;
    const { service, epoch } = lease.guarded;
    const before = this.#lease.renewed();
    const isFirst = before === undefined;
    const problem = gate.write(lease.guarded, lease.end, timer)
      ? this.#lease.set(lease)
      : withoutGate(gate.view.gateFault ?? '');
    if (problem !== undefined) {
      this.#missing = problem;
      return;
    }
    this.#written = lease;
    this.#fencer.forget();
    const lapsedMs = before?.guarded.mayLapse ? clock.now().mono - before.end : 0;
    if (lapsedMs > 0) {
      log.warn({ epoch }, `${service} has its lease again, and its clients have waited ${seconds(lapsedMs)}`);
      wake('the lease is held again');
    }
    if (!isFirst) return;
    log.info({ epoch }, `${service} has a lease for epoch ${epoch}: ${lease.because}`);
    wake('the lease is held');
  }

  /** hostkeel-close.service may have fenced the server while no agent renewed the lease. */
  #takeClosed(): void {
    const closed = this.#fencer.take(this.#deps.file.closed());
    const lease = this.#lease.now;
    if (closed !== undefined && lease !== undefined && isSameActivation(lease.guarded, closed))
      this.#lease.drop();
  }

  /** Updates the guarded server from the newest pass. Ignores readings from before the last fencing. */
  #trackServer(): void {
    const present = this.#deps.present();
    const { closed } = this.#fencer;
    if (present === undefined || (closed !== undefined && present.mono <= closed.mono)) return;
    const { guarded, unmanaged } = present;
    if (unmanaged !== undefined) this.#leave(guarded, unmanaged);
    // A server that may be writable keeps its lease until that expires, and renewals are still requested.
    if (unmanaged !== undefined || guarded === 'unknown') return;
    const before = this.#target;
    const lease = this.#lease.now;
    const isOther = guarded !== undefined && (before === undefined || !isSameActivation(before, guarded));
    if (isOther || !this.#hasSeenPass) this.#renewals.wake('the guarded server has changed');
    this.#hasSeenPass = true;
    this.#target = guarded;
    if (lease !== undefined && (guarded === undefined || !isSameActivation(lease.guarded, guarded)))
      this.#lease.drop();
    if (guarded?.open !== true) void this.#fencer.note();
    const left = lease?.guarded.start === guarded?.start ? lease?.end : undefined;
    if (guarded?.open === true && this.#lease.now === undefined) this.#adopt(guarded, left);
  }

  /** Stops renewing, but keeps the lease until it expires: the fencing unit needs it if this agent dies. */
  #leave(guarded: GuardedView, because: string): void {
    const isFound = typeof guarded === 'object' && guarded.open && this.#lease.now === undefined;
    if (isFound) this.#adopt(guarded);
    const left = this.#lease.now?.guarded;
    if (left !== undefined && (isFound || this.#target !== undefined))
      this.#deps.log.warn({}, `${left.service} will be fenced when its lease expires: ${because}`);
    this.#target = undefined;
    this.#missing = because;
  }

  /**
   * Gives a server that was found writable the time of one lease. A fenced server that is writable again without a renewal gets
   * no time. One that goes on in another epoch gets what was `left`.
   */
  #adopt(guarded: Guarded, left = Number.POSITIVE_INFINITY): void {
    const now = this.#deps.clock.now().mono;
    const { closed } = this.#fencer;
    const isAgain = closed !== undefined && isSameActivation(closed, guarded);
    this.#lease.adopt(guarded, now, isAgain ? now : Math.min(left, leaseEnd(now, this.#deps.terms)));
    // No successor with the short terms waits for that time, so only a renewal opens their gate.
    const { gate } = this.#deps;
    const end = this.#lease.now?.end ?? now;
    gate.write(guarded, now, guarded.needsGate ? undefined : gate.start(guarded, end - now));
  }

  #fence(guarded: Guarded, because: string): void {
    const leftMs = (this.killAt ?? Number.POSITIVE_INFINITY) - this.#deps.clock.now().mono;
    this.#fencer.start(guarded, because, Math.min(leftMs, enforcement.fenceMs), () => {
      this.#lease.drop();
      this.#target = undefined;
      void this.#deps.gate.lift();
    });
    this.#tellKeeper();
  }
}
