/** Moves restored data into a server of the new version as an upgrade does: the schema by the new pg_dump, then the rows. */
import { checksumsOf, copyRows, type Database } from '../../../backup/pgbackrest/rows.ts';
import { columnsOf, exists, writable } from '../../../backup/pgbackrest/table/definition.ts';
import { runAsServer, type Socket, type Work } from '../../../backup/pgbackrest/tool.ts';
import { valueDifference } from '../../../backup/runner/checksums.ts';
import { complaint, succeeded } from '../../../host/processes/failed.ts';
import { OperatorError, ProviderError } from '../../../model/errors.ts';
import { superuserSession } from '../../../model/postgresql-session.ts';
import { relations } from '../../../moving-in/postgresql/catalog.ts';
import { unmovable } from '../../../moving-in/postgresql/unmovable.ts';
import type { Finding } from '../report.ts';
import type { Programs } from './programs.ts';

const errorOf = (kind: Finding['kind'], subject: string, because: string): Finding => ({
  kind,
  severity: 'error',
  subject,
  because,
  remedy: 'correct that on the primary, then agent backup logs',
});

/** Neither loader stops at an error. Publications would only warn, because this server writes no WAL for them. */
const scripts = {
  roles: `"$0/pg_dumpall" -w -h "$1" --roles-only --no-role-passwords | grep -avx 'CREATE ROLE postgres;' |
    "$0/psql" -w -h "$2" --no-psqlrc --quiet --echo-errors`,
  schema: `"$0/pg_dump" -w -h "$1" --format=custom --schema-only --create --no-subscriptions --no-publications |
    "$0/pg_restore" -w -h "$2" --dbname=template1 --create --clean --if-exists --no-tablespaces`,
};

export interface Servers {
  readonly old: Socket;
  readonly next: Socket;
}

/** Without a database: the roles. */
export const copySchema = async (
  work: Work,
  { bin, prefix }: Programs,
  { old, next }: Servers,
  database?: string,
): Promise<readonly Finding[]> => {
  const script = `set -o pipefail; ${database === undefined ? scripts.roles : scripts.schema}`;
  const env = {
    PGDATABASE: database ?? 'postgres',
    PGPORT: `${old.port}`,
    PGOPTIONS: `${superuserSession} -c session_replication_role=replica`,
  };
  const result = await runAsServer(
    work,
    ['bash', '-c', script, bin, old.socketDirectory, next.socketDirectory],
    { prefix, env },
  );
  const place = database ?? 'roles';
  const failed = [...result.stderr.matchAll(/ERROR: +(.*)[\s\S]*?(?:Command was|STATEMENT):\s+(.*)/g)];
  // An object that is missing fails again for its owner, comment and grants.
  const causes = failed.filter(
    ([, , statement = ''], n) => n === 0 || !/^(COMMENT|GRANT|REVOKE|ALTER .* OWNER TO) /.test(statement),
  );
  const findings = causes.map(([, because = '', statement = '']) =>
    // The rest of a statement may hold a password, as for a foreign server.
    errorOf('upgrade', `${place}: ${statement.replace(/\s*(['(;]| AS\b| TO ).*/, '')}`, because),
  );
  return findings.length > 0 || succeeded(result) ? findings : [errorOf('upgrade', place, complaint(result))];
};

/** Why a server refuses, if it does. */
const refusalOf = (work: Promise<unknown>): Promise<string | undefined> =>
  work.then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof ProviderError ? error.fault === 'invalid' : error instanceof OperatorError)
        return (error as Error).message;
      throw error;
    },
  );

const namesOf = async ({ ask }: Database, condition: string): Promise<readonly string[]> =>
  (
    await ask<{ readonly name: string }>(`SELECT name FROM ${relations} WHERE ${condition} ORDER BY c.oid`)
  ).map(({ name }) => name);

const copyTable = async (
  work: Work,
  old: Database,
  next: Database,
  table: string,
): Promise<string | undefined> => {
  const columns = await columnsOf(old, table);
  const { target } = writable(columns);
  const sumsOn = (side: Database) =>
    checksumsOf(
      side,
      [table],
      columns.map(({ name }) => name),
    );
  return (
    (await refusalOf(copyRows(work, old, [table], target, next.at, table))) ??
    valueDifference(...(await Promise.all([sumsOn(old), sumsOn(next)])))
  );
};

/** Leaves out the tables that the schema's copy has failed on. */
export const copyTables = async (work: Work, old: Database, next: Database) => {
  const findings: Finding[] = [];
  let tables = 0;
  for (const table of await namesOf(old, "relkind = 'r'")) {
    if (!(await exists(next, table))) continue;
    tables++;
    const because = await copyTable(work, old, next, table);
    if (because !== undefined) findings.push(errorOf('table', `${old.name}.${table}`, because));
  }
  await refusalOf(next.ask('ANALYZE'));
  return { tables, findings };
};

const usualPath = 'SET search_path = pg_catalog, public';

/** The new server has created each view after those that it reads. */
const refreshViews = async (old: Database, next: Database): Promise<readonly Finding[]> => {
  const populated = await namesOf(old, "relkind = 'm' AND relispopulated");
  const findings: Finding[] = [];
  for (const view of (await namesOf(next, "relkind = 'm'")).filter((name) => populated.includes(name))) {
    const because = await refusalOf(
      next.ask(`${usualPath}; REFRESH MATERIALIZED VIEW ${view}; RESET search_path`),
    );
    if (because !== undefined)
      findings.push({
        ...errorOf('view', `${old.name}.${view}`, because),
        remedy: 'from 17 on, its functions must name schemas, or have ALTER FUNCTION … SET search_path',
      });
  }
  return findings;
};

/** A dump is loaded without a look at the routines' bodies. One that the old version refuses too is no finding. */
const validateRoutines = async (old: Database, next: Database): Promise<readonly Finding[]> => {
  const routines = await next.ask<{
    readonly name: string;
    readonly validate: string;
  }>(`SELECT p.oid::regprocedure AS name,
      format('SELECT %s(%L::regprocedure)', lanvalidator::regproc, p.oid::regprocedure) AS validate
    FROM pg_proc p JOIN pg_language l ON l.oid = prolang WHERE lanname IN ('sql', 'plpgsql')
      AND pronamespace::regnamespace::text NOT IN ('pg_catalog', 'information_schema')
      AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid, deptype) = (p.tableoid, p.oid, 'e'))`);
  const findings: Finding[] = [];
  for (const { name, validate } of routines) {
    const refusalOn = ({ ask }: Database) =>
      refusalOf(ask(`${usualPath}; SET check_function_bodies = on; ${validate}; RESET search_path`));
    const because = await refusalOn(next);
    if (because !== undefined && (await refusalOn(old)) === undefined)
      findings.push(errorOf('stored-program', `${old.name}.${name}`, because));
  }
  return findings;
};

export const inspect = async (old: Database, next: Database): Promise<readonly Finding[]> => [
  ...(await unmovable(old, Number(next.at.version))).map(({ name, because, remedy }) => ({
    ...errorOf('table', name, because),
    remedy,
  })),
  ...(await refreshViews(old, next)),
  ...(await validateRoutines(old, next)),
];
