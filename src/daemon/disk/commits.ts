/** Asks the writable primary whether its clients' commits hang. It writes nothing. */
import type { Clock } from '../../host/clock/port.ts';
import type { Sql } from '../../host/sql/port.ts';
import { hasFault } from '../../model/errors.ts';
import type { ServerDisk, WaitingCommit } from '../../model/server-disk.ts';

/** With the delays of the polls, a commit that hangs is known before its tenth second; ms. */
const hangMs = 7_000;
/** The time between two polls while no commit waits, ms. Just short of two looks. */
const calmMs = 1_900;
/** How long a commit may have waited when a poll first finds it, ms. The rest of a statement's age was its work. */
const unseenMs = 3_000;
/** Each query that is given up may keep a connection of the server, ms. */
const deadlineMs = 60_000;

/** Commits that wait for the log may only be queued behind one of the others. */
const causes: readonly WaitingCommit['waitsFor'][] = ['space', 'replicas', 'lock', 'log'];

interface Wait extends Pick<WaitingCommit, 'waitsFor'> {
  readonly progress: string | undefined;
  /** ms since boot, as is the next. */
  readonly firstSeen: number;
  readonly since: number;
}

export class CommitWatch {
  readonly #clock: Clock;
  readonly #sql: Sql;
  #wait: Wait | undefined;
  #notBefore = 0;

  constructor(clock: Clock, sql: Sql) {
    this.#clock = clock;
    this.#sql = sql;
  }

  /** What the commits wait for, once that has lasted too long. */
  get hang(): WaitingCommit['waitsFor'] | undefined {
    const wait = this.#wait;
    return wait && this.#clock.now().mono - wait.since >= hangMs ? wait.waitsFor : undefined;
  }

  /** Some commit has waited for a second. */
  get isWaiting(): boolean {
    return this.#wait !== undefined;
  }

  /** For a server that is not writable. */
  forget(): void {
    this.#wait = undefined;
  }

  /** Call every second, without waiting. Never rejects. */
  async look({ target, query, read }: ServerDisk['waiting'], signal: AbortSignal): Promise<void> {
    const asked = this.#clock.now().mono;
    if (asked < this.#notBefore) return;
    this.#notBefore = Number.POSITIVE_INFINITY;
    try {
      const [rows = []] = await this.#sql.query(target, [[query]], { signal, deadlineMs });
      this.#take(rows.flatMap((row) => read(row) ?? []).filter(({ seconds }) => seconds >= 1));
    } catch (error) {
      // Commits that hang use up the connections.
      if (!hasFault(error, 'throttled', 'timeout')) this.forget();
    }
    this.#notBefore = this.#wait === undefined ? asked + calmMs : 0;
  }

  #take(commits: readonly WaitingCommit[]): void {
    const now = this.#clock.now().mono;
    const before = this.#wait;
    const waitsFor = causes.find((cause) => commits.some((one) => one.waitsFor === cause));
    const [oldest] = commits.toSorted((a, b) => b.seconds - a.seconds);
    if (waitsFor === undefined || oldest === undefined) {
      this.forget();
      return;
    }
    const { progress, seconds } = oldest;
    const firstSeen = before !== undefined && before.progress === progress ? before.firstSeen : now;
    const since = Math.max(now - seconds * 1_000, firstSeen - unseenMs);
    this.#wait = { waitsFor, progress, firstSeen, since };
  }
}
