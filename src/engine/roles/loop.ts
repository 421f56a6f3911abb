/**
 * The roles' own loop (docs/internals/design.md). Its passes run one at a time, and only they publish facts and run the stages that are
 * marked `movesRoles`. The cycle hands each of its readings to one of them, so both act on the same facts. Without a daemon, those
 * are the only passes.
 */
import type { Clock } from '../../host/clock/port.ts';
import { Wakeups } from '../../host/clock/wakeups.ts';
import { again, poll } from '../../lib/poll.ts';
import type { Facts } from '../../model/facts.ts';
import { isConverged, type Outcome } from '../../model/plan.ts';
import type { PassDeps } from '../pass-deps.ts';
import { isSameStanding } from './consent.ts';
import { Pace } from './pace.ts';
import { beginPass, type PassOrder, type RolePass } from './pass.ts';
import type { Publisher } from './publisher.ts';
import { isReadOnly, RoleReader } from './reading.ts';

export interface RoleLoopHooks {
  passed(pass: { readonly outcome: Outcome; readonly readMs: number; readonly ms: number }): void;
  failed(error: unknown): void;
  /** The cycle's last reading is out of date. */
  outdated(because: string): void;
}

/** The parts of one configuration. A reload replaces them when its first cycle has read the host. */
interface Configured {
  readonly deps: PassDeps;
  readonly publisher: Publisher;
  readonly reader: RoleReader;
}

/** The longest that the cycle gives way before one of its passes: to the roles' work, and with the wait for a vote before that. How often it looks meanwhile. All in ms. */
const givingWayMs = { toWork: 2_000, most: 5_000, every: 25 };
const afterFailureMs = 1_000;

const resultsOf = ({ stages }: Outcome): string =>
  stages.map(({ name, result }) => `${name} ${result}`).join();

export class RoleLoop {
  readonly #clock: Clock;
  readonly #pace = new Pace();
  readonly #bell: Wakeups;
  #configured: Configured | undefined;
  #running: { readonly hooks: RoleLoopHooks; readonly signal: AbortSignal } | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  /** Grows when a pass begins, and when it ends. */
  #mark = 0;
  #isWoken = false;
  /** These times are ms since boot. */
  #dueAt = Number.POSITIVE_INFINITY;
  #busySince: number | undefined;
  #isFailing = false;
  #consents = 0;
  #results = '';
  /** Whether the last cycle has converged, and every pass since. */
  converged = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#bell = new Wakeups(clock);
  }

  get urgent(): boolean {
    return this.#pace.urgent;
  }

  /** Whether the loop runs, and has a server's role to look after. */
  get isActive(): boolean {
    return (
      this.#running !== undefined && this.#configured?.deps.services.some(({ guards }) => guards) === true
    );
  }

  /** Since when it has not been at rest, ms since boot. One whose passes fail never is. */
  get busySince(): number | undefined {
    return this.#isFailing ? 0 : this.#busySince;
  }

  /** For `join`: taken before the cycle begins to read. Undefined during a pass. */
  get mark(): number | undefined {
    return this.#busySince === undefined ? this.#mark : undefined;
  }

  wake(): void {
    this.#isWoken = true;
    this.#bell.wake('');
  }

  /** A failover hook has come. It runs on one host only, so the next pass tells the others. */
  hooked(): void {
    this.#pace.hooked(this.#clock.now().mono);
    this.#configured?.deps.collector.expireRoles();
    this.#configured?.reader.forgetArbiter();
  }

  /** Resolves when the last pass has ended. A failure never ends the loop. */
  async run(hooks: RoleLoopHooks, signal: AbortSignal): Promise<void> {
    this.#running = { hooks, signal };
    while (!signal.aborted) {
      const leftMs = this.isActive ? this.#dueAt - this.#clock.now().mono : Number.POSITIVE_INFINITY;
      if (this.isActive && (this.#isWoken || leftMs <= 0))
        await this.#passAgain(signal).catch(() => undefined);
      else await this.#bell.wait(Math.min(leftMs, 3_600_000), signal);
    }
    await this.#queue;
  }

  /** Leaves the processors to the roles while a pass is due or the primary moves, and to a crashed primary while it restarts. */
  async giveWay(signal: AbortSignal): Promise<void> {
    const clock = this.#clock;
    const began = clock.now().mono;
    const isBusy = (now = clock.now().mono): boolean => {
      const { lossDue, busyUntil } = this.#pace;
      const hasWork = this.#isWoken || this.#busySince !== undefined || now < Math.max(lossDue, busyUntil);
      return this.isActive && hasWork && now < Math.max(began, lossDue) + givingWayMs.toWork;
    };
    await poll({ everyMs: givingWayMs.every, withinMs: givingWayMs.most, clock }, (isOver) =>
      isBusy() && !isOver() && !signal.aborted ? again : undefined,
    );
  }

  /** Runs a pass from the cycle's reading. If another has run since `mark`, the role is read again. */
  join(
    { deps, publisher }: Omit<Configured, 'reader'>,
    { seen, mark, chosen }: Pick<PassOrder, 'seen' | 'chosen'> & { readonly mark: number | undefined },
    signal: AbortSignal,
  ): Promise<RolePass> {
    return this.#inTurn(signal, false, async () => {
      const last = this.#configured?.publisher.newest;
      const reader = this.#configured?.deps === deps ? this.#configured.reader : new RoleReader(deps, seen);
      const isNewest = mark === this.#mark || last === undefined;
      reader.take(seen, isNewest);
      this.#configured = { deps, publisher, reader };
      return { ...(isNewest ? { seen, kept: [] } : await this.#read(reader, last, signal)), chosen };
    });
  }

  /**
   * Asks whether the server may be stopped now, as the cycle has planned from these facts. A pass decides that. Until the returned
   * function is called, later ones only fence, acknowledge and drain. Undefined if the roles have changed.
   */
  async consent(planned: Facts, signal: AbortSignal): Promise<(() => void) | undefined> {
    const release = (): void => {
      this.#consents -= 1;
      this.wake();
    };
    this.#consents += 1;
    const facts = this.isActive ? await this.#passAgain(signal).catch(() => undefined) : planned;
    if (facts !== undefined && isSameStanding(planned, facts)) return release;
    release();
    return undefined;
  }

  /** A pass of the loop's own. */
  async #passAgain(signal: AbortSignal): Promise<Facts> {
    const { facts, outcome } = await this.#inTurn(signal, true, async () => {
      const { reader, publisher } = this.#configured ?? {};
      if (reader === undefined || publisher?.newest === undefined)
        throw new Error('no cycle has read this host yet');
      return this.#read(reader, publisher.newest, signal);
    });
    await outcome;
    return facts;
  }

  #read(reader: RoleReader, last: Facts, signal: AbortSignal): ReturnType<RoleReader['read']> {
    const isAwaited = this.#pace.isAwaited(this.#clock.now().mono);
    const { converged, urgent } = this;
    return reader.read({ last, converged, urgent, isAwaited, onAnswer: () => this.#dueIn(0) }, signal);
  }

  #dueIn(ms: number): void {
    this.#dueAt = Math.min(this.#dueAt, this.#clock.now().mono + ms);
    this.#bell.wake('');
  }

  /** The turn lasts until the pass's steps have ended. */
  #inTurn(
    signal: AbortSignal,
    isOwn: boolean,
    read: () => Promise<Omit<PassOrder, 'isHeld'>>,
  ): Promise<RolePass> {
    const begun = Promise.withResolvers<RolePass>();
    this.#queue = this.#queue.then(async () => {
      this.#busySince = this.#clock.now().mono;
      try {
        await this.#pass(signal, isOwn, read, begun.resolve);
        this.#isFailing = false;
      } catch (error) {
        this.#isFailing = true;
        this.#dueIn(afterFailureMs);
        if (isOwn && !signal.aborted) this.#running?.hooks.failed(error);
        begun.reject(error);
      }
      this.#mark += 1;
      this.#busySince = undefined;
    });
    return begun.promise;
  }

  async #pass(
    signal: AbortSignal,
    isOwn: boolean,
    read: () => Promise<Omit<PassOrder, 'isHeld'>>,
    onBegun: (pass: RolePass) => void,
  ): Promise<void> {
    const clock = this.#clock;
    const began = clock.now().mono;
    const wasWoken = isOwn && this.#isWoken;
    if (isOwn) this.#isWoken = false;
    if (isOwn || this.#dueAt > began) this.#dueAt = Number.POSITIVE_INFINITY;
    const last = this.#configured?.publisher.newest;
    const order = await read();
    const readMs = clock.now().mono - began;
    const { deps, publisher } = this.#configured as Configured;
    const pass = await beginPass(
      deps,
      { pace: this.#pace, publisher },
      { ...order, isHeld: this.#consents > 0 },
      signal,
    );
    onBegun(pass);
    const { facts, plan } = pass;
    this.#follow(deps, facts);
    const outcome = await pass.outcome;
    const now = clock.now().mono;
    this.converged &&= isConverged(outcome);
    this.#dueIn(this.#pace.passed({ facts, plan, outcome, wasWoken }, deps.config.timing, now));
    // This pass did not know that its epoch may need a confirmation.
    if (facts.confirmation !== undefined && last !== undefined && isReadOnly(facts) && !isReadOnly(last))
      this.#dueIn(0);
    const hooks = this.#running?.hooks;
    hooks?.passed({ outcome, readMs, ms: now - began });
    if (isOwn && (outcome.changed || resultsOf(outcome) !== this.#results))
      hooks?.outdated('its role has changed');
    this.#results = resultsOf(outcome);
  }

  #follow({ collector }: PassDeps, facts: Facts): void {
    const running = this.#running;
    if (running === undefined || !this.isActive) return;
    const onNews = (): void => {
      this.wake();
      running.hooks.outdated('a peer has news');
    };
    collector.follow(facts, { signal: running.signal, onNews });
  }
}
