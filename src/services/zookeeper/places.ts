/** Where a server's files are, by the layout of its distribution. */
import { unitPlaces } from '../common/places.ts';
import { type Distribution, distributionOf } from '../java/places.ts';
import type { ZookeeperOptions } from './options.ts';

export const unit = unitPlaces('zookeeper');
export const { unitName, unitPath, environmentPath } = unit;

export interface Places extends Distribution {
  readonly config: string;
  readonly data: string;
  readonly log: string;
  readonly myid: string;
  /** Says once that empty data is the beginning; the server looks for it beside its log, and removes it. */
  readonly initialize: string;
}

/** Each file where the distribution's own tools look for it. */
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
