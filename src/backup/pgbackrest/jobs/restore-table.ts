/** `agent restore --table` with pgBackRest: restores a backup beside the primary, and loads some of its tables into the live server. */
import { identifier, literal } from '../../../lib/postgresql-quote.ts';
import { shellWord } from '../../../lib/shell.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { TablesRequest } from '../../backups.ts';
import type { BackupReport, RestoredTable } from '../../report/backup.ts';
import { notPrimary } from '../members.ts';
import { restoreWith } from '../restore.ts';
import { withDatabase } from '../rows.ts';
import { exists, relationsOf } from '../table/definition.ts';
import { showName, sqlName, type WantedTable, wantedTables } from '../table/names.ts';
import { noTableThen, otherKindOf } from '../table/origin.ts';
import { transferTables } from '../table/transfer.ts';
import { archiveFirst, askServer, isPrimary, liveSocket } from '../take.ts';
import type { End } from '../timelines.ts';
import { ask, type Socket } from '../tool.ts';
import { type OpenRepository, withServiceLock } from './open.ts';
import { showPlan, untilOf, withScratchRestore } from './restore.ts';

interface Request extends Pick<TablesRequest, 'replaces' | 'doing'> {
  readonly tables: readonly WantedTable[];
}

const hasDatabase = async (open: OpenRepository, at: Socket, name: string): Promise<boolean> =>
  (await ask(open, at, `SELECT 1 FROM pg_database WHERE datname = ${literal(name)}`)) !== '';

const checkTable = async (
  open: OpenRepository,
  at: Socket,
  { name, aside }: WantedTable,
  { replaces, doing }: Request,
): Promise<void> => {
  if (!(await hasDatabase(open, at, name.database)))
    throw new OperatorError(
      'refused',
      `there is no database ${name.database}`,
      `write --table DATABASE.SCHEMA.TABLE; if it was dropped, first run agent sql -e ${shellWord(`CREATE DATABASE ${identifier(name.database)}`)}`,
    );
  await withDatabase(open, at, name.database, async (live) => {
    if (await exists(live, sqlName(aside)))
      throw new OperatorError(
        'refused',
        `there is a table ${showName(aside)} already`,
        'name another with --as, or replace the live table with --replace',
      );
    const other = (await relationsOf(live, sqlName(name))).find(otherKindOf);
    if (replaces && other !== undefined)
      throw new OperatorError('refused', `${other.name} is ${otherKindOf(other)} now`, 'leave out --replace');
    const publication = await live.value(`SELECT pubname FROM pg_publication WHERE puballtables OR oid IN
      (SELECT pnpubid FROM pg_publication_namespace WHERE pnnspid = to_regnamespace(${literal(identifier(name.schema))}))`);
    if (publication !== undefined)
      doing(
        `warning: the publication ${publication} takes in ${showName(aside)}, so its subscribers need such a table`,
      );
  });
};

/** Refuses what would fail only after the restore, which may take hours. */
const checkLive = async (open: OpenRepository, request: Request): Promise<Socket> => {
  if (open.repository.isShared && !(await isPrimary(open)))
    throw notPrimary(await open.members(), 'can load a table');
  if ((await askServer(open, "SELECT to_regrole('hostkeel_closed')")) !== '')
    throw new OperatorError(
      'refused',
      'this cluster follows another one, and takes no writes',
      'restore the table where the applications write',
    );
  const at = await liveSocket(open);
  for (const table of request.tables) await checkTable(open, at, table, request);
  return at;
};

const requestText = ({ tables, replaces }: Request): readonly string[] =>
  tables.map(({ name, aside }) =>
    replaces
      ? `plan: replace ${showName(name)}, with the columns, indexes, triggers and foreign keys that it had then, and keep the rows of a present table as ${showName(aside)}`
      : `plan: load ${showName(name)} into the primary as ${showName(aside)}`,
  );

/** From the private server at `from`. No transaction spans databases, so each is changed by itself. */
export const loadTables = async (
  open: OpenRepository,
  from: Socket,
  request: Request,
): Promise<readonly RestoredTable[]> => {
  const to = await checkLive(open, request);
  for (const { name } of request.tables) {
    const wasThere =
      (await hasDatabase(open, from, name.database)) &&
      (await withDatabase(open, from, name.database, (restored) => exists(restored, sqlName(name))));
    if (!wasThere) throw noTableThen(name);
  }
  const done: RestoredTable[] = [];
  for (const [database, tables] of Map.groupBy(request.tables, ({ name }) => name.database)) {
    if (done.length > 0) request.doing(`committed so far: ${done.map(({ name }) => name).join(', ')}`);
    const loaded = await withDatabase(open, from, database, (restored) =>
      withDatabase(open, to, database, (live) =>
        transferTables({ ...open, ...request, tables, restored, live }),
      ),
    );
    done.push(...loaded);
  }
  return done;
};

export const restoreTables = async (
  open: OpenRepository,
  wanted: TablesRequest & { readonly to: End },
): Promise<BackupReport> => {
  const { to, doing } = wanted;
  const request = { ...wanted, tables: wantedTables(wanted, new Date()) };
  await checkLive(open, request);
  return withServiceLock(open, 'restore', async () => {
    if (to !== undefined) await archiveFirst(open, doing);
    return withScratchRestore(open, wanted, { kind: 'table', scratch: wanted.scratch }, async (restore) => {
      const planned = {
        ...open.report([restore.backup]),
        plan: await showPlan(restore, restore.shown),
      };
      for (const line of requestText(request)) doing(line);
      if (wanted.isDry) return restore.needRoom().then(() => planned);
      const { restoredTables, reached } = await restoreWith(
        { ...restore, isThrowaway: true },
        async (at) => ({
          restoredTables: await loadTables({ ...open, signal: restore.signal }, at, request),
        }),
      );
      const [table] = restoredTables;
      return { ...planned, restoredTables, ...(table && { table }), ...untilOf(restore.backup, to, reached) };
    });
  });
};
