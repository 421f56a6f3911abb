/** The names of `restore --table` for PostgreSQL. */
import { expect, it } from 'vitest';
import { showName, wantedTables } from '../../../../src/backup/pgbackrest/table/names.ts';

const wanted = (tables: string[], as?: string) => wantedTables({ tables, as, replaces: false }, new Date(0));

it.for(['shop.Orders', 'shop.sales.orders', '"a.b"."c""d".e f'])('shows %s as it is typed', (typed) => {
  expect(wanted([typed]).map(({ name }) => showName(name))).toEqual([typed]);
});

it.for(['orders', 'a.b.c.d', 'a..b', 'a.b.', 'a."b', 'a.""', `a.${'é'.repeat(32)}`])(
  'refuses %s',
  (typed) => {
    expect(() => wanted([typed])).toThrow('names no table');
  },
);

it('shortens the name of a copy by whole characters', () => {
  expect(wanted([`a.${'é'.repeat(31)}`])[0]?.aside.table).toBe(`${'é'.repeat(19)}_restored_19700101000000`);
});

it("refuses one name for two tables, another schema, and the server's tables", () => {
  expect(() => wanted(['a.b', 'a.public.c'], 'd')).toThrow('two tables would get the name a.d');
  expect(() => wanted(['a.b'], 'c.d')).toThrow('not a valid table name');
  expect(() => wanted(['a.pg_catalog.pg_authid'])).toThrow("is the server's");
});
