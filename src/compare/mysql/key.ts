/** The key by which a table is read in ranges, and the SQL that names its rows. A row's id is its key in digits, joined by commas. */
import { isOf, literal, quoted, type TableName } from '../../backup/mysql/table/definition.ts';
import type { Row } from '../../host/sql/port.ts';
import { text } from '../../services/mysql/dialect/rows.ts';
import type { Side } from './side.ts';

interface KeyPart {
  /** Of the table with the alias `t`. */
  readonly column: string;
  /** SQL that gives the value as a number, or in hex. */
  readonly digits: string;
  readonly literalOf: (digits: string) => string;
  /** For an ENUM: at most so many values, which are numbered from 1. */
  readonly choices?: number;
}

export interface Key {
  readonly index: string;
  readonly parts: readonly KeyPart[];
}

/** Undefined for a type whose values cannot be written back exactly, and for a SET, whose ranges use no index. */
const partOf = (name: string, definition: Row | undefined): KeyPart | undefined => {
  // In ORDER BY, a bare name would mean an alias of the same name.
  const column = `t.${quoted(name)}`;
  const type = text(definition, 'type');
  const numbered = { column, digits: `${column} + 0`, literalOf: (digits: string) => digits };
  if (type === 'enum') return { ...numbered, choices: text(definition, 'whole').split("','").length };
  if (/^(\w*int|decimal|year|bit)$/.test(type)) return numbered;
  if (/^(var)?binary$/.test(type))
    return { column, digits: `HEX(${column})`, literalOf: (hex) => `x'${hex}'` };
  if (/^(var)?char$/.test(type))
    return {
      column,
      digits: `HEX(${column})`,
      literalOf: (hex) => `_${text(definition, 'charset')} x'${hex}'`,
    };
  if (!/^(date|time|datetime|timestamp|uuid|inet[46])$/.test(type)) return undefined;
  const literalOf = (hex: string): string => literal(Buffer.from(hex, 'hex').toString());
  return { column, digits: `HEX(CAST(${column} AS CHAR CHARACTER SET ascii))`, literalOf };
};

/** The primary key, or else a unique one without NULL. Undefined if none keeps whole values in ascending order. */
export const keyOf = async ({ read }: Side, table: TableName): Promise<Key | undefined> => {
  const columns = await read(`SELECT column_name AS name, data_type AS type, column_type AS whole,
      character_set_name AS charset FROM information_schema.columns WHERE ${isOf(table)}`);
  const rows = await read(`SELECT index_name AS of_index, column_name AS name,
      nullable = '' AND sub_part IS NULL AND index_type = 'BTREE' AND collation = 'A' AS is_ordered
    FROM information_schema.statistics WHERE ${isOf(table)} AND non_unique = 0
    ORDER BY index_name <> 'PRIMARY', index_name, seq_in_index`);
  for (const [index, listed] of Map.groupBy(rows, (row) => text(row, 'of_index'))) {
    const parts = listed.flatMap((row) => {
      const definition = columns.find(({ name }) => name === row['name']);
      return (row['is_ordered'] === 1 && partOf(text(row, 'name'), definition)) || [];
    });
    if (parts.length === listed.length) return { index, parts };
  }
  return undefined;
};

export const idOf = ({ parts }: Key): string =>
  `CONCAT_WS(',', ${parts.map(({ digits }) => digits).join(', ')})`;

export const orderOf = ({ parts }: Key): string => parts.map(({ column }) => column).join(', ');

type Operator = '<' | '=' | '>';

/** The servers use an index on an ENUM only for equality, so its values are listed. A value that was invalid has the number 0. */
const term = ({ column, literalOf, choices }: KeyPart, operator: Operator, digits: string): string => {
  if (choices === undefined || operator === '=') return `${column} ${operator} ${literalOf(digits)}`;
  const numbers = Array.from({ length: choices + 1 }, (_, n) => n).filter((n) =>
    operator === '<' ? n < Number(digits) : n > Number(digits),
  );
  return numbers.length === 0 ? 'FALSE' : `${column} IN (${numbers.join()})`;
};

/** One comparison for each part of the key. */
const compared = ({ parts }: Key, id: string, operator: (part: number) => Operator): readonly string[] => {
  const values = id.split(',');
  return parts.map((part, n) => term(part, operator(n), values[n] ?? ''));
};

export const isRow = (key: Key, id: string): string => `(${compared(key, id, () => '=').join(' AND ')})`;

/** Spelt out, because the servers use no index for a comparison of rows such as (a, b) > (1, 2). */
const beyond = (key: Key, id: string, operator: '<' | '>'): string =>
  key.parts
    .map((_, last) => compared(key, id, (n) => (n < last ? '=' : operator)).slice(0, last + 1))
    .map((terms) => `(${terms.join(' AND ')})`)
    .join(' OR ');

/** An end that is undefined is open. */
export interface Range {
  readonly after: string | undefined;
  readonly upTo: string | undefined;
}

export const isWithin = (key: Key, { after, upTo }: Range): string => {
  const from = after === undefined ? 'TRUE' : beyond(key, after, '>');
  const to = upTo === undefined ? 'TRUE' : `${beyond(key, upTo, '<')} OR ${isRow(key, upTo)}`;
  return `(${from}) AND (${to})`;
};
