/**
 * Moves tables of one database from a private server on restored data into the live primary. Their rows wait in unlogged tables.
 * One transaction then puts them in place, and commits only if each table equals its origin.
 */

import { ownersSql } from '../../../host/sql/postgres-owner.ts';
import { showSize } from '../../../lib/quantity.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Doing } from '../../backups.ts';
import type { RestoredTable } from '../../report/backup.ts';
import { type Checksums, valueDifference } from '../../runner/checksums.ts';
import { freeBytes } from '../../store/room.ts';
import { checksumsOf, copyRows, type Database, withDatabase } from '../rows.ts';
import type { Work } from '../tool.ts';
import {
  columnsOf,
  dependentsOf,
  exists,
  leavesOf,
  relationsOf,
  rowsOf,
  treeOf,
  writable,
} from './definition.ts';
import { addForeignKeys, foreignKeysAround, markOrphans } from './foreign-keys.ts';
import { defineCopy, forgetDroppedRoles, keepPrivate, type Missing, prepareMissing } from './missing.ts';
import { showName, sqlName, type WantedTable } from './names.ts';
import { besideInstead, byHand, type Origin, originOf, refuseMisfit, type Servers } from './origin.ts';
import { changeTable } from './owner.ts';
import { alterColumns, definitionDifferences, dropLaterKeys, dropLaterParts, empty, fill } from './refill.ts';
import { advanceSequences, type Sequence, sequencesOf } from './sequences.ts';
import { createStaged, dropStaging, staging } from './staging.ts';
import { inTransaction, isMisfit } from './transaction.ts';

export interface Transfer extends Work, Servers {
  readonly tables: readonly WantedTable[];
  readonly replaces: boolean;
  readonly doing: Doing;
}

interface Load extends WantedTable {
  /** What the live database is to have: the table itself, or its copy. */
  readonly origin: Origin;
  /** The live database has a table to replace. */
  readonly isPresent: boolean;
  readonly staged: string;
  readonly checksums: Checksums;
  readonly leftOut: readonly string[];
}

const columnNames = ({ columns }: Pick<Origin, 'columns'>): readonly string[] =>
  columns.map(({ name }) => name);

const stage = async (
  transfer: Transfer,
  wanted: WantedTable,
  origin: Origin,
  staged: string,
): Promise<Load> => {
  const { restored, live, replaces, doing } = transfer;
  const { table, columns } = origin;
  await createStaged(live, staged, columns);
  const checksums = await checksumsOf(restored, leavesOf(origin.relations), columnNames(origin));
  doing(`loading the rows of ${showName(wanted.name)} into the primary: ${checksums.rows}`);
  await copyRows(transfer, restored, leavesOf(origin.relations), writable(columns).target, live.at, staged);
  const leftOut = [
    ...table.heirs.map((heir) => `the rows of ${heir}, which inherits from it`),
    ...columns
      .filter(({ type }) => /^oid$|\.lo$/.test(type))
      .map(({ name }) => `the large objects of column ${name}`),
  ];
  return {
    ...wanted,
    origin,
    staged,
    checksums,
    leftOut,
    isPresent: replaces && (await exists(live, table.name)),
  };
};

const asCopy = async (transfer: Transfer, load: Load): Promise<Load> => {
  const { table, parts, keys } = load.origin;
  await defineCopy(transfer, load.origin, load.aside);
  const origin = await originOf(transfer.restored, load.aside);
  // Its indexes have other names.
  const lost = parts.filter(
    ({ kind, what, table: on }) =>
      on === table.name &&
      kind !== 'index' &&
      kind !== 'constraint' &&
      !origin.parts.some((one) => one.what === what),
  );
  const names = [...lost, ...keys.filter(({ isOwn }) => isOwn)].map(({ what }) => what);
  return {
    ...load,
    origin,
    leftOut: [...names, ...(table.kind === 'p' ? ['its partitioning'] : []), ...load.leftOut],
  };
};

/** A full disk would stop the primary. The rows are there three times: waiting, in their table, and in the WAL. */
const needLiveRoom = async ({ repository, tables, restored, live, replaces }: Transfer): Promise<void> => {
  let needed = 0;
  for (const { name } of tables) {
    const sizeOn = async ({ value }: Database) =>
      Number(
        await value(`SELECT sum(pg_total_relation_size(id)) FROM ${treeOf(sqlName(name))} AS tree (id)`),
      );
    needed += 3 * (await sizeOn(restored)) + (replaces ? await sizeOn(live) : 0);
  }
  const { datadir } = repository.server;
  const free = await freeBytes(datadir);
  if (free < needed)
    throw new OperatorError(
      'unavailable',
      `the tables need ${showSize(needed)} in ${datadir}, whose disk has ${showSize(free)} left`,
      'make room, name fewer tables, or put --scratch on another disk',
    );
};

const stageAll = async (transfer: Transfer): Promise<readonly Load[]> => {
  const { tables, restored, live, replaces } = transfer;
  const roles = await forgetDroppedRoles(
    transfer,
    tables.map(({ name }) => sqlName(name)),
  );
  const origins = new Map<WantedTable, Origin>();
  for (const wanted of tables) origins.set(wanted, await originOf(restored, wanted.name));
  const names = [...origins.values()].flatMap(({ relations }) => relations.map(({ name }) => name));
  const twice = names.find((name, n) => names.indexOf(name) < n);
  if (replaces && twice !== undefined)
    throw new OperatorError(
      'refused',
      `${twice} is a partition of another table that is named`,
      'leave it out',
    );
  for (const origin of replaces ? origins.values() : []) await refuseMisfit(live, origin);
  await live.ask(dropStaging, `CREATE SCHEMA ${staging}`);
  await needLiveRoom(transfer);
  const loads: Load[] = [];
  for (const [n, [wanted, origin]] of [...origins].entries()) {
    const load = await stage(transfer, wanted, origin, `${staging}.rows_${n + 1}`);
    const rights = (roles[n] ?? []).map((role) => `the rights of the dropped role ${role}`);
    loads.push(replaces ? { ...load, leftOut: [...load.leftOut, ...rights] } : await asCopy(transfer, load));
  }
  return loads;
};

const keepAside = async (live: Database, { origin, aside }: Load): Promise<void> => {
  const [table = origin.table] = await relationsOf(live, origin.table.name);
  const copy = sqlName(aside);
  const create = ownersSql`CREATE TABLE ${copy} AS TABLE ${rowsOf(table)}`;
  await changeTable(live, table.name, [create], { creates: [copy] });
  await keepPrivate(live, copy, table);
};

const compare = async ({ live, doing }: Transfer, { name, origin, checksums }: Load): Promise<void> => {
  doing(`comparing ${showName(name)} with its origin`);
  const parts = await definitionDifferences(live, origin);
  const leaves = leavesOf(await relationsOf(live, origin.table.name));
  const difference =
    parts.length > 0
      ? `the primary has another definition of ${parts.join(', ')}`
      : valueDifference(checksums, await checksumsOf(live, leaves, columnNames(origin)));
  if (difference !== undefined)
    throw new OperatorError(
      'failed',
      `${showName(name)} did not arrive as it was, so no table of ${live.name} is changed: ${difference}`,
      byHand,
    );
};

/** Adds the foreign keys, once all tables have their rows. Returns what the table still lacks. */
const connect = async (live: Database, { origin, isPresent }: Load): Promise<readonly string[]> => {
  const { name } = origin.table;
  // DROP TABLE … CASCADE has also dropped the keys that pointed at it.
  const keys = await addForeignKeys(
    live,
    name,
    origin.keys.filter(({ isOwn, parent }) => isOwn || (!isPresent && parent === name)),
  );
  const dependents = await dependentsOf(live, name);
  const isInOrder =
    columnNames({ columns: await columnsOf(live, name) }).join() === columnNames(origin).join();
  return [
    ...keys,
    ...origin.dependents.filter((what) => !dependents.includes(what)),
    ...(isInOrder ? [] : ['the order of its columns']),
  ];
};

/** Each step is done for all tables before the next, because they may refer to each other. */
const putInPlace = async (
  transfer: Transfer,
  loads: readonly Load[],
  missing: Missing,
): Promise<readonly RestoredTable[]> => {
  const { live, replaces } = transfer;
  const tables = loads.map((load) => ({
    ...load,
    leftOut: [...load.leftOut],
    undone: [] as string[],
    counters: [] as Sequence[],
  }));
  const present = tables.filter(({ isPresent }) => isPresent);
  for (const table of present) await keepAside(live, table);
  for (const { origin, counters, undone } of present) {
    counters.push(...(await sequencesOf(live, origin.table.name)));
    await empty(live, origin);
    undone.push(...(await dropLaterKeys(live, origin)));
  }
  for (const { origin, undone } of present)
    undone.push(...(await dropLaterParts(live, origin)), ...(await alterColumns(live, origin)));
  await missing.create();
  for (const { origin, staged, leftOut } of tables) leftOut.push(...(await fill(live, origin, staged)));
  await missing.restoreRights();
  for (const table of tables) table.leftOut.push(...(await connect(live, table)));
  const done: RestoredTable[] = [];
  for (const table of tables) {
    const { name, aside, origin, leftOut, undone } = table;
    if (!replaces) await keepPrivate(live, origin.table.name, origin.table);
    await compare(transfer, table);
    await advanceSequences(
      live,
      origin.table.name,
      [...origin.sequences, ...table.counters],
      !table.isPresent,
    );
    const told = done.flatMap(({ orphans }) => orphans);
    done.push({
      name: showName(replaces ? name : aside),
      rows: table.checksums.rows,
      ...(table.isPresent && { former: showName(aside) }),
      leftOut,
      ...(undone.length > 0 && { undone: undone.toReversed() }),
      orphans: (await markOrphans(live, origin.table.name)).filter((line) => !told.includes(line)),
    });
  }
  return done;
};

const locksFor = async (live: Database, loads: readonly Load[]) => {
  const neighbours = new Set<string>();
  for (const { origin } of loads) {
    const keys = [...origin.keys, ...(await foreignKeysAround(live, origin.table.name))];
    for (const name of [origin.table.parent, ...keys.flatMap(({ child, parent }) => [child, parent])])
      if (name !== null && (await exists(live, name))) neighbours.add(name);
  }
  return {
    tables: loads.filter(({ isPresent }) => isPresent).map(({ origin }) => origin.table.name),
    neighbours: [...neighbours],
  };
};

export const transferTables = async (transfer: Transfer): Promise<readonly RestoredTable[]> => {
  const { live, replaces } = transfer;
  try {
    const loads = await stageAll(transfer);
    const missing = await prepareMissing(
      transfer,
      transfer,
      loads.map(({ origin }) => origin),
    );
    return await inTransaction(live, { ...transfer, ...(await locksFor(live, loads)) }, () =>
      putInPlace(transfer, loads, missing),
    );
  } catch (error) {
    if (!isMisfit(error)) throw error;
    // For these, the detail names the objects in the way. For others it has rows.
    const detail =
      /^(2B|0A)/.test(error.code ?? '') && error.detail ? ` (${error.detail.replaceAll('\n', '; ')})` : '';
    throw new OperatorError(
      'refused',
      `${live.name} no longer fits what the backup has, so none of its tables is changed: ${error.message}${detail}`,
      `${error.code === '42501' ? "the table's owner makes these changes, so give it that right" : 'create what is missing, or rename or drop what is in the way'}, and run this again; or ${replaces ? besideInstead : byHand}`,
    );
  } finally {
    // What stays is dropped by the next run.
    await withDatabase({ signal: AbortSignal.timeout(60_000) }, live.at, live.name, ({ ask }) =>
      ask(dropStaging),
    ).catch(() => undefined);
  }
};
