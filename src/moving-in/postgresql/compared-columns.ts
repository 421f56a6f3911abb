/**
 * Notices a change of columns after the rows were compared. It is repeated by hand on each side, and a default such as now() then
 * gives the two sides different values.
 */
import { sha256 } from '../../lib/sha256.ts';
import type { Difference } from '../report.ts';
import { readSchema } from './catalog.ts';
import { type Direction, inDatabase, type Move } from './side.ts';

/** A digest of the columns, by the name of their relation. */
export type ColumnDigests = { readonly [name: string]: string };

export const readColumnDigests = async (
  move: Move,
  { from, databases }: Direction,
): Promise<ColumnDigests> => {
  const digests: { [name: string]: string } = {};
  for (const database of databases) {
    const columns = (await inDatabase(move, from, database, readSchema)).filter(({ part }) =>
      part.startsWith('column '),
    );
    for (const [name, own] of Map.groupBy(columns, (column) => column.name))
      digests[name] = sha256(
        own
          .map(({ part, definition }) => `${part} ${definition}`)
          .toSorted()
          .join(),
      );
  }
  return digests;
};

export const changedColumns = (compared: ColumnDigests, now: ColumnDigests): readonly Difference[] =>
  Object.entries(compared).flatMap(([name, digest]) =>
    (now[name] ?? digest) === digest
      ? []
      : { name, kind: 'unknown', because: 'its columns have changed since the comparison' },
  );
