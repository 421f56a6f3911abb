/** The prepared XA transactions of MariaDB and MySQL. Pure. */

type Dialect = 'mariadb' | 'mysql';

/** Lists them, with ids that can be typed. */
export const recover = { mariadb: "XA RECOVER FORMAT = 'SQL'", mysql: 'XA RECOVER CONVERT XID' } as const;

const xidPart = (hex: string): string => {
  const plain = Buffer.from(hex, 'hex').toString('latin1');
  return /^[\w.:-]*$/.test(plain) ? `'${plain}'` : `X'${hex}'`;
};

/** The id of such a row, as XA COMMIT and XA ROLLBACK take it. */
export const xidOf = (
  dialect: Dialect,
  row: { readonly [column: string]: string | number | null },
): string => {
  const data = String(row['data'] ?? '');
  if (dialect === 'mariadb') return data;
  const hex = data.replace(/^0x/, '');
  const split = 2 * Number(row['gtrid_length']);
  return `${xidPart(hex.slice(0, split))},${xidPart(hex.slice(split))},${row['formatID']}`;
};
