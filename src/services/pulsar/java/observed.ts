/** What is observed of each server that is a client of ZooKeeper: a bookie, a broker or a proxy. */
import type { Reading } from '../../../model/reading.ts';
import type { UnitState } from '../../../model/units.ts';
import type { Server } from '../zookeeper/servers.ts';
import type { SettingsFiles } from './desired-defaults.ts';

export interface ObservedServer<L> {
  /** The paths of the distribution that are missing. */
  readonly missing: readonly string[];
  readonly unit: Reading<UnitState>;
  /** Where the running process listens. It may have started with older options. */
  readonly listens: L;
  /** The ZooKeeper servers in the configuration file that was written last. */
  readonly written: readonly Server[];
  /** The addresses of this cluster's ZooKeeper servers that the running process surely knows. Absent in a check. */
  readonly zookeepers?: readonly string[];
  /** Absent in a check. */
  readonly settingsFiles?: Reading<SettingsFiles>;
}
