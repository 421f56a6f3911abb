/**
 * Which default came with which generation of clusters. A cluster gets its generation when it forms, and keeps it through upgrades and
 * restores. So a new release changes no default of an existing cluster. docs/reference/defaults.md is made from these tables.
 */

export interface Default {
  /** The first generation that has it. */
  readonly since: number;
  readonly gives: string;
  /** How an older cluster gets the same. */
  readonly otherwise?: string;
}

type Defaults = { readonly [name: string]: Default };

/** For MySQL, MariaDB and PostgreSQL. A cluster of release 0.2.0 or earlier has generation 0. */
export const databaseDefaults = {
  losslessCommits: {
    since: 1,
    gives: 'With three or more voters, a commit waits for a replica, and a failover loses none.',
    otherwise: '`durability: lossless`',
  },
  strictContents: {
    since: 1,
    gives:
      'MySQL and MariaDB: tables and events that a failover would harm degrade the cluster, and so do roles that can write on a replica.',
  },
  tls: {
    since: 3,
    gives: 'The servers offer TLS. A server whose data was adopted does not get this default.',
    otherwise: '`tls: on`',
  },
  sourceVariables: {
    since: 4,
    gives: "MySQL and MariaDB: a variable that differs from the source's holds up a cutover.",
  },
  verifiedMembers: {
    since: 4,
    gives: "PostgreSQL: members verify each other's certificates.",
    otherwise: '`verify_members: true`',
  },
  deniedMetadata: {
    since: 4,
    gives: "PostgreSQL: a member's server cannot reach the instance metadata.",
    otherwise: '`instance_metadata: deny`',
  },
  diskFailover: {
    since: 5,
    gives: 'A primary whose disk is stalled or nearly full is replaced.',
    otherwise: '`disk_failover: true`',
  },
  agentsSwitchOver: {
    since: 5,
    gives: 'MySQL and MariaDB: the agents perform switchovers, also beside Orchestrator.',
    otherwise: '`switchover: agents`',
  },
  twoAcknowledgements: {
    since: 5,
    gives:
      'With five or more voters, a commit can wait for two replicas, so that two hosts may be lost at once.',
  },
  crashFailover: {
    since: 6,
    gives:
      'MySQL and MariaDB: a crashed primary stays down until a replica has taken over, so that it needs no copy.',
    otherwise: '`crash_failover: true`',
  },
  tuning: {
    since: 6,
    gives:
      "The servers' settings suit the machine. A MySQL server whose data was adopted does not get this default.",
    otherwise: '`tuning: true`',
  },
  strictPremises: {
    since: 7,
    gives:
      'A broken premise, or a replica whose data differs, degrades the cluster. An older cluster is warned.',
  },
  degradingForecasts: {
    since: 7,
    gives: "A stop that is near, as by wraparound or a sequence's end, degrades the cluster.",
    otherwise: '`forecasts: degrade`',
  },
  reservedConnections: {
    since: 7,
    gives: 'PostgreSQL 16 and later: members keep some connections for each other.',
    otherwise: '`settings: { reserved_connections: 6 }`',
  },
  agentsGoFirst: {
    since: 7,
    gives:
      'MySQL and MariaDB: when a lossless primary crashes or its host is lost, the agents do not wait for Orchestrator.',
    otherwise: '`failover_first: agents`',
  },
  boundedBacklog: {
    since: 7,
    gives:
      'MySQL and MariaDB: writers are slowed when all replicas keep falling behind, so that a failover stays short.',
    otherwise: '`max_backlog: 10s`',
  },
  statistics: {
    since: 7,
    gives:
      'PostgreSQL and MariaDB count what each statement costs. A MariaDB server whose data was adopted does not get this default.',
    otherwise: '`statistics: true`',
  },
  sourceObjects: {
    since: 7,
    gives:
      'MySQL and MariaDB: a view or a sequence that differs from the source, or what would stay behind, holds up a cutover.',
  },
} as const satisfies Defaults;

/** Pulsar counts its own generations. A cluster of release 0.3.0 or earlier has generation 0. */
export const pulsarDefaults = {
  tls: {
    since: 1,
    gives: 'The servers offer TLS, and keep their plain ports open.',
    otherwise: '`tls: { plain: open }`',
  },
  shortTimeouts: {
    since: 1,
    gives:
      'Brokers and bookies notice a dead host sooner, and a broker opens fewer connections to each bookie.',
    otherwise: '`settings`',
  },
  restartedBookies: {
    since: 1,
    gives: "A bookie's unit has `Restart=always`. In an older cluster, the agent writes that into a drop-in.",
  },
  keptAcknowledgements: {
    since: 2,
    gives: 'Brokers store more gaps between acknowledgements, and too many gaps degrade the cluster.',
  },
  loadedIdleTopics: {
    since: 2,
    gives: 'Topics without clients are loaded again after a restart, so that their messages expire.',
    otherwise: '`load_idle_topics: true`',
  },
  boundedGrants: {
    since: 2,
    gives: "A grant on a topic is taken back if it exceeds the namespace's declared grants.",
  },
} as const satisfies Defaults;

export type DatabaseDefault = keyof typeof databaseDefaults;
export type PulsarDefault = keyof typeof pulsarDefaults;

const newestOf = (defaults: Defaults): number =>
  Math.max(...Object.values(defaults).map(({ since }) => since));

/** What a cluster gets that forms now. */
export const currentGeneration = { database: newestOf(databaseDefaults), pulsar: newestOf(pulsarDefaults) };

/** `generation`: that of a database cluster, or of a single server's data. */
export const hasDefault = (name: DatabaseDefault, generation = 0): boolean =>
  generation >= databaseDefaults[name].since;
