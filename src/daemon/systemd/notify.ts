/**
 * Notifies systemd. Sends READY after the first converged cycle; until then, extends the start timeout and says what the
 * agent waits for. A `systemctl reload` waits for READY too, so it brings READY forward. Feeds the watchdog only while the
 * loop keeps running.
 */

import type { Clock } from '../../host/clock/port.ts';
import { watchdogLine } from '../../host/native/notify.ts';
import { enforcement } from '../../model/lease.ts';
import { watchdogMs } from '../../protocol/lease/terms.ts';

/** Sends lines to NOTIFY_SOCKET; does nothing when there is none. Returns false if they were lost. */
export type Notify = (lines: readonly string[]) => unknown;

/** A line break would start another assignment in the notification. A longer text is unreadable in `systemctl status`. */
const statusLine = (sentence: string): string => {
  const line = sentence.replaceAll(/\s*\n\s*/g, ' ');
  return `STATUS=${line.length > 400 ? `${line.slice(0, 399)}…` : line}`;
};

/** How long a reload waits for the host to converge before the start is declared done, ms. */
export const reloadPatienceMs = 10_000;
/** A reload that was merged into the start just before READY may be noticed this much later, ms. */
const lateReloadMs = 2_000;

export class Supervision {
  #readyAt: number | undefined;
  #releaseAt = Number.POSITIVE_INFINITY;
  #lastStatus = '';
  #lastTurn: number;
  #killAt: () => number | undefined = () => undefined;
  #mayLapse: () => boolean = () => false;
  #fedMs: number;
  /** READY was lost, and goes with the next message. */
  #owesReady = false;
  readonly #notify: Notify;
  readonly #clock: Clock;
  readonly #unitMs: number;

  /** `unitMs` from WATCHDOG_USEC; 0 when systemd watches nothing. */
  constructor(notify: Notify, clock: Clock, unitMs: number) {
    this.#notify = (lines) => {
      const all = this.#owesReady ? [...lines, 'READY=1'] : lines;
      this.#owesReady = notify(all) === false && all.includes('READY=1');
    };
    this.#clock = clock;
    this.#unitMs = unitMs;
    this.#fedMs = unitMs;
    this.#lastTurn = clock.now().mono;
  }

  /** Records that the loop has turned, or is inside an operation with its own deadline. */
  turned(): void {
    this.#lastTurn = this.#clock.now().mono;
  }

  cycle(sentence: string, converged: boolean): void {
    this.turned();
    this.#lastStatus = sentence;
    this.#notify([statusLine(sentence), ...(converged ? this.#becomeReady() : [])]);
  }

  get #ready(): boolean {
    return this.#readyAt !== undefined;
  }

  #becomeReady(): readonly string[] {
    if (this.#ready) return [];
    this.#readyAt = this.#clock.now().mono;
    return ['READY=1'];
  }

  /** Whether a `systemctl reload` may have gone without SIGHUP, because the unit was starting. */
  get missesReloads(): boolean {
    return this.#readyAt === undefined || this.#clock.now().mono - this.#readyAt < lateReloadMs;
  }

  /** Records that a `systemctl reload` waits for the start to finish, which sets a deadline for READY. */
  awaited(): void {
    this.#releaseAt = Math.min(this.#releaseAt, this.#clock.now().mono + reloadPatienceMs);
  }

  /** Updates the status line during a cycle, unless it is unchanged. */
  status(sentence: string): void {
    if (sentence === this.#lastStatus) return;
    this.#lastStatus = sentence;
    this.#notify([statusLine(sentence)]);
  }

  /**
   * Time until the next tick, ms. systemd forgets an extended start timeout when it reloads its unit files. A start that
   * takes longer than TimeoutStartSec then needs a new extension soon. After READY it is a quarter of the watchdog's timeout.
   */
  get tickMs(): number {
    return this.#ready ? enforcement.watchdogMs / 4 : 200;
  }

  /** Feeds the watchdog and extends the start timeout, unless the loop has been stuck for more than `longestTurnMs`. */
  tick(longestTurnMs: number): void {
    if (this.#clock.now().mono - this.#lastTurn > longestTurnMs) return;
    if (!this.#ready && this.#clock.now().mono >= this.#releaseAt) this.#notify(this.#becomeReady());
    // An extension also moves the watchdog's deadline. In one message, systemd takes it first, and nothing can stall between the two.
    const lines = [...(this.#ready ? [] : ['EXTEND_TIMEOUT_USEC=30000000']), ...this.#feeding()];
    if (lines.length > 0) this.#notify(lines);
  }

  /** `killAt`: when the server must have been fenced, ms since boot. Without a lease, the unit's own timeout applies. */
  watch(killAt: () => number | undefined, mayLapse = this.#mayLapse): void {
    this.#killAt = killAt;
    this.#mayLapse = mayLapse;
  }

  leaseChanged(): void {
    if (this.#timeoutMs() !== this.#fedMs) this.#notify(this.#feeding());
  }

  #timeoutMs(): number {
    const killAt = this.#killAt();
    const server = this.#mayLapse() ? ({ mayLapse: true } as const) : {};
    return Math.min(
      this.#unitMs,
      killAt === undefined ? this.#unitMs : watchdogMs(this.#clock.now().mono, killAt, server),
    );
  }

  /** The timeout is named each time, because the keeper sets it too. */
  #feeding(): readonly string[] {
    this.#fedMs = this.#timeoutMs();
    return this.#unitMs > 0 ? ['WATCHDOG=1', watchdogLine(this.#fedMs)] : [];
  }

  reloading(): void {
    this.#notify(['STATUS=reading the configuration again']);
  }

  /** If the agent ends by itself, this turns systemd's watchdog off, until it is fed again. */
  stopping(): void {
    this.#notify(['STOPPING=1', 'STATUS=stopping', ...this.#feeding()]);
  }
}
