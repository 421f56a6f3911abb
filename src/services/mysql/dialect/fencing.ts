/**
 * The SQL that fences a server (the fencing rule in docs/internals/protocol.md), as the steps that guard/fence/sql.ts runs:
 * set read-only, then disconnect clients. The first step may fail while a statement holds locks; it is then retried after
 * the second. An error in a later step gets the server killed. Pure.
 *
 * The steps are stored in the lease file, and another program may run them. So they decide in SQL what is safe.
 */
import { processlist } from '../../../model/processlist.ts';
import type { DialectName } from '../observed.ts';
import { quote, when } from './conditional.ts';

type Steps = readonly (readonly string[])[];

/** An operator's sql_mode may change the syntax and switch escapes off. */
const plainSyntax = "SET SESSION sql_mode = ''";

/** A server that was started with the scheduler DISABLED refuses the statement. */
const stopEvents = when("@@global.event_scheduler = 'ON'", 'SET GLOBAL event_scheduler = OFF');

/** All but the server's own threads, replicas, which write nothing and can still fetch what was committed, and `spared`. */
const clients = (spared: readonly string[]): string =>
  `FROM ${processlist} WHERE id <> CONNECTION_ID()
    AND CAST(user AS BINARY) NOT IN (${['system user', 'event_scheduler', ...spared].map(quote).join(', ')})
    AND command NOT IN ('Daemon', 'Binlog Dump', 'Binlog Dump GTID')`;

/**
 * Two timeouts apply. lock_wait_timeout counts for each of the two locks that a statement takes. max_statement_time covers
 * the whole statement, and expires before the caller gives up on the answer.
 */
const mariadbPatience = ['SET SESSION lock_wait_timeout = 1', 'SET SESSION max_statement_time = 0.9'];
const mariadbReadOnly = [...mariadbPatience, 'SET GLOBAL read_only = 1'];

/**
 * One commit waits for the acknowledgement on behalf of its whole group. If its connection is killed, the others are answered
 * with OK. read_only does not stop privileged accounts, so clients are killed under the global read lock: it is granted only
 * when no commit waits, and lets none begin. An applier that waits keeps the lock from being granted, but is not killed, and
 * no commit gets past it.
 */
const mariadbNoCommits = when(
  `@@global.rpl_semi_sync_master_enabled AND NOT EXISTS (SELECT 1 FROM information_schema.processlist
    WHERE user = 'system user' AND state LIKE 'Waiting for semi-sync ACK%')`,
  'FLUSH TABLES WITH READ LOCK',
);

/** The kills are one statement, so that a connection that ends by itself meanwhile does not abort the rest. */
const mariadbDisconnect = (spared: readonly string[]): readonly string[] => [
  plainSyntax,
  ...mariadbPatience,
  ...mariadbNoCommits,
  'SET SESSION max_statement_time = 0',
  ...stopEvents,
  `BEGIN NOT ATOMIC
  DECLARE done INT DEFAULT 0;
  DECLARE client BIGINT;
  DECLARE clients CURSOR FOR SELECT id ${clients(spared)};
  DECLARE CONTINUE HANDLER FOR NOT FOUND SET done = 1;
  DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;
  OPEN clients;
  FETCH clients INTO client;
  WHILE done = 0 DO
    KILL CONNECTION client;
    FETCH clients INTO client;
  END WHILE;
  CLOSE clients;
END`,
];

const mysqlPatience = 'SET SESSION lock_wait_timeout = 1';
const superReadOnly = 'SET GLOBAL super_read_only = 1';
const mysqlReadOnly = [mysqlPatience, superReadOnly];

/** The variable exists only with the plugin. */
const mysqlWaits = `EXISTS (SELECT 1 FROM performance_schema.global_variables
    WHERE variable_name = 'rpl_semi_sync_source_enabled' AND variable_value = 'ON')`;

/** super_read_only is granted only when no commit waits, and lets none begin. */
const mysqlQuiet = [plainSyntax, mysqlPatience, ...when(mysqlWaits, superReadOnly), ...stopEvents];

/** MySQL has no loop outside of stored programs: the caller kills the connections that this statement names. */
const mysqlClients = (spared: readonly string[]): string =>
  `SELECT id AS disconnect ${clients(spared)} AND command <> 'Killed'`;

/**
 * Semi-sync stays on: an account that writes despite read_only must not be told that its rows are safe. MySQL's offline_mode
 * is of no use here: it disconnects the replicas too, and Orchestrator then takes the server for dead.
 */
export const fencingSql = {
  mariadb: [mariadbReadOnly, mariadbDisconnect([])],
  mysql: [mysqlReadOnly, [...mysqlQuiet, mysqlClients([])]],
} as const satisfies Record<DialectName, Steps>;

/**
 * For a former primary that is read-only. Replicas and the accounts `spared` stay connected, as do connections that have not
 * logged in yet, which may be theirs. Unless it `keepsWaiting`, semi-sync is switched off last.
 */
export const disconnecting = (
  dialect: DialectName,
  spared: readonly string[],
  keepsWaiting = false,
): Steps => {
  const stay = ['unauthenticated user', ...spared];
  if (dialect === 'mariadb') {
    const off = keepsWaiting ? [] : ['SET GLOBAL rpl_semi_sync_master_enabled = 0'];
    return [mariadbReadOnly, [...mariadbDisconnect(stay), ...off]];
  }
  const off = keepsWaiting ? [] : [when(mysqlWaits, 'SET GLOBAL rpl_semi_sync_source_enabled = 0')];
  return [mysqlReadOnly, [...mysqlQuiet, mysqlClients(stay)], ...off];
};
