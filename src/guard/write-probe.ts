/**
 * Tests whether the writable primary can still commit. With a stalled disk a server answers queries but commits nothing, and no
 * arbiter notices. The probe has its own loop because an attempt may hang; the guard only reads the verdict.
 *
 * A probe also hangs while commits wait for replicas. That is no failure, and no more probes are sent until it is over: each
 * would keep a connection of the server.
 */
import type { Clock } from '../host/clock/port.ts';
import type { Sql } from '../host/sql/port.ts';
import { messageOf } from '../lib/message.ts';
import { ProviderError } from '../model/errors.ts';
import type { Guarded, GuardedView, WriteProbe } from '../model/lease.ts';
import type { Log } from '../model/log.ts';
import { type Activation, isSameActivation, type Lease } from './held-lease.ts';

/** The probe as the guard uses it. */
export interface Probing {
  /** Why this activation must take no writes, even with a renewal; undefined if the probe has no objection. */
  stalled(opening: Activation): string | undefined;
  /** Runs until the signal aborts. `writing`: the server that is writable with a valid lease now. */
  run(signal: AbortSignal, writing: () => Guarded | undefined): Promise<void>;
}

export interface ProberDeps {
  readonly clock: Clock;
  readonly sql: Sql;
  readonly log: Log;
  /** Why the primary of that epoch has resigned (the disk rule in docs/internals/protocol.md). */
  readonly resigned?: ((epoch: number) => string | undefined) | undefined;
}

/** The leased server as the newest pass saw it, if writable. An inherited lease may come from an older configuration. */
export const seenWritable = (lease: Lease | undefined, seen: GuardedView): Guarded | undefined => {
  if (lease === undefined || seen === undefined || seen === 'unknown' || !seen.open) return undefined;
  return isSameActivation(lease.guarded, seen) ? seen : undefined;
};

/** Polling interval while there is nothing to probe, ms. */
const idleMs = 1_000;
/**
 * How long a server stays fenced after failed probes, unless it restarts, ms. The primary should move meanwhile; a cluster with
 * no successor then tries this server again.
 */
export const stalledMs = 5 * 60_000;

/** Only timeouts count. An error is an answer, and most say nothing about the disk (a lock, too many connections). */
const isTimeout = (error: unknown): boolean => error instanceof ProviderError && error.fault === 'timeout';

export class Prober implements Probing {
  readonly #deps: ProberDeps;
  #missed: (Activation & { readonly count: number }) | undefined;
  #stalled: (Activation & { readonly mono: number; readonly because: string }) | undefined;

  /** The last probe hung because commits waited for replicas. */
  #waited = false;

  constructor(deps: ProberDeps) {
    this.#deps = deps;
  }

  stalled(opening: Activation): string | undefined {
    const found = this.#stalled;
    const isOwn = found !== undefined && isSameActivation(found, opening);
    return isOwn && this.#deps.clock.now().mono - found.mono < stalledMs
      ? found.because
      : this.#deps.resigned?.(opening.epoch);
  }

  async run(signal: AbortSignal, writing: () => Guarded | undefined): Promise<void> {
    const { clock } = this.#deps;
    while (!signal.aborted) {
      const started = clock.now().mono;
      const guarded = writing();
      const probe = guarded?.probe;
      if (guarded !== undefined && probe !== undefined) await this.#try(guarded, probe, signal);
      const ms = Math.max(0, (probe?.intervalMs ?? idleMs) - (clock.now().mono - started));
      await clock.sleep(ms, signal).catch(() => undefined);
    }
  }

  /** One attempt, limited by the probe's timeout. */
  async #try(guarded: Guarded, probe: WriteProbe, signal: AbortSignal): Promise<void> {
    const { sql, log } = this.#deps;
    const { epoch, start, socket } = guarded;
    const statements = probe.statements.map((s) => [s]);
    if (this.#waited && (await this.#waits(socket, probe, 0, signal))) return;
    this.#waited = false;
    const over = new AbortController();
    // Asked while the probe hangs: after its timeout the replicas may just have returned.
    const waits = this.#waits(socket, probe, probe.timeoutMs / 2, over.signal);
    try {
      await sql.query({ socket }, statements, { signal, deadlineMs: probe.timeoutMs });
      this.#missed = undefined;
    } catch (error) {
      const because = messageOf(error);
      if (signal.aborted) return;
      this.#waited = isTimeout(error) && (await waits);
      if (this.#waited) log.warn({ epoch }, 'write probes pause while commits wait for replicas');
      else if (isTimeout(error)) this.#miss({ epoch, start }, probe, because);
      else log.warn({ epoch }, `the write probe could not run: ${because}`);
    } finally {
      over.abort();
    }
  }

  /** Whether the server says, `afterMs` from now, that a commit waits for replicas. */
  async #waits(
    socket: string,
    { waiting, timeoutMs }: WriteProbe,
    afterMs: number,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { sql, clock } = this.#deps;
    if (waiting === undefined) return false;
    try {
      await clock.sleep(afterMs, signal);
      const [rows = []] = await sql.query({ socket }, [[waiting]], { signal, deadlineMs: timeoutMs / 2 });
      return rows.length > 0;
    } catch {
      return false;
    }
  }

  #miss(opening: Activation, { failures, timeoutMs }: WriteProbe, because: string): void {
    const { clock, log } = this.#deps;
    const before = this.#missed;
    const count = before !== undefined && isSameActivation(before, opening) ? before.count + 1 : 1;
    this.#missed = { ...opening, count };
    log.warn({ epoch: opening.epoch }, `write probe ${count} of ${failures} was not committed: ${because}`);
    if (count < failures) return;
    this.#missed = undefined;
    const words = `nothing is committed: ${failures} write probes in a row timed out after ${timeoutMs} ms each`;
    this.#stalled = { ...opening, mono: clock.now().mono, because: words };
  }
}
