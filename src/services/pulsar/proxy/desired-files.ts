/** Renders the proxy's configuration, memory settings and systemd unit. Pure. */

import type { FileWant } from '../../../model/want.ts';
import { shareOf, unitFile } from '../../common/desired-files.ts';
import { mib, type Settings } from '../../common/options.ts';
import {
  clientProperties,
  commandOf,
  environmentFile,
  exitOnDirectOom,
  propertiesFile,
  pulsarLogging,
} from '../java/desired-files.ts';
import { givenIn } from '../security/given.ts';
import { acceptsOn } from '../security/posture.ts';
import { nameOfServer, type Server, storeUrl } from '../zookeeper/servers.ts';
import type { ProxyOptions } from './options.ts';
import { placesOf, unit } from './places.ts';

export interface FilesInput {
  readonly options: ProxyOptions;
  /** It labels the metrics. The proxy does not start without one. */
  readonly cluster: string;
  /** All other settings override these. */
  readonly base: Settings;
  readonly memoryBytes: number;
  /** Empty with the option `brokers`. */
  readonly servers: readonly Server[];
  readonly address: string;
  /** The configuration has bookies, so one may share this host. */
  readonly hasBookies?: boolean;
}

/**
 * No broker's address is in the file, so a replaced broker restarts nothing. A client tells the proxy where to connect it to:
 * with ZooKeeper that must be a registered broker, at whatever port, and without it anything at the brokers' port.
 */
const discoveryOf = ({ options, servers }: FilesInput): Settings => {
  const { brokers } = options;
  if (brokers !== undefined && givenIn(options).posture.speaks.includes('broker'))
    return {
      brokerServiceURLTLS: `pulsar+ssl://${brokers.host}:${brokers.tls_port}`,
      brokerWebServiceURLTLS: `https://${brokers.host}:${brokers.tls_web_port}`,
      brokerProxyAllowedTargetPorts: brokers.tls_port,
    };
  if (brokers !== undefined)
    return {
      brokerServiceURL: `pulsar://${brokers.host}:${brokers.port}`,
      brokerWebServiceURL: `http://${brokers.host}:${brokers.web_port}`,
      brokerProxyAllowedTargetPorts: brokers.port,
    };

  return {
    metadataStoreUrl: storeUrl(servers),
    configurationMetadataStoreUrl: storeUrl(servers),
    checkActiveBrokers: true,
    brokerProxyAllowedTargetPorts: '*',
  };
};

/** A port without a value is closed; one that is left out has its default. */
const portSettings = (options: ProxyOptions): Settings => {
  const accepts = acceptsOn(givenIn(options).posture, 'pulsar-proxy');
  return {
    servicePort: accepts === 'secure' ? '' : options.port,
    webServicePort: accepts === 'secure' ? '' : options.web_port,
    ...(accepts !== 'plain' && { servicePortTls: options.tls_port, webServicePortTls: options.tls_web_port }),
  };
};

/** A bookie's admin port on loopback asks for no login. Other addresses of loopback stay open, for the resolver. */
const loopbackRule = ({ options, hasBookies, address, servers }: FilesInput): string => {
  const needed = [address, options.brokers?.host ?? '', ...servers.map(nameOfServer)];
  const needsLoopback = needed.some((name) => /^(localhost|127\.0\.0\.1)(:|$)/.test(name));
  return givenIn(options).posture.confined && hasBookies && !needsLoopback ? 'IPAddressDeny=127.0.0.1\n' : '';
};

/** A restart applies all of them. */
export const renderFiles = (input: FilesInput): readonly FileWant[] => {
  const { options, cluster, memoryBytes, address } = input;
  const places = placesOf(options);
  const given = givenIn(options);
  const heap = options.heap ?? shareOf(memoryBytes, 16, 128 * mib, 2_048 * mib);
  const settings = {
    ...input.base,
    ...discoveryOf(input),
    clusterName: cluster,
    advertisedAddress: address,
    ...portSettings(options),
    ...given.settings,
    ...options.settings,
  };
  const command = commandOf({
    java: options.java,
    distribution: places,
    properties: [
      ...clientProperties,
      exitOnDirectOom,
      ...given.properties,
      ...pulsarLogging(places.home, unit.logDirectory, 'proxy'),
    ],
    main: ['org.apache.pulsar.proxy.server.ProxyServiceStarter', '--config', places.config],
  });
  return [
    ...given.files,
    propertiesFile(places.config, Object.entries(settings), 'a proxy of Pulsar'),
    environmentFile(unit, { heap, direct: options.direct_memory ?? 2 * heap }),
    unitFile(unit, {
      description: 'Pulsar proxy',
      volumes: [],
      directory: places.home,
      user: places.user,
      command,
      needs: ['zookeeper'],
      stopSeconds: 30,
      more: loopbackRule(input),
    }),
  ];
};
