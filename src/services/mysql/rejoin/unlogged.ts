/**
 * Finds what a crashed server may have changed without logging it. While a commit waits for a replica, later statements queue in front
 * of the binary log. One without a two-phase commit has taken effect by then, and no rollback undoes it. I/O, reading only.
 */
import { basename } from 'node:path';
import type { Files } from '../../../host/files/port.ts';
import { keptFolder } from '../datadir/marker.ts';

/** A statement changes its files a moment before it joins that queue, ms. */
export const queueingMs = 1_000;

/** MariaDB's logs of DDL and of Aria, which holds its accounts, routines and events. */
const isEngineLog = (path: string): boolean => /\/(aria_log\.\d+|ddl_recovery\.log)$/.test(path);

/** MySQL fills it anew at each start, before crash recovery commits what is prepared. A start that has died leaves the log as it was. */
const showsStart = (path: string): boolean => basename(path) === '#innodb_temp';

/** Not replicated, or covered by Aria's log and written out at any time. */
const isExempt = (path: string): boolean => /\/mysql\/((general|slow)_log\.CSV|[^/]+\.MAD)$/.test(path);

/** The rows of MyISAM, Aria, CSV and ARCHIVE. */
const holdsRows = (path: string): boolean => /\.(MYD|MAD|CSV|ARZ)$/.test(path) && !isExempt(path);

const mayBeDatabase = (path: string): boolean =>
  !/^[.#]/.test(basename(path)) && basename(path) !== keptFolder;

/** DDL, with TRUNCATE, changes the directory of its database. */
async function* witnesses(files: Files, datadir: string): AsyncGenerator<string> {
  for (const { path, type } of await files.entries(datadir)) {
    if (isEngineLog(path) || showsStart(path)) yield path;
    if (type !== 'directory' || !mayBeDatabase(path)) continue;
    yield path;
    yield* (await files.list(path)).map((name) => `${path}/${name}`).filter(holdsRows);
  }
}

/** The first such file or directory that changed about when the log was last written, or later. `loggedAt`: ms since 1970. */
export const findUnlogged = async (
  files: Files,
  datadir: string,
  loggedAt: number,
): Promise<string | undefined> => {
  for await (const path of witnesses(files, datadir))
    if (((await files.changedAt(path, { follow: true })) ?? 0) > loggedAt - queueingMs) return path;
  return undefined;
};
