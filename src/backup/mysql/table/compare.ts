/** Compares a loaded table with its origin, in definition and in values. */
import type { Checksums } from '../../runner/checksums.ts';
import { type Column, isListed, type Session, sqlName, type TableName } from './definition.ts';
import { columnIn, type Definition } from './exact-definition.ts';

/**
 * Drops what two servers print differently for the same table. A collation implies its character set. MariaDB's comments name an old
 * format of times, and options of an engine that the table has left. Earlier series print utf8mb3 as utf8, and an integer's width.
 */
const comparable = (line: string): string =>
  line
    .replace(/ CHARACTER SET \w+(?= COLLATE )/, '')
    .replaceAll(/ \/\* (mariadb-5\.3|`\w+`=.*?) \*\//g, '')
    .replaceAll(/\butf8(?=\b|_)/g, 'utf8mb3')
    .replace(/(?<=` \w*int)\(\d+\)(?!.* zerofill)/, '')
    .replace(/^(\).*) AUTO_INCREMENT=\d+/, '$1')
    .trim();

/** By what each describes. Indexes may be printed in any order. */
const partsOf = ({ lines, expressions }: Definition): ReadonlyMap<string, string> => {
  const columns = lines.flatMap((line) => columnIn(line) ?? []);
  const parts = lines.slice(1).map((line): [string, string] => {
    const column = columnIn(line);
    const name = column ?? /^ {2}(?:\w+ )*?(?:KEY|CONSTRAINT) (`(?:[^`]|``)+`)/.exec(line)?.[1];
    const held = expressions.filter(([of]) => of === name).map(([, text]) => text);
    return [
      column ? `column ${column}` : comparable(line),
      [comparable(line), ...held.toSorted()].join('\n'),
    ];
  });
  return new Map([...parts, ['the order of the columns', columns.join()]]);
};

/** Names each column, index or option that is defined differently. */
export const definitionDifferences = (origin: Definition, copy: Definition): readonly string[] => {
  const one = partsOf(origin);
  const other = partsOf(copy);
  return [...new Set([...one.keys(), ...other.keys()])].filter((part) => one.get(part) !== other.get(part));
};

/** A FLOAT is printed with six digits, and a date in MySQL's JSON like a string. */
const checksumOf = ({ column, type }: Column): string => {
  if (type === 'float' || type === 'double') return `CRC32(${column} * 1e0)`;
  if (type === 'json') return `CRC32(${column}) + (${column} <> CAST(CONCAT(${column}) AS JSON))`;
  return isListed(type) ? `CRC32(CAST(${column} AS UNSIGNED))` : `CRC32(${column})`;
};

/** Reads the table once. */
export const checksumsOf = async (
  ask: Session,
  name: TableName,
  all: readonly Column[],
): Promise<Checksums> => {
  const columns = all.filter(({ kind }) => kind !== 'unstored');
  const sums = columns.map((column) => `IFNULL(${checksumOf(column)}, 1 << 32)`);
  const [row = {}] =
    await ask(`SELECT COUNT(*) AS count, SUM(CRC32(CONCAT_WS(',', ${sums.join(', ')}))) AS whole,
    ${sums.map((sum, n) => `SUM(${sum}) AS c${n}`).join(', ')} FROM ${sqlName(name)}`);
  return {
    rows: Number(row['count']),
    whole: String(row['whole']),
    columns: new Map(columns.map(({ column }, n) => [column, String(row[`c${n}`])])),
  };
};

export { valueDifference } from '../../runner/checksums.ts';
