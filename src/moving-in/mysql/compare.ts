/** Compares a standby's tables, accounts and variables with those of its source, while the source takes writes. Neither side is written to. */
import { setTimeout as sleep } from 'node:timers/promises';
import { checksumsOf, definitionDifferences, valueDifference } from '../../backup/mysql/table/compare.ts';
import { columnsOf, readingStart, sqlName } from '../../backup/mysql/table/definition.ts';
import { counterOf, definitionOf } from '../../backup/mysql/table/exact-definition.ts';
import { withSession } from '../../host/sql/mysql2.ts';
import type { Session, SqlEndpoint } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { OperatorError } from '../../model/errors.ts';
import { quote } from '../../services/mysql/dialect/conditional.ts';
import type { Dialect } from '../../services/mysql/dialect/dialect.ts';
import { executedIn } from '../../services/mysql/source/observe.ts';
import type { Comparison, Difference } from '../report.ts';
import { accountDifferences, readAccounts } from './accounts.ts';
import { objectsOn, type SchemaObject, type Table, tablesOn } from './catalog.ts';
import { counterDifference, readSequence, type Sequence, sequenceDifference } from './counters.ts';
import { lockOutWriters } from './lock.ts';
import { variableDifferences } from './variables.ts';

export interface Pair {
  readonly dialect: Dialect;
  readonly source: SqlEndpoint;
  readonly own: SqlEndpoint;
  /** Whether this cluster will run events once it is writable. */
  readonly runsEvents: boolean;
  readonly signal: AbortSignal;
}

/** How long a table stays locked on the source while the standby catches up, ms. */
const lockMs = 1_000;
/** How long the standby may take to come close before that, ms, unless the comparison has slowed it down. */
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
      `this cluster is more than ${Math.round(limitMs / 1_000)} s behind the source`,
      'let it catch up: agent status',
    );
};

/** While the table is locked on the source and its last change has arrived, both sides must have the same rows. */
const openSnapshots = async (pair: Pair, table: Table, source: Session, own: Session): Promise<void> => {
  await withSession(pair.source, pair.signal, async (lock) => {
    await lock.ask('SET SESSION lock_wait_timeout = 1, wait_timeout = 3');
    await lockOutWriters(lock, [table]);
    await catchUp(pair, lock, own, lockMs);
    await Promise.all([source, own].map(({ ask }) => ask('START TRANSACTION WITH CONSISTENT SNAPSHOT')));
    await lock.ask('UNLOCK TABLES');
  });
};

type Finding = Omit<Difference, 'name'>;

const compareRows = async (table: Table, source: Session, own: Session): Promise<Finding | undefined> => {
  const columns = await columnsOf(own.ask, table);
  const [theirs, ours] = await Promise.all([
    checksumsOf(source.ask, table, columns),
    checksumsOf(own.ask, table, columns),
  ]);
  const because =
    theirs.rows === ours.rows
      ? valueDifference(theirs, ours)
      : `${theirs.rows} rows on the source, ${ours.rows} here`;
  return because === undefined ? undefined : { kind: 'rows', because };
};

const compareTable = async (
  pair: Pair,
  table: Table,
  source: Session,
  own: Session,
): Promise<Finding | undefined> => {
  await openSnapshots(pair, table, source, own);
  const definitionOn = ({ ask }: Session) => definitionOf(ask, table, pair.dialect.name);
  const parts = definitionDifferences(await definitionOn(source), await definitionOn(own));
  const rows = await compareRows(table, source, own);
  if (parts.length === 0) return rows;
  const because = `the definition differs in ${parts.join(', ')}`;
  return rows === undefined
    ? { kind: 'definition', because }
    : { ...rows, because: `${because}; ${rows.because}` };
};

const withBoth = <T>(pair: Pair, use: (source: Session, own: Session) => Promise<T>): Promise<T> =>
  withSession(pair.source, pair.signal, (source) =>
    withSession(pair.own, pair.signal, async (own) => {
      for (const { ask } of [source, own])
        await ask(readingStart, 'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ');
      return use(source, own);
    }),
  );

const tryTable = async (
  pair: Pair,
  table: Table,
  patienceMs: number,
  left = attempts,
): Promise<Finding | undefined> => {
  try {
    return await withBoth(pair, async (source, own) => {
      await catchUp(pair, source, own, patienceMs);
      return compareTable(pair, table, source, own);
    });
  } catch (error) {
    if (left === 1) return { kind: 'unknown', because: `not compared: ${messageOf(error)}` };
    await sleep(lockMs, undefined, { signal: pair.signal });
    return tryTable(pair, table, patienceMs, left - 1);
  }
};

export const compareVariables = (pair: Pair): Promise<readonly Difference[]> =>
  withBoth(pair, (source, own) =>
    variableDifferences(source, own, { willRun: pair.runsEvents, mayBeStopped: true }),
  );

const listsOn = async (side: Session, { dialect }: Pair) => {
  const tables = (await tablesOn(side)).filter(({ schema }) => schema !== 'hostkeel');
  const objects: readonly SchemaObject[] = [
    ...tables.map((table) => ({ type: 'table', name: sqlName(table) })),
    ...(await objectsOn(side)),
  ];
  const sequences = new Map<string, Sequence>();
  for (const { type, name } of objects)
    if (type === 'sequence') sequences.set(name, await readSequence(side, name));
  const nextIds = new Map<string, bigint>();
  // A table that cannot be read is named when its rows are compared.
  for (const table of tables)
    await counterOf(side.ask, table).then(
      (next) => nextIds.set(sqlName(table), next),
      () => undefined,
    );
  return {
    tables,
    sequences,
    nextIds,
    objects: new Map(objects.map((one) => [`${one.type} ${one.name}`, one])),
    accounts: await readAccounts(side, dialect.name),
  };
};

type Lists = Awaited<ReturnType<typeof listsOn>>;

const onlyIn = (one: Lists, other: Lists, kind: Difference['kind'], who: string): readonly Difference[] =>
  [...one.objects].flatMap(([key, { type, name }]) =>
    other.objects.has(key) ? [] : { name, kind, because: `only ${who} has this ${type}` },
  );

/** A server prints a view from its parse tree, so a dump or a later version changes its brackets, introducers and names of columns. */
const loosely = (query: string): string =>
  query.replaceAll(/AS`(?:[^`]|``)*`|_(?:utf8(?:mb[34])?|latin1)(?=\\?')|[()]/g, '');

const bodyDifferences = (theirs: Lists, ours: Lists): readonly Difference[] =>
  [...theirs.objects].flatMap(([key, { type, name, body }]): readonly Difference[] => {
    const copy = ours.objects.get(key)?.body;
    if (body === undefined || copy === undefined) return [];
    if (type === 'view')
      return loosely(body) === loosely(copy)
        ? []
        : [{ name, kind: 'view', because: 'this view has another query' }];
    return body === copy ? [] : [{ name, kind: 'definition', because: `this ${type} has other statements` }];
  });

const counterDifferences = (theirs: Lists, ours: Lists): readonly Difference[] => [
  ...[...theirs.sequences].flatMap(([name, sequence]) =>
    sequenceDifference(name, sequence, ours.sequences.get(name) ?? sequence),
  ),
  ...theirs.tables.flatMap((table) => {
    const next = theirs.nextIds.get(sqlName(table)) ?? 1n;
    return counterDifference(table, next, ours.nextIds.get(sqlName(table)) ?? next);
  }),
];

export const compare = async (pair: Pair, doing: (line: string) => void): Promise<Comparison> => {
  const [theirs, ours] = await withBoth(pair, async (source, own) => {
    const lists = await listsOn(source, pair);
    await catchUp(pair, source, own, catchUpMs);
    return [lists, await listsOn(own, pair)] as const;
  });
  const differences = [
    ...(await compareVariables(pair)),
    ...accountDifferences(theirs.accounts, ours.accounts),
    ...onlyIn(theirs, ours, 'missing', 'the source'),
    ...onlyIn(ours, theirs, 'extra', 'this cluster'),
    ...bodyDifferences(theirs, ours),
    ...counterDifferences(theirs, ours),
  ];
  let readingMs = 0;
  for (const table of theirs.tables.filter((one) => ours.objects.has(`table ${sqlName(one)}`))) {
    doing(`comparing ${sqlName(table)}`);
    const began = performance.now();
    // Reading a large table slows the standby down, which then needs time to catch up. Waiting in vain earns no more time.
    const finding = await tryTable(pair, table, catchUpMs + 2 * readingMs);
    if (finding?.kind !== 'unknown') readingMs += Math.round(performance.now() - began);
    if (finding !== undefined) differences.push({ name: sqlName(table), ...finding });
  }
  return { at: new Date().toISOString(), tables: theirs.tables.length, differences };
};
