/** The paths and unit name of a broker. */
import type { Names } from '../common/desired-listens.ts';
import { unitPlaces } from '../common/places.ts';
import { type Distribution, distributionOf, type KeysIn } from '../java/places.ts';
import type { BrokerOptions } from './options.ts';

export const unit = unitPlaces('broker');
export const { unitName } = unit;

/** Where the agent reaches the broker. */
export type Listens = Pick<BrokerOptions, 'web_port' | 'tls_web_port'>;

export const listensNames: Names<Listens> = { web_port: 'webServicePort', tls_web_port: 'webServicePortTls' };

export interface Places extends Distribution {
  readonly config: string;
}

export const placesOf = (options: BrokerOptions): Places => ({
  ...distributionOf({ ...options, layout: 'pulsar' }, 'pulsar'),
  config: `${options.home}/conf/broker.conf`,
});

export const keysIn: KeysIn = {
  jar: 'pulsar-broker-common',
  classes: ['org/apache/pulsar/broker/ServiceConfiguration'],
};
