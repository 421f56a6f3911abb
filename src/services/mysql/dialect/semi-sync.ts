/** The SQL of semi-synchronous replication in both dialects: how to switch its two sides, and how to read them. Pure. */
import type { Row } from '../../../host/sql/port.ts';
import { processlist } from '../../../model/processlist.ts';
import type { Text } from '../../../model/secret.ts';
import type { DialectName, SemiSyncState } from '../observed.ts';
import { when } from './conditional.ts';
import { number, text } from './rows.ts';

const words = {
  mariadb: { source: 'rpl_semi_sync_master', replica: 'rpl_semi_sync_slave', thread: 'SLAVE IO_THREAD' },
  mysql: { source: 'rpl_semi_sync_source', replica: 'rpl_semi_sync_replica', thread: 'REPLICA IO_THREAD' },
} as const;

/** A hundred years, in ms. The servers take more, but Orchestrator cannot store a server whose time-out is 2^63 or above. */
const forever = '3155760000000';

/** How a primary waits. Without `acks` it keeps the server's own time-out of 10 s, and then stops waiting. */
export interface Waiting {
  readonly acks?: number;
}

/** Turns the source's side on. A commit then becomes visible only after it was acknowledged. */
export const startWaiting = (dialect: DialectName, { acks }: Waiting): readonly Text[] => {
  const { source } = words[dialect];
  const settings = [
    `timeout = ${acks === undefined ? 'DEFAULT' : forever}`,
    "wait_point = 'AFTER_SYNC'",
    ...(dialect === 'mariadb'
      ? ['wait_no_slave = 1']
      : ['wait_no_replica = 1', `wait_for_replica_count = ${acks ?? 1}`]),
    'enabled = 1',
  ];
  return settings.map((setting) => [`SET GLOBAL ${source}_${setting}`]);
};

/** Turns the source's side off. Commits that are waiting are answered with OK. */
export const stopWaiting = (dialect: DialectName): readonly Text[] => [
  [`SET GLOBAL ${words[dialect].source}_enabled = 0`],
];

/** Switches the replica's side for the receiver's next connection. */
export const acknowledge = (dialect: DialectName, on: boolean): readonly Text[] => [
  // A receiver that stops tries to tell its source, by default for 5 s. That would delay each failover.
  ...(on && dialect === 'mariadb' ? [['SET GLOBAL rpl_semi_sync_slave_kill_conn_timeout = 1']] : []),
  [`SET GLOBAL ${words[dialect].replica}_enabled = ${on ? 1 : 0}`],
];

export const stopReceiver = (dialect: DialectName): Text => [`STOP ${words[dialect].thread}`];

const threads = {
  mariadb: {
    // A receiver gets its command only with its first connection.
    receives:
      "EXISTS (SELECT 1 FROM information_schema.processlist WHERE command = 'Slave_IO' OR state = 'Connecting to master')",
    // The process list gives a working applier the command `Busy` at times.
    applies:
      "EXISTS (SELECT 1 FROM information_schema.global_status WHERE variable_name = 'slaves_running' AND variable_value > 0)",
  },
  mysql: {
    receives:
      "EXISTS (SELECT 1 FROM performance_schema.replication_connection_status WHERE service_state <> 'OFF')",
    applies:
      "EXISTS (SELECT 1 FROM performance_schema.replication_applier_status WHERE service_state = 'ON')",
  },
} as const;

/**
 * Restarts the receiver, if both threads run. The server checks that, because Orchestrator may have stopped them since they
 * were read. A start would undo its stop, and without the applier MariaDB would drop the relay log. `evenAlone`: no commit
 * rests on that.
 */
export const reconnect = (
  dialect: DialectName,
  meanwhile: readonly Text[],
  evenAlone = false,
): readonly Text[] => {
  const { receives } = threads[dialect];
  const applies = evenAlone ? 'TRUE' : threads[dialect].applies;
  const { thread } = words[dialect];
  const only = (condition: string, statement: string): readonly Text[] =>
    when(condition, statement).map((one) => [one]);
  return [
    [`SET @streamed = ${receives} AND ${applies}`],
    ...only('@streamed', `STOP ${thread}`),
    ...meanwhile,
    ...only(`@streamed AND ${applies}`, `START ${thread}`),
  ];
};

/** The statements with which MariaDB may drop its relay log. */
const dropping = ['com_start_slave', 'com_start_all_slaves', 'com_change_master', 'com_reset'];

export const semiSyncQueries: readonly Text[] = [
  [
    "SHOW GLOBAL VARIABLES WHERE variable_name LIKE 'rpl_semi_sync%' OR variable_name IN ('relay_log_recovery', 'sync_relay_log')",
  ],
  [
    "SHOW GLOBAL STATUS WHERE variable_name LIKE 'rpl_semi_sync%'",
    ` OR variable_name IN (${[...dropping, 'threads_connected'].map((name) => `'${name}'`).join(', ')})`,
  ],
  [
    "SELECT MAX(IF(state LIKE 'Waiting for semi-sync ACK%' AND user <> 'system user', time, NULL)) AS waiting,",
    " SUM(state LIKE 'Waiting for semi-sync ACK%' AND user = 'system user') AS waiting_appliers,",
    " MAX(IF(command = 'Killed' AND state = 'Waiting to finalize termination', time, NULL)) AS ending,",
    " MAX(IF(command = 'Slave_SQL', id, NULL)) AS applier, @@global.max_connections AS most",
    ` FROM ${processlist}`,
  ],
];

/** What a relay log's lifetime depends on. */
export interface Run {
  /** This start of the server. */
  readonly start: string;
  /** This boot of the host. */
  readonly boot: string;
  /** The host that the server replicates from. */
  readonly source: string;
  /** The server reports that it cannot read its relay log. */
  readonly isDamaged: boolean;
}

/**
 * MariaDB drops its relay log at a restart, and when replication starts with both threads stopped. MySQL keeps it through
 * both, unless it is told to recover it. It is trusted after a reboot only if each event is synced before its
 * acknowledgement.
 */
const marksOf = (dialect: DialectName, value: (name: string) => string, applier: string, run: Run) => {
  if (dialect === 'mysql') {
    const isKept = value('relay_log_recovery') === 'OFF';
    const isSynced = isKept && value('sync_relay_log') === '1' && !run.isDamaged;
    return [isKept ? run.boot : run.start, ...(isSynced ? ['synced'] : [])].map(
      (mark) => `${mark} from ${run.source}`,
    );
  }
  const commands = `${run.start} commands ${dropping.map(value).join(' ')}`;
  return applier === '' ? [commands] : [commands, `${run.start} applier ${applier}`];
};

/** Setting replication up takes one CHANGE MASTER and one START SLAVE. */
const afterSetUp = (value: (name: string) => string) => (name: string) =>
  ['com_change_master', 'com_start_slave'].includes(name) ? String(Number(value(name)) + 1) : value(name);

/** The thread that sends the binary log to a replica ends within milliseconds of its kill. */
const senderSeconds = 5;

/** `answers`: the results of `semiSyncQueries`. Undefined unless the server has both sides. */
export const readSemiSync = (
  dialect: DialectName,
  [variables = [], status = [], processes = []]: readonly (readonly Row[])[],
  run: Run,
): SemiSyncState | undefined => {
  const values = new Map(
    [...variables, ...status].map((row) => [text(row, 'Variable_name').toLowerCase(), text(row, 'Value')]),
  );
  const { source, replica } = words[dialect];
  if (!values.has(`${source}_enabled`) || !values.has(`${replica}_enabled`)) return undefined;
  const value = (name: string): string => values.get(name) ?? '';
  const [threads] = processes;
  const waiting = text(threads, 'waiting');
  const withoutReplicas = value(`${source}_wait_no_${dialect === 'mariadb' ? 'slave' : 'replica'}`);
  return {
    active: value(`${source}_status`) === 'ON',
    waitsForever:
      value(`${source}_timeout`) === forever &&
      value(`${source}_wait_point`) === 'AFTER_SYNC' &&
      withoutReplicas === 'ON',
    acks: Number(value(`${source}_wait_for_replica_count`) || 1),
    replicas: Number(value(`${source}_clients`)),
    ...(waiting === '' ? {} : { waitingSeconds: Number(waiting) }),
    ...(number(threads, 'waiting_appliers') > 0 ? { applierWaits: true } : {}),
    unacknowledged: Number(value(`${source}_no_tx`)),
    // The connection that asks is counted too.
    ...(Number(value('threads_connected')) > number(threads, 'most') ? { connectionsFull: true } : {}),
    ...(Number(text(threads, 'ending')) >= senderSeconds ? { senderHangs: true } : {}),
    replica: value(`${replica}_enabled`) === 'ON',
    acknowledges: value(`${replica}_status`) === 'ON',
    relayMarks: marksOf(dialect, value, text(threads, 'applier'), run),
    marksAfterSetUp: marksOf(dialect, afterSetUp(value), '', run),
  };
};
