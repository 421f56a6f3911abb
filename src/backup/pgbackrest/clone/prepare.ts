/**
 * Turns restored data into a clone, on a private server without network. The data gets its place only afterwards, so no client, replica,
 * backup or archive sees it before.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { ignoreMissing } from '../../../host/files/errors.ts';
import { readFile, rm } from '../../../host/files/guarded.ts';
import { again, poll } from '../../../lib/poll.ts';
import { literal } from '../../../lib/postgresql-quote.ts';
import type { PostgresqlClone } from '../../../model/clone.ts';
import { withoutTimeouts } from '../../../model/postgresql-session.ts';
import type { Doing } from '../../backups.ts';
import type { Found } from '../../clone/origin.ts';
import type { Task } from '../../clone/task.ts';
import {
  lowLimits,
  type PgScratchOptions,
  preloadedIn,
  type Settings,
  withScratchServer,
} from '../scratch-server.ts';
import { ask, outputOf, programOf, runAsServer, type Socket, type Work, writeAsServer } from '../tool.ts';
import { detach, inEachDatabase, namesBy } from './detach.ts';

export interface Preparing
  extends Pick<PgScratchOptions, keyof Work | 'service' | 'directory' | 'version' | 'runtime'> {
  readonly clone: PostgresqlClone;
  readonly ownRoles: readonly string[];
  readonly task: Task | undefined;
  readonly doing: Doing;
}

/** The recovery has reset the counters. `since`: the first transaction that can have dropped a column. */
const changedTables = (
  since: string,
): string => `SELECT format('%I.%I', schemaname, relname) AS name FROM pg_stat_all_tables
  WHERE (schemaname !~ '^(pg_|information_schema$)' OR relid = 'pg_largeobject'::regclass)
  AND pg_relation_filenode(relid) IS NOT NULL AND (n_tup_upd + n_tup_del > 0 OR EXISTS (SELECT FROM pg_attribute a
    WHERE attrelid = relid AND attisdropped AND age(a.xmin) BETWEEN 0 AND age(${literal(since)}::xid)))`;

/** Former versions of rows stay in a table's files, and the planner's statistics have samples of them. Backups copy both. */
const scrub = async (preparing: Preparing, at: Socket, since: string, database: string): Promise<void> => {
  const run = (sql: string) => ask(preparing, at, sql, database);
  for (const table of await namesBy(preparing, at, changedTables(since), database)) {
    preparing.doing(`rewriting ${table} in ${database}, which the task has changed`);
    await run(`VACUUM FULL ${table}`);
  }
  await run('DELETE FROM pg_statistic; DELETE FROM pg_statistic_ext_data');
  await run('VACUUM FULL pg_statistic, pg_statistic_ext_data');
  await run('ANALYZE');
};

const runTask = async (preparing: Preparing, at: Socket, task: Task): Promise<void> => {
  const { clone, version, signal, doing } = preparing;
  const since = await ask(preparing, at, 'SELECT pg_current_xact_id()::xid');
  const found = await ask(
    preparing,
    at,
    `SELECT 1 FROM pg_database WHERE datname = ${literal(clone.database)}`,
  );
  const env = {
    PGHOST: at.socketDirectory,
    PGPORT: `${at.port}`,
    PGDATABASE: found === '' ? 'postgres' : clone.database,
    PGCLIENTENCODING: 'UTF8',
    PGOPTIONS: `-c role=none -c default_transaction_read_only=off ${withoutTimeouts(Number(version))}`,
  };
  const psql = await programOf(preparing, version, 'psql');
  const argv = [
    psql,
    '-Xwq',
    '--set=ON_ERROR_STOP=1',
    '--set=VERBOSITY=terse',
    '--output=/dev/null',
    '--file=-',
  ];
  doing(`running ${task.path}`);
  await task.run((input) => runAsServer(preparing, argv, { env, input, prefix: withoutNetwork }));
  // A session reports what it has changed as it ends.
  const others =
    "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()";
  await poll({ everyMs: 100, signal }, async () =>
    (await ask(preparing, at, others)) === '0' ? undefined : again,
  );
  await inEachDatabase(preparing, at, (database) => scrub(preparing, at, since, database));
};

const withoutNetwork = ['unshare', '--net', '--'];

/** Removes the origin's settings, its rules for logins and its authority. The agent writes the clone's own. */
const forgetSettings = async (preparing: Preparing): Promise<Found> => {
  const { directory, clone } = preparing;
  const path = join(directory, 'postgresql.auto.conf');
  const auto = (await readFile(path, 'utf8').catch(ignoreMissing)) ?? '';
  for (const name of clone.inherited) await rm(join(directory, name), { force: true });
  await writeAsServer(preparing, path, '');
  return {
    what: 'settings of ALTER SYSTEM',
    names: [...auto.matchAll(/^\s*([\w.]+)\s*=/gm)].map(([, name = '']) => name),
    remedy: 'put it into the option settings',
  };
};

/**
 * Gives the data a system identifier of its own, so that neither the origin's servers nor its repository take it for theirs, and discards
 * the WAL, which has the origin's rows. No program sets the identifier, which is the first 8 bytes of the control file. pg_resetwal accepts
 * that file by --force, and writes its checksum again.
 */
const renew = async (preparing: Preparing): Promise<void> => {
  const { directory, version } = preparing;
  const id = Buffer.concat([randomBytes(4), Buffer.alloc(4)]);
  // As initdb does, the upper half is the time.
  id.writeUInt32LE(Math.floor(Date.now() / 1_000), 4);
  const bytes = [...id].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
  const write = 'printf "$0" | dd of="$1" conv=notrunc,fsync status=none';
  await outputOf(preparing, ['sh', '-c', write, bytes, join(directory, 'global/pg_control')]);
  await outputOf(preparing, [await programOf(preparing, version, 'pg_resetwal'), '--force', directory]);
};

/** Returns what was turned off. */
export const prepareClone = async (preparing: Preparing): Promise<readonly Found[]> => {
  const { clone, directory, version, ownRoles, task, doing } = preparing;
  doing('detaching the data from its origin');
  const libraries = { shared_preload_libraries: await preloadedIn(preparing, directory, version) };
  const forgotten = clone.isRecovery ? [] : [await forgetSettings(preparing)];
  const serve = <T>(settings: Settings, use: (at: Socket) => Promise<T>): Promise<T> =>
    withScratchServer({ ...preparing, settings: { ...libraries, ...settings }, prefix: withoutNetwork }, use);
  const roomy = { track_counts: 'on', maintenance_work_mem: '256MB', max_wal_size: '4GB' };
  const { found, prepared } = await serve(roomy, async (at) => {
    const disabled = await detach(preparing, at, { ...clone, ownRoles });
    if (task !== undefined) await runTask(preparing, at, task);
    if (clone.isRecovery) await ask(preparing, at, 'ALTER SYSTEM RESET primary_conninfo');
    return { found: disabled, prepared: await ask(preparing, at, 'SELECT count(*) FROM pg_prepared_xacts') };
  });
  await renew(preparing);
  // pg_resetwal records wal_level = minimal and the default limits. A member starts as a standby, which needs more and at least those.
  await serve(lowLimits(Number(prepared)), async () => undefined);
  return [...found, ...forgotten];
};
