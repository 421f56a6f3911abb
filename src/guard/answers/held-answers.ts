/**
 * Holds back the answer to a commit that waits for replicas, because the server would report success if its client cancelled the
 * wait (the answer rule in docs/internals/protocol.md). Invariant: a client leaves the kernel's table only once enough in-sync voters
 * have its commit, or its socket is gone. The loop needs no pass, and saves nothing but that table.
 */
import type { Clock } from '../../host/clock/port.ts';
import type { Nftables } from '../../host/nftables/port.ts';
import type { Sockets } from '../../host/sockets/port.ts';
import type { Limits } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import { repeat } from '../../lib/poll.ts';
import type { CommitWaits, Row } from '../../model/commit-waits.ts';
import { connectionKey } from '../../model/connection.ts';
import { hasFault } from '../../model/errors.ts';
import type { Log } from '../../model/log.ts';
import { type HeldClient, readHeld, writeHeld } from './table.ts';

/** The server that holds an epoch on this host. */
export interface Primary extends CommitWaits {
  readonly start: string;
}

export interface HeldAnswersDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** The rows of each query. Rejects with the fault `unreachable` if no server listens there. */
  readonly ask: (
    socket: string,
    queries: readonly string[],
    limits: Limits,
  ) => Promise<readonly (readonly Row[])[]>;
  readonly nftables: Nftables;
  readonly sockets: Pick<Sockets, 'destroy'>;
  /** As the newest pass that could tell has seen it. `unknown` before the first. */
  readonly primary: () => Primary | 'unknown' | undefined;
  /** Has the other agents report anew. */
  readonly askForReports: () => void;
}

interface Held extends HeldClient {
  readonly commit?: Row[string] | undefined;
  readonly during?: Row;
  readonly after?: Row;
}

/** The pause between two looks: while nothing is held, and otherwise; ms. */
const pauseMs = { calm: 150, holding: 25 };
/** A busy primary always has commits that wait. They count as stalled after this long, ms. */
const stallMs = 125;
/** A query that hangs keeps its connection on the server, so it is not repeated sooner. The server's end rejects it at once. */
const queryMs = 15_000;
/** A reload of nftables.service deletes the table, so it is written this often even if nothing has changed, ms. */
const rewriteMs = 150;
/** The least time between two requests for reports, and the pause after sockets could not be destroyed; ms. */
const againMs = 1_000;

const keyOf = (client: HeldClient): string => `${connectionKey(client)} . ${client.serverPort}`;

const clientsIn = (rows: readonly Row[], { port: serverPort, start }: Primary): readonly Held[] =>
  rows
    .map(({ address, port, commit }) => ({
      address: String(address).replace(/%.*/, ''),
      port: Number(port),
      serverPort,
      start,
      commit,
    }))
    .filter(({ address, port }) => /^[\da-f]*[.:][\da-f.:]+$/.test(address) && port > 0);

export class HeldAnswers {
  readonly #deps: HeldAnswersDeps;
  readonly #held = new Map<string, Held>();
  /** The latest readings, of which only the first may be `stallMs` old. */
  #readings: readonly { readonly mono: number; readonly row: Row }[] = [];
  #before: Row | undefined;
  #written = '';
  /** These times are ms since boot. */
  #writtenAt = 0;
  #askAt = 0;
  #destroyAt = 0;
  #lastProblem = '';

  constructor(deps: HeldAnswersDeps) {
    this.#deps = deps;
  }

  /** Never rejects. What it holds at its end stays held, for the next agent. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, nftables } = this.#deps;
    try {
      for (const client of readHeld(nftables)) this.#held.set(keyOf(client), client);
    } catch (error) {
      this.#deps.log.debug({ err: error }, 'no held answers could be read');
    }
    this.#written = [...this.#held.keys()].join();
    // This goes on beside the looks, which may hang.
    const rewriting = repeat({ everyMs: rewriteMs, clock, signal }, () => this.#write());
    while (!signal.aborted) {
      await this.#look(signal).catch((error: unknown) => {
        if (!signal.aborted) this.#complain(`the commits that wait could not be read: ${messageOf(error)}`);
      });
      this.#write();
      const ms = this.#held.size === 0 ? pauseMs.calm : pauseMs.holding;
      await clock.sleep(ms, signal).catch(() => undefined);
    }
    await rewriting;
  }

  async #look(signal: AbortSignal): Promise<void> {
    const primary = this.#deps.primary();
    if (primary === 'unknown') return;
    const isNeeded = primary !== undefined && (primary.acks > 0 || this.#held.size > 0);
    const isWritable = isNeeded && (await this.#follow(primary, signal));
    const cutOff = [...this.#held.values()].filter(({ start }) => !isWritable || start !== primary.start);
    if (!isWritable) {
      this.#readings = [];
      this.#before = undefined;
    }
    if (cutOff.length > 0) await this.#disconnect(cutOff, signal);
  }

  /** Holds and releases by what the server says. Returns whether it takes writes. */
  async #follow(primary: Primary, signal: AbortSignal): Promise<boolean> {
    try {
      if (this.#held.size === 0) {
        const { now, earlier } = await this.#read(primary, [], signal);
        if (Number(now['writable']) !== 1) return false;
        if (earlier === undefined || !primary.isStalled(earlier, now)) return true;
        this.#before = earlier;
      }
      const { rows, now, earlier } = await this.#read(primary, [primary.waiting], signal);
      const isWritable = Number(now['writable']) === 1;
      const waiting = primary.acks === 0 ? [] : clientsIn(rows, primary);
      const isStalled = isWritable && earlier !== undefined && primary.isStalled(earlier, now);
      this.#hold(waiting, now, isStalled);
      this.#release(primary, new Set(waiting.map(keyOf)), now);
      this.#write();
      return isWritable;
    } catch (error) {
      if (hasFault(error, 'unreachable')) return false;
      throw error;
    }
  }

  /** The reading is taken after `queries`. `earlier` is the newest one that is old enough to show a stall. */
  async #read({ socket, reading }: Primary, queries: readonly string[], signal: AbortSignal) {
    const { ask, clock } = this.#deps;
    const { mono } = clock.now();
    const answers = await ask(socket, [...queries, reading], { signal, deadlineMs: queryMs });
    const now = answers.at(-1)?.[0] ?? {};
    const index = this.#readings.findLastIndex((one) => mono - one.mono >= stallMs);
    const earlier = this.#readings[index]?.row;
    this.#readings = [...this.#readings.slice(Math.max(0, index)), { mono, row: now }];
    return { rows: answers.slice(0, -1).flat(), now, earlier };
  }

  #hold(waiting: readonly Held[], now: Row, isStalled: boolean): void {
    for (const client of waiting) {
      const held = this.#held.get(keyOf(client));
      const isSameCommit = client.commit != null && client.commit === held?.commit;
      if (held === undefined ? isStalled : !isSameCommit)
        this.#held.set(keyOf(client), { ...client, during: now });
    }
  }

  #release(primary: Primary, waiting: ReadonlySet<string>, now: Row): void {
    const { clock, askForReports } = this.#deps;
    let isUnproved = false;
    for (const [key, held] of this.#held) {
      if (held.start !== primary.start || (waiting.has(key) && !primary.isQuiet?.(now))) continue;
      const { during = now, after = now } = held;
      if (primary.acks === 0 || primary.isReplicated({ before: this.#before, during, after }, now))
        this.#held.delete(key);
      else if (!waiting.has(key)) {
        this.#held.set(key, { ...held, during, after });
        isUnproved = true;
      }
    }
    if (!isUnproved || !primary.needsReports?.(now) || clock.now().mono < this.#askAt) return;
    this.#askAt = clock.now().mono + againMs;
    askForReports();
  }

  /** A held answer stays in its socket's queue even after the server's end. */
  async #disconnect(clients: readonly Held[], signal: AbortSignal): Promise<void> {
    const { clock, log, sockets } = this.#deps;
    if (clock.now().mono < this.#destroyAt) return;
    const ports = [...new Set(clients.map(({ serverPort }) => serverPort))];
    const left = await sockets.destroy(ports, clients, { signal, deadlineMs: queryMs }).catch(() => clients);
    const stay = new Set(left.map(connectionKey));
    const gone = clients.filter((client) => !stay.has(connectionKey(client)));
    for (const client of gone) this.#held.delete(keyOf(client));
    if (gone.length > 0)
      log.warn(
        {},
        `the server takes no more writes: ${gone.length} clients whose commits waited are disconnected`,
      );
    if (stay.size === 0) return;
    this.#destroyAt = clock.now().mono + againMs;
    this.#complain(
      'sockets with held answers could not be destroyed, so their clients wait until they time out',
    );
  }

  #write(): void {
    const { clock, nftables } = this.#deps;
    const { mono } = clock.now();
    const keys = [...this.#held.keys()].join();
    if (keys === this.#written && (keys === '' || mono - this.#writtenAt < rewriteMs / 2)) return;
    try {
      writeHeld(nftables, [...this.#held.values()]);
      this.#written = keys;
      this.#writtenAt = mono;
    } catch (error) {
      this.#complain(`a cancelled commit may be answered before a replica has it: ${messageOf(error)}`);
    }
  }

  #complain(problem: string): void {
    if (problem !== this.#lastProblem) this.#deps.log.warn({}, problem);
    this.#lastProblem = problem;
  }
}
