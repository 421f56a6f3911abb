/**
 * The few things that depend on when a cluster formed, because changing them would break applications or delete data. A cluster
 * stores a number as `defaults` when it forms, and keeps it through upgrades and restores. Only this file knows what it means.
 */

/** What a cluster stores that forms now. */
export const formedNow = { database: 8, pulsar: 3 } as const;

export interface PulsarFacts {
  /** It formed with tokens and without a plain port, unless its options said otherwise. So it needs no change-over. */
  readonly wasSecured: boolean;
  /** Loading a topic also lets its broker delete it as inactive. */
  readonly loadsIdleTopics: boolean;
  /** A grant on a topic is revoked if it exceeds the namespace's declared grants. */
  readonly boundsGrants: boolean;
  /** Also before a change-over, its servers give up a dead host soon, and a bookie's unit has `Restart=always`. */
  readonly hadShortTimeouts: boolean;
  /** Also before a change-over, its brokers store more gaps between acknowledgements than Pulsar's default. */
  readonly storedManyGaps: boolean;
}

export const pulsarFactsOf = (stored = 0): PulsarFacts => ({
  wasSecured: stored >= 3,
  loadsIdleTopics: stored >= 2,
  boundsGrants: stored >= 2,
  hadShortTimeouts: stored >= 1,
  storedManyGaps: stored >= 2,
});

export interface DatabaseFacts {
  /** Commits are lossless also before a change-over. */
  readonly wasLossless: boolean;
  /** Five voters wait for two replicas also before a change-over. */
  readonly waitedForTwo: boolean;
  /** MySQL and MariaDB had TLS from the start, so no outsider uses the agent's accounts without a member's certificate. */
  readonly hadTls: boolean;
  /** The servers' settings suit the machine. */
  readonly isTuned: boolean;
  /** The URLs of its dependents ask for TLS. Not every driver takes the parameters for that. */
  readonly urlsAskForTls: boolean;
  /** The servers count what each statement costs. */
  readonly countsStatements: boolean;
  /** It never ran without the backups' defaults: its schedule need not wait, and an empty repository that it begins keeps 14 days. */
  readonly hadBackupDefaults: boolean;
  /** PostgreSQL's members keep some connections for each other. */
  readonly reservesConnections: boolean;
}

/** `stored`: the number of a database cluster, or of a single server's data. The oldest have none. */
export const databaseFactsOf = (stored = 0): DatabaseFacts => ({
  wasLossless: stored >= 1,
  waitedForTwo: stored >= 5,
  hadTls: stored >= 3,
  isTuned: stored >= 6,
  urlsAskForTls: stored >= 8,
  countsStatements: stored >= 7,
  hadBackupDefaults: stored >= 8,
  reservesConnections: stored >= 7,
});

/** Who may take the instance's role without `instance_metadata`. A keyring or a cron job may need it, unknown to the agent. */
export interface MetadataFacts {
  /** Also Orchestrator. */
  readonly mysqlHasRole: boolean;
  readonly postgresqlHasRole: boolean;
  /** Local logins, and pgBackRest. */
  readonly usersHaveRole: boolean;
}

export const metadataFactsOf = (stored = 0, isAdopted = false): MetadataFacts => ({
  mysqlHasRole: stored < (isAdopted ? 8 : 3),
  postgresqlHasRole: stored < 4,
  usersHaveRole: stored < 8,
});

/** The same for the local logins on Pulsar's members. */
export const pulsarUsersHaveRole = (stored = 0): boolean => stored < 3;
