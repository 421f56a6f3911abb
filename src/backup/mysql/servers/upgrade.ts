/** Runs the private server that upgrades restored data, and keeps its log, which alone says why an upgrade fails. */
import { join } from 'node:path';
import { systemClock } from '../../../host/clock/system.ts';
import { readFile, rm } from '../../../host/files/guarded.ts';
import { mysql2Sql } from '../../../host/sql/mysql2.ts';
import type { Sql } from '../../../host/sql/port.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { OwnServer } from './own-server.ts';
import { onOwnSeries } from './series.ts';

/** Relative to the data directory. */
const logName = 'hostkeel-upgrade.err';

export interface UpgradeStart {
  readonly sql: Sql;
  readonly signal: AbortSignal;
  readonly settings: readonly string[];
}

/** A parser's error quotes the rest of the statement, which may hold a password. Only two words of it stay. */
export const briefSyntaxError = (message: string): string =>
  message.replace(/You have an error in your SQL syntax.*? near '(\w*(?: \w+)?).*/s, "syntax error at '$1'");

/** MariaDB also logs the second when it exits as planned, after it has rolled prepared transactions back. */
const withoutCause = ['Aborting', "Can't init tc log"];

/** After one object has not parsed, MySQL repeats that error for sound views. */
const errorsIn = (log: string): readonly string[] =>
  [...log.matchAll(/\[ERROR\](?: \[\S+\])* (.*)/g)]
    .map(([, line = '']) => briefSyntaxError(line))
    .filter(
      (line, at) => !withoutCause.includes(line) && (at === 0 || !line.startsWith('Error in parsing View')),
    );

/** A slow shutdown, which leaves no work for a server of another series. */
export const shutDown = async (server: OwnServer, sql: Sql, signal: AbortSignal): Promise<void> => {
  const stop = (): void => void server.stop();
  signal.addEventListener('abort', stop);
  try {
    await sql.query(server, [['SET GLOBAL innodb_fast_shutdown = 0'], ['SHUTDOWN']], {
      signal,
      deadlineMs: 60_000,
    });
    await server.ended;
    signal.throwIfAborted();
  } finally {
    signal.removeEventListener('abort', stop);
    await server.stop();
  }
};

/** `use` gets what the server has logged at its start. */
export const upgradeWith = async (
  directory: string,
  signal: AbortSignal,
  start: (input: UpgradeStart) => Promise<OwnServer>,
  use?: (server: OwnServer, log: string) => Promise<void>,
): Promise<void> => {
  const sql = mysql2Sql(systemClock());
  const path = join(directory, logName);
  const server = await start({ sql, signal, settings: [`--log-error=${logName}`] }).catch(
    async (error: unknown) => {
      const errors = errorsIn(await readFile(path, 'utf8').catch(() => ''));
      if (!(error instanceof OperatorError) || errors.length === 0) throw error;
      throw new OperatorError('failed', errors.slice(0, 10).join('; '), error.remedy);
    },
  );
  try {
    await use?.(server, await readFile(path, 'utf8'));
    await shutDown(server, sql, signal);
  } finally {
    await server.stop();
  }
  await rm(path);
};

/** A backup that does not survive the change of series is not damaged, so that is a refusal and no failed verification. */
export const fromEarlierSeries = async (version: string, work: () => Promise<void>): Promise<void> => {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof OperatorError) || error.exit !== 'failed') throw error;
    throw new OperatorError(
      'refused',
      `this host's server cannot upgrade its data from ${version}: ${error.message}`,
      `use a later backup, or ${onOwnSeries(version)}`,
    );
  }
};
