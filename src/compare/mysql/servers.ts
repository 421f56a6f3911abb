/** Compares all that a replica has with its primary. Both are only read. */
import type { SqlEndpoint } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { again, poll } from '../../lib/poll.ts';
import type { Difference, Findings, Scope, Uncompared } from '../../model/comparison.ts';
import { text } from '../../services/mysql/dialect/rows.ts';
import type { DialectName } from '../../services/mysql/observed.ts';
import { catalogOf, type Item, isTransactional } from './catalog.ts';
import { markPosition, onBoth, type Pair } from './pair.ts';
import { type Differing, idsThatDiffer, settle, type Values } from './settle.ts';
import { type Side, withSide } from './side.ts';
import { compareTable } from './table.ts';

export interface Progress {
  readonly table: string;
  /** Its place among the tables, from 1. */
  readonly place: number;
  readonly tables: number;
  /** About so many of its rows have been read. */
  readonly rows: number;
}

export interface Servers {
  readonly dialect: DialectName;
  readonly primary: SqlEndpoint;
  readonly replica: SqlEndpoint;
  readonly scope: Scope;
  readonly signal: AbortSignal;
  readonly catchUpMs: number;
  readonly onProgress?: (progress: Progress) => void;
}

interface Tally {
  equalTables: number;
  readonly differences: Difference[];
  readonly uncompared: Uncompared[];
}

const differenceOf = ({ name, type }: Item, { primary, replica }: Differing): Difference => {
  const fingerprint = replica ?? '';
  if (replica === undefined)
    return { name, kind: 'missing', because: `only the primary has this ${type}`, fingerprint };
  if (primary === undefined)
    return { name, kind: 'extra', because: `only the replica has this ${type}`, fingerprint };
  return { name, kind: 'definition', because: `this ${type} is defined differently`, fingerprint };
};

/** Returns the tables that are left to compare. It skips the ids in `done`, and adds the others. */
const compareCatalogs = async (pair: Pair, done: Set<string>, tally: Tally): Promise<readonly Item[]> => {
  const versions = await onBoth(pair, async ({ read }) =>
    text((await read('SELECT @@version AS v'))[0], 'v'),
  );
  const known = new Map<string, Item>();
  const read = async (side: Side): Promise<Values> => {
    const items = await catalogOf(side, versions.primary === versions.replica);
    // A damaged table shows no engine, so the one that is not InnoDB counts.
    for (const [id, item] of items) if (!known.has(id) || !isTransactional(item)) known.set(id, item);
    return new Map([...items].map(([id, { value }]) => [id, value]));
  };
  const first = await onBoth(pair, read);
  const items = [...known].filter(([id]) => !done.has(id));
  const suspects = idsThatDiffer(first.primary, first.replica).filter((id) => !done.has(id));
  const { differing, unsettled } = await settle(pair, suspects, read);
  const settled = new Map(differing.map((one) => [one.id, one]));
  const changing = new Set(unsettled);
  const tables: Item[] = [];
  for (const [id, item] of items.toSorted(([, a], [, b]) => (a.name < b.name ? -1 : 1))) {
    done.add(id);
    const found = settled.get(id);
    if (found !== undefined) tally.differences.push(differenceOf(item, found));
    else if (item.type === 'table') tables.push(item);
    else if (changing.has(id))
      tally.uncompared.push({ name: item.name, because: 'it keeps changing', isTransactional: true });
  }
  return tables;
};

const caughtUp = async (pair: Pair): Promise<void> => {
  const hasArrived = await markPosition(pair);
  await poll({ everyMs: 50, signal: pair.signal }, async () => (await hasArrived()) || again);
};

const compareNew = async (
  pair: Pair,
  { scope, onProgress }: Servers,
  done: Set<string>,
  tally: Tally,
): Promise<void> => {
  await caughtUp(pair);
  const listed = await compareCatalogs(pair, done, tally);
  const tables = listed.filter((table) => scope === 'all' || !isTransactional(table));
  for (const [index, table] of tables.entries()) {
    const { name } = table;
    let rows = 0;
    const onRead = (more: number): void => {
      rows += more;
      onProgress?.({ table: name, place: index + 1, tables: tables.length, rows });
    };
    onRead(0);
    const result = await compareTable({ ...pair, onRead }, table);
    if (result.kind === 'equal') tally.equalTables += 1;
    else if (result.kind !== 'uncompared') tally.differences.push({ name, ...result });
    else tally.uncompared.push({ name, because: result.because, isTransactional: isTransactional(table) });
  }
};

const compareAll = async (pair: Pair, servers: Servers, tally: Tally): Promise<void> => {
  const done = new Set<string>();
  await compareNew(pair, servers, done, tally);
  // A table may have been renamed before its turn.
  await compareNew(pair, servers, done, tally);
  // A change that hid a difference from the search has stopped the applier by now.
  await caughtUp(pair);
};

/** Rejects only if it is aborted. What was found before a failure is part of the result. */
export const compareServers = async (servers: Servers): Promise<Findings> => {
  const { dialect, signal, catchUpMs } = servers;
  const tally: Tally = { equalTables: 0, differences: [], uncompared: [] };
  try {
    await withSide('primary', servers.primary, signal, (primary) =>
      withSide('replica', servers.replica, signal, (replica) =>
        compareAll({ dialect, primary, replica, signal, catchUpMs, onRead: () => undefined }, servers, tally),
      ),
    );
    return tally;
  } catch (error) {
    signal.throwIfAborted();
    return { ...tally, failure: messageOf(error) };
  }
};
