/** Reads the names that `--table` and `--as` give. Pure. */
import { identifier } from '../../../lib/postgresql-quote.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { TablesRequest } from '../../backups.ts';

export interface TableName {
  readonly database: string;
  readonly schema: string;
  readonly table: string;
}

export interface WantedTable {
  readonly name: TableName;
  /** The other name in the same schema: of the restored table, or with `--replace` of the copy of the live one. */
  readonly aside: TableName;
}

export const sqlName = ({ schema, table }: TableName): string => `${identifier(schema)}.${identifier(table)}`;

/** As `--table` takes it. */
export const showName = ({ database, schema, table }: TableName): string =>
  [database, ...(schema === 'public' ? [] : [schema]), table]
    .map((part) => (/[."]/.test(part) ? identifier(part) : part))
    .join('.');

/** In bytes. The server would cut a longer name without an error. */
const longestName = 63;

const fits = (name: string): boolean => Buffer.byteLength(name) <= longestName;

export const withSuffix = (name: string, suffix: string): string =>
  fits(name + suffix) ? name + suffix : withSuffix([...name].slice(0, -1).join(''), suffix);

/** Empty unless all of the text is names with dots between them. Their case counts. */
const namesIn = (typed: string): readonly string[] => {
  const parts: readonly string[] = typed.match(/"(?:[^"]|"")+"|[^."]+/g) ?? [];
  const names = parts.map((part) => (part.startsWith('"') ? part.slice(1, -1).replaceAll('""', '"') : part));
  return parts.join('.') === typed && names.every(fits) ? names : [];
};

type Request = Pick<TablesRequest, 'tables' | 'as' | 'replaces'>;

const wantedTable = (typed: string, { as, replaces }: Request, now: Date): WantedTable => {
  const [database, ...rest] = namesIn(typed);
  const [table, schema = 'public', surplus] = rest.toReversed();
  if (database === undefined || table === undefined || surplus !== undefined)
    throw new OperatorError(
      'usage',
      `--table ${typed} names no table`,
      `write --table DATABASE.TABLE or DATABASE.SCHEMA.TABLE, and a name that has a dot in double quotes: --table 'shop."a.b"'`,
    );
  if (/^(pg_|information_schema$|hostkeel(_restoring)?$)/.test(schema))
    throw new OperatorError(
      'refused',
      `the schema ${schema} is the server's or the agent's`,
      'name a table of your own',
    );
  const suffix = `_${replaces ? 'replaced' : 'restored'}_${now.toISOString().slice(0, 19).replaceAll(/\D/g, '')}`;
  const [aside, ...more] = as === undefined ? [withSuffix(table, suffix)] : namesIn(as);
  if (aside === undefined || more.length > 0)
    throw new OperatorError(
      'usage',
      `--as "${as}" is not a valid table name`,
      `give one of at most ${longestName} bytes, without a database or a schema: it stays in ${schema}`,
    );
  return { name: { database, schema, table }, aside: { database, schema, table: aside } };
};

export const wantedTables = (request: Request, now: Date): readonly WantedTable[] => {
  const tables = request.tables.map((typed) => wantedTable(typed, request, now));
  const twice = tables.map(({ aside }) => showName(aside)).find((name, n, all) => all.indexOf(name) < n);
  if (twice === undefined) return tables;
  throw new OperatorError(
    'usage',
    `two tables would get the name ${twice}`,
    'name each table once, and leave out --as',
  );
};
