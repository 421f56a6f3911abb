/**
 * Fences a writable server in steps, called the rungs of the ladder (the closing rule in docs/roles.md): set read_only, kill
 * client connections, and at the deadline kill mysqld, which boots read-only. The listeners return 503 before the first
 * step.
 */

import type { Clock } from '../../host/clock/port.ts';
import type { Row, Sql } from '../../host/sql/port.ts';
import { budget, type Limits, withDeadline } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import type { Closable } from '../../model/lease.ts';
import { meansOpen } from '../../model/read-only.ts';
import type { Text } from '../../model/secret.ts';

export interface LadderPorts {
  readonly clock: Clock;
  readonly sql: Sql;
  /** Sends SIGKILL to the unit, unless it has restarted meanwhile. Rejects if the signal could not be sent. */
  readonly kill: (server: Closable, limits: Limits) => Promise<void>;
}

export interface Climbed {
  /** `nothing`: neither worked, so the closing must be tried again. */
  readonly by: 'read_only' | 'kill' | 'nothing';
  /**
   * The server was seen writable before the first step. Otherwise somebody else may have made it read-only on purpose, and
   * the reopening rule applies.
   */
  readonly wasOpen: boolean;
  /** Why the earlier steps failed; empty if the first ones succeeded. */
  readonly because: string;
  readonly ms: number;
}

/** The part of the deadline reserved for the kill, which is a call of systemctl, ms. */
const killMs = 300;
/** The first step's share of the remaining time. A client's locks may block it, and the rest is for killing that client. */
const firstShare = 0.6;
/** Timeout of the first query of read_only, ms. It takes no lock, and a hung server must not use up the steps' time. */
const lookMs = 200;
/** The later steps are tried twice. While they fail within `repeatMs`, which a wait for a lock does not, up to `attempts` times. */
const [attempts, repeatMs] = [4, 800];
/** The server's error for a connection that has ended by itself. */
const unknownThread = 1094;

/** A signal that never aborts: closing goes on even if the agent is stopping. */
const always = (): AbortSignal => new AbortController().signal;

const look = 'SELECT @@global.read_only AS closed';
/** A server that does not report itself writable counts as closed by somebody else. */
const saysOpen = ([rows]: readonly (readonly Row[])[]): boolean => meansOpen(rows?.[0]?.['closed']);

const killsOf = (answers: readonly (readonly Row[])[]): readonly Text[] =>
  answers
    .flat()
    .flatMap(({ disconnect }) => (disconnect === undefined ? [] : [[`KILL CONNECTION ${disconnect}`]]));

/**
 * Reads read_only twice: before the first step, which locks may block, and within it, where a slow machine has more time to
 * answer. The first step is repeated at the end. By then the clients that held locks are gone, and an opening that was in
 * progress may have undone the first try.
 */
const bySql = async (
  { closing, socket }: Closable,
  sql: Sql,
  left: (cap?: number) => Limits,
  wasOpen: () => void,
): Promise<void> => {
  const rung = (statements: readonly string[], cap?: number) =>
    sql.query(
      { socket },
      statements.map((s) => [s]),
      left(cap),
    );
  const [first = [], ...rest] = closing;
  const quick = left(lookMs);
  if (saysOpen(await withDeadline(quick, () => rung([look], lookMs)).catch(() => []))) wasOpen();
  const firstMs = left().deadlineMs * firstShare;
  if (saysOpen(await rung([look, ...first], firstMs).catch(() => []))) wasOpen();
  const finish = async (): Promise<void> => {
    for (const statements of [...rest, first]) {
      const kills = killsOf(await rung(statements));
      if (kills.length > 0) await sql.query({ socket }, kills, left(), [unknownThread]);
    }
  };
  const atFirst = left().deadlineMs;
  // Another closing at the same moment kills this one's connection with the clients'. That is no reason to kill the server.
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await finish();
    } catch (error) {
      const { deadlineMs } = left();
      const mayRepeat = attempt === 1 || (attempt < attempts && atFirst - deadlineMs < repeatMs);
      if (deadlineMs <= 0 || !mayRepeat) throw error;
    }
  }
};

/** Closes the server. Returns within `closeMs` (F), whatever hangs. */
export const climb = async (server: Closable, ports: LadderPorts, closeMs: number): Promise<Climbed> => {
  const { clock, sql, kill } = ports;
  const started = clock.now().mono;
  const ms = (): number => clock.now().mono - started;
  const limits = { signal: always(), deadlineMs: Math.max(0, closeMs - killMs) };
  let wasOpen = false;
  try {
    const left = budget(limits, () => clock.now().mono);
    await withDeadline(limits, async () => {
      await bySql(server, sql, left, () => {
        wasOpen = true;
      });
    });
    return { by: 'read_only', wasOpen, because: '', ms: ms() };
  } catch (error) {
    const because = messageOf(error);
    const last = { signal: always(), deadlineMs: killMs };
    try {
      await withDeadline(last, (signal) => kill(server, { ...last, signal }));
      return { by: 'kill', wasOpen, because, ms: ms() };
    } catch (second) {
      return { by: 'nothing', wasOpen, because: `${because}; ${messageOf(second)}`, ms: ms() };
    }
  }
};
