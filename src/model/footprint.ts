/** What a service leaves on a host, and what the agent remembers of it for `agent remove`. */

export interface DataPlace {
  /** A directory. It counts as the agent's only if it was absent or empty when the service came to the host. */
  readonly path: string;
  /** The path of a file that the profile writes when it makes the data. Without that file the data is never removed. */
  readonly marker?: string;
}

/** Packages and users are no part of it, because they are never removed. */
export interface Footprint {
  /** The units that run the service: its own, or a package's. `agent status` shows the state of the first. */
  readonly units: readonly string[];
  /** Files besides those that the profile's `render` returns. */
  readonly files?: readonly string[];
  /** Folders of settings. They are removed once they are empty. */
  readonly folders?: readonly string[];
  readonly data?: readonly DataPlace[];
}
