/** The keys of this service's notes in the agent's state. */

import { roleNotes } from '../common/replication/notes.ts';
export const noteKeys = {
  ...roleNotes,
  following: (service: string): string => `${service}.following`,
  astray: (service: string): string => `${service}.astray`,
  errant: (service: string): string => `${service}.errant`,
  stranded: (service: string): string => `${service}.stranded`,
  renewal: (service: string): string => `${service}.renewal`,
  rebuild: (service: string): string => `${service}.rebuild`,
  logs: (service: string): string => `${service}.logs`,
  /** The server started from a backup and has not caught up yet. */
  joined: (service: string): string => `${service}.joined`,
  /** The replica has stopped receiving, because the primary moves. */
  drain: (service: string): string => `${service}.drain`,
  /** The former primary's clients were disconnected. */
  fenced: (service: string): string => `${service}.fenced`,
  /** Since when the primary has had no connection left for a replica. */
  lockedOut: (service: string): string => `${service}.locked-out`,
  /** The replication account was changed on the primary alone. */
  login: (service: string): string => `${service}.login`,
  /** Since when this server is the delayed replica. */
  delay: (service: string): string => `${service}.delay`,
} as const;
