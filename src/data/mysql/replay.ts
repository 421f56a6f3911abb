/** How MySQL applies binary logs that lie in restored data. */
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

/** It is lost with a crash like all that is written here, so nothing waits for the disk before the end. */
const settings = [
  // A table with a directory of its own would be made there, beside or instead of the living server's.
  '--sql-mode=NO_DIR_IN_CREATE',
  ...[`--relay-log=${replayName}`, `--relay-log-index=${replayName}.index`, '--relay-log-recovery=OFF'],
  // With several threads an error would leave transactions out before the last one that is there.
  ...['--replicate-same-server-id', '--loose-replica-parallel-workers=0'],
  '--innodb-flush-log-at-trx-commit=0',
  // No account is made or changed whose way to log in the server does not know, and with --skip-grant-tables it loads no plugins that
  // are installed. One whose library is missing it does without.
  ...['--loose-mysql-native-password=ON', '--plugin-load-add=auth_socket.so'],
  // Components it loads all the same. This one, without the settings that its own server had, would refuse the account that replays, and
  // any other without a password. The least length is the sum of the counts.
  ...['policy', 'mixed-case-count', 'number-count', 'special-char-count', 'length'].map(
    (name) => `--loose-validate-password.${name}=0`,
  ),
];

const applier: Applier = {
  begin: [
    `CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'none', RELAY_LOG_FILE = '${replayName}.000001', RELAY_LOG_POS = 4`,
    // They make room for what they bring.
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

/** Of a server that did this: the end of its relay log, and who it was, since whoever opens the data is another one. */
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
