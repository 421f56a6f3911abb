/** Replays binary logs on restored MariaDB data, as relay logs. */
import { join } from 'node:path';
import { rm } from '../../../../host/files/guarded.ts';
import {
  type Applier,
  applyAndCheck,
  layRelayLogs,
  lenientSettings,
  poolSetting,
  replayName,
} from '../../binlogs/applier.ts';
import { type LogKind, nameOf } from '../../binlogs/kind.ts';
import { startScratch } from './scratch-server.ts';

/** The server reads its grant tables. Without them it refuses all statements about events, and loads no installed function. */
const settings = [
  // A table with a DATA DIRECTORY is made in the restored directory, like any other.
  '--skip-symbolic-links',
  ...[`--relay-log=${replayName}`, '--replicate-same-server-id', ...lenientSettings],
  // They would refuse the replay account, which has no password.
  ...['simple-password-check', 'cracklib-password-check', 'password-reuse-check'].map(
    (name) => `--loose-${name}=OFF`,
  ),
];

export const mariadbApplier: Applier = {
  begin: [
    `CHANGE MASTER TO master_host = 'none', relay_log_file = '${replayName}.000001', relay_log_pos = 4`,
    'START SLAVE SQL_THREAD',
  ],
  end: ['STOP SLAVE', 'RESET SLAVE ALL'],
  status: 'SHOW SLAVE STATUS',
  columns: { runs: 'Slave_SQL_Running', state: 'Slave_SQL_Running_State', error: 'Last_SQL_Error' },
  position: 'SELECT @@global.gtid_slave_pos AS position',
  // A primary's data has no position for a domain that only it has written.
  isReached: (position, last) => position.split(',').includes(nameOf(last)),
};

export const replayUnder =
  (prefix: readonly string[]): LogKind['replay'] =>
  async (directory, { count, last }, options) => {
    const { sql, signal } = options;
    await layRelayLogs(directory, count);
    const all = [...settings, ...poolSetting(options)];
    const server = await startScratch(directory, { sql, signal, prefix, settings: all });
    const restart = async () => {
      // RESET removes all other replication state.
      await rm(join(directory, 'multi-master.info'), { force: true });
      return startScratch(directory, { sql, signal, prefix });
    };
    await applyAndCheck(mariadbApplier, directory, server, restart, last, options);
  };
