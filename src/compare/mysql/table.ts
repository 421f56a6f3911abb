/** Compares one table that both servers have: its definition, and then its rows. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { definitionDifferences } from '../../backup/mysql/table/compare.ts';
import { typeOf } from '../../backup/mysql/table/definition.ts';
import { type Definition, printedLines } from '../../backup/mysql/table/exact-definition.ts';
import { sha256 } from '../../lib/sha256.ts';
import { hasOwnRows, type Item } from './catalog.ts';
import { onBoth, type Pair } from './pair.ts';
import { compareRows, type TableResult } from './rows.ts';
import { type ReadValues, settle } from './settle.ts';
import { ReadFailure } from './side.ts';

/** DDL fails a reading that began before it. The pause is in ms. */
const retry = { attempts: 3, pauseMs: 500 };

/** The errors of a table whose files are corrupt or gone. */
const damage = /\b(126|127|134|144|145|1034|1194|1195|1712|1812|1877|1932): /;

const compareDefinitions = async (pair: Pair, table: Item): Promise<TableResult> => {
  // Servers print one definition in several ways, so the value is its place among those seen.
  const seen: Definition[] = [];
  const read: ReadValues = async (side) => {
    if ((await typeOf(side.read, table)) === undefined) return new Map();
    const definition = { lines: await printedLines(side.read, table), expressions: [], floatDefaults: [] };
    const at = seen.findIndex((one) => definitionDifferences(one, definition).length === 0);
    return new Map([[table.name, String(at >= 0 ? at : seen.push(definition) - 1)]]);
  };
  const { differing, unsettled } = await settle(pair, [table.name], read);
  if (unsettled.length > 0) return { kind: 'uncompared', because: 'its definition keeps changing' };
  const [found] = differing;
  if (found === undefined) return { kind: 'equal' };
  const theirs = seen[Number(found.primary)];
  const ours = seen[Number(found.replica)];
  if (ours === undefined)
    return { kind: 'missing', because: 'only the primary has this table', fingerprint: '' };
  if (theirs === undefined)
    return { kind: 'extra', because: 'only the replica has this table', fingerprint: '' };
  const parts = definitionDifferences(theirs, ours).map((part) => part.replace(/^\) /, ''));
  return {
    kind: 'definition',
    because: `the definition differs in ${parts.join(', ').replaceAll(/\s+/g, ' ').slice(0, 300)}`,
    fingerprint: sha256(parts.join()).slice(0, 16),
  };
};

/** Rejects if a connection is lost, or the replica falls behind. */
export const compareTable = async (pair: Pair, table: Item, attempt = 1): Promise<TableResult> => {
  try {
    const definitions = await compareDefinitions(pair, table);
    if (definitions.kind !== 'equal' || !hasOwnRows(table)) return definitions;
    return await compareRows(pair, table);
  } catch (error) {
    if (!(error instanceof ReadFailure)) throw error;
    await onBoth(pair, ({ read }) => read('SELECT 1'));
    if (attempt < retry.attempts) {
      await sleep(retry.pauseMs, undefined, { signal: pair.signal });
      return compareTable(pair, table, attempt + 1);
    }
    // No two replicas are damaged alike.
    return error.side === 'replica' && damage.test(error.message)
      ? { kind: 'damaged', because: `it is damaged ${error.message}`, fingerprint: randomUUID() }
      : { kind: 'uncompared', because: error.message };
  }
};
