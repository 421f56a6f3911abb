/** Finds the rows of a table that differ at a first reading. The servers add up hashes, and list rows only where the sums differ. */
import { setTimeout as sleep } from 'node:timers/promises';
import { sqlName, type TableName } from '../../backup/mysql/table/definition.ts';
import type { Row } from '../../host/sql/port.ts';
import { number, text } from '../../services/mysql/dialect/rows.ts';
import { idOf, isRow, isWithin, type Key, orderOf, type Range } from './key.ts';
import { onBoth, type Pair } from './pair.ts';
import { idsThatDiffer, type ReadValues, type Values } from './settle.ts';
import type { Side } from './side.ts';

export interface Search {
  /** The ids of such rows, some at a time. It returns why it has left a part of the table out, if it has. */
  readonly suspects: AsyncGenerator<readonly string[], string | undefined>;
  readonly read: ReadValues;
}

export const valuesOf = (rows: readonly Row[]): Values =>
  new Map(rows.map((row) => [text(row, 'id'), text(row, 'value')]));

/**
 * The rows in one range. Their number follows the time that a range takes, in ms. It may take `seeks` times as long as finding
 * its end did, because a shorter range would not save that time.
 */
const chunk = { first: 100, least: 10, most: 20_000, ms: 50, seeks: 3 };

/** A row's value is its hash. */
export const searchByKey = (pair: Pair, table: TableName, key: Key, hash: string): Search => {
  const source = `${sqlName(table)} AS t${key.index === 'PRIMARY' ? ' FORCE INDEX (PRIMARY)' : ''}`;
  const inOrder = (range: Range): string =>
    `FROM ${source} WHERE ${isWithin(key, range)} ORDER BY ${orderOf(key)}`;

  let seekMs = 0;
  const nextRange = async ({ read }: Side, after: string | undefined, rows: number): Promise<Range> => {
    const began = performance.now();
    const [last] = await read(
      `SELECT ${idOf(key)} AS id ${inOrder({ after, upTo: undefined })} LIMIT 1 OFFSET ${rows - 1}`,
    );
    seekMs = performance.now() - began;
    return { after, upTo: last && text(last, 'id') };
  };

  /** Its suspects; or the server that has `limit` rows or more in the range, and so has to choose a shorter one. */
  const examine = async (range: Range, limit: number): Promise<readonly string[] | Side> => {
    const sums = await onBoth(pair, async ({ read }) => {
      const [row] = await read(`SELECT COUNT(*) AS count, SUM(hash) AS sum
        FROM (SELECT ${hash} AS hash ${inOrder(range)} LIMIT ${limit}) AS hashes`);
      return { count: number(row, 'count'), sum: text(row, 'sum') };
    });
    if (sums.primary.count >= limit) return pair.primary;
    if (sums.replica.count >= limit) return pair.replica;
    if (sums.primary.count === sums.replica.count && sums.primary.sum === sums.replica.sum) return [];
    const listed = await onBoth(pair, ({ read }) =>
      read(`SELECT ${idOf(key)} AS id, ${hash} AS value ${inOrder(range)} LIMIT ${limit}`),
    );
    if (listed.primary.length >= limit) return pair.primary;
    if (listed.replica.length >= limit) return pair.replica;
    return idsThatDiffer(valuesOf(listed.primary), valuesOf(listed.replica));
  };

  async function* suspects(): Search['suspects'] {
    let rows = chunk.first;
    let range = await nextRange(pair.primary, undefined, rows);
    for (let shortened = 0; shortened < 10;) {
      const began = performance.now();
      const found = await examine(range, 2 * rows);
      const tookMs = performance.now() - began;
      if ('read' in found) {
        shortened += 1;
        range = await nextRange(found, range.after, rows);
        continue;
      }
      shortened = 0;
      yield found;
      if (range.upTo === undefined) return undefined;
      pair.onRead(rows);
      const allowedMs = Math.max(chunk.ms, chunk.seeks * seekMs);
      rows = Math.round(Math.max(chunk.least, Math.min(chunk.most, 2 * rows, (rows * allowedMs) / tookMs)));
      // Clients get the processor, and a table outside InnoDB, for a third of the time.
      await sleep(tookMs / 2, undefined, { signal: pair.signal });
      range = await nextRange(pair.primary, range.upTo, rows);
    }
    return 'rows arrive faster than they are read';
  }

  return {
    suspects: suspects(),
    read: async ({ read }, ids) =>
      valuesOf(
        await read(`SELECT ${idOf(key)} AS id, ${hash} AS value FROM ${source}
          WHERE ${ids.map((id) => isRow(key, id)).join(' OR ')}`),
      ),
  };
};

const buckets = 16_384;
/** Each listing reads the whole table. */
const listing = { rows: 40_000, most: 20 };

/** Without a key, a row's id is its hash, and its value is how often the table has it. */
export const searchByHash = (pair: Pair, table: TableName, hash: string): Search => {
  const counts = async ({ read }: Side, condition: string): Promise<Values> =>
    valuesOf(
      await read(`SELECT ${hash} AS id, COUNT(*) AS value FROM ${sqlName(table)} WHERE ${condition}
        GROUP BY 1 LIMIT ${2 * listing.rows}`),
    );

  async function* suspects(): Search['suspects'] {
    const sums = await onBoth(pair, async ({ read }) =>
      valuesOf(
        await read(`SELECT ${hash} % ${buckets} AS id, CONCAT(COUNT(*), ' ', SUM(${hash})) AS value
          FROM ${sqlName(table)} GROUP BY 1`),
      ),
    );
    const differing = [...idsThatDiffer(sums.primary, sums.replica)];
    const sizes = [...sums.primary.values(), ...sums.replica.values()].map((sum) => Number.parseInt(sum, 10));
    const bucketsAtOnce = Math.ceil(listing.rows / Math.max(1, ...sizes));
    for (let listings = 0; differing.length > 0; listings++) {
      const some = differing.splice(0, bucketsAtOnce);
      const listed = await onBoth(pair, (side) => counts(side, `${hash} % ${buckets} IN (${some.join()})`));
      const isCutShort = Math.max(listed.primary.size, listed.replica.size) >= 2 * listing.rows;
      if (isCutShort || listings === listing.most)
        return 'it is too large and too busy for a table without a key';
      yield idsThatDiffer(listed.primary, listed.replica);
    }
    return undefined;
  }

  return { suspects: suspects(), read: (side, ids) => counts(side, `${hash} IN (${ids.join()})`) };
};
