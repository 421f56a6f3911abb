/** The result of observing this host's bookie. Anything that could not be read is unknown, with the reason. Pure. */

import type { Reading } from '../../../model/reading.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Canary } from '../../common/canary.ts';
import type { Volume } from '../../common/desired-volumes.ts';
import type { Marker } from '../../common/marker.ts';
import type { ObservedServer } from '../java/observed.ts';
import type { Reached } from '../zookeeper/reach.ts';
import type { Cookie } from './cookie.ts';
import type { ObservedCopies } from './copies/observe.ts';
import type { Damage } from './doubt/doubt.ts';
import type { BookkeeperOptions } from './options.ts';
import type { Listens } from './places.ts';
import type { StatsProviders } from './stats-provider.ts';

export interface BookieVolume extends Volume {
  /** BookKeeper's cookie in this directory; absent if there is none yet. */
  readonly cookie?: Cookie;
  /** The cookie's file is there, without content. */
  readonly isCookieTorn?: true;
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** The device number of its file system. */
  readonly device: number;
  /** The directory is on the root disk or a system partition: no volume is mounted for it. */
  readonly onRoot: boolean;
}

/** The state that the bookie itself reports. */
export interface BookieState {
  readonly running: boolean;
  readonly readOnly: boolean;
}

export interface Observed extends ObservedServer<Listens>, ObservedCopies {
  /** nftables is installed. */
  readonly hasNft?: true;
  /** Why this bookie's copies are in doubt. */
  readonly doubt?: string;
  /** The installed version. A bookie does not report the version that it runs. */
  readonly version: Reading<string | undefined>;
  /** Of the distribution in use, and of the one that it is to run. Empty in a check. */
  readonly statsProviders: StatsProviders;
  /** In the order of `volumesOf`. */
  readonly volumes: Reading<readonly BookieVolume[]>;
  readonly state: Reading<BookieState>;
  /** Absent for a bookie that never ran. */
  readonly damage?: Damage;
  /** The canary's result; absent once this start has passed it. */
  readonly canary?: Canary;
  /** The bookie's port is open, or its backlog is full, but it does not answer. */
  readonly silent?: true;
  /** The state of its ZooKeeper, and the znodes read, including this bookie's cookie. */
  readonly zookeeper: Reached;
  /** Why the bookie exited, from its journal. Absent while it runs, or if the cause is unknown. */
  readonly ended?: string;
  /** During a drain: why the last attempt to copy its ledgers failed. */
  readonly copyingEnded?: string;
  /** Why the last attempt to decommission a lost bookie failed. */
  readonly recoveringEnded?: string;
}

/** A bookie's id comes from its data, never from an address, which the next instance may have too. */
export const bookieIdOf = ({ volume }: Pick<Marker, 'volume'>): string => `bookie-${volume.slice(0, 12)}`;

/** The bookie id from the first volume; undefined while that volume has no marker. */
export const bookieOn = (volumes: Observed['volumes']): string | undefined => {
  const marker = lastKnown(volumes)?.value[0]?.marker;
  return marker?.kind === 'ok' ? bookieIdOf(marker.value) : undefined;
};

/** BookKeeper's own default. */
const defaultShare = 0.95;

export const usedShare = ({ freeBytes, totalBytes }: Pick<BookieVolume, 'freeBytes' | 'totalBytes'>) =>
  totalBytes === 0 ? 1 : 1 - freeBytes / totalBytes;

/** Whether writes fail, or are about to. A file system keeps its last blocks to itself. */
export const isExhausted = (volume: Pick<BookieVolume, 'freeBytes' | 'totalBytes'>): boolean =>
  volume.freeBytes < Math.min(1024 ** 2, volume.totalBytes / 100);

/** The used share of a disk at which a bookie becomes read-only. */
export const fullFrom = ({ settings }: Pick<BookkeeperOptions, 'settings'>): number =>
  Number(settings['diskUsageThreshold'] ?? defaultShare);
