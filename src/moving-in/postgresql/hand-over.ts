/**
 * Moves the writes from one side to the other. The commit that opens the other side decides: an interruption before it ends with the
 * first side open again, and one after it with the rows going back.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { withDeadline } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import { again, poll } from '../../lib/poll.ts';
import { shellWord } from '../../lib/shell.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Objection } from '../../model/switchover.ts';
import { routerNoticeMs } from '../../model/verdict.ts';
import { replicator } from '../../services/postgresql/cluster/places.ts';
import { isAccepted } from '../accept.ts';
import { adminObjections, hasAdmin, needsAdmin } from './admin-rights.ts';
import { carrySequences, materializedViews, refresh } from './carry.ts';
import { schemaStamp } from './catalog.ts';
import {
  admittedRoles,
  atOnce,
  beginClosure,
  type Closure,
  clientsIn,
  closeStatements,
  openStatements,
  readAccess,
  textArray,
} from './closure.ts';
import { catchesUp, createSlot, publish, publishedOn, subscribe, tablesOf, unsubscribe } from './link.ts';
import { workerObjections } from './preflight.ts';
import { admitWayBack } from './roles.ts';
import { column, type Direction, inDatabase, type Move, majorOf, type Pair } from './side.ts';
import { unpublishable } from './unmovable.ts';

export interface HandOver {
  readonly move: Move;
  /** With the source's administrator. */
  readonly direction: Direction;
  /** The sessions that have the locks. */
  readonly servers: Pair;
  readonly pairs: readonly Pair[];
}

/** In ms: for open transactions to end; for a round trip before the closing; for all that happens while both sides are closed. */
const limits = { grace: 1_000, lag: 1_000, closed: 10_000 };

const closureOf = async ({ move, direction, servers }: HandOver): Promise<Closure> => ({
  v: 1,
  move: move.id,
  phase: 'handing-over',
  follows: direction.to.name,
  access: await readAccess(servers.from, direction.databases),
});

const preparedIn = async ({ direction, servers }: HandOver): Promise<readonly Objection[]> =>
  (
    await column(
      servers.from,
      `SELECT gid FROM pg_prepared_xacts WHERE database = ANY (${textArray(direction.databases)})`,
    )
  ).map((gid) => ({
    because: `the prepared transaction ${gid} would stay on ${direction.from.name}`,
    remedy: 'commit it, or roll it back',
  }));

/** Closes the side in a transaction that is rolled back, to see whom that would not stop. */
export const rehearse = async (handOver: HandOver) => {
  const { move, direction, servers } = handOver;
  const { from, databases } = direction;
  const lacking = await adminObjections(move, databases);
  if (lacking.length > 0) return { writers: [], objections: lacking };
  let writers: readonly string[];
  try {
    const closure = await closureOf(handOver);
    await atOnce(servers.from, ['BEGIN', ...beginClosure(closure), ...closeStatements(closure, from)]);
    writers = await admittedRoles(servers.from, databases);
  } catch (error) {
    return {
      writers: [],
      objections: [{ because: `it cannot be closed: ${messageOf(error)}`, remedy: needsAdmin }],
    };
  } finally {
    await servers.from.ask('ROLLBACK');
  }
  const connected = await servers.from.ask<{
    role: string;
    canEnd: boolean;
  }>(`SELECT DISTINCT usename AS role,
    pg_has_role(usesysid, 'USAGE') OR pg_has_role('pg_signal_backend', 'USAGE') AS "canEnd" FROM ${clientsIn(databases)}`);
  const toEndThem = hasAdmin(move)
    ? `on the source: GRANT pg_signal_backend TO ${await servers.from.value('SELECT quote_ident(current_user)')}`
    : needsAdmin;
  const objections = connected.flatMap(({ role, canEnd }): readonly Objection[] => {
    if (!canEnd) return [{ because: `the sessions of ${role} cannot be ended`, remedy: toEndThem }];
    return writers.includes(role) && !isAccepted({ name: `sessions/${role}` }, move.accepted)
      ? [
          {
            because: `${role} is connected to ${from.name}, and cannot be shut out`,
            remedy: `stop its clients; or add --accept ${shellWord(`sessions/${role}`)}, and they become read-only by default`,
          },
        ]
      : [];
  });
  return { writers, objections: [...objections, ...(await preparedIn(handOver))] };
};

/** Sets the opposite link up, but for its slot. That proves the login and the network while clients still write. */
const prepareWayBack = async ({ move, direction, servers, pairs }: HandOver): Promise<void> => {
  const [short] = await workerObjections(servers.from, direction.from.name, pairs.length);
  if (short !== undefined) throw new OperatorError('refused', short.because, short.remedy);
  const isLeaving = direction.to === move.own;
  if (isLeaving) await admitWayBack(move, servers.to, direction.databases);
  for (const { database, from, to } of pairs) {
    const present = new Set(await tablesOf(to));
    // The comparison has named these, and a person has accepted that.
    for (const { name } of await unpublishable(to, await majorOf(to))) present.delete(name);
    const tables = (await publishedOn(move, from)).filter((table) => present.has(table));
    await inDatabase(move, isLeaving ? move.own : move.source, database, (owner) =>
      publish(move, owner, tables),
    );
    await unsubscribe(move, from, database);
    await from.ask(...subscribe(move, direction.to, database)).catch((error: unknown) => {
      throw new OperatorError(
        'refused',
        `the way back cannot be set up: ${messageOf(error)}`,
        "let the source reach this cluster's port; or add --accept way-back",
      );
    });
  }
};

export const hasWayBack = ({ move, direction }: Pick<HandOver, 'move' | 'direction'>): boolean =>
  direction.from === move.own || !isAccepted({ name: 'way-back' }, move.accepted);

const allCatchUp = async ({ move, pairs }: HandOver, withinMs: number): Promise<boolean> =>
  (await Promise.all(pairs.map((pair) => catchesUp(move, pair, withinMs)))).every(Boolean);

const refused = (because: string): OperatorError =>
  new OperatorError('refused', because, 'look at agent status, and run it again');

/**
 * Ends the sessions from before the closing, and later ones that write. A login that has passed its check is not listed yet, but it
 * has a lock on its database.
 */
const endSessions = async (
  { move, direction: { databases } }: HandOver,
  session: PostgresSession,
): Promise<void> => {
  const began = performance.now();
  const starting =
    "SELECT pid FROM pg_locks WHERE classid = 'pg_database'::regclass AND mode = 'RowExclusiveLock'";
  const pids = [
    ...(await column(session, starting)),
    ...(await column(session, `SELECT pid FROM ${clientsIn(databases)}`)),
  ];
  const isEarlier = `pid::text = ANY (${textArray(pids)})`;
  await poll({ everyMs: 10, withinMs: limits.closed / 2, signal: move.signal }, async (isOver) => {
    const isDue = performance.now() - began > limits.grace ? 'true' : "state = 'idle'";
    const left = [
      ...(await session.ask(`${starting} AND ${isEarlier}`)),
      ...(await session.ask(
        `SELECT CASE WHEN ${isDue} THEN pg_terminate_backend(pid) END FROM ${clientsIn(databases)} AND (${isEarlier} OR backend_xid IS NOT NULL)`,
      )),
    ];
    if (left.length === 0) return undefined;
    if (isOver()) throw refused(`${left.length} sessions did not end`);
    return again;
  });
};

export const stampsOf = async (pairs: readonly Pair[]): Promise<string> =>
  (await Promise.all(pairs.map(({ from }) => schemaStamp(from)))).join();

/** `stamps`: from before the schemas were compared. Rejects with the first side closed, if it came that far. */
export const handOverWrites = async (handOver: HandOver, stamps: string, waitMs: number) => {
  const { move, direction, servers, pairs } = handOver;
  if (hasWayBack(handOver)) await prepareWayBack(handOver);
  const untilClose = () =>
    poll({ everyMs: 0, withinMs: waitMs, signal: move.signal }, async (isOver) => {
      if (await allCatchUp(handOver, limits.lag)) return undefined;
      if (isOver())
        throw new OperatorError(
          'refused',
          `${direction.to.name} is more than a second behind`,
          'choose a quieter time, or wait longer: --wait 10m',
        );
      return again;
    });
  await untilClose();
  for (const { database, from, to } of pairs)
    await refresh(move, to, database, await materializedViews(from));
  await untilClose();
  const closure = await closureOf(handOver);
  const opening = await openStatements(servers.to, closure.access, direction.to);
  const reopening = await openStatements(servers.from, closure.access, direction.from);
  const hasRouters = await servers.from.value(`SELECT to_regrole('${replicator}')`);
  move.doing(`closing ${direction.from.name}`);
  const began = performance.now();
  // A commit that waits for a lost replica has no time limit of its own.
  const position = await withDeadline({ signal: move.signal, deadlineMs: limits.closed }, async (signal) => {
    const limited = { ...handOver, move: { ...move, signal } };
    await atOnce(servers.from, beginClosure(closure));
    // A cluster's routers now hold new connections, and its poolers leave.
    await sleep(hasRouters ? routerNoticeMs + limits.grace : 0, undefined, { signal });
    await atOnce(servers.from, closeStatements(closure, direction.from));
    await endSessions(limited, servers.from);
    const [prepared] = await preparedIn(handOver);
    if (prepared !== undefined) throw new OperatorError('refused', prepared.because, prepared.remedy);
    if ((await stampsOf(pairs)) !== stamps) throw refused('the schema has changed during the cutover');
    if (!(await allCatchUp(limited, limits.closed / 2)))
      throw refused('the last transactions did not arrive in time');
    await Promise.all(pairs.map((pair) => carrySequences(pair, 'all')));
    if (hasWayBack(handOver))
      await Promise.all(pairs.map(({ database, to }) => createSlot(limited.move, to, database)));
    return String(await servers.from.value('SELECT pg_current_wal_flush_lsn()'));
  });
  move.doing(`opening ${direction.to.name}`);
  await atOnce(servers.to, opening);
  return { position, pauseMs: Math.round(performance.now() - began), reopening };
};
