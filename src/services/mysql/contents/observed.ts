/** What lives in the server and matters to replication: events, tables and accounts. */
export type Contents = Record<never, never>;
