/** Compares the values of a table with those of its copy, in any database. Pure. */

export interface Checksums {
  readonly rows: number;
  /** Of whole rows, and of each column. They are sums, so the order of the rows does not count. */
  readonly whole: string;
  readonly columns: ReadonlyMap<string, string>;
}

const differingColumns = (origin: Checksums, copy: Checksums): readonly string[] =>
  [...origin.columns].flatMap(([column, sum]) => (copy.columns.get(column) === sum ? [] : column));

/** Undefined if the values are equal. */
export const valueDifference = (origin: Checksums, copy: Checksums): string | undefined => {
  if (origin.rows !== copy.rows) return `${copy.rows} of its ${origin.rows} rows have arrived`;
  const columns = differingColumns(origin, copy).map((column) => `column ${column}`);
  if (columns.length > 0) return `the values of ${columns.join(', ')} differ`;
  return origin.whole === copy.whole ? undefined : 'its values are in other rows';
};
