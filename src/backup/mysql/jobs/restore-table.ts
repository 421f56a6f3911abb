/** `agent restore --table`: restores a backup beside the primary, and loads some of its tables into the live cluster. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../lib/message.ts';
import { OperatorError, WrongHost } from '../../../model/errors.ts';
import { defaultScratch } from '../../../model/scratch.ts';
import type { BackupOptions, TablesRequest } from '../../backups.ts';
import type { BackupReport } from '../../report/backup.ts';
import { planText } from '../../report/restore-plan.ts';
import { roomAt } from '../../runner/scratch.ts';
import { serverKinds } from '../full/kinds.ts';
import { kindOf, type RestoreOptions } from '../full/restore.ts';
import { withRestored } from '../full/verify.ts';
import type { OwnServer } from '../servers/own-server.ts';
import { readSourceServer } from '../servers/source.ts';
import { parseTableName, sessionOn, showName, sqlName, type TableName, typeOf } from '../table/definition.ts';
import { loggingSettings } from '../table/rows.ts';
import { finishByHand } from '../table/swap.ts';
import { type Transfer, transferTables, type WantedTable } from '../table/transfer.ts';
import { archiveFirst } from './binlogs-now.ts';
import {
  noLock,
  type RestoreContext,
  refuseArchiveGap,
  replayed,
  upTo,
  withChosenBackup,
} from './restore.ts';
import { planAhead } from './restore-plan.ts';
import { openTarget, type Target } from './target.ts';

export type TableOptions = BackupOptions & TablesRequest;

/** The servers' limit, in characters. */
const longestName = 64;

const asideOf = ({ table }: TableName, { as, replaces }: TableOptions, now: Date): string => {
  const suffix = `_${replaces ? 'replaced' : 'restored'}_${now.toISOString().slice(0, 19).replaceAll(/\D/g, '')}`;
  return as ?? `${[...table].slice(0, longestName - suffix.length).join('')}${suffix}`;
};

type TableRestoreRequest = Pick<Transfer, 'tables' | 'replaces' | 'scriptPath'>;

/** Refuses what would fail only after the restore, which may take hours. */
const checkLive = async (
  { sql, settings, ctx }: Target,
  { tables, replaces, scriptPath }: TableRestoreRequest,
): Promise<void> => {
  const { socket } = settings.server;
  const { open, dialect } = await readSourceServer(sql, socket, ctx);
  if (!open)
    throw new WrongHost(
      'primary',
      "this host's server is read-only",
      'run it on the primary, which agent status names',
    );
  if (existsSync(scriptPath))
    throw new OperatorError(
      'refused',
      'an earlier replacement of a table was interrupted',
      finishByHand({ ...serverKinds[dialect], scriptPath }, socket),
    );
  const live = sessionOn(sql, socket, ctx.signal);
  for (const { name, aside } of tables) {
    if ((await typeOf(live, aside)) !== undefined)
      throw new OperatorError(
        'refused',
        `there is a table ${showName(aside)} already`,
        'name another with --as, or replace the live table with --replace',
      );
    if (replaces && (await typeOf(live, name)) === 'VIEW')
      throw new OperatorError('refused', `${showName(name)} is a view now`, 'leave out --replace');
  }
};

const tableRequestText = ({ tables, replaces }: TableRestoreRequest): readonly string[] =>
  tables.map(({ name, aside }) =>
    replaces
      ? `plan: replace ${showName(name)}, with the triggers and foreign keys that it had then, and keep a present table of that name as ${showName(aside)}`
      : `plan: load ${showName(name)} into the primary as ${showName(aside)}`,
  );

const wantedTable = (typed: string, options: TableOptions, now: Date): WantedTable => {
  const name = parseTableName(typed);
  if (name === undefined)
    throw new OperatorError(
      'usage',
      `--table ${typed} names no table`,
      "write it with its database, --table shop.orders, and a name that has a dot in backticks: --table 'shop.`a.b`'",
    );
  const table = asideOf(name, options, now);
  if (table === '' || [...table].length > longestName || (table.includes('.') && !name.table.includes('.')))
    throw new OperatorError(
      'usage',
      `--as "${table}" is not a valid table name`,
      `give one of at most ${longestName} characters, without a database: it stays in ${name.schema}`,
    );
  return { name, aside: { ...name, table } };
};

const wantedTables = (options: TableOptions, now: Date): readonly WantedTable[] => {
  const tables = options.tables.map((typed) => wantedTable(typed, options, now));
  const twice = tables.find(({ aside }, n) =>
    tables.slice(0, n).some((other) => sqlName(other.aside) === sqlName(aside)),
  );
  if (twice === undefined) return tables;
  throw new OperatorError(
    'usage',
    `two tables would get the name ${showName(twice.aside)}`,
    'name each table once, and leave out --as',
  );
};

/** Its connections close a moment before its end is seen. */
const hasEnded = ({ ended }: OwnServer): Promise<boolean> =>
  Promise.race([ended.then(() => true), sleep(1_000, false)]);

const serverDied = (error: unknown): OperatorError =>
  new OperatorError(
    'unavailable',
    `the private server on the restored data has died, perhaps for lack of memory: ${messageOf(error)}`,
    'journalctl -k shows whether the kernel killed it; the restore needs about 500 MiB beside the live server',
  );

export const restoreTables = async (options: TableOptions): Promise<BackupReport> => {
  const { to, isDry, doing, paths } = options;
  const scriptPath = join(paths.state, 'replace-table.sql');
  const request = { tables: wantedTables(options, new Date()), replaces: options.replaces, scriptPath };
  const target = await openTarget(options);
  await checkLive(target, request);
  if (to !== undefined) await archiveFirst(target, options);
  const restoring = async (restore: RestoreOptions, own: RestoreContext) => {
    const { sql, cluster, host, settings } = own;
    const { manifest } = restore;
    refuseArchiveGap(manifest, own);
    const { done, finish } = replayed(to, restore, own);
    const scratch = options.scratch ?? settings.scratch ?? defaultScratch;
    const remedy = 'name a directory with more room: --scratch DIR';
    const { directory: shown } = roomAt({ scratch, volume: restore.like, remedy });
    const plan = {
      ...(await planAhead(join(shown, '.hostkeel-table'), { ...restore, finish }, { ...own, to })),
      directory: shown,
    };
    for (const line of [...planText(plan, manifest), ...tableRequestText(request)]) doing(line);
    if (isDry) return { ...own.chosen, plan };
    const place = { ...restore, finish, sql, cluster, host, scratch, remedy, by: 'person' } as const;
    const restoredTables = await withRestored(place, async (directory, room, signal) => {
      await finish.run(directory, room);
      const { serve, clients } = kindOf(restore);
      const server = await serve(directory, { sql, signal, settings: loggingSettings });
      try {
        await checkLive(target, request);
        const sockets = { restored: server.socket, live: settings.server.socket };
        return await transferTables({
          ...request,
          dialect: manifest.dialect,
          clients,
          sockets,
          sql,
          signal,
          doing,
        });
      } catch (error) {
        throw !signal.aborted && (await hasEnded(server)) ? serverDied(error) : error;
      } finally {
        await server.stop();
      }
    });
    const until = upTo(own.whole, manifest, done.now);
    const [table] = restoredTables;
    return { ...own.chosen, plan, restoredTables, ...(table && { table }), ...(until && { until }) };
  };
  return withChosenBackup({ ...options, isLive: true }, restoring, isDry ? noLock : undefined);
};
