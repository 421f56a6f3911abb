/** Finds where a PostgreSQL sequence ends, and the statements that move that end. Pure. */
import { someNames } from '../../../lib/some-names.ts';
import { type Cure, endlessCure, manualCure } from '../../common/forecast/text.ts';
import type { Counter } from '../../common/forecast/verdicts.ts';
import { commandIn, sqlName } from './cures.ts';

const bits = { smallint: 16n, integer: 32n, bigint: 64n } as const;

type IntegerType = keyof typeof bits;

export interface Sequence {
  readonly oid: number;
  readonly schema: string;
  readonly name: string;
  readonly type: IntegerType;
  readonly start: string;
  readonly ascends: boolean;
  /** Its maximum, or its minimum if it counts down. */
  readonly bound: string;
  readonly cycles: boolean;
  /** The columns that get its values, and are narrower than bigint. */
  readonly columns: readonly {
    readonly schema: string;
    readonly table: string;
    readonly name: string;
    readonly type: IntegerType;
    readonly isPartitionKey: boolean;
    /** What keeps its type from changing, as the server describes it: views, policies, triggers, generated columns. */
    readonly dependents: readonly string[];
  }[];
}

/** Undefined for a sequence that begins again before any column overflows. */
export const counterOf = (
  service: string,
  database: string,
  sequence: Sequence,
  value: bigint,
): Counter | undefined => {
  const { schema, name, ascends, cycles } = sequence;
  const endOf = (type: IntegerType): bigint =>
    ascends ? (1n << (bits[type] - 1n)) - 1n : -(1n << (bits[type] - 1n));
  const isBefore = (a: bigint, b: bigint): boolean => (ascends ? a < b : a > b);
  const bound = BigInt(sequence.bound);
  const start = BigInt(sequence.start);
  const columns = sequence.columns.toSorted((a, b) => Number(bits[a.type] - bits[b.type]));
  const tight = columns.find(({ type }) => isBefore(endOf(type), bound));
  if (cycles && tight === undefined) return undefined;
  const end = tight ? endOf(tight.type) : bound;
  const raisesBound = !cycles && isBefore(bound, endOf('bigint'));
  const statements = [
    ...columns.map(
      (one) => `ALTER TABLE ${sqlName(one.schema, one.table)} ALTER ${sqlName(one.name)} TYPE bigint`,
    ),
    ...(raisesBound
      ? [`ALTER SEQUENCE ${sqlName(schema, name)} AS bigint NO ${ascends ? 'MAXVALUE' : 'MINVALUE'}`]
      : []),
  ];
  const cureOf = (): Cure => {
    if (statements.length === 0) return endlessCure;
    if (columns.some(({ isPartitionKey }) => isPartitionKey))
      return manualCure('the type of a partition key cannot change, so the rows need a new table');
    const dependents = [...new Set(columns.flatMap((one) => one.dependents))];
    if (dependents.length > 0)
      return manualCure(
        `in one migration, drop ${someNames(dependents)}, run ${statements.join('; ')}, and create again what you dropped`,
      );
    // As one transaction.
    const command = commandIn(service, database, statements.join('; '));
    return columns.length === 0 ? { command } : { command, caution: 'this locks and rewrites the table' };
  };
  return {
    name: `the sequence ${schema}.${name} in ${database}`,
    // A sequence may start beyond the end of a column.
    start: isBefore(start, end) ? start : 0n,
    value,
    end,
    endsBy: tight
      ? `the end of the ${tight.type} column ${tight.schema}.${tight.table}.${tight.name}`
      : 'its own end',
    ...cureOf(),
  };
};
