/** Measures how far the first copy has come, in bytes of the source's tables. */
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { showProgress, showSize } from '../../lib/quantity.ts';
import { textArray } from './closure.ts';
import { publishedOn } from './link.ts';
import { column, type Move, type Pair } from './side.ts';

export interface Copied {
  readonly bytes: number;
  readonly total: number;
}

interface Size {
  readonly name: string;
  readonly bytes: string;
  /** The planner's estimate; not above 0 if it has none. */
  readonly rows: number;
}

const sizesOn = ({ ask }: PostgresSession, tables: readonly string[]): Promise<readonly Size[]> =>
  ask<Size>(`SELECT oid::regclass AS name, pg_table_size(oid) AS bytes, reltuples AS rows FROM pg_class
    WHERE oid = ANY (${textArray(tables)}::regclass[])`);

/** `copying`: the tables whose copy is not over, with their database. One that is under way counts by its share of rows. */
export const measureCopy = async (
  move: Move,
  { database, from, to }: Pair,
  copying: readonly string[],
): Promise<Copied> => {
  const running = await to.ask<{ name: string; rows: string; bytes: string }>(
    `SELECT relid::regclass AS name, tuples_processed AS rows, bytes_processed AS bytes FROM pg_stat_progress_copy
      WHERE datname = current_database()`,
  );
  // Such a table has all its rows, and is catching up with the changes since.
  const filled = await column(to, "SELECT srrelid::regclass FROM pg_subscription_rel WHERE srsubstate = 'f'");
  const open = new Set(copying);
  const copiedOf = ({ name, bytes, rows }: Size): number => {
    if (!open.has(`${database}.${name}`) || filled.includes(name)) return Number(bytes);
    const copy = running.find((one) => one.name === name);
    if (copy === undefined) return 0;
    return Math.min(
      Number(bytes),
      rows > 0 ? (Number(bytes) * Number(copy.rows)) / rows : Number(copy.bytes),
    );
  };
  const sizes = await sizesOn(from, await publishedOn(move, from));
  return {
    bytes: Math.round(sizes.reduce((sum, one) => sum + copiedOf(one), 0)),
    total: sizes.reduce((sum, { bytes }) => sum + Number(bytes), 0),
  };
};

/** What the unit first saw of this copy, which may have begun before it. */
export interface CopyStart {
  readonly bytes: number;
  readonly agoMs: number;
}

/** The time left needs a rate, and so some progress since `start`. How long the catching up at the end takes is not known. */
export const copiedText = (copied: Copied, start: CopyStart | undefined): string =>
  start === undefined || copied.bytes <= start.bytes || copied.bytes >= copied.total
    ? `${showSize(copied.bytes)} of ${showSize(copied.total)}`
    : showProgress(copied, (start.agoMs * copied.bytes) / (copied.bytes - start.bytes));
