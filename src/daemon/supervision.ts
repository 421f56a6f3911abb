/**
 * Notifies systemd. Sends READY after the first converged cycle; until then, extends the start timeout and says what the
 * agent waits for. Feeds the watchdog only while the loop keeps running.
 */
import { defaultTerms } from '../failover/lease/terms.ts';
import type { Clock } from '../host/clock/port.ts';

/** Sends lines to NOTIFY_SOCKET; does nothing when there is none. */
export type Notify = (lines: readonly string[]) => void;

/** A line break would start another assignment in the notification. Nobody reads a longer text in `systemctl status`. */
const statusLine = (sentence: string): string => {
  const line = sentence.replaceAll(/\s*\n\s*/g, ' ');
  return `STATUS=${line.length > 400 ? `${line.slice(0, 399)}…` : line}`;
};

export class Supervision {
  #ready = false;
  #said = '';
  #lastTurn: number;
  #watchedMs: number;
  readonly #notify: Notify;
  readonly #clock: Clock;
  readonly #watchdogMs: number;

  /** `watchdogMs` from WATCHDOG_USEC; 0 when systemd watches nothing. */
  constructor(notify: Notify, clock: Clock, watchdogMs: number) {
    this.#notify = notify;
    this.#clock = clock;
    this.#watchdogMs = watchdogMs;
    this.#watchedMs = watchdogMs;
    this.#lastTurn = clock.now().mono;
  }

  /** Records that the loop has turned, or is inside an operation with its own deadline. */
  turned(): void {
    this.#lastTurn = this.#clock.now().mono;
  }

  cycle(sentence: string, converged: boolean): void {
    this.turned();
    this.#said = sentence;
    const lines = [statusLine(sentence)];
    if (converged && !this.#ready) {
      this.#ready = true;
      lines.push('READY=1');
    }
    this.#notify(lines);
  }

  /** Updates the status line during a cycle, unless it is unchanged. */
  status(sentence: string): void {
    if (sentence === this.#said) return;
    this.#said = sentence;
    this.#notify([statusLine(sentence)]);
  }

  /**
   * Time until the next tick, ms. systemd forgets an extended start timeout when it reloads its unit files. A start that
   * takes longer than TimeoutStartSec then needs a new extension soon. After READY the interval is W / 4.
   */
  get tickMs(): number {
    return this.#ready ? defaultTerms.noticeMs / 4 : 200;
  }

  /** `longestTurnMs`: a cycle may take this long. */
  tick(longestTurnMs: number): void {
    if (this.#clock.now().mono - this.#lastTurn > longestTurnMs) return;
    if (!this.#ready) this.#notify(['EXTEND_TIMEOUT_USEC=30000000']);
    // Sent after the extension, which also moves the watchdog's deadline. A hang must be noticed before READY too.
    if (this.#watchdogMs > 0) this.#notify(['WATCHDOG=1']);
  }

  /** Shortens the watchdog's timeout to `withinMs`. Without it, restores the unit's own timeout. */
  watch(withinMs?: number): void {
    const ms = Math.min(this.#watchdogMs, withinMs ?? Number.POSITIVE_INFINITY);
    if (this.#watchdogMs === 0 || ms === this.#watchedMs) return;
    this.#watchedMs = ms;
    this.#notify([`WATCHDOG_USEC=${Math.round(ms * 1_000)}`]);
  }

  reloading(): void {
    this.#notify(['STATUS=reading the configuration again']);
  }

  stopping(): void {
    this.#notify(['STOPPING=1', 'STATUS=stopping']);
  }
}
