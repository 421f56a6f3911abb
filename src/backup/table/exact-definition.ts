/**
 * Reads a table's definition as the server holds it. SHOW CREATE TABLE prints "?" for what utf8mb3 lacks, in the members of an
 * ENUM or SET, in defaults, and on MySQL in expressions. It also rounds the default of a FLOAT. Those parts are read another way.
 */
import type { DialectName } from '../full/manifest.ts';
import { isListed, isOf, quoted, type Session, sqlName, type TableName } from './definition.ts';

export interface Definition {
  /** The lines of its CREATE TABLE, without the commas between them. */
  readonly lines: readonly string[];
  /** MySQL's expressions as its dictionary has them, each after the name of its column, index or check. */
  readonly expressions: readonly (readonly [name: string, text: string])[];
  /** Statements that set the defaults of its FLOATs again. Every ALTER TABLE rounds them. */
  readonly floatDefaults: readonly string[];
}

const text = String.raw`x?'(?:[^'\\]|''|\\.)*'`;
const id = '`(?:[^`]|``)+`';

const columnLine = new RegExp(
  String.raw`^ {2}(?<column>${id}) (?<type>\w+)(?<size>\((?:${text}|[\d,])+\))?` +
    String.raw`(?:(?<between>[^'(]*? DEFAULT )(?<value>${text}|0x[\dA-F]*|[-\d.e]+)(?= |$))?(?<rest>.*)$`,
  's',
);

/** In backticks. Undefined for a line that defines no column. */
export const columnIn = (line: string): string | undefined => columnLine.exec(line)?.groups?.['column'];

const ordinals = {
  enum: (count: number): string[] => Array.from({ length: count }, (_, n) => `(${n + 1})`),
  set: (count: number): string[] => Array.from({ length: count }, (_, n) => `(1 << ${n})`),
};

interface PrintedColumn {
  readonly table: TableName;
  readonly line: string;
  readonly column: string;
  readonly type: string;
}

/** Inserts `rows` into a temporary copy of the column, and returns what they hold, as hexadecimal literals. */
const heldIn = async (ask: Session, { table, line, column }: PrintedColumn, rows: readonly string[]) => {
  const probe = sqlName({ ...table, table: 'hostkeel_column' });
  // MySQL copies its default, which may name other columns.
  const named = new Set(line.replaceAll(new RegExp(text, 'gs'), '').match(new RegExp(id, 'g')));
  const others = [...named].flatMap((other) => (other === column ? [] : `0 AS ${other}`));
  const found = await ask(
    'SET SESSION sql_log_bin = 0 /*!80013 , sql_require_primary_key = 0 */',
    `CREATE TEMPORARY TABLE ${probe} SELECT ${[...others, column].join(', ')} FROM ${sqlName(table)} LIMIT 0`,
    `INSERT INTO ${probe} (${column}) VALUES ${rows.join(', ')}`,
    `SELECT HEX(${column}) AS bytes, CHARSET(${column}) AS charset FROM ${probe} p ORDER BY p.${column}`,
  );
  return { literals: found.map(({ bytes }) => `x'${bytes}'`), charset: String(found[0]?.['charset']) };
};

const membersOf = async (ask: Session, printed: PrintedColumn, size: string): Promise<string> => {
  if (!isListed(printed.type)) return size;
  const count = size.match(new RegExp(text, 'gs'))?.length ?? 0;
  return `(${(await heldIn(ask, printed, ordinals[printed.type](count))).literals.join(',')})`;
};

const defaultOf = async (ask: Session, printed: PrintedColumn, value: string): Promise<string> => {
  const { table, column, type } = printed;
  if (/^(enum|set|(var)?(char|binary))$/.test(type)) {
    const { literals, charset } = await heldIn(ask, printed, ['(DEFAULT)']);
    return `_${charset} ${literals[0]}`;
  }
  if (type !== 'float') return value;
  // A copy of the column has the rounded default, so only a row of the table itself can tell.
  const [row] = await ask(`SELECT DEFAULT(${column}) * 1e0 AS value FROM ${sqlName(table)} LIMIT 1`);
  return row === undefined ? value : Number(row['value']).toExponential();
};

/** MySQL's information_schema has them with quotes escaped, and with each byte as one character. */
const expressionsOf = async (ask: Session, name: TableName): Promise<Definition['expressions']> => {
  const rows = await ask(`SELECT column_name AS name,
      IF(extra LIKE '%DEFAULT_GENERATED%', column_default, generation_expression) AS text
    FROM information_schema.columns WHERE ${isOf(name)}
    UNION ALL SELECT index_name, expression FROM information_schema.statistics WHERE ${isOf(name)}
    UNION ALL SELECT constraint_name, check_clause FROM information_schema.check_constraints
      JOIN information_schema.table_constraints USING (constraint_schema, constraint_name) WHERE ${isOf(name)}`);
  return rows
    .filter((row) => row['text'])
    .map((row) => [
      quoted(String(row['name'])),
      Buffer.from(String(row['text']).replaceAll(/\\(['\\])/g, '$1'), 'latin1').toString(),
    ]);
};

const withExpressions = (line: string, expressions: Definition['expressions']): string =>
  expressions
    .filter(([name]) => name === new RegExp(id).exec(line)?.[0])
    .reduce(
      (mended, [, exact]) =>
        mended.replace(exact.replaceAll(/[\u{10000}-\u{10ffff}]/gu, '????'), () => exact),
      line,
    );

/** One for each column, index and constraint. From the closing bracket on come the table's options and partitions. */
export const printedLines = async (ask: Session, name: TableName): Promise<readonly string[]> =>
  String((await ask(`SHOW CREATE TABLE ${sqlName(name)}`))[0]?.['Create Table'])
    .split(/\n(?=\))/)
    .flatMap((part, n) => (n === 0 ? part.split(/,?\n/) : [part]));

export const definitionOf = async (
  ask: Session,
  name: TableName,
  dialect: DialectName,
): Promise<Definition> => {
  const expressions = dialect === 'mysql' ? await expressionsOf(ask, name) : [];
  const printed = await printedLines(ask, name);
  const [lines, floatDefaults]: [string[], string[]] = [[], []];
  for (const line of printed.map((one) => withExpressions(one, expressions))) {
    const { column, type = '', size = '', between = '', value, rest } = columnLine.exec(line)?.groups ?? {};
    if (column === undefined) {
      lines.push(line);
      continue;
    }
    const own = { table: name, line, column, type };
    const exact = value === undefined ? '' : await defaultOf(ask, own, value);
    lines.push(`  ${column} ${type}${await membersOf(ask, own, size)}${between}${exact}${rest}`);
    if (type === 'float' && value !== undefined)
      floatDefaults.push(`ALTER COLUMN ${column} SET DEFAULT ${exact}`);
  }
  return {
    lines,
    expressions,
    floatDefaults:
      floatDefaults.length === 0 ? [] : [`ALTER TABLE ${sqlName(name)} ${floatDefaults.join(', ')}`],
  };
};

/** The statement that makes a table of this definition under another name. */
export const createStatement = ({ lines }: Pick<Definition, 'lines'>, name: TableName): string => {
  const end = lines.findIndex((line) => line.startsWith(')'));
  return [`CREATE TABLE ${sqlName(name)} (`, lines.slice(1, end).join(',\n'), ...lines.slice(end)].join('\n');
};
