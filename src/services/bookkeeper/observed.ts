/** What one look at this host's bookie told. Everything that could not be seen is unknown with its reason. */
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import type { Volume } from '../common/desired-volumes.ts';
import type { Reached } from '../zookeeper/reach.ts';
import type { Server } from '../zookeeper/servers.ts';
import type { Cookie } from './cookie.ts';
import type { Listens } from './places.ts';

export interface BookieVolume extends Volume {
  /** BookKeeper's mark on the data; absent where there is none yet. */
  readonly cookie?: Cookie;
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** Of its file system. */
  readonly device: number;
  /** On the host's own disk, or a partition of its system: no volume is mounted for it. */
  readonly onRoot: boolean;
}

/** By its own word. */
export interface BookieState {
  readonly running: boolean;
  readonly readOnly: boolean;
}

export interface Observed {
  /** What of the distribution is missing, by path. */
  readonly missing: readonly string[];
  /** What is installed: a bookie does not tell what it runs. */
  readonly version: Reading<string | undefined>;
  readonly unit: Reading<UnitState>;
  /** Its process, which may be older than its options. */
  readonly listens: Listens;
  /** ZooKeeper's servers by the settings that were written last. */
  readonly written: readonly Server[];
  /** In the order of `volumesOf`. */
  readonly volumes: Reading<readonly BookieVolume[]>;
  readonly state: Reading<BookieState>;
  /** Its port is open, or full, and it says nothing. */
  readonly silent?: true;
  /** Its ZooKeeper, and the tree with this bookie's cookie. */
  readonly zookeeper: Reached;
  /** Why it ended, from its journal; absent while it runs or nobody knows. */
  readonly ended?: string;
  /** Why the last try to copy what it holds failed, while it leaves. */
  readonly copyingEnded?: string;
  /** Why the last try to take a lost bookie out of service failed. */
  readonly recoveringEnded?: string;
}
