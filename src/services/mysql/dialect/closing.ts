/**
 * How writes are kept out and clients sent away (the closing rule in docs/roles.md): statements by rungs, for whoever
 * closes. The first rung may fail where a statement holds its locks; then it is tried again after the second. Pure.
 */

/**
 * Both bound it: lock_wait_timeout counts for each of the two locks that it takes, max_statement_time for all, and ends
 * before whoever closes gives up on the answer.
 */
const mariadbReadOnly = [
  'SET SESSION lock_wait_timeout = 1',
  'SET SESSION max_statement_time = 0.9',
  'SET GLOBAL read_only = 1',
];

/**
 * Everybody is a client but the server's own threads and replicas: these write nothing, and still fetch what was
 * committed. One statement, because a connection that ends by itself meanwhile must not end the rest.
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

/** Ends the connections of all who may not administer connections, replicas' too: those come again after a second. */
const [offline, online] = ['SET GLOBAL offline_mode = 1', 'SET GLOBAL offline_mode = 0'];

const mysqlReadOnly = ['SET SESSION lock_wait_timeout = 1', 'SET GLOBAL super_read_only = 1'];

export const closing = {
  mariadb: [mariadbReadOnly, [mariadbKill]],
  mysql: [mysqlReadOnly, [offline, online]],
} as const;

/**
 * The same as one list, which ends at its first error: clients go first, because one that holds locks would keep them
 * there. Semi-sync ends last: whoever waits for a replica must lose its connection, not be told that its rows are safe.
 */
export const close = {
  mariadb: [
    mariadbKill,
    ...mariadbReadOnly,
    'SET SESSION max_statement_time = 0',
    mariadbKill,
    'SET GLOBAL rpl_semi_sync_master_enabled = 0',
  ],
  // Nobody comes in before it is closed.
  mysql: [offline, ...mysqlReadOnly, online],
} as const;
