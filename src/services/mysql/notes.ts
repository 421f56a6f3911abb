/** The keys of this service's notes in the agent's state. */

export const noteKeys = {
  opening: (service: string): string => `${service}.opening`,
  following: (service: string): string => `${service}.following`,
  astray: (service: string): string => `${service}.astray`,
  errant: (service: string): string => `${service}.errant`,
  stranded: (service: string): string => `${service}.stranded`,
  renewal: (service: string): string => `${service}.renewal`,
  rebuild: (service: string): string => `${service}.rebuild`,
  logs: (service: string): string => `${service}.logs`,
  /** The server started from a backup and has not caught up yet. */
  joined: (service: string): string => `${service}.joined`,
  /** The replica holds every commit that it acknowledged. */
  witness: (service: string): string => `${service}.witness`,
  /** The server was the primary of this epoch, and has not replicated since. It outlives the old primary's repair. */
  unattached: (service: string): string => `${service}.unattached`,
  /** The replica has stopped receiving, because the primary moves. */
  drain: (service: string): string => `${service}.drain`,
  /** The former primary's clients were disconnected. */
  fenced: (service: string): string => `${service}.fenced`,
  /** The switchover for which the primary has tried to become read-only. */
  resigning: (service: string): string => `${service}.resigning`,
  /** Since when the primary has had no connection left for a replica. */
  lockedOut: (service: string): string => `${service}.locked-out`,
  /** The replication account was changed on the primary alone. */
  login: (service: string): string => `${service}.login`,
  /** Since when this server is the delayed replica. */
  delay: (service: string): string => `${service}.delay`,
  /** What this host last wrote to Route 53. */
  route53: (service: string): string => `${service}.route53`,
} as const;
