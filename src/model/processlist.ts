/** The server's connections, as a table for the SQL of both dialects. Pure. */

/** A statement's text may hold any bytes. As latin1 they are always valid, and its keywords stay as they are. */
const columns = (user: string, more: string): string =>
  `id, ${more}${user} AS user, command, time, state, CONVERT(CAST(info AS BINARY) USING latin1) AS info`;

/** The Performance Schema lists a running event as `system user`, like replication's threads. It is a client. */
const userOrEvent = "IF(event_id IS NULL, user, 'event')";

/** DISTINCT makes the server read the threads once. A plain join reads them for each connection: a second with 1,600 of those. */
const events = `(SELECT DISTINCT processlist_id AS event_id FROM performance_schema.threads
  WHERE name = 'thread/sql/event_worker') AS e`;

/**
 * MySQL fails each query of information_schema.processlist with error 3854 while any client's statement holds an emoji or
 * binary data. So the Performance Schema's table is read wherever that is on. It lacks connections that have not logged in,
 * and does not show the command `Killed`. MariaDB skips the comment.
 */
const processlistWith = (
  more: string,
): string => `(SELECT ${columns('user', more)} FROM information_schema.processlist
  /*!80022 WHERE NOT @@global.performance_schema UNION ALL SELECT ${columns(userOrEvent, more)}
  FROM performance_schema.processlist LEFT JOIN ${events} ON event_id = id */) AS p`;

export const processlist = processlistWith('');

/** With the client's address and port, and its database. */
export const processlistInFull = processlistWith('host, db, ');

/** With the client's address, without its port. */
export const processlistByAddress = processlistWith("SUBSTRING_INDEX(host, ':', 1) AS address, ");
