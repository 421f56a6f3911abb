/**
 * One host whose primary is superseded at some instant: the real guard between passes that hang, renewals that come late, a
 * server that restarts, agents that die or hang, and the fencing unit. In steps of 100 ms.
 */

import type { FenceResult } from '../../../src/guard/fence/server.ts';
import type { Guard, LatestPass } from '../../../src/guard/guard.ts';
import { defaultTerms as terms } from '../../../src/model/lease.ts';
import type { RenewalResult } from '../../../src/protocol/lease/decide.ts';
import { killTime, watchdogMs } from '../../../src/protocol/lease/terms.ts';
import { FakeClock } from '../fakes/clock.ts';
import { FakeLeaseFile, guardedServer, guardIn, proved, unproved } from '../fakes/guard.ts';
import { type Chance, chanceOf } from './model/chance.ts';
import { runGuard } from './run-guard.ts';

export const stepMs = 100;

const higher: RenewalResult = { kind: 'higher', epoch: 4, because: 'a voter has acknowledged epoch 4' };

interface Later {
  readonly at: number;
  readonly run: () => void;
  /** Dies with this agent. */
  readonly agent?: Guard;
}

/** What a pass, or the guard's own question, saw of the server. */
interface Look {
  readonly mono: number;
  readonly open: boolean;
  readonly start: string;
}

export class GuardedHost {
  readonly clock = new FakeClock();
  readonly #file = new FakeLeaseFile();
  readonly #chance: Chance;
  #later: Later[] = [];
  #starts = 1;
  #open = true;
  #agent: Guard | undefined;
  /** The newest pass, and the newest question between two of them. */
  #pass: Look | undefined;
  #seen: Look | undefined;
  /** Since when a majority has acknowledged a higher epoch. */
  claimedAt = Number.POSITIVE_INFINITY;
  /** Then no peer reports the higher epoch. */
  isCutOff = false;
  #unit: { readonly end: number } | undefined;

  constructor(seed: number) {
    this.#chance = chanceOf(seed);
    const { mono } = this.clock.now();
    this.#file.write({ guarded: guardedServer(), end: mono + terms.leaseMs, pid: 1 });
    this.startAgent();
  }

  get isOpen(): boolean {
    return this.#open;
  }

  get #now(): number {
    return this.clock.now().mono;
  }

  #after(ms: number, run: () => void, agent?: Guard): void {
    this.#later.push({ at: this.#now + ms, run, ...(agent === undefined ? {} : { agent }) });
  }

  /** Without an agent, somebody else waits for it. */
  #in<T>(ms: number, answer: () => T, agent?: Guard): Promise<T> {
    return new Promise((resolve) => this.#after(ms, () => resolve(answer()), agent));
  }

  /** From the claim on, either a peer reports the higher epoch or no peer answers. */
  #proof(): RenewalResult {
    if (this.#now >= this.claimedAt) return this.isCutOff ? unproved : higher;
    return this.#chance.happens(0.05) ? unproved : proved;
  }

  #present(): LatestPass | undefined {
    const pass = this.#pass;
    const seen = this.#seen;
    if (pass === undefined) return undefined;
    const newest = seen?.open === true && seen.mono > pass.mono ? seen : pass;
    const { mono, open, start } = newest;
    return { mono, guarded: guardedServer({ open, start }) };
  }

  #climb(withinMs: number, agent?: Guard): Promise<FenceResult> {
    const wasOpen = this.#open;
    const ms = this.#chance.number(Math.max(0, withinMs));
    const close = (): FenceResult => {
      this.#open = false;
      return { by: 'read_only', wasOpen, because: '', ms };
    };
    return this.#in(ms, close, agent);
  }

  startAgent(): void {
    const { guard } = guardIn({
      clock: this.clock,
      file: this.#file,
      present: () => this.#present(),
      prove: () => {
        const proof = this.#proof();
        return this.#in(this.#chance.number(terms.deadlineMs), () => proof, this.#agent);
      },
      fenceServer: (_, withinMs) => this.#climb(withinMs, this.#agent),
    });
    this.#pass = undefined;
    this.#seen = undefined;
    this.#agent = guard;
    // The end of the agent before; the loops are this host's steps.
    void runGuard(guard, AbortSignal.abort());
    this.#look(guard);
    this.#ask(guard);
    this.#prove(guard);
    this.#turn(guard);
  }

  #look(guard: Guard): void {
    guard.checkLease();
    const pause = this.#chance.happens(0.05) ? terms.pauseMs : 0;
    this.#after(200 + pause, () => this.#look(guard), guard);
  }

  #prove(guard: Guard): void {
    const started = this.#now;
    void guard.renew().then(() => {
      const rest = Math.max(0, terms.pollMs - (this.#now - started));
      this.#after(rest, () => this.#prove(guard), guard);
    });
  }

  get #server(): Look {
    return { mono: this.#now, open: this.#open, start: `start-${this.#starts}` };
  }

  #ask(guard: Guard): void {
    const look = this.#server;
    this.#after(
      this.#chance.number(terms.deadlineMs),
      () => {
        this.#seen = look;
      },
      guard,
    );
    this.#after(terms.pollMs, () => this.#ask(guard), guard);
  }

  /** A pass reads, decides, and makes the server writable on the lease that it read. */
  #turn(guard: Guard): void {
    const look = this.#server;
    const proof = this.#proof();
    const lease = guard.view;
    const ms = this.#chance.happens(0.8) ? this.#chance.number(300) : this.#chance.number(20_000);
    this.#after(
      ms,
      () => {
        this.#pass = look;
        const isHeld = lease.kind === 'held' && lease.start === look.start;
        if (isHeld && !look.open && proof.kind === 'proved' && look.mono + 1_000 <= lease.end)
          this.#openBy(Math.min(lease.end, look.mono + terms.leaseMs), look.start, guard);
        this.#after(this.#chance.number(1_000), () => this.#turn(guard), guard);
      },
      guard,
    );
  }

  #openBy(notAfter: number, start: string, guard: Guard): void {
    this.#after(
      this.#chance.number(1_000),
      () => {
        if (this.#now < notAfter && start === `start-${this.#starts}`) this.#open = true;
      },
      guard,
    );
  }

  /** It boots read-only. */
  restartServer(): void {
    this.#starts += 1;
    this.#open = false;
  }

  /** Noticed at once, or by the watchdog; systemd starts the fencing unit, and the next agent. */
  loseAgent(hangs: boolean, backAfter: number): void {
    const lost = this.#agent;
    if (lost === undefined) return;
    this.#agent = undefined;
    this.#later = this.#later.filter(({ agent }) => agent !== lost);
    const noticed = hangs ? watchdogMs(this.#now, lost.killAt ?? Number.POSITIVE_INFINITY) : 0;
    this.#after(noticed, () => {
      const end = this.#file.record?.end;
      this.#unit = end === undefined ? undefined : { end };
      this.#watchEnd(this.#unit);
    });
    this.#after(noticed + backAfter, () => this.startAgent());
  }

  #watchEnd(unit: { readonly end: number } | undefined): void {
    if (unit === undefined || unit !== this.#unit || this.#file.record?.end !== unit.end) return;
    if (this.#now < unit.end) this.#after(stepMs, () => this.#watchEnd(unit));
    else void this.#climb(killTime(unit.end) - this.#now);
  }

  async step(): Promise<void> {
    this.clock.advance(stepMs);
    const due = this.#later.filter(({ at }) => at <= this.#now);
    this.#later = this.#later.filter(({ at }) => at > this.#now);
    for (const { run, agent } of due) if (agent === undefined || agent === this.#agent) run();
    await new Promise((resolve) => setImmediate(resolve));
  }
}
