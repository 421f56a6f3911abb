/** Renders the proxy's configuration, memory settings and systemd unit. Pure. */
import type { FileWant } from '../../model/want.ts';
import { shareOf, unitFile } from '../common/desired-files.ts';
import { mib, type Settings } from '../common/options.ts';
import {
  clientProperties,
  commandOf,
  environmentFile,
  propertiesFile,
  pulsarLogging,
} from '../java/desired-files.ts';
import { nameOfServer, type Server } from '../zookeeper/servers.ts';
import type { ProxyOptions } from './options.ts';
import { placesOf, unit } from './places.ts';

export interface FilesInput {
  readonly options: ProxyOptions;
  /** It labels the metrics. The proxy does not start without one. */
  readonly cluster: string;
  readonly memoryBytes: number;
  /** Empty with the option `brokers`. */
  readonly servers: readonly Server[];
  readonly address: string;
}

/**
 * No broker's address is in the file, so a replaced broker restarts nothing. A client tells the proxy where to connect it to:
 * with ZooKeeper that must be a registered broker, at whatever port, and without it anything at the brokers' port.
 */
const discoveryOf = ({ options: { brokers }, servers }: FilesInput): Settings => {
  if (brokers !== undefined)
    return {
      brokerServiceURL: `pulsar://${brokers.host}:${brokers.port}`,
      brokerWebServiceURL: `http://${brokers.host}:${brokers.web_port}`,
      brokerProxyAllowedTargetPorts: brokers.port,
    };
  const store = `zk:${servers.map(nameOfServer).join(',')}`;
  return {
    metadataStoreUrl: store,
    configurationMetadataStoreUrl: store,
    checkActiveBrokers: true,
    brokerProxyAllowedTargetPorts: '*',
  };
};

/** A restart applies all of them. */
export const renderFiles = (input: FilesInput): readonly FileWant[] => {
  const { options, cluster, memoryBytes, address } = input;
  const places = placesOf(options);
  const heap = options.heap ?? shareOf(memoryBytes, 16, 128 * mib, 2_048 * mib);
  const settings = {
    ...discoveryOf(input),
    clusterName: cluster,
    advertisedAddress: address,
    servicePort: options.port,
    webServicePort: options.web_port,
    ...options.settings,
  };
  const command = commandOf({
    java: options.java,
    distribution: places,
    properties: [...clientProperties, ...pulsarLogging(places.home, unit.logDirectory, 'proxy')],
    main: ['org.apache.pulsar.proxy.server.ProxyServiceStarter', '--config', places.config],
  });
  return [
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
    }),
  ];
};
