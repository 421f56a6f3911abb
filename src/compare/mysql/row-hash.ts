/** The SQL that condenses a row into a number. Pure. */
import type { Column } from '../../backup/mysql/table/definition.ts';

const printedExactly = /^(\w*int|decimal|year|date|time|datetime|timestamp)$/;

/** Text without a comma. A FLOAT is printed with six digits unless it is widened, and a long value must not be copied. */
const textOf = ({ column, type }: Column): string => {
  if (printedExactly.test(type)) return `CONCAT(${column})`;
  if (type === 'float' || type === 'double') return `CONCAT(${column} * 1e0)`;
  if (['enum', 'set', 'bit'].includes(type)) return `CONCAT(CAST(${column} AS UNSIGNED))`;
  return /^(var)?(char|binary)$/.test(type) ? `HEX(${column})` : `SHA2(${column}, 256)`;
};

/** 60 bits of the SHA-256 of all stored values. The server adds such numbers up exactly, in any order. */
export const rowHash = (columns: readonly Column[]): string => {
  const texts = columns.filter(({ kind }) => kind !== 'unstored').map((one) => `IFNULL(${textOf(one)}, 'N')`);
  return `CAST(CONV(LEFT(SHA2(CONCAT_WS(',', '', ${[...texts, "''"].join(', ')}), 256), 15), 16, 10) AS UNSIGNED)`;
};
