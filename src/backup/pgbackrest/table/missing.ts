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
  const [copy, moved] = [sqlName(aside), freeName(aside.table)];
  const oid = await restored.value(`SELECT ${literal(table.name)}::regclass::oid`);
  await restored.ask(`ALTER TABLE IF EXISTS ${copy} RENAME TO ${moved}`);
  await restored.ask(`CREATE TABLE ${copy} (LIKE ${await restored.value(`SELECT ${oid}::regclass`)}
    INCLUDING ALL EXCLUDING CONSTRAINTS EXCLUDING IDENTITY EXCLUDING STATISTICS)`);
  await keepPrivate(restored, copy, table);
  for (const { column } of await sequencesOf(restored, copy))
    await restored.ask(`ALTER TABLE ${copy} ALTER ${identifier(column)} DROP DEFAULT`);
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

/** Without triggers and foreign keys, which are created one by one later. `origins` no longer describe the private server afterwards. */
export const statementsForMissing = async (
  work: Work,
  servers: Servers,
  origins: readonly Origin[],
): Promise<readonly string[]> => {
  const { restored, live } = servers;
  const [tables, sequences, attach]: [Relation[], string[], string[]] = [[], [], []];
  for (const origin of origins) {
    const { name } = origin.table;
    const triggers = (await partsOf(restored, name)).filter(({ kind }) => kind === 'trigger');
    for (const { drop } of [...triggers, ...(await foreignKeysAround(restored, name))])
      await restored.ask(drop);
    for (const one of origin.relations) if (!(await exists(live, one.name))) tables.push(one);
    sequences.push(...(await missingSequences(servers, origin)));
  }
  // pg_dump attaches a partition before it creates its indexes, which a parent that has indexes does not allow.
  for (const { name, parent, bound } of tables) {
    if (parent === null || tables.some((one) => one.name === parent)) continue;
    await restored.ask(`ALTER TABLE ${parent} DETACH PARTITION ${name}`);
    attach.push(`ALTER TABLE ${parent} ATTACH PARTITION ${name} ${bound}`);
  }
  const names = [...tables.map(({ name }) => name), ...sequences];
  if (names.length === 0) return [];
  return [
    ...(await missingSchemas(servers, tables)),
    await dump(work, restored, names),
    'RESET search_path',
    ...attach,
  ];
};
