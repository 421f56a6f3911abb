/** Compares a standby's tables and accounts with those of its source, while the source takes writes. Neither side is written to. */
import { setTimeout as sleep } from 'node:timers/promises';
import { withSession } from '../../host/sql/mysql2.ts';
import type { Session, SqlEndpoint } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { OperatorError } from '../../model/errors.ts';
import { type Dialect, executedIn, qualified, quote, quoteName, text } from '../../services/standby.ts';
import type { Comparison, Difference } from '../report/cutover.ts';
import { accountsOn, type Table, tablesOn } from './catalog.ts';

export interface Pair {
  readonly dialect: Dialect;
  readonly source: SqlEndpoint;
  readonly own: SqlEndpoint;
  readonly signal: AbortSignal;
}

/** How long a table stays locked on the source while the standby catches up, ms. */
const lockMs = 1_000;
/** How long the standby may take to come close before that, ms. */
const catchUpMs = 60_000;
const attempts = 3;

/** Waits until the standby has applied what the source has now. */
const catchUp = async ({ dialect }: Pair, source: Session, own: Session, limitMs: number): Promise<void> => {
  // MariaDB logs a transaction before it commits it, but sets the applier's position afterwards.
  const [theirs, applied] =
    dialect.name === 'mariadb'
      ? ['gtid_binlog_pos', 'MASTER_GTID_WAIT']
      : ['gtid_executed', 'WAIT_FOR_EXECUTED_GTID_SET'];
  const position = executedIn(await source.ask(`SELECT @@global.${theirs} AS executed`));
  const [row] = await own.ask(`SELECT ${applied}(${quote(position)}, ${limitMs / 1_000}) AS late`);
  if (row?.['late'] !== 0)
    throw new OperatorError(
      'tempfail',
      `this cluster is more than ${limitMs / 1_000} s behind the source`,
      'let it catch up: agent status',
    );
};

/** While the table is locked on the source and its last change has arrived, both sides must have the same rows. */
const openSnapshots = async (pair: Pair, table: Table, source: Session, own: Session): Promise<void> => {
  await catchUp(pair, source, own, catchUpMs);
  await withSession(pair.source, pair.signal, async (lock) => {
    await lock.ask('SET SESSION lock_wait_timeout = 1, wait_timeout = 3');
    await lock.ask(`LOCK TABLES ${qualified(table)} READ`);
    await catchUp(pair, lock, own, lockMs);
    await Promise.all([source, own].map(({ ask }) => ask('START TRANSACTION WITH CONSISTENT SNAPSHOT')));
    await lock.ask('UNLOCK TABLES');
  });
};

/** `exact` has all digits of a FLOAT, and `printed` those that a dump has. */
const checksumQuery = async ({ ask }: Session, table: Table): Promise<string> => {
  const columns = await ask(`SHOW COLUMNS FROM ${qualified(table)}`);
  const sum = (float: string): string => {
    const values = columns.map((row) => {
      const [name, type] = [quoteName(text(row, 'Field')), text(row, 'Type')];
      if (/^(multi)?(geom|point|linestring|polygon)/.test(type)) return `ST_AsBinary(${name})`;
      return type.startsWith('float') ? `${name}${float}` : name;
    });
    const row = `CONCAT_WS(',', ${values.map((value) => `IFNULL(CRC32(${value}), -1)`).join(', ')})`;
    return `SUM(CAST(CONV(LEFT(SHA2(${row}, 256), 15), 16, 10) AS UNSIGNED))`;
  };
  const [exact, printed] = [sum(' + 0e0'), sum('')];
  const more = exact === printed ? '' : `, ${printed} AS printed`;
  return `SELECT COUNT(*) AS count, ${exact} AS exact${more} FROM ${qualified(table)}`;
};

type Finding = Omit<Difference, 'name'>;

const compareTable = async (
  pair: Pair,
  table: Table,
  source: Session,
  own: Session,
): Promise<Finding | undefined> => {
  await openSnapshots(pair, table, source, own);
  const [theirs = {}, ours = {}] = await Promise.all(
    [source, own].map(async (side) => (await side.ask(await checksumQuery(side, table)))[0]),
  );
  if (theirs['count'] !== ours['count'])
    return { kind: 'rows', because: `${theirs['count']} rows on the source, ${ours['count']} here` };
  if (theirs['exact'] === ours['exact']) return undefined;
  return 'printed' in theirs && theirs['printed'] === ours['printed']
    ? { kind: 'rounded', because: 'FLOAT values differ beyond the six digits that a dump keeps' }
    : { kind: 'rows', because: 'its values differ' };
};

const withBoth = <T>(pair: Pair, use: (source: Session, own: Session) => Promise<T>): Promise<T> =>
  withSession(pair.source, pair.signal, (source) =>
    withSession(pair.own, pair.signal, async (own) => {
      const limit = pair.dialect.name === 'mariadb' ? 'max_statement_time' : 'max_execution_time';
      for (const { ask } of [source, own]) {
        await ask(`SET SESSION time_zone = '+00:00', ${limit} = 0`);
        await ask('SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ');
      }
      return use(source, own);
    }),
  );

const tryTable = async (pair: Pair, table: Table, left = attempts): Promise<Finding | undefined> => {
  try {
    return await withBoth(pair, (source, own) => compareTable(pair, table, source, own));
  } catch (error) {
    if (left === 1) return { kind: 'unknown', because: `not compared: ${messageOf(error)}` };
    await sleep(lockMs, undefined, { signal: pair.signal });
    return tryTable(pair, table, left - 1);
  }
};

const listsOn = async (side: Session, { dialect }: Pair) => ({
  tables: new Map(
    (await tablesOn(side)).filter(({ schema }) => schema !== 'hostkeel').map((one) => [qualified(one), one]),
  ),
  accounts: new Set((await accountsOn(side, dialect.name)).map(({ name }) => name)),
});

export const compare = async (pair: Pair, doing: (line: string) => void): Promise<Comparison> => {
  const [theirs, ours] = await withBoth(pair, async (source, own) => {
    const lists = await listsOn(source, pair);
    await catchUp(pair, source, own, catchUpMs);
    return [lists, await listsOn(own, pair)] as const;
  });
  const missing = { kind: 'missing', because: 'only the source has it' } as const;
  const differences: Difference[] = [
    ...[...theirs.accounts].filter((name) => !ours.accounts.has(name)).map((name) => ({ name, ...missing })),
    ...[...ours.tables.keys()]
      .filter((name) => !theirs.tables.has(name))
      .map((name) => ({ name, kind: 'extra', because: 'only this cluster has it' }) as const),
  ];
  for (const [name, table] of theirs.tables) {
    doing(`comparing ${name}`);
    const finding = ours.tables.has(name) ? await tryTable(pair, table) : missing;
    if (finding !== undefined) differences.push({ name, ...finding });
  }
  return { at: new Date().toISOString(), tables: theirs.tables.size, differences };
};
