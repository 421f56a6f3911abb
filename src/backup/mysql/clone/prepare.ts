/**
 * Turns restored data into a clone, on a private server without network and without a binary log. The agent moves the data into place
 * only afterwards, so no client, replica or backup sees it before.
 */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreMissing } from '../../../host/files/errors.ts';
import { rm, stat } from '../../../host/files/guarded.ts';
import { runChild } from '../../../host/processes/child.ts';
import { askerOf, type Sql } from '../../../host/sql/port.ts';
import { longestMs } from '../../../lib/deadline.ts';
import { again, poll } from '../../../lib/poll.ts';
import type { MysqlClone } from '../../../model/clone.ts';
import type { CloneRecord } from '../../../model/clone-record.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Doing } from '../../backups.ts';
import type { Found } from '../../clone/origin.ts';
import type { Task } from '../../clone/task.ts';
import { serverKinds } from '../full/kinds.ts';
import type { DialectName } from '../full/manifest.ts';
import { startScratch } from '../servers/mariadb/scratch-server.ts';
import { mysqlPrograms } from '../servers/mysql/programs.ts';
import { startMysqlScratch } from '../servers/mysql/scratch-server.ts';
import { causeOf, endOf, type OwnServer } from '../servers/own-server.ts';
import { type Ask, detach, qualified, quote, quoteName, tablesOf } from './detach.ts';

export interface Preparing {
  readonly dialect: DialectName;
  readonly clone: MysqlClone;
  readonly task: Task | undefined;
  readonly recordOf: (found: readonly Found[]) => CloneRecord;
  readonly poolBytes: number;
  readonly sql: Sql;
  readonly signal: AbortSignal;
  readonly doing: Doing;
}

const start = (
  directory: string,
  { dialect, poolBytes, sql, signal }: Preparing,
  ...more: readonly string[]
): Promise<OwnServer> => {
  const settings = [
    ...more,
    `--innodb-buffer-pool-size=${poolBytes}`,
    // InnoDB forgets when a table was changed once that leaves this cache.
    '--table-definition-cache=500000',
    // Former versions of rows must not stay in the files, which backups copy as they are.
    '--innodb-fast-shutdown=0',
    '--innodb-doublewrite=OFF',
    ...(dialect === 'mysql'
      ? ['--loose-federated=ON', '--information-schema-stats-expiry=0']
      : ['--innodb-immediate-scrub-data-uncompressed=ON', '--strict-password-validation=OFF']),
  ];
  return dialect === 'mysql'
    ? startMysqlScratch(directory, { sql, signal, settings, programs: mysqlPrograms, readsGrantTables: true })
    : startScratch(directory, { sql, signal, settings });
};

const withTimes = (ask: Ask) =>
  tablesOf(ask, ['InnoDB', 'Aria', 'MyISAM'], "CONCAT_WS(' ', create_time, update_time)");

/** MySQL truncates an undo tablespace that is set inactive. Two must stay active, so a spare one stands in. */
const emptyUndo = async (ask: Ask, signal: AbortSignal): Promise<void> => {
  const spaces = (state: string) =>
    ask(
      `SELECT name AS name FROM information_schema.innodb_tablespaces WHERE space_type = 'Undo' AND state = '${state}'`,
    );
  const empty = async (name: unknown): Promise<void> => {
    await ask(`ALTER UNDO TABLESPACE ${quoteName(name)} SET INACTIVE`);
    await poll({ everyMs: 200, signal }, async () =>
      (await spaces('inactive')).length === 0 ? undefined : again,
    );
  };
  const used = await spaces('active');
  await ask(
    'SET GLOBAL innodb_purge_rseg_truncate_frequency = 1',
    "CREATE UNDO TABLESPACE hostkeel_spare ADD DATAFILE 'hostkeel_spare.ibu'",
  );
  for (const { name } of used) {
    await empty(name);
    await ask(`ALTER UNDO TABLESPACE ${quoteName(name)} SET ACTIVE`);
  }
  await empty('hostkeel_spare');
  await ask('DROP UNDO TABLESPACE hostkeel_spare');
};

/** Afterwards each table that the task has changed is written anew, because its pages and its history still have the former values. */
const runTask = async (
  ask: Ask,
  socket: string,
  task: Task,
  { dialect, signal, doing }: Preparing,
): Promise<void> => {
  const before = new Map((await withTimes(ask)).map((table) => [qualified(table), table['more']]));
  // Those times are in whole seconds.
  await sleep(1_000, undefined, { signal });
  doing(`running ${task.path}`);
  // In binary mode the client runs no command of its own, such as a shell.
  const client = [`--socket=${socket}`, '--user=root', '--binary-mode', '--default-character-set=utf8mb4'];
  const argv = ['setpriv', '--pdeathsig=KILL', '--', ...serverKinds[dialect].clients.load, ...client];
  await task.run((input) => runChild(argv, { input, signal, deadlineMs: Number.POSITIVE_INFINITY }));
  for (const table of await withTimes(ask)) {
    const name = qualified(table);
    if (before.get(name) === table['more']) continue;
    doing(`rewriting ${name}, which ${task.path} has changed`);
    const isVersioned = table['kind'] === 'SYSTEM VERSIONED';
    if (isVersioned) await ask(`DELETE HISTORY FROM ${name}`);
    if (dialect === 'mariadb')
      await ask(
        `DELETE FROM mysql.column_stats WHERE db_name = ${quote(table['db'])} AND table_name = ${quote(table['name'])}`,
      );
    const allowing = isVersioned ? ['SET SESSION system_versioning_alter_history = KEEP'] : [];
    const failure = (await ask(...allowing, `OPTIMIZE TABLE ${name}`)).find((row) =>
      /^error$/i.test(String(row['Msg_type'])),
    );
    if (failure !== undefined)
      throw new OperatorError(
        'failed',
        `${name} cannot be rewritten: ${failure['Msg_text']}`,
        'fix the cause; the agent tries again',
      );
  }
  // Its histograms quote values.
  if (dialect === 'mariadb') await ask('OPTIMIZE TABLE mysql.column_stats');
};

/**
 * The redo logs and MySQL's doublewrite files have the former values too, and after a clean shutdown nothing needs them. MySQL and Aria
 * make theirs anew if they are missing. MariaDB's InnoDB does so only for another size.
 */
const renewRedo = async (directory: string, preparing: Preparing): Promise<void> => {
  const { dialect, sql, signal } = preparing;
  const remove = async (folder: string, pattern: RegExp): Promise<void> => {
    for (const name of (await readdir(folder).catch(ignoreMissing)) ?? [])
      if (pattern.test(name)) await rm(join(folder, name));
  };
  if (dialect === 'mysql') {
    await remove(join(directory, '#innodb_redo'), /^#ib_redo/);
    return remove(directory, /^ib_logfile\d+$|\.b?dblwr$/);
  }
  await remove(directory, /^aria_log\.\d+$/);
  const { size } = await stat(join(directory, 'ib_logfile0'));
  const server = await start(directory, preparing, `--innodb-log-file-size=${size + 2 ** 20}`);
  try {
    await sql.query({ socket: server.socket }, [['SHUTDOWN']], { signal, deadlineMs: longestMs });
    await endOf(server);
  } finally {
    await server.stop();
  }
};

const recordStatements = (record: CloneRecord): readonly string[] => [
  'CREATE DATABASE IF NOT EXISTS hostkeel',
  'CREATE TABLE IF NOT EXISTS hostkeel.clone (one TINYINT NOT NULL PRIMARY KEY, record MEDIUMTEXT CHARACTER SET utf8mb4 NOT NULL) ENGINE=InnoDB',
  `REPLACE INTO hostkeel.clone (one, record) VALUES (1, ${quote(JSON.stringify(record))})`,
];

export const prepareClone = async (directory: string, preparing: Preparing): Promise<void> => {
  const { dialect, task, sql, signal, doing } = preparing;
  const { isRecovery, users } = preparing.clone;
  doing('detaching the data from its origin');
  // What SET PERSIST has left.
  if (!isRecovery) await rm(join(directory, 'mysqld-auto.cnf'), { force: true });
  const server = await start(directory, preparing);
  // The rebuild of a large table has no limit of its own.
  const askAll = askerOf(sql, server.socket, { signal, deadlineMs: longestMs });
  const ask: Ask = async (...statements) => (await askAll(statements)).at(-1) ?? [];
  try {
    const found = isRecovery ? [] : await detach(ask, dialect, users);
    if (task !== undefined) await runTask(ask, server.socket, task, preparing);
    if (task !== undefined && dialect === 'mysql') await emptyUndo(ask, signal);
    await ask(...recordStatements(preparing.recordOf(found)), 'SHUTDOWN');
    await endOf(server);
  } catch (error) {
    throw await causeOf(server, error);
  } finally {
    await server.stop();
  }
  if (task !== undefined) await renewRedo(directory, preparing);
};
