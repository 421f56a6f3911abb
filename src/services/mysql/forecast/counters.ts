/**
 * Reads AUTO_INCREMENT counters and MariaDB's sequences. A server has to open a table for that, so only a slice of the tables is
 * read, and those that are open anyway: a table that is being written is among them.
 */
import { askerOf, type Row, type Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import type { KeyedCounter, Slice } from '../../common/forecast/survey.ts';
import { qualified } from '../contents/names.ts';
import { flag, number, text } from '../dialect/rows.ts';
import type { DialectName } from '../observed.ts';
import { autoIncrementOf, type Column, sequenceOf, type Table } from './counter-end.ts';
import { readForeignKeys } from './foreign-keys.ts';

/**
 * MySQL would answer from statistics that are up to a day old. MariaDB would turn a long list of names into a join, and open every table
 * for that. No statement waits long for an application's lock.
 */
const sessions = {
  mariadb: (ms: number) =>
    `SET SESSION sql_mode = '', lock_wait_timeout = 1, max_statement_time = ${ms / 1_000}, in_predicate_conversion_threshold = 0`,
  mysql: (ms: number) =>
    `SET SESSION sql_mode = '', lock_wait_timeout = 1, max_execution_time = ${Math.ceil(ms)}, information_schema_stats_expiry = 0`,
} as const;

const ofUsers = "table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";
const names = 'CAST(table_schema AS BINARY) AS db, CAST(table_name AS BINARY) AS name';

/** MariaDB tests a condition on the names alone before it opens a table. */
const keyColumn = "CAST(CONCAT(table_schema, '/', table_name) AS BINARY)";
const keyOf = ({ schema, name }: Table): string => `${schema}/${name}`;
const among = (keys: readonly string[]): string =>
  `${keyColumn} IN (${['', ...keys].map((key) => `X'${Buffer.from(key).toString('hex')}'`).join(', ')})`;

const tableOf = (row: Row): Table => ({ schema: text(row, 'db'), name: text(row, 'name') });

const definitionOf = (row: Row): Omit<Column, 'foreignKeys'> => ({
  table: tableOf(row),
  name: text(row, 'col'),
  type: text(row, 'type'),
  isUnsigned: text(row, 'full_type').includes('unsigned'),
  isNullable: flag(row, 'nullable'),
  isInvisible: /invisible/i.test(text(row, 'extra')),
  comment: text(row, 'comment'),
});

/** The sequence in a default such as nextval(`shop`.`ids`). */
const feederOf = (row: Row): Table | undefined => {
  const [, schema, name] =
    /^nextval\(`((?:[^`]|``)+)`\.`((?:[^`]|``)+)`\)$/.exec(text(row, 'fallback')) ?? [];
  return schema && name
    ? { schema: schema.replaceAll('``', '`'), name: name.replaceAll('``', '`') }
    : undefined;
};

/** LASTVAL fails on anything but a sequence, so a view that has just taken its name is not run. */
const sequenceQuery = (sequence: Table): string =>
  `SELECT LASTVAL(${qualified(sequence)}), next_not_cached_value AS next, start_value AS start, minimum_value AS least,
    maximum_value AS most, increment, cycle_option AS cycles FROM ${qualified(sequence)}`;

/** The object is gone, locked, or no longer a sequence. */
const passingErrors = [1049, 1146, 1205, 4089];

interface Server {
  readonly service: string;
  readonly socket: string;
  readonly dialect: DialectName;
}

export const readCounters = async (
  sql: Sql,
  { service, socket, dialect }: Server,
  { turn, size, watched }: Slice,
  ctx: CallContext,
): Promise<readonly KeyedCounter[]> => {
  const session = sessions[dialect](ctx.deadlineMs);
  const ask = async (...statements: readonly string[]) =>
    (await askerOf(sql, socket, ctx)([session, ...statements])).slice(1);
  const [[count] = [], open = []] = await ask(
    `SELECT COUNT(*) AS total FROM information_schema.tables WHERE ${ofUsers}`,
    'SHOW OPEN TABLES',
  );
  const slices = Math.max(1, Math.ceil(number(count, 'total') / size));
  const openKeys = open.map((row) => keyOf({ schema: text(row, 'Database'), name: text(row, 'Table') }));
  const isChosen = `(CRC32(${keyColumn}) % ${slices} = ${turn % slices} OR ${among([...openKeys, ...watched])})`;
  // These columns come from the definitions alone. The engines that are left out would ask another server.
  const [chosen = []] = await ask(`SELECT ${names}, table_type AS kind FROM information_schema.tables
    WHERE ${ofUsers} AND ${isChosen} AND table_type <> 'VIEW' AND UPPER(engine) NOT IN ('FEDERATED', 'SPIDER', 'CONNECT')`);
  if (chosen.length === 0) return [];
  const [columns = []] =
    await ask(`SELECT ${names}, column_name AS col, data_type AS type, column_type AS full_type,
      is_nullable AS nullable, extra AS extra, column_comment AS comment, column_default AS fallback
    FROM information_schema.columns WHERE ${ofUsers} AND ${among(chosen.map(tableOf).map(keyOf))} AND data_type LIKE '%int'
      AND (extra LIKE '%auto_increment%' OR column_default LIKE 'nextval(%')`);
  const foreignKeysTo = await readForeignKeys(ask, dialect);
  const columnOf = (row: Row): Column => ({
    ...definitionOf(row),
    foreignKeys: foreignKeysTo(tableOf(row), text(row, 'col')),
  });
  const counting = columns.filter((row) => /auto_increment/i.test(text(row, 'extra'))).map(columnOf);
  const [nextRows = []] = await ask(`SELECT ${names}, auto_increment AS next FROM information_schema.tables
    WHERE ${ofUsers} AND ${among(counting.map(({ table }) => keyOf(table)))}`);
  const nextValues = new Map(nextRows.map((row) => [keyOf(tableOf(row)), BigInt(text(row, 'next') || 1)]));
  const autoIncrements = counting.map((column) => ({
    ...autoIncrementOf(service, column, nextValues.get(keyOf(column.table)) ?? 1n),
    key: keyOf(column.table),
  }));

  // A column and its sequence are found again by the column's table, so each such pair is a counter of its own.
  const fed = columns.flatMap((row) => {
    const sequence = feederOf(row);
    return sequence ? [{ sequence, column: columnOf(row) }] : [];
  });
  const feeders = new Set(fed.map(({ sequence }) => keyOf(sequence)));
  const others = chosen.filter((row) => text(row, 'kind') === 'SEQUENCE').map(tableOf);
  const uses = [
    ...fed,
    ...others.filter((one) => !feeders.has(keyOf(one))).map((sequence) => ({ sequence, column: undefined })),
  ];
  if (uses.length === 0) return autoIncrements;
  const statements = [session, ...uses.map(({ sequence }) => sequenceQuery(sequence))].map((one) => [one]);
  const [, ...answers] = await sql.query({ socket }, statements, ctx, passingErrors);
  const sequences = uses.flatMap(({ sequence, column }, i) => {
    const [row] = answers[i] ?? [];
    const big = (name: string): bigint => BigInt(text(row, name));
    const state = row && {
      ...sequence,
      next: big('next'),
      start: big('start'),
      ascends: big('increment') >= 0n,
      bound: big(big('increment') >= 0n ? 'most' : 'least'),
      cycles: flag(row, 'cycles'),
    };
    const counter = state && sequenceOf(service, state, column);
    return counter ? [{ ...counter, key: keyOf(column?.table ?? sequence) }] : [];
  });
  return [...autoIncrements, ...sequences];
};
