/** Compares the two sides while one takes writes. */

import { readAsOwner } from '../../host/sql/postgres-owner.ts';
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { messageOf } from '../../lib/message.ts';
import { literal } from '../../lib/postgresql-quote.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Difference } from '../report.ts';
import { readOtherObjects, readSchema } from './catalog.ts';
import { differencesOf } from './differences.ts';
import { catchesUp, publishedOn, tablesOf } from './link.ts';
import { listDatabases } from './preflight.ts';
import { readGlobals } from './roles.ts';
import { column, type Direction, inDatabase, type Move, type Pair } from './side.ts';

export const schemaDifferences = async (
  { to: { name } }: Direction,
  { from, to }: Pair,
): Promise<readonly Difference[]> =>
  differencesOf(...(await Promise.all([readSchema(from), readSchema(to)])), name);

export const otherDifferences = async (
  { to: { name } }: Direction,
  { from, to }: Pair,
): Promise<readonly Difference[]> =>
  differencesOf(...(await Promise.all([readOtherObjects(from), readOtherObjects(to)])), name);

/** `servers`: sessions in the database postgres. */
export const serverDifferences = async (
  move: Move,
  { databases, to: { name: place } }: Direction,
  { from, to }: Pair,
): Promise<readonly Difference[]> => [
  ...differencesOf(await readGlobals(move, from, databases), await readGlobals(move, to, databases), place),
  ...(await listDatabases(from))
    .filter(({ name }) => !databases.includes(name))
    .map(
      ({ name }): Difference => ({
        name: `database/${name}`,
        kind: 'missing',
        because: 'it is not among the databases of the move',
      }),
    ),
];

/** How long writers of a table may have to wait, ms: for earlier writers to end, and for their rows to arrive. `maintenance` is not their wait. */
const lockMs = { taking: 500, holding: 1_500, maintenance: 3_000 };
const attempts = 5;

const snapshot = 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT';

/** Leaves both sessions in a snapshot with the same commits to this table, or says why it could not. */
const takeSnapshots = async (
  move: Move,
  pair: Pair,
  locker: PostgresSession,
  table: string,
): Promise<string | undefined> => {
  const behind = 'the standby is too far behind';
  try {
    // The first lock holds up no writer, so it can wait until an autovacuum yields, which that does after deadlock_timeout.
    await locker.ask(`BEGIN; SET LOCAL idle_in_transaction_session_timeout = ${2 * lockMs.holding};
      SELECT set_config('lock_timeout', (setting::int + ${lockMs.maintenance})::text, true) FROM pg_settings WHERE name = 'deadlock_timeout';
      LOCK TABLE ONLY ${table} IN SHARE UPDATE EXCLUSIVE MODE; SET LOCAL lock_timeout = ${lockMs.taking};
      LOCK TABLE ONLY ${table} IN SHARE MODE`);
    if (!(await catchesUp(move, pair, lockMs.holding))) return behind;
    await Promise.all([pair.from.ask(snapshot), pair.to.ask(snapshot)]);
    return undefined;
  } catch (error) {
    return messageOf(error);
  } finally {
    await locker.ask('ROLLBACK');
  }
};

const rowDifference = async (
  move: Move,
  pair: Pair,
  locker: PostgresSession,
  table: string,
  patienceMs: number,
  attempt = 1,
): Promise<Omit<Difference, 'name'> | undefined> => {
  if (!(await catchesUp(move, pair, patienceMs)))
    throw new OperatorError(
      'tempfail',
      'the standby is more than a minute behind',
      'run it again once agent status shows a small lag',
    );
  const failure = await takeSnapshots(move, pair, locker, table);
  if (failure !== undefined)
    return attempt < attempts
      ? rowDifference(move, pair, locker, table, patienceMs, attempt + 1)
      : { kind: 'unknown', because: `it was not compared: ${failure}` };
  const columnsOn = (session: PostgresSession) =>
    column(
      session,
      `SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = ${literal(table)}::regclass AND attnum > 0 AND NOT attisdropped`,
    );
  const present = await columnsOn(pair.to);
  const row = `ROW(${(await columnsOn(pair.from)).filter((name) => present.includes(name)).join()})::text COLLATE "C"`;
  const [theirs, ours] = await Promise.all(
    [pair.from, pair.to].map(async (session) => {
      const [found] = await readAsOwner<{ count: string; sum: string }>(
        session,
        [table],
        `SELECT count(*)::text, sum(hashtextextended(${row}, 0))::text FROM owned`,
      );
      await session.ask('COMMIT');
      return found;
    }),
  );
  if (theirs?.count !== ours?.count)
    return { kind: 'rows', because: `it has ${theirs?.count} rows, and its copy ${ours?.count}` };
  return theirs?.sum === ours?.sum ? undefined : { kind: 'rows', because: 'its values differ' };
};

/** Reads each replicated table in full, on both sides. */
export const compareRows = (move: Move, direction: Direction, pair: Pair) =>
  inDatabase(move, direction.from, pair.database, async (locker) => {
    const present = new Set(await tablesOf(pair.to));
    const tables = (await publishedOn(move, pair.from)).filter((table) => present.has(table));
    const differences: Difference[] = [];
    const began = performance.now();
    for (const [at, table] of tables.entries()) {
      const name = `${pair.database}.${table}`;
      move.doing(`comparing ${name} (${at + 1} of ${tables.length})`);
      // Reading a large table slows the standby down, which then needs time to catch up.
      const patienceMs = 60_000 + 2 * (performance.now() - began);
      const found = await rowDifference(move, pair, locker, table, patienceMs);
      if (found !== undefined) differences.push({ name, ...found });
    }
    return { tables: tables.length, differences };
  });
