/** Compares the rows of a table that both servers define alike. */
import { columnsOf, type TableName } from '../../backup/mysql/table/definition.ts';
import { sha256 } from '../../lib/sha256.ts';
import type { Difference } from '../../model/comparison.ts';
import { keyOf } from './key.ts';
import type { Pair } from './pair.ts';
import { rowHash } from './row-hash.ts';
import { type Differing, settle } from './settle.ts';
import { searchByHash, searchByKey } from './suspects.ts';

export type TableResult =
  | { readonly kind: 'equal' }
  | { readonly kind: 'uncompared'; readonly because: string }
  | Omit<Difference, 'name'>;

/** Suspects are gathered, so that a lagging replica is waited for once for many ranges. */
const suspectsAtOnce = 500;
/** The search ends with more differing rows than this. */
const mostCounted = 999;

const rowsText = (differing: readonly Differing[]): string => {
  const missing = differing.filter(({ replica }) => replica === undefined).length;
  const extra = differing.filter(({ primary }) => primary === undefined).length;
  const parts = [
    { count: missing, what: 'only on the primary' },
    { count: extra, what: 'only on the replica' },
    { count: differing.length - missing - extra, what: 'different' },
  ].filter(({ count }) => count > 0);
  const text = parts.map(({ count, what }) => `${count} ${count === 1 ? 'row is' : 'rows are'} ${what}`);
  return `${text.join(', ')}${differing.length > mostCounted ? '; the rest was not counted' : ''}`;
};

/** Which rows are found before the search ends depends on the load, so only a full count tells replicas apart. */
const fingerprintOf = (differing: readonly Differing[]): string => {
  if (differing.length > mostCounted) return 'many rows';
  const rows = differing.map(({ id, replica }) => `${id} ${replica}`);
  return sha256(rows.toSorted().join('\n')).slice(0, 16);
};

export const compareRows = async (pair: Pair, table: TableName): Promise<TableResult> => {
  const columns = await columnsOf(pair.primary.read, table);
  // The primary has dropped it since.
  if (columns.length === 0) return { kind: 'equal' };
  const hash = rowHash(columns);
  const key = await keyOf(pair.primary, table);
  const { suspects, read } = key ? searchByKey(pair, table, key, hash) : searchByHash(pair, table, hash);
  const differing: Differing[] = [];
  let unsettled = 0;
  let waiting: readonly string[] = [];
  let next = await suspects.next();
  while (differing.length <= mostCounted && (!next.done || waiting.length > 0)) {
    if (!next.done && waiting.length < suspectsAtOnce) {
      waiting = waiting.concat(next.value);
      next = await suspects.next();
      continue;
    }
    const settled = await settle(pair, waiting.slice(0, suspectsAtOnce), read);
    waiting = waiting.slice(suspectsAtOnce);
    differing.push(...settled.differing);
    unsettled += settled.unsettled.length;
  }
  if (differing.length > 0)
    return { kind: 'rows', because: rowsText(differing), fingerprint: fingerprintOf(differing) };
  if (next.done && next.value !== undefined) return { kind: 'uncompared', because: next.value };
  return unsettled === 0
    ? { kind: 'equal' }
    : {
        kind: 'uncompared',
        because: `${unsettled} of its rows kept changing, or waited for an acknowledgement`,
      };
};
