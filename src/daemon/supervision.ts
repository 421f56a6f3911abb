/**
 * What systemd is told: READY after the first converged cycle, until then more time and for whom it
 * waits; the watchdog is fed only while the loop turns.
 */
import { defaultTerms } from '../failover/lease/terms.ts';
import type { Clock } from '../host/clock/port.ts';

/** Sends lines to NOTIFY_SOCKET; does nothing when there is none. */
export type Notify = (lines: readonly string[]) => void;

/** A line break would begin another assignment of the notification; what is longer nobody reads in `systemctl status`. */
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

  /** The loop came round, or is inside of an operation with a deadline of its own. */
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

  /** Within a cycle: says nothing twice. */
  status(sentence: string): void {
    if (sentence === this.#said) return;
    this.#said = sentence;
    this.#notify([statusLine(sentence)]);
  }

  /**
   * ms until the next tick. systemd forgets an extended start time-out when it reads its unit files again: an extension
   * soon after that is what a start needs that takes longer than TimeoutStartSec. Afterwards it is W / 4.
   */
  get tickMs(): number {
    return this.#ready ? defaultTerms.noticeMs / 4 : 200;
  }

  /** `longestTurnMs`: a cycle may take this long. */
  tick(longestTurnMs: number): void {
    if (this.#clock.now().mono - this.#lastTurn > longestTurnMs) return;
    if (!this.#ready) this.#notify(['EXTEND_TIMEOUT_USEC=30000000']);
    // After it, because an extension moves the watchdog's end too: a hang must be noticed before READY as well.
    if (this.#watchdogMs > 0) this.#notify(['WATCHDOG=1']);
  }

  /** Within so many ms a hang must be noticed now; without a number, whenever the unit says. */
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
