/** Replays binary logs on restored MySQL data, as relay logs. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { rm } from '../../../../host/files/guarded.ts';
import { runChild } from '../../../../host/processes/child.ts';
import {
  type Applier,
  applyAndCheck,
  layRelayLogs,
  lenientSettings,
  poolSetting,
  replayName,
} from '../../binlogs/applier.ts';
import type { LogKind } from '../../binlogs/kind.ts';
import { isUpTo, parsePoint } from '../../binlogs/point.ts';
import type { MysqlPrograms } from './programs.ts';
import { startMysqlScratch } from './scratch-server.ts';

const settings = [
  ...[`--relay-log=${replayName}`, `--relay-log-index=${replayName}.index`],
  // Otherwise the server cuts a relay log off at what it takes for a torn transaction, such as a compressed XA PREPARE. With no
  // source set at its start, it discards nothing.
  '--relay-log-recovery=ON',
  // With parallel workers, an error could leave gaps before the last applied transaction. MySQL 9 still has one.
  ...['--replicate-same-server-id', '--loose-replica-parallel-workers=0'],
  ...lenientSettings,
  // 8.0 allows a foreign key to any index.
  '--loose-restrict-fk-on-non-standard-key=OFF',
  // The server cannot create or alter an account whose authentication plugin it lacks, and the first manifests name no
  // plugins. A plugin whose library is missing is skipped.
  ...['--loose-mysql-native-password=ON', '--plugin-load-add=auth_socket.so'],
  // Without the original server's settings, validate_password, as a component or a plugin, would refuse the replay account
  // and any other without a password. The minimum length is the sum of the counts.
  ...['policy', 'mixed-case-count', 'number-count', 'special-char-count', 'length'].flatMap((name) => [
    `--loose-validate-password.${name}=0`,
    `--loose-validate-password-${name}=0`,
  ]),
];

/**
 * A table with a DATA DIRECTORY is made in the restored directory, like any other. That mode would also become part of each
 * routine, trigger and event that the replay creates, so it is set only for logs that may need it.
 */
const placeSetting = async (directory: string, signal: AbortSignal): Promise<readonly string[]> => {
  const search = ['grep', '-raiqzE', `--include=${replayName}.*`, 'DATA[[:space:]]+DIRECTORY', directory];
  const { code } = await runChild(search, {
    signal,
    deadlineMs: Number.POSITIVE_INFINITY,
    env: { LC_ALL: 'C' },
  });
  return code === 1 ? [] : ['--sql-mode=NO_DIR_IN_CREATE'];
};

const applier: Applier = {
  begin: [
    `CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'none', RELAY_LOG_FILE = '${replayName}.000001', RELAY_LOG_POS = 4`,
    'START REPLICA SQL_THREAD',
  ],
  end: ['STOP REPLICA', 'RESET REPLICA ALL'],
  status: 'SHOW REPLICA STATUS',
  columns: { runs: 'Replica_SQL_Running', state: 'Replica_SQL_Running_State', error: 'Last_SQL_Error' },
  position: `SELECT REPLACE(@@global.gtid_executed, '\\n', '') AS position,
    (SELECT COUNT(*) FROM information_schema.processlist WHERE user = 'system user'
      AND state <> 'Waiting for an event from Coordinator' AND state NOT LIKE '%has read all relay log%') AS busy,
    (SELECT MAX(last_error_message) FROM performance_schema.replication_applier_status_by_worker) AS cause`,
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
    const all = [...settings, ...poolSetting(options), ...(await placeSetting(directory, signal))];
    const input = { sql, signal, programs };
    const server = await startMysqlScratch(directory, { ...input, settings: all, readsGrantTables: true });
    await applyAndCheck(applier, directory, server, () => startMysqlScratch(directory, input), last, options);
    await removeTraces(directory);
  };
