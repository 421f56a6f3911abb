/** Upgrades restored MariaDB data to the version of the server. */
import { systemClock } from '../../../../host/clock/system.ts';
import { runChild } from '../../../../host/processes/child.ts';
import { complaint, succeeded } from '../../../../host/processes/failed.ts';
import { mysql2Sql } from '../../../../host/sql/mysql2.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { checkTables } from '../check-tables.ts';
import { confinedTo } from '../confined.ts';
import { upgradeWith } from '../upgrade.ts';
import { rollingBackUnlogged } from './recover.ts';
import { startScratch } from './scratch-server.ts';

const failed = (why: string): OperatorError => new OperatorError('failed', why, 'use another backup');

export const upgradeMariadb = (
  directory: string,
  signal: AbortSignal,
  prefix: readonly string[] = [],
): Promise<void> =>
  upgradeWith(
    directory,
    signal,
    (input) =>
      rollingBackUnlogged((settings) =>
        startScratch(directory, {
          ...input,
          prefix,
          settings: ['--skip-grant-tables', ...settings, ...input.settings],
        }),
      ),
    async ({ socket }, log) => {
      // 11.8.9 reports success here, and has left indexes without some of their entries.
      if (/Upgraded the change buffer: [1-9]/.test(log))
        throw failed('it has index changes that innodb_change_buffering has put off, which may be lost');
      const tool = [
        'mariadb-upgrade',
        '--no-defaults',
        `--socket=${socket}`,
        `--tmpdir=${directory}`,
        '--force',
        '--silent',
      ];
      const argv = [...prefix, ...(await confinedTo(directory)), ...tool];
      const result = await runChild(argv, { signal, deadlineMs: Number.POSITIVE_INFINITY });
      if (!succeeded(result)) throw failed(`mariadb-upgrade: ${complaint(result)}`);
    },
  );

/** mariadb-backup prepares a backup of an earlier series with the same redo log format, but its makers promise nothing for that. */
export const assertIntact = async (directory: string, signal: AbortSignal): Promise<void> => {
  const sql = mysql2Sql(systemClock());
  const server = await startScratch(directory, { sql, signal });
  const { complaints } = await checkTables(sql, server.socket, signal, () => undefined).finally(server.stop);
  if (complaints.length > 0) throw failed(`damaged tables: ${complaints.slice(0, 3).join('; ')}`);
};
