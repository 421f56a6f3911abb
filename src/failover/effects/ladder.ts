/**
 * The ladder of closing an open server (the closing rule in docs/roles.md): keep writes out, end the clients' connections,
 * and at the bound kill the server, which boots closed. The listeners say 503 before the first rung.
 */

import type { Clock } from '../../host/clock/port.ts';
import type { Row, Sql } from '../../host/sql/port.ts';
import { budget, type Limits, withDeadline } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import type { Guarded } from '../../model/lease.ts';
import { meansOpen } from '../../model/read-only.ts';

export interface LadderPorts {
  readonly clock: Clock;
  readonly sql: Sql;
  /** SIGKILL to the unit, unless it was started anew meanwhile. Rejects when it could not be sent. */
  readonly kill: (guarded: Guarded, limits: Limits) => Promise<void>;
}

export interface Climbed {
  /** `nothing`: neither worked, and it is to be tried again. */
  readonly by: 'read_only' | 'kill' | 'nothing';
  /** Seen open before the first rung: else somebody else may have closed it, and the reopening rule asks who stands behind that. */
  readonly wasOpen: boolean;
  /** Why the rungs before did not do; empty when the first ones did. */
  readonly because: string;
  readonly ms: number;
}

/** Kept of the bound for the kill itself, ms: a call of systemctl. */
const killMs = 300;
/** Of the time that is left, for the first rung: a client may hold its locks, and the rest is for ending that client. */
const firstShare = 0.6;
/** For the look before it, ms: it takes no lock, and a server that hangs must not cost the rungs their time. */
const lookMs = 200;

/** A closing is not given up because the agent is stopping. */
const always = (): AbortSignal => new AbortController().signal;

const look = 'SELECT @@global.read_only AS closed';
/** A server that does not say so counts as closed by others. */
const saysOpen = ([rows]: readonly (readonly Row[])[]): boolean => meansOpen(rows?.[0]?.['closed']);

/**
 * It is looked at twice: before the first rung, whose locks may be held, and within it, where a slow machine has more time
 * to answer. The first rung comes once more at the end: those who held its locks are gone by then, and an opening that was
 * under way may have come after it.
 */
const bySql = async (
  { closing, socket }: Guarded,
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
  for (const statements of rest) await rung(statements);
  await rung(first);
};

/** Ends within `closeMs` (F), whatever hangs. */
export const climb = async (guarded: Guarded, ports: LadderPorts, closeMs: number): Promise<Climbed> => {
  const { clock, sql, kill } = ports;
  const started = clock.now().mono;
  const ms = (): number => clock.now().mono - started;
  const limits = { signal: always(), deadlineMs: Math.max(0, closeMs - killMs) };
  let wasOpen = false;
  try {
    const left = budget(limits, () => clock.now().mono);
    await withDeadline(limits, async () => {
      await bySql(guarded, sql, left, () => {
        wasOpen = true;
      });
    });
    return { by: 'read_only', wasOpen, because: '', ms: ms() };
  } catch (error) {
    const because = messageOf(error);
    const last = { signal: always(), deadlineMs: killMs };
    try {
      await withDeadline(last, (signal) => kill(guarded, { ...last, signal }));
      return { by: 'kill', wasOpen, because, ms: ms() };
    } catch (second) {
      return { by: 'nothing', wasOpen, because: `${because}; ${messageOf(second)}`, ms: ms() };
    }
  }
};
