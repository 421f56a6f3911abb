/** MariaDB's count of commits that it answered without a replica, as it was just before the fence killed the server. */

export interface LastReading {
  /** Which start of the server. */
  readonly start: string;
  readonly count: number;
  /** InnoDB committed nothing between the reading and the kill. */
  readonly isFinal: boolean;
}

/** By the SQL adapter that took it, which the fence shares with the observation. It lives as long as this process. */
export const lastReadings = new WeakMap<object, LastReading>();
