/** Reads a table's triggers and constraints, and the foreign keys that point at it. */
import type { DialectName } from '../full/manifest.ts';
import { isOf, literal, quoted, type Session, showName, sqlName, type TableName } from './definition.ts';
import { type Definition, printedLines } from './exact-definition.ts';

/** Something whose name is unique in its database, so that only one table can have it. */
export interface Attachment {
  /** `trigger audit`, for people. */
  readonly what: string;
  readonly drop: string;
  readonly create: readonly string[];
}

/** MariaDB names a CHECK per table, so that stays in the definition. */
const constraintIn = (line: string, dialect: DialectName) => {
  const [, id, kind = ''] = /^ {2}CONSTRAINT (`(?:[^`]|``)+`) (FOREIGN KEY|CHECK) /.exec(line) ?? [];
  return id === undefined || (kind === 'CHECK' && dialect === 'mariadb') ? undefined : { id, kind };
};

export const withoutAttachments = (definition: Definition, dialect: DialectName): Definition => ({
  ...definition,
  lines: definition.lines.filter((line) => constraintIn(line, dialect) === undefined),
});

const constraintsIn = (
  lines: readonly string[],
  name: TableName,
  dialect: DialectName,
): readonly Attachment[] =>
  lines.flatMap((line) => {
    const { id, kind } = constraintIn(line, dialect) ?? {};
    if (kind === undefined) return [];
    const alter = `ALTER TABLE ${sqlName(name)}`;
    return [
      {
        what: `${kind.toLowerCase()} ${id}`,
        drop: `${alter} DROP ${kind} ${id}`,
        create: [`${alter} ADD ${line.trim()}`],
      },
    ];
  });

/** In the order in which they fire. */
const triggersOf = async (ask: Session, name: TableName): Promise<readonly Attachment[]> => {
  const rows = await ask(`SELECT trigger_name AS name FROM information_schema.triggers
    WHERE ${isOf(name, ['event_object_schema', 'event_object_table'])} ORDER BY action_order`);
  const found: Attachment[] = [];
  for (const row of rows) {
    const id = quoted(String(row['name']));
    const [trigger = {}] = await ask(`SHOW CREATE TRIGGER ${quoted(name.schema)}.${id}`);
    const create = [
      `USE ${quoted(name.schema)}`,
      `SET SESSION sql_mode = ${literal(String(trigger['sql_mode']))}, collation_connection = ${literal(String(trigger['collation_connection']))}`,
      String(trigger['SQL Original Statement']),
      "SET SESSION sql_mode = '', collation_connection = 'utf8mb4_unicode_ci'",
    ];
    found.push({ what: `trigger ${id}`, drop: `DROP TRIGGER ${quoted(name.schema)}.${id}`, create });
  }
  return found;
};

export const attachmentsOf = async (
  ask: Session,
  name: TableName,
  { lines }: Definition,
  dialect: DialectName,
): Promise<readonly Attachment[]> => [
  ...(await triggersOf(ask, name)),
  ...constraintsIn(lines, name, dialect),
];

export interface ForeignKey {
  readonly id: string;
  readonly child: TableName;
  readonly parent: TableName;
  readonly columns: readonly (readonly [child: string, parent: string])[];
}

const parentColumns = ['referenced_table_schema', 'referenced_table_name'];

/** Those of this table, and those that point at it. */
export const foreignKeysAround = async (ask: Session, name: TableName): Promise<readonly ForeignKey[]> => {
  const rows =
    await ask(`SELECT constraint_name AS id, table_schema AS cs, table_name AS ct, column_name AS cc,
      referenced_table_schema AS ps, referenced_table_name AS pt, referenced_column_name AS pc
    FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL
      AND ((${isOf(name)}) OR (${isOf(name, parentColumns)})) ORDER BY ordinal_position`);
  return [...Map.groupBy(rows, ({ id, cs, ct }) => JSON.stringify([id, cs, ct])).values()].map((all) => {
    const [{ id, cs, ct, ps, pt } = {}] = all;
    return {
      id: quoted(String(id)),
      child: { schema: String(cs), table: String(ct) },
      parent: { schema: String(ps), table: String(pt) },
      columns: all.map(({ cc, pc }) => [quoted(String(cc)), quoted(String(pc))] as const),
    };
  });
};

export const isAmong = (names: readonly TableName[], table: TableName): boolean =>
  names.some((name) => sqlName(name) === sqlName(table));

/** The foreign keys that point at this table, except those of the tables `without`. They would follow it when it is renamed. */
export const referencesTo = async (
  ask: Session,
  name: TableName,
  without: readonly TableName[],
): Promise<readonly Attachment[]> => {
  const found: Attachment[] = [];
  for (const { id, child } of await foreignKeysAround(ask, name)) {
    if (isAmong(without, child)) continue;
    const all = constraintsIn(await printedLines(ask, child), child, 'mariadb');
    found.push(...all.filter(({ what }) => what === `foreign key ${id}`));
  }
  return found;
};

/** A foreign key of `referencesTo`, as one that points at `to`, which is in the same database as its parent. */
export const pointedAt = (statement: string, to: TableName): string =>
  statement.replace(
    /\) REFERENCES (`(?:[^`]|``)+`\.)?`(?:[^`]|``)+` \(/,
    () => `) REFERENCES ${sqlName(to)} (`,
  );

/** For FROM; undefined if there is no such table. The hint changes no plan, but fails if the owner has put a view there meanwhile. */
const indexedTable = async (ask: Session, name: TableName, alias: string): Promise<string | undefined> => {
  const [index] = await ask(
    `SELECT index_name AS name FROM information_schema.statistics WHERE ${isOf(name)} LIMIT 1`,
  );
  return index && `${sqlName(name)} ${alias} IGNORE INDEX FOR GROUP BY (${quoted(String(index['name']))})`;
};

/** Describes the rows that a foreign key of this table, or one that points at it, would refuse. */
export const orphansAround = async (ask: Session, name: TableName): Promise<readonly string[]> => {
  const found: string[] = [];
  for (const { child, parent, columns } of await foreignKeysAround(ask, name)) {
    const set = columns.map(([own]) => `c.${own} IS NOT NULL`).join(' AND ');
    const same = columns.map(([own, other]) => `p.${other} = c.${own}`).join(' AND ');
    const children = await indexedTable(ask, child, 'c');
    const parents = await indexedTable(ask, parent, 'p');
    if (children === undefined) continue;
    const lacking = parents === undefined ? '' : ` AND NOT EXISTS (SELECT 1 FROM ${parents} WHERE ${same})`;
    const [{ count } = {}] = await ask(`SELECT COUNT(*) AS count FROM ${children} WHERE ${set}${lacking}`);
    if (Number(count) > 0)
      found.push(`rows of ${showName(child)} without their row in ${showName(parent)}: ${count}`);
  }
  return found;
};
