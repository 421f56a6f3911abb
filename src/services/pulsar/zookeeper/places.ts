/** The paths and unit name of a ZooKeeper server, depending on the layout of its distribution. */
import { unitPlaces } from '../../common/places.ts';
import { type Distribution, distributionOf, type KeysIn } from '../java/places.ts';
import type { ZookeeperOptions } from './options.ts';

export const unit = unitPlaces('zookeeper');
export const { unitName, unitPath, environmentPath } = unit;

export const replayDropIn = `/run/systemd/system/${unitName}.d/replay.conf`;

/** This file in the data directory says that damaged files are being moved aside. No server may start on the rest. */
export const repairMark = 'repairing';

export interface Places extends Distribution {
  readonly config: string;
  readonly data: string;
  readonly log: string;
  readonly myid: string;
  /** A file that allows one start with empty data. The server looks for it next to its log, and removes it. */
  readonly initialize: string;
}

/** Each file is where the distribution's own tools look for it. */
export const placesOf = (options: ZookeeperOptions): Places => {
  const { layout, data, log } = options;
  const distribution = distributionOf(options, 'zookeeper');
  return {
    ...distribution,
    config: `${distribution.home}/conf/${layout === 'pulsar' ? 'zookeeper.conf' : 'zoo.cfg'}`,
    data,
    log: log ?? data,
    myid: `${data}/myid`,
    initialize: `${log ?? data}/initialize`,
  };
};

/** Pulsar 4.0.10 and 4.2 have a patched jar. Keys that this class does not know become system properties, which others read. */
export const keysIn: KeysIn = {
  jar: 'zookeeper(?:-with-patched-admin)?',
  classes: ['org/apache/zookeeper/server/quorum/QuorumPeerConfig'],
};
