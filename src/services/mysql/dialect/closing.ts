/**
 * The SQL that fences a server (the closing rule in docs/roles.md), in two steps: set read-only, then disconnect clients.
 * The first step may fail while a statement holds locks; it is then retried after the second. Pure.
 */

/**
 * Two timeouts apply. lock_wait_timeout counts for each of the two locks that the statement takes. max_statement_time covers
 * the whole statement, and expires before the caller gives up on the answer.
 */
const mariadbReadOnly = [
  'SET SESSION lock_wait_timeout = 1',
  'SET SESSION max_statement_time = 0.9',
  'SET GLOBAL read_only = 1',
];

/**
 * Kills every connection except the server's own threads and replicas, which write nothing and can still fetch what was
 * committed. It is one statement, so that a connection that ends by itself meanwhile does not abort the rest.
 */
const mariadbKill = `BEGIN NOT ATOMIC
  DECLARE done INT DEFAULT 0;
  DECLARE client BIGINT;
  DECLARE clients CURSOR FOR SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID()
    AND user NOT IN ('system user', 'event_scheduler') AND command NOT IN ('Daemon', 'Binlog Dump');
  DECLARE CONTINUE HANDLER FOR NOT FOUND SET done = 1;
  DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;
  OPEN clients;
  FETCH clients INTO client;
  WHILE done = 0 DO
    KILL CONNECTION client;
    FETCH clients INTO client;
  END WHILE;
  CLOSE clients;
END`;

/** offline_mode disconnects all who may not administer connections. That includes replicas, which return in a second. */
const [offline, online] = ['SET GLOBAL offline_mode = 1', 'SET GLOBAL offline_mode = 0'];

const mysqlReadOnly = ['SET SESSION lock_wait_timeout = 1', 'SET GLOBAL super_read_only = 1'];

export const closing = {
  mariadb: [mariadbReadOnly, [mariadbKill]],
  mysql: [mysqlReadOnly, [offline, online]],
} as const;

/**
 * The same as one list, which stops at its first error. Clients are disconnected first, because one that holds locks would
 * block read_only. Semi-sync is turned off last: a client that waits for a replica must lose its connection, not be told
 * that its rows are safe.
 */
export const close = {
  mariadb: [
    mariadbKill,
    ...mariadbReadOnly,
    'SET SESSION max_statement_time = 0',
    mariadbKill,
    'SET GLOBAL rpl_semi_sync_master_enabled = 0',
  ],
  // No client can connect until the server is read-only.
  mysql: [offline, ...mysqlReadOnly, online],
} as const;
