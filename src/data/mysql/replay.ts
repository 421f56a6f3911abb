/** Replays binary logs on restored MySQL data, as relay logs. */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type Applier,
  apply,
  checkReached,
  layRelayLogs,
  poolSetting,
  replayName,
} from '../backup/logs/applier.ts';
import type { LogKind } from '../backup/logs/kind.ts';
import { isUpTo, parsePoint } from '../backup/logs/point.ts';
import type { MysqlPrograms } from './programs.ts';
import { startClosed } from './scratch-server.ts';

/** A crash loses the whole restore anyway, so nothing waits for the disk before the end. */
const settings = [
  // A table with its own DATA DIRECTORY would be created there, next to or over the live server's.
  '--sql-mode=NO_DIR_IN_CREATE',
  ...[`--relay-log=${replayName}`, `--relay-log-index=${replayName}.index`, '--relay-log-recovery=OFF'],
  // With parallel workers, an error could leave gaps before the last applied transaction.
  ...['--replicate-same-server-id', '--loose-replica-parallel-workers=0'],
  '--innodb-flush-log-at-trx-commit=0',
  // The server cannot create or alter an account whose authentication plugin it lacks, and --skip-grant-tables keeps it from
  // loading installed plugins. A plugin whose library is missing is skipped.
  ...['--loose-mysql-native-password=ON', '--plugin-load-add=auth_socket.so'],
  // Components are still loaded. Without the original server's settings, validate_password would refuse the replay account
  // and any other without a password. The minimum length is the sum of the counts.
  ...['policy', 'mixed-case-count', 'number-count', 'special-char-count', 'length'].map(
    (name) => `--loose-validate-password.${name}=0`,
  ),
];

const applier: Applier = {
  begin: [
    `CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'none', RELAY_LOG_FILE = '${replayName}.000001', RELAY_LOG_POS = 4`,
    // Deleting the applied logs frees space for the data that they add.
    'SET GLOBAL relay_log_purge = ON',
    'START REPLICA SQL_THREAD',
  ],
  end: ['STOP REPLICA', 'RESET REPLICA ALL'],
  status: 'SHOW REPLICA STATUS',
  columns: { runs: 'Replica_SQL_Running', state: 'Replica_SQL_Running_State', error: 'Last_SQL_Error' },
  position: "SELECT REPLACE(@@global.gtid_executed, '\\n', '') AS position",
  isReached: (position, last) => {
    const reached = parsePoint(position);
    return reached !== undefined && isUpTo(last, reached);
  },
};

/** Removes the replay server's remaining relay log and its UUID: the next server on this data is a different one. */
const removeTraces = async (directory: string): Promise<void> => {
  const names = await readdir(directory);
  const own = names.filter((name) => name === 'auto.cnf' || name.startsWith(`${replayName}.`));
  for (const name of own) await rm(join(directory, name));
};

export const replayOf =
  (programs: MysqlPrograms): LogKind['replay'] =>
  async (directory, { count, last }, options) => {
    const { sql, signal } = options;
    await layRelayLogs(directory, count);
    const all = [...settings, ...poolSetting(options)];
    const server = await startClosed(directory, { sql, signal, programs, settings: all });
    try {
      await apply(applier, server, last, options);
      await server.ended;
    } finally {
      await server.stop();
    }
    await checkReached(applier, await startClosed(directory, { sql, signal, programs }), last, options);
    await removeTraces(directory);
  };
