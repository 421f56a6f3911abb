/** Finds where an AUTO_INCREMENT column or a sequence of MariaDB ends, and the statements that move that end. Pure. */
import { someNames } from '../../../lib/some-names.ts';
import { type Cure, endlessCure, manualCure, sqlCommand } from '../../common/forecast/text.ts';
import type { Counter } from '../../common/forecast/verdicts.ts';
import { qualified, quoteName } from '../contents/names.ts';

export interface Table {
  readonly schema: string;
  readonly name: string;
}

export interface Column {
  readonly table: Table;
  readonly name: string;
  readonly type: string;
  readonly isUnsigned: boolean;
  readonly isNullable: boolean;
  readonly isInvisible: boolean;
  readonly comment: string;
  /** The foreign keys that refer to it, for people. The server changes its type only without them. */
  readonly foreignKeys: readonly string[];
}

export interface Sequence extends Table {
  /** The first value that the server has not cached, and so the next one after a restart or a failover. */
  readonly next: bigint;
  readonly start: bigint;
  readonly ascends: boolean;
  /** Its maximum, or its minimum if it counts down. */
  readonly bound: bigint;
  readonly cycles: boolean;
}

const bits: { readonly [type: string]: bigint } = { tinyint: 8n, smallint: 16n, mediumint: 24n, int: 32n };

const endOf = ({ type, isUnsigned }: Column, ascends = true): bigint => {
  const half = 1n << ((bits[type] ?? 64n) - 1n);
  if (isUnsigned) return ascends ? 2n * half - 1n : 0n;
  return ascends ? half - 1n : -half;
};

const nameOf = ({ table, name }: Column): string => `${table.schema}.${table.name}.${name}`;

const typeOf = ({ type, isUnsigned }: Column): string => `${type}${isUnsigned ? ' unsigned' : ''}`;

/** MODIFY drops every attribute that it does not repeat. */
const widening = (column: Column, source: string): string => {
  const comment = column.comment.replaceAll(/['\\]/g, '$&$&').replaceAll('\n', '\\n');
  const definition = [
    column.isUnsigned || column.type === 'bigint' ? 'BIGINT UNSIGNED' : 'BIGINT',
    ...(column.isNullable ? [] : ['NOT NULL']),
    source,
    ...(column.isInvisible ? ['INVISIBLE'] : []),
    ...(comment === '' ? [] : [`COMMENT '${comment}'`]),
  ];
  return `ALTER TABLE ${qualified(column.table)} MODIFY ${quoteName(column.name)} ${definition.join(' ')}`;
};

const wideningCure = (service: string, column: Column, source: string): Cure =>
  column.foreignKeys.length === 0
    ? {
        command: sqlCommand(service, [widening(column, source)]),
        caution: 'this copies the table, and holds up its writes',
      }
    : manualCure(
        `drop the foreign keys ${someNames(column.foreignKeys)}, run ${widening(column, source)}, give their columns that type, and add the keys again`,
      );

export const autoIncrementOf = (service: string, column: Column, next: bigint): Counter => ({
  name: `the AUTO_INCREMENT of ${nameOf(column)}`,
  start: 0n,
  value: next - 1n,
  end: endOf(column),
  endsBy: `the end of ${typeOf(column)}`,
  ...(column.type === 'bigint' && column.isUnsigned
    ? endlessCure
    : wideningCure(service, column, 'AUTO_INCREMENT')),
});

/** The bound of a sequence with NOMAXVALUE. */
const widestBound = (1n << 63n) - 2n;

/** `column`: one that has the sequence as its default. Undefined for a sequence that begins again before that overflows. */
export const sequenceOf = (
  service: string,
  sequence: Sequence,
  column: Column | undefined,
): Counter | undefined => {
  const { schema, name, next, start, ascends, bound, cycles } = sequence;
  const isBefore = (a: bigint, b: bigint): boolean => (ascends ? a < b : a > b);
  const tight = column && isBefore(endOf(column, ascends), bound) ? column : undefined;
  if (cycles && tight === undefined) return undefined;
  const end = tight ? endOf(tight, ascends) : bound;
  const cureOf = (): Cure => {
    if (tight) return wideningCure(service, tight, `DEFAULT NEXTVAL(${qualified(sequence)})`);
    if (!isBefore(bound, ascends ? widestBound : -widestBound)) return endlessCure;
    return {
      command: sqlCommand(service, [
        `ALTER SEQUENCE ${qualified(sequence)} ${ascends ? 'NOMAXVALUE' : 'NOMINVALUE'}`,
      ]),
    };
  };
  return {
    name: `the sequence ${schema}.${name}`,
    // A sequence may start beyond the end of a column.
    start: isBefore(start, end) ? start : 0n,
    value: next,
    end,
    endsBy: tight ? `the end of the ${typeOf(tight)} column ${nameOf(tight)}` : 'its own end',
    ...cureOf(),
  };
};
