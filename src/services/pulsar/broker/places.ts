/** The paths, unit name and web address of a broker. */
import type { StepOf } from '../../../model/step.ts';
import type { Names } from '../../common/desired-listens.ts';
import { unitPlaces } from '../../common/places.ts';
import { type Distribution, distributionOf, type KeysIn } from '../java/places.ts';
import { givenIn } from '../security/given.ts';
import { type Accepts, acceptsOn } from '../security/posture.ts';
import type { BrokerOptions } from './options.ts';

export const unit = unitPlaces('broker');
export const { unitName } = unit;

/** Where the agent reaches the broker. */
export type Listens = Pick<BrokerOptions, 'web_port' | 'tls_web_port'>;

export const listensNames: Names<Listens> = { web_port: 'webServicePort', tls_web_port: 'webServicePortTls' };

export const placesOf = (options: BrokerOptions): Distribution & { readonly config: string } => ({
  ...distributionOf({ ...options, layout: 'pulsar' }, 'pulsar'),
  config: `${options.home}/conf/broker.conf`,
});

export const acceptsOf = (options: BrokerOptions): Accepts => acceptsOn(givenIn(options).posture, 'broker');

/** A URL on a web port. Like the servers themselves, the agent verifies the CA and not the host name. */
export const webPlaceAt = (
  options: object,
  { host, web_port, tls_web_port }: Listens & { readonly host: string },
  hasTls: boolean,
  path: string,
): Pick<StepOf<'api.call'>, 'url' | 'trust'> =>
  hasTls
    ? {
        url: `https://${host}:${tls_web_port}${path}`,
        trust: { file: givenIn(options).trust, anyName: true },
      }
    : { url: `http://${host}:${web_port}${path}` };

/** Where this host's broker is asked by HTTP: with TLS as soon as it has that. */
export const webPlace = (options: BrokerOptions, listens: Listens, path: string) =>
  webPlaceAt(options, { ...listens, host: '127.0.0.1' }, acceptsOf(options) !== 'plain', `/admin/v2/${path}`);

export const keysIn: KeysIn = {
  jar: 'pulsar-broker-common',
  classes: ['org/apache/pulsar/broker/ServiceConfiguration'],
};
