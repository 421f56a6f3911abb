/** The server's connections, as a table for the SQL of both dialects. Pure. */

/** A statement's text may hold any bytes. As latin1 they are always valid, and its keywords stay as they are. */
const columns = 'id, user, command, time, state, CONVERT(CAST(info AS BINARY) USING latin1) AS info';

/**
 * MySQL fails each query of information_schema.processlist with error 3854 while any client's statement holds an emoji or
 * binary data. So the Performance Schema's table is read wherever that is on. It lacks connections that have not logged in,
 * and does not show the command `Killed`. MariaDB skips the comment.
 */
export const processlist = `(SELECT ${columns} FROM information_schema.processlist
  /*!80022 WHERE NOT @@global.performance_schema UNION ALL SELECT ${columns} FROM performance_schema.processlist */) AS process`;
