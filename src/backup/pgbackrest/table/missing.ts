/**
 * Has pg_dump write the statements for the tables, partitions and sequences that the live database lacks. No dump is edited: what
 * should not be in it is first changed on the private server.
 */
import { randomBytes } from 'node:crypto';
import { MAX_OUTPUT } from '../../../host/processes/child.ts';
import { identifier, literal } from '../../../lib/postgresql-quote.ts';
import { OperatorError } from '../../../model/errors.ts';
import { type Database, exactOptions } from '../rows.ts';
import { client, type Work } from '../tool.ts';
import { exists, partsOf, type Relation, runEach, treeOf } from './definition.ts';
import { foreignKeysAround } from './foreign-keys.ts';
import { sqlName, type TableName, withSuffix } from './names.ts';
import { byHand, type Origin, type Servers } from './origin.ts';
import { changeAs, changeTable, ownerOf } from './owner.ts';
import { restoreRights, rightsOf } from './rights.ts';
import { sequencesOf } from './sequences.ts';

const freeName = (name: string): string => identifier(withSuffix(name, `_${randomBytes(3).toString('hex')}`));

/** Gives a copy to the owner of its original. Nobody else reads it, whatever the default privileges are. */
export const keepPrivate = async (
  database: Database,
  copy: string,
  { owner, hasRowSecurity }: Relation,
): Promise<void> => {
  await database.ask(
    `ALTER TABLE ${copy} OWNER TO ${owner}${hasRowSecurity ? ', ENABLE ROW LEVEL SECURITY' : ''}`,
  );
  await runEach(
    database,
    `SELECT DISTINCT format('REVOKE ALL ON %s FROM %s', oid::regclass, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')) AS statement
      FROM pg_class, aclexplode(relacl) WHERE oid = ${literal(copy)}::regclass AND grantee <> relowner`,
  );
};

/** Creates on the private server the empty table that is to stand beside the live one. It shares no sequence with that. */
export const defineCopy = async (
  { restored, live }: Servers,
  { table }: Origin,
  aside: TableName,
): Promise<void> => {
  const copy = sqlName(aside);
  const moved = freeName(aside.table);
  const oid = await restored.value(`SELECT ${literal(table.name)}::regclass::oid`);
  await restored.ask(`ALTER TABLE IF EXISTS ${copy} RENAME TO ${moved}`);
  const original = String(await restored.value(`SELECT ${oid}::regclass`));
  const create = `CREATE TABLE ${copy} (LIKE ${original} INCLUDING ALL EXCLUDING CONSTRAINTS EXCLUDING IDENTITY EXCLUDING STATISTICS)`;
  await changeTable(restored, original, [create], { creates: [copy] });
  await keepPrivate(restored, copy, table);
  for (const { column } of await sequencesOf(restored, copy))
    await changeTable(restored, copy, [`ALTER TABLE ${copy} ALTER ${identifier(column)} DROP DEFAULT`]);
  // The server shortens long names of indexes, and an earlier copy may have the same ones.
  const indexes = await restored.ask<{ readonly name: string; readonly relname: string }>(
    `SELECT oid::regclass AS name, relname FROM pg_class JOIN pg_index ON indexrelid = oid WHERE indrelid = ${literal(copy)}::regclass`,
  );
  for (const { name, relname } of indexes)
    if (await exists(live, name)) await restored.ask(`ALTER INDEX ${name} RENAME TO ${freeName(relname)}`);
};

/** What roles owned that were dropped since goes to the superuser. Returns those that had to do with each table. */
export const forgetDroppedRoles = async (
  { restored, live }: Servers,
  tables: readonly string[],
): Promise<readonly (readonly string[])[]> => {
  const known = await live.value<string>('SELECT array_agg(rolname)::text FROM pg_roles');
  const dropped = async (condition: string) =>
    (await restored.value<
      readonly string[]
    >(`SELECT array_agg(DISTINCT quote_ident(rolname)) FROM pg_shdepend JOIN pg_roles ON oid = refobjid
      WHERE rolname <> ALL (${literal(known ?? '')}) AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database()) AND ${condition}`)) ??
    [];
  const each: (readonly string[])[] = [];
  for (const table of tables) each.push(await dropped(`objid IN ${treeOf(table)}`));
  for (const role of await dropped('true'))
    await restored.ask(`REASSIGN OWNED BY ${role} TO CURRENT_USER`, `DROP OWNED BY ${role}`);
  return each;
};

const dump = async (work: Work, { at, name }: Database, relations: readonly string[]): Promise<string> => {
  const argv = [
    'pg_dump',
    '--schema-only',
    '--no-owner',
    '--no-privileges',
    '--encoding=UTF8',
    '--strict-names',
    ...relations.map((one) => `--table=${one}`),
  ];
  const text = await client(work, at, argv, name, exactOptions);
  if (Buffer.byteLength(text) > MAX_OUTPUT - 1_024)
    throw new OperatorError('refused', `the definition of ${relations.length} tables is too long`, byHand);
  // These lines are for psql, and their key is random.
  const key = /^(?:--.*\n|\n)*\\restrict (\w+)/.exec(text)?.[1];
  return text
    .replace(`\\restrict ${key}\n`, '')
    .replace(`\\unrestrict ${key}`, '')
    .replace('\nSET lock_timeout = 0;', '');
};

const missingSchemas = async (
  { restored, live }: Servers,
  relations: readonly Relation[],
): Promise<readonly string[]> => {
  const statements: string[] = [];
  for (const schema of new Set(relations.map((one) => literal(one.schema)))) {
    if (await live.value(`SELECT to_regnamespace(${schema})`)) continue;
    const create =
      await restored.value<string>(`SELECT format('CREATE SCHEMA %I AUTHORIZATION %s;%s', nspname, nspowner::regrole,
        (SELECT string_agg(format('GRANT %s ON SCHEMA %I TO %s', privilege_type, nspname, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')), ';')
          FROM aclexplode(nspacl))) FROM pg_namespace WHERE oid = ${schema}::regnamespace`);
    statements.push(create ?? '');
  }
  return statements;
};

const missingSequences = async (
  { restored, live }: Servers,
  { table, sequences }: Origin,
): Promise<readonly string[]> => {
  // A column that has become an identity since loses that sequence.
  const leaving = (await sequencesOf(live, table.name)).filter(({ isIdentity }) => isIdentity);
  const missing: string[] = [];
  for (const { name } of sequences.filter(({ isIdentity }) => !isIdentity))
    if (!(await exists(live, name)) || leaving.some((one) => one.name === name)) missing.push(name);
    else await restored.ask(`ALTER SEQUENCE ${name} OWNED BY NONE`);
  return missing;
};

/** What one role creates. */
interface Batch {
  readonly tables: Relation[];
  readonly sequences: string[];
}

/** Returns what is missing by who creates it: the owner of the table that it belongs to. */
const missingByOwner = async (
  servers: Servers,
  origins: readonly Origin[],
): Promise<ReadonlyMap<string, Batch>> => {
  const { restored, live } = servers;
  const batches = new Map<string, Batch>();
  for (const origin of origins) {
    const { name } = origin.table;
    for (const { kind, table, drop } of await partsOf(restored, name))
      if (kind === 'trigger') await changeTable(restored, table, [drop]);
    for (const { child, drop } of await foreignKeysAround(restored, name))
      await changeTable(restored, child, [drop]);
    const owner = (await ownerOf(live, origin.table.parent ?? name)) ?? (await ownerOf(restored, name)) ?? '';
    const batch = batches.get(owner) ?? { tables: [], sequences: [] };
    for (const one of origin.relations) if (!(await exists(live, one.name))) batch.tables.push(one);
    batch.sequences.push(...(await missingSequences(servers, origin)));
    batches.set(owner, batch);
  }
  return batches;
};

export interface Missing {
  /** Creates it on the live server, without triggers and foreign keys, which are created one by one later. */
  readonly create: () => Promise<void>;
  /** Gives it the owners and grants that it had. */
  readonly restoreRights: () => Promise<void>;
}

/** `origins` no longer describe the private server afterwards. */
export const prepareMissing = async (
  work: Work,
  servers: Servers,
  origins: readonly Origin[],
): Promise<Missing> => {
  const { restored, live } = servers;
  const batches = [...(await missingByOwner(servers, origins))];
  const tables = batches.flatMap(([, batch]) => batch.tables);
  const namesOf = (batch: Batch) => [...batch.tables.map(({ name }) => name), ...batch.sequences];
  const rights = await rightsOf(
    restored,
    batches.flatMap(([, batch]) => namesOf(batch)),
  );
  const schemas = await missingSchemas(servers, tables);
  const creations: (() => Promise<void>)[] = [];
  for (const [owner, batch] of batches.filter(([, one]) => namesOf(one).length > 0)) {
    const attach: string[] = [];
    // pg_dump attaches a partition before it creates its indexes, which a parent that has indexes does not allow.
    for (const { name, parent, bound } of batch.tables) {
      if (parent === null || tables.some((one) => one.name === parent)) continue;
      await changeTable(restored, parent, [`ALTER TABLE ${parent} DETACH PARTITION ${name}`]);
      attach.push(`ALTER TABLE ${parent} ATTACH PARTITION ${name} ${bound}`);
    }
    const text = await dump(work, restored, namesOf(batch));
    const homes = rights.filter(({ name }) => namesOf(batch).includes(name)).map(({ schema }) => schema);
    const needs = { schemas: homes, creates: namesOf(batch) };
    creations.push(() => changeAs(live, owner, needs, [text, ...attach]));
  }
  return {
    create: async () => {
      await live.ask(...schemas);
      for (const create of creations) await create();
    },
    restoreRights: () => restoreRights(live, rights),
  };
};
