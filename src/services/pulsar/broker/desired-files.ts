/** Renders the broker's configuration, memory settings and systemd unit. */

import type { FileWant } from '../../../model/want.ts';
import { shareOf, textFile, unitFile } from '../../common/desired-files.ts';
import { mib, type Settings } from '../../common/options.ts';
import { metadataUri } from '../bookkeeper/registry.ts';
import {
  clientProperties,
  commandOf,
  environmentFile,
  exitOnDirectOom,
  onceLogging,
  propertiesFile,
  pulsarLogging,
  shortLived,
  toolOf,
} from '../java/desired-files.ts';
import { givenIn } from '../security/given.ts';
import { acceptsOn } from '../security/posture.ts';
import type { Server } from '../zookeeper/servers.ts';
import { storeUrl } from '../zookeeper/servers.ts';
import { listenerSettings } from './listeners.ts';
import type { BrokerOptions } from './options.ts';
import { placesOf, unit } from './places.ts';

/**
 * Renders the settings of the functions worker that runs inside a broker. It takes its addresses from the broker's.
 * The distribution's own file names folders below HOME, which the unit may not write. The unit's /tmp is its own.
 */
const workerFiles = (options: BrokerOptions): readonly FileWant[] => {
  if (!options.functions) return [];
  const { home, libraries } = placesOf(options);
  const settings = {
    pulsarFunctionsNamespace: 'public/functions',
    functionMetadataTopicName: 'metadata',
    clusterCoordinationTopicName: 'coordinate',
    functionAssignmentTopicName: 'assignments',
    schedulerClassName: 'org.apache.pulsar.functions.worker.scheduler.RoundRobinScheduler',
    failureCheckFreqMs: 30_000,
    rescheduleTimeoutMs: 60_000,
    instanceLivenessCheckFreqMs: 30_000,
    initialBrokerReconnectMaxRetries: 60,
    assignmentWriteMaxRetries: 60,
    numFunctionPackageReplicas: options.write_quorum,
    downloadDirectory: '/tmp/functions',
    functionRuntimeFactoryClassName: 'org.apache.pulsar.functions.runtime.process.ProcessRuntimeFactory',
    functionRuntimeFactoryConfigs: {
      logDirectory: `/var/log/${unit.logDirectory}`,
      javaInstanceJarLocation: libraries.replace(/lib$/, 'instances/java-instance.jar'),
      pythonInstanceLocation: libraries.replace(/lib$/, 'instances/python-instance/python_instance_main.py'),
    },
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`);
  return [textFile(`${home}/conf/functions_worker.yml`, lines.join(''), 'the broker runs functions')];
};

export interface FilesInput {
  readonly options: BrokerOptions;
  /** The cluster's name in Pulsar. */
  readonly cluster: string;
  /** All other settings override these. */
  readonly base?: Settings;
  readonly memoryBytes: number;
  readonly servers: readonly Server[];
  /** The address that the broker advertises to clients. */
  readonly address: string;
}

/** How long a stopping broker may take to hand over its topics, s. */
const drainSeconds = 60;

/** A port without a value is closed; one that is left out has its default. */
const portSettings = (options: BrokerOptions): Settings => {
  const accepts = acceptsOn(givenIn(options).posture, 'broker');
  return {
    brokerServicePort: accepts === 'secure' ? '' : options.port,
    webServicePort: accepts === 'secure' ? '' : options.web_port,
    ...(accepts !== 'plain' && {
      brokerServicePortTls: options.tls_port,
      webServicePortTls: options.tls_web_port,
    }),
  };
};

const configFile = ({ options, base = {}, cluster, servers, address }: FilesInput): FileWant =>
  propertiesFile(
    placesOf(options).config,
    [
      ...Object.entries(base),
      ['metadataStoreUrl', storeUrl(servers)],
      ['configurationMetadataStoreUrl', storeUrl(servers)],
      ['clusterName', cluster],
      ['advertisedAddress', address],
      ...Object.entries(portSettings(options)),
      ['managedLedgerDefaultEnsembleSize', options.ensemble],
      ['managedLedgerDefaultWriteQuorum', options.write_quorum],
      ['managedLedgerDefaultAckQuorum', options.ack_quorum],
      ['brokerShutdownTimeoutMs', drainSeconds * 1000],
      // How long a message waits for a bookie that lost power before it goes to another. Pulsar's 30 s is a long stall.
      ['bookkeeperClientTimeoutInSeconds', 10],
      ...(options.functions ? [['functionsWorkerEnabled', true] as const] : []),
      ...Object.entries(listenerSettings(options, address)),
      ...Object.entries({ ...givenIn(options).settings, ...options.settings }),
    ],
    `a broker of ${cluster}`,
  );

/** All configuration files of a broker. A restart applies all of them. */
export const renderFiles = (input: FilesInput): readonly FileWant[] => {
  const { options, memoryBytes } = input;
  const places = placesOf(options);
  const heap = options.heap ?? shareOf(memoryBytes, 8, 256 * mib, 8_192 * mib);
  const command = commandOf({
    java: options.java,
    distribution: places,
    properties: [
      ...clientProperties,
      exitOnDirectOom,
      ...givenIn(options).properties,
      // Keeps logging alive until the broker's own shutdown has written its last line.
      '-Dlog4j.shutdownHookEnabled=false',
      ...pulsarLogging(places.home, unit.logDirectory, 'broker'),
    ],
    main: ['org.apache.pulsar.PulsarBrokerStarter', '--broker-conf', places.config],
  });
  return [
    ...givenIn(options).files,
    configFile(input),
    ...workerFiles(options),
    environmentFile(unit, { heap, direct: options.direct_memory ?? Math.max(heap, 256 * mib) }),
    unitFile(unit, {
      description: 'Pulsar broker',
      volumes: [],
      directory: places.home,
      user: places.user,
      command,
      needs: ['zookeeper', 'bookkeeper'],
      stopSeconds: drainSeconds + 30,
    }),
  ];
};

/** Creates the metadata of a new Pulsar cluster; harmless if it exists. The bookies create BookKeeper's metadata. */
export const initialiseCommand = ({
  options,
  cluster,
  servers,
  address,
}: Omit<FilesInput, 'memoryBytes'>): readonly string[] => {
  const places = placesOf(options);
  const host = options.public_host ?? address;
  const flags = [
    ...shortLived,
    ...clientProperties,
    ...givenIn(options).properties,
    ...onceLogging(places.home),
  ];
  return toolOf(options.java, places, flags, [
    'org.apache.pulsar.PulsarClusterMetadataSetup',
    '--cluster',
    cluster,
    '--metadata-store',
    storeUrl(servers),
    '--configuration-metadata-store',
    storeUrl(servers),
    '--existing-bk-metadata-service-uri',
    metadataUri(servers),
    '--web-service-url',
    `http://${host}:${options.web_port}`,
    '--broker-service-url',
    `pulsar://${host}:${options.port}`,
    ...(options.tls === undefined
      ? []
      : [
          '--web-service-url-tls',
          `https://${host}:${options.tls_web_port}`,
          '--broker-service-url-tls',
          `pulsar+ssl://${host}:${options.tls_port}`,
        ]),
  ]);
};
