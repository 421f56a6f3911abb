/** Private servers of the new version, on the restored copy. */

import { join } from 'node:path';
import type { LogKind } from '../../backup/mysql/binlogs/kind.ts';
import type { DialectName } from '../../backup/mysql/full/manifest.ts';
import { confinedTo } from '../../backup/mysql/servers/confined.ts';
import { mariadbPrograms } from '../../backup/mysql/servers/mariadb/programs.ts';
import { replayUnder } from '../../backup/mysql/servers/mariadb/replay.ts';
import { startScratch } from '../../backup/mysql/servers/mariadb/scratch-server.ts';
import { upgradeMariadb } from '../../backup/mysql/servers/mariadb/upgrade.ts';
import { mysqlPrograms } from '../../backup/mysql/servers/mysql/programs.ts';
import { replayOf } from '../../backup/mysql/servers/mysql/replay.ts';
import { startMysqlScratch, upgradeMysql } from '../../backup/mysql/servers/mysql/scratch-server.ts';
import { type OwnServer, writeForServer } from '../../backup/mysql/servers/own-server.ts';
import { settingsFile } from '../../backup/mysql/servers/server-settings.ts';
import type { UpgradeStart } from '../../backup/mysql/servers/upgrade.ts';
import { rm } from '../../host/files/guarded.ts';
import { runChild } from '../../host/processes/child.ts';
import type { RunResult } from '../../host/processes/port.ts';

export interface Version {
  readonly program: string;
  /** The arguments with which it only parses its options. */
  readonly validate: readonly string[];
  /** Runs the server's program until it exits, with `lines` as its only option file. */
  readonly run: (
    lines: readonly string[],
    args: readonly string[],
    signal: AbortSignal,
  ) => Promise<RunResult>;
  readonly upgrade: (directory: string, signal: AbortSignal) => Promise<void>;
  readonly replay: LogKind['replay'];
  readonly serve: (directory: string, start: UpgradeStart) => Promise<OwnServer>;
  /** A server without data, which still has its parser and plugins. */
  readonly serveEmpty: (start: UpgradeStart) => Promise<OwnServer>;
}

/** `work`: an empty directory of the server's user. `prefix`: of `unpackRelease`, or empty for the installed version. */
export const versionUnder = (dialect: DialectName, prefix: readonly string[], work: string): Version => {
  const isMysql = dialect === 'mysql';
  const program = isMysql ? '/usr/sbin/mysqld' : mariadbPrograms.server;
  const place = isMysql ? mysqlPrograms.dataPlace?.() : undefined;
  const seen = place ?? work;
  const write = (name: string, lines: readonly string[]) =>
    writeForServer(
      join(work, name),
      ['[mysqld]', 'loose_mysqlx=OFF', ...lines, `secure_file_priv=${seen}`, ''].join('\n'),
    );
  const run: Version['run'] = async (lines, args, signal) => {
    // MySQL initializes only a directory without visible files.
    const name = '.options.cnf';
    await write(name, lines);
    const own = [`--defaults-file=${join(seen, name)}`, `--datadir=${seen}`, `--tmpdir=${seen}`];
    const argv = [...prefix, ...(await confinedTo(work, place)), program, ...own, ...args];
    return runChild(argv, { signal, deadlineMs: 600_000 }).finally(() => rm(join(work, name)));
  };
  const programs = { ...mysqlPrograms, prefix };
  const serve: Version['serve'] = (directory, start) =>
    isMysql
      ? startMysqlScratch(directory, { ...start, programs })
      : startScratch(directory, { ...start, prefix, settings: ['--skip-grant-tables', ...start.settings] });
  return {
    program,
    run,
    serve,
    validate: isMysql ? ['--validate-config'] : ['--help', '--verbose'],
    upgrade: (directory, signal) =>
      isMysql ? upgradeMysql(directory, signal, programs) : upgradeMariadb(directory, signal, prefix),
    replay: isMysql ? replayOf(programs) : replayUnder(prefix),
    serveEmpty: async (start) => {
      if (isMysql) await run([], ['--initialize-insecure', '--performance-schema=OFF'], start.signal);
      await write(settingsFile, []);
      return serve(work, start);
    },
  };
};
