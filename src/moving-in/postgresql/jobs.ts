/** The jobs of `agent cutover` for a logical standby: what each requires, and what it reports. */
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { messageOf } from '../../lib/message.ts';
import { again, poll } from '../../lib/poll.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Objection } from '../../model/switchover.ts';
import { isAccepted, sortDifferences } from '../accept.ts';
import { comparisonObjections } from '../comparison.ts';
import type { Comparison, CutoverReport, Difference } from '../report.ts';
import { materializedViews, refresh } from './carry.ts';
import { databasesOf, readClosure } from './closure.ts';
import { compareRows, otherDifferences } from './compare.ts';
import { type ColumnDigests, changedColumns, readColumnDigests } from './compared-columns.ts';
import { detach, openAlone } from './detach.ts';
import { asDifference } from './differences.ts';
import { copyingText, type Survey, survey } from './follow.ts';
import { type HandOver, handOverWrites, hasWayBack, rehearse, stampsOf } from './hand-over.ts';
import { leftBehind, usersToCome } from './left-behind.ts';
import { readSubscription, tablesOf } from './link.ts';
import { settingDifferences } from './preflight.ts';
import { copyPasswords, passwordDifferences } from './roles.ts';
import { inDatabase, linkName, type Move, onServer, withPair, withPairs } from './side.ts';
import { extensionRows } from './unmovable.ts';
import { endHandOver, findDirection, lock } from './upkeep.ts';

export type Outcome = Omit<CutoverReport, 'schema' | 'action'>;

/** What `--check` leaves for a later cutover. */
export interface ComparedRows extends Comparison {
  readonly columns: ColumnDigests;
}

const unready = (found: Survey): readonly Objection[] => [
  ...found.stopped,
  ...(found.copying.length > 0
    ? [{ because: copyingText(found), remedy: 'wait: agent status --watch' }]
    : []),
];

/** After a change of primary, a server starts its workers again only every 5 s. A lost slot confirms nothing. */
const settledSurvey = (move: Move, own: PostgresSession): Promise<Survey> =>
  poll({ everyMs: 2_000, withinMs: 20_000, signal: move.signal }, async (isOver) => {
    const isLast = isOver();
    const found = await survey(move, own);
    const canResume =
      found.confirmed > 0n && found.differences.every((one) => isAccepted(one, move.accepted));
    const [stopped] = found.stopped;
    if (stopped === undefined || !canResume || isLast) return found;
    move.doing(`waiting: ${stopped.because}`);
    return again;
  });

/** What stands beside the tables and the roles. `found.direction.from` is the side whose stock is taken. */
const stockOf = async (move: Move, { direction }: Survey): Promise<readonly Difference[]> => {
  const isComing = direction.to === move.own;
  const obstacles = [
    ...(await leftBehind(move, direction)),
    ...(isComing ? await onServer(move, move.source, (source) => usersToCome(move, source)) : []),
  ];
  const differences = obstacles.map(asDifference);
  for (const database of direction.databases)
    differences.push(
      ...(await withPair(move, direction, database, (pair) => otherDifferences(direction, pair))),
    );
  return differences;
};

interface Current {
  readonly differences: readonly Difference[];
  readonly warnings: readonly Difference[];
}

/** All that is quick to compare. */
const currentDifferences = async (move: Move, own: PostgresSession, found: Survey): Promise<Current> => {
  const stock = await stockOf(move, found);
  const ofTables = [...found.differences];
  for (const database of found.direction.databases)
    ofTables.push(
      ...(await inDatabase(move, found.direction.from, database, extensionRows)).map(asDifference),
    );
  if (found.direction.to !== move.own) return { differences: ofTables, warnings: stock };
  await onServer(move, move.admin, (admin) => copyPasswords(move, admin, own));
  const differences = [
    ...ofTables,
    ...(await onServer(move, move.source, (source) => settingDifferences(source, own))),
    ...(await passwordDifferences(move, own)),
    ...stock,
  ];
  return { differences, warnings: [] };
};

const judged = ({ accepted }: Move, rows: Comparison, current: Current): Comparison => {
  const warnings = current.warnings.filter((one) => !isAccepted(one, accepted));
  return {
    ...rows,
    ...sortDifferences([...current.differences, ...rows.differences], accepted),
    ...(warnings.length > 0 && { warnings }),
  };
};

/** `own` has the lock, and gives it up for the long part. `rows` is for a later cutover. */
export const check = async (
  move: Move,
  own: PostgresSession,
): Promise<Outcome & { readonly rows?: ComparedRows }> => {
  const found = await settledSurvey(move, own);
  const current = await currentDifferences(move, own, found);
  const rows = { at: new Date().toISOString(), tables: 0, differences: [] as Difference[] };
  if (unready(found).length > 0)
    return {
      result: 'refused',
      reasons: unready(found),
      ...(current.differences.some((one) => !isAccepted(one, move.accepted)) && {
        comparison: judged(move, rows, current),
      }),
    };
  await own.ask('SELECT pg_advisory_unlock_all()');
  const columns = await readColumnDigests(move, found.direction);
  for (const database of found.direction.databases) {
    // A view that cannot be refreshed would otherwise stop only the cutover itself.
    await withPair(move, found.direction, database, async ({ from, to }) =>
      refresh(move, to, database, await materializedViews(from)),
    );
    const { tables, differences } = await withPair(move, found.direction, database, (pair) =>
      compareRows(move, found.direction, pair),
    );
    rows.tables += tables;
    rows.differences.push(...differences);
  }
  return { result: 'done', comparison: judged(move, rows, current), rows: { ...rows, columns } };
};

export interface Request {
  readonly goes: boolean;
  readonly waitMs: number;
  /** The last comparison of the rows. */
  readonly rows: ComparedRows | undefined;
  readonly skipsCheck: boolean;
}

const catchUpMs = 30_000;

const attempt = async (handOver: HandOver, own: PostgresSession, request: Request): Promise<Outcome> => {
  const { move, pairs } = handOver;
  const stamps = await stampsOf(pairs);
  const found = await settledSurvey(move, own);
  const { columns, ...rows } = request.rows ?? {
    columns: undefined,
    at: new Date().toISOString(),
    tables: 0,
    differences: [],
  };
  const outdated = columns ? changedColumns(columns, await readColumnDigests(move, found.direction)) : [];
  const comparison = judged(
    move,
    { ...rows, differences: [...rows.differences, ...outdated] },
    await currentDifferences(move, own, found),
  );
  const { writers, objections } = await rehearse(handOver);
  const isCompared = request.rows !== undefined || found.direction.from === move.own;
  const reasons = [
    ...unready(found),
    ...(request.skipsCheck ? [] : comparisonObjections(isCompared ? comparison : undefined)),
    ...objections,
  ];
  const about = {
    ...((request.rows || comparison.warnings || comparison.differences.length > 0) && { comparison }),
    privilegedWriters: writers,
  };
  if (reasons.length > 0) return { result: 'refused', reasons, ...about };
  if (!request.goes) return { result: 'planned', ...about };
  const { position, pauseMs, reopening } = await handOverWrites(handOver, stamps, request.waitMs + catchUpMs);
  const followsBack = hasWayBack(handOver);
  const unlinking = (followsBack ? pairs : []).map(({ database }) => ({
    database,
    statement: `ALTER SUBSCRIPTION ${linkName(move, database)} DISABLE`,
  }));
  return {
    result: 'done',
    ...about,
    position,
    logical: { pauseMs, reopening, unlinking, followsBack },
  };
};

/** Gives the writes to this cluster, or back to the source. `own` has the lock. */
export const cutOver = async (
  move: Move,
  own: PostgresSession,
  target: 'own' | 'source',
  request: Request,
): Promise<Outcome> => {
  const { to, databases } = await onServer(move, move.source, (source) => findDirection(move, own, source));
  if ((to === move.own) !== (target === 'own')) return { result: 'unchanged' };
  const direction = { from: target === 'own' ? move.admin : move.own, to, databases };
  const outcome = await onServer(move, move.admin, async (admin) => {
    await lock(move, admin);
    const servers = {
      database: 'postgres',
      ...(target === 'own' ? { from: admin, to: own } : { from: own, to: admin }),
    };
    try {
      return await withPairs(move, direction, (pairs) =>
        attempt({ move, direction, servers, pairs }, own, request),
      );
    } finally {
      await endHandOver(move, own, admin).catch((error: unknown) =>
        move.doing(`${messageOf(error)}; the agent sees to it that one side is open: agent status`),
      );
    }
  });
  if (outcome.result === 'done')
    await (outcome.logical?.followsBack ? survey(move, own) : detach(move, own, true)).catch(
      (error: unknown) => move.doing(`${messageOf(error)}; see agent status`),
    );
  return outcome;
};

/** Throws unless every table has had its first copy. */
const requireCopied = async (move: Move, databases: readonly string[]): Promise<void> => {
  for (const database of databases)
    await inDatabase(move, move.own, database, async (session) => {
      const { tables, copying } = (await readSubscription(move, session, database)) ?? {};
      const copied = new Set(tables);
      for (const table of copying ?? []) copied.delete(table);
      const lacking = (await tablesOf(session))
        .flatMap((table) => (copied.has(table) ? [] : `${database}.${table}`))
        .filter((name) => !isAccepted({ name }, move.accepted));
      if (lacking.length > 0)
        throw new OperatorError(
          'refused',
          `${lacking.length} tables were never copied, such as ${lacking[0]}`,
          "restore one of the source's backups; or name them in source.accept",
        );
    });
};

export const giveUpSource = async (
  move: Move,
  own: PostgresSession,
  goes: boolean,
  seenAt: number | undefined,
): Promise<Outcome> => {
  const closure = await readClosure(own);
  if (closure?.move !== move.id) return { result: 'unchanged' };
  await requireCopied(move, databasesOf(closure));
  const position =
    (await own.value<string | null>('SELECT max(remote_lsn) FROM pg_replication_origin_status')) ?? '0/0';
  if (goes) await openAlone(move, own, closure);
  return { result: goes ? 'done' : 'planned', position, givenUp: { seenAt } };
};
