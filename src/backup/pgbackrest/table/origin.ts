/** Reads what a table was in the backup, and refuses one that cannot be brought back. */
import { OperatorError } from '../../../model/errors.ts';
import type { Database } from '../rows.ts';
import {
  type Column,
  columnsOf,
  dependentsOf,
  exists,
  type Part,
  partsOf,
  type Relation,
  relationsOf,
} from './definition.ts';
import { type ForeignKey, foreignKeysAround } from './foreign-keys.ts';
import { showName, sqlName, type TableName } from './names.ts';
import { type Sequence, sequencesOf } from './sequences.ts';

export interface Servers {
  readonly restored: Database;
  readonly live: Database;
}

export interface Origin {
  readonly table: Relation;
  /** The table and its partitions. */
  readonly relations: readonly Relation[];
  readonly columns: readonly Column[];
  readonly parts: readonly Part[];
  readonly keys: readonly ForeignKey[];
  readonly sequences: readonly Sequence[];
  readonly dependents: readonly string[];
}

export const byHand = 'restore it with --into DIR, and dump it by hand';

export const besideInstead = 'leave out --replace, to load it beside the live tables';

export const noTableThen = (name: TableName): OperatorError =>
  new OperatorError(
    'refused',
    `there was no table ${showName(name)} then`,
    'check its name, or choose an earlier time with --to',
  );

const otherKinds: { readonly [kind: string]: string } = {
  v: 'a view',
  m: 'a materialized view',
  f: 'a foreign table',
  S: 'a sequence',
};

/** What a relation is, unless it is a table with rows of its own. */
export const otherKindOf = ({ kind }: Relation): string | undefined =>
  kind === 'r' || kind === 'p' ? undefined : (otherKinds[kind] ?? 'no table');

export const originOf = async (restored: Database, name: TableName): Promise<Origin> => {
  const relations = await relationsOf(restored, sqlName(name));
  const [table] = relations;
  if (table === undefined) throw noTableThen(name);
  for (const one of relations) {
    const subject = one === table ? showName(name) : `the partition ${one.name}`;
    if (otherKindOf(one) !== undefined)
      throw new OperatorError('refused', `${subject} was ${otherKindOf(one)}`, byHand);
    if (one.isUnlogged && one.kind === 'r')
      throw new OperatorError(
        'refused',
        `${subject} was unlogged, so no backup has its rows`,
        `for its definition, ${byHand}`,
      );
  }
  return {
    table,
    relations,
    columns: await columnsOf(restored, table.name),
    parts: await partsOf(restored, table.name),
    keys: await foreignKeysAround(restored, table.name),
    sequences: await sequencesOf(restored, table.name),
    dependents: await dependentsOf(restored, table.name),
  };
};

/** What a replacement cannot change in the live table. */
export const refuseMisfit = async (live: Database, { table, relations, columns }: Origin): Promise<void> => {
  const refuse = (because: string, remedy: string): never => {
    throw new OperatorError('refused', because, `${remedy}; or ${besideInstead}`);
  };
  const present = await relationsOf(live, table.name);
  for (const { name, partitionKey } of relations) {
    const now = present.find((one) => one.name === name);
    if (now === undefined && (await exists(live, name)))
      refuse(`${name} is no longer a partition of ${table.name}`, 'attach it again, or drop it');
    if (now !== undefined && now.partitionKey !== partitionKey)
      refuse(`${name} was partitioned differently then`, 'drop it first');
  }
  const [heir] = present[0]?.heirs ?? [];
  if (heir !== undefined && JSON.stringify(await columnsOf(live, table.name)) !== JSON.stringify(columns))
    refuse(`${table.name} had other columns then, and ${heir} inherits them`, 'give it those columns again');
};
