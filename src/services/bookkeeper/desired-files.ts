/** The bookie's settings, its memory and its unit, as text. */
import type { FileWant } from '../../model/want.ts';
import { shareOf, unitFile } from '../common/desired-files.ts';
import { markerName } from '../common/marker.ts';
import { mib, type Settings } from '../common/options.ts';
import type { UnitPlaces } from '../common/places.ts';
import {
  clientProperties,
  commandOf,
  environmentFile,
  onceLogging,
  propertiesFile,
  pulsarLogging,
  shortLived,
} from '../java/desired-files.ts';
import type { Server } from '../zookeeper/servers.ts';
import { fittingWarning } from './bounds.ts';
import type { BookkeeperOptions } from './options.ts';
import { type Places, placesOf, unit, volumesOf } from './places.ts';
import { metadataUri } from './registry.ts';

export interface FilesInput {
  readonly options: BookkeeperOptions;
  readonly memoryBytes: number;
  readonly servers: readonly Server[];
  readonly bookieId: string;
  /** Where clients find it. */
  readonly address: string;
}

/** As Pulsar's distribution has them, where BookKeeper's own defaults are others. */
const tuned: readonly (readonly [string, Settings[string]])[] = [
  // A bookie ends when its session does.
  ['zkTimeout', 30_000],
  ['nettyMaxFrameSizeBytes', 5_253_120],
  ['flushInterval', 60_000],
  ['journalMaxGroupWaitMSec', 1],
  ['numHighPriorityWorkerThreads', 8],
  ['maxPendingReadRequestsPerThread', 2_500],
  ['rereplicationEntryBatchSize', 100],
  ['openLedgerRereplicationGracePeriod', 30_000],
];

const configFile = ({ options, servers, bookieId, address }: FilesInput, { config }: Places): FileWant =>
  propertiesFile(
    config,
    [
      ['metadataServiceUri', metadataUri(servers)],
      ['bookieId', bookieId],
      ['advertisedAddress', address],
      ['bookiePort', options.port],
      ['journalDirectories', options.journal],
      ['ledgerDirectories', options.ledgers.join(',')],
      ['ledgerStorageClass', 'org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage'],
      ['allowStorageExpansion', true],
      ['httpServerEnabled', true],
      ['httpServerClass', 'org.apache.bookkeeper.http.vertx.VertxHttpServer'],
      ['httpServerHost', options.http_bind],
      ['httpServerPort', options.http_port],
      ['statsProviderClass', 'org.apache.bookkeeper.stats.prometheus.PrometheusMetricsProvider'],
      ['autoRecoveryDaemonEnabled', true],
      // A restart is no loss: without this the others begin to copy at once.
      ['lostBookieRecoveryDelay', 300],
      ...(options.layout === 'pulsar'
        ? [['reppDnsResolverClass', 'org.apache.pulsar.zookeeper.ZkBookieRackAffinityMapping'] as const]
        : []),
      ...tuned,
      ...fittingWarning(options.settings),
      ...Object.entries(options.settings),
    ],
    'a bookie by the identity of its data',
  );

const properties = ({ layout }: BookkeeperOptions, { home }: Places): readonly string[] => [
  ...clientProperties,
  ...(layout === 'pulsar'
    ? pulsarLogging(home, unit.logDirectory, 'bookkeeper')
    : [`-Dbookkeeper.log.dir=/var/log/${unit.logDirectory}`, '-Dbookkeeper.root.logger=INFO,CONSOLE']),
];

/** Everything that a bookie is configured with; a restart takes all of it up. */
export const renderFiles = (input: FilesInput): readonly FileWant[] => {
  const { options, memoryBytes } = input;
  const places = placesOf(options);
  const [main = '', ...others] = volumesOf(options);
  const command = commandOf({
    java: options.java,
    distribution: places,
    properties: properties(options, places),
    main: ['org.apache.bookkeeper.server.Main', '--conf', places.config],
  });
  return [
    configFile(input, places),
    environmentFile(unit, {
      heap: options.heap ?? shareOf(memoryBytes, 8, 256 * mib, 8_192 * mib),
      direct: options.direct_memory ?? shareOf(memoryBytes, 4, 256 * mib, memoryBytes),
    }),
    unitFile(unit, {
      description: 'BookKeeper server',
      guard: {
        paths: [main, ...others].map((path) => `${path}/${markerName}`),
        because: 'A bookie would take a volume that is not mounted for a new one, whoever starts it.',
      },
      volumes: [main, ...others],
      directory: main,
      user: places.user,
      command,
      needs: ['zookeeper'],
      stopSeconds: 100,
    }),
  ];
};

/** BookKeeper's own tool, with what a bookie here is configured with. */
const shellCommand = (
  options: BookkeeperOptions,
  memory: readonly string[],
  ...command: readonly string[]
): readonly string[] => {
  const places = placesOf(options);
  return [
    options.java,
    ...memory,
    ...clientProperties,
    ...(options.layout === 'pulsar' ? onceLogging(places.home) : []),
    '-cp',
    `${places.home}/conf:${places.libraries}/*`,
    'org.apache.bookkeeper.bookie.BookieShell',
    '-conf',
    places.config,
    ...command,
  ];
};

/** Makes the metadata of a new BookKeeper cluster; fails where there is some. */
export const initialiseCommand = (options: BookkeeperOptions): readonly string[] =>
  shellCommand(options, shortLived, 'initnewcluster');

/**
 * Ends an initialisation that was interrupted: its last part is a node that every tool makes where it is missing, before it lists
 * the ledgers, of which there are none.
 */
export const completeCommand = (options: BookkeeperOptions): readonly string[] =>
  shellCommand(options, shortLived, 'listledgers');

/** Gives the others copies of all that a bookie holds, and takes its cookie out of ZooKeeper once they have them. */
export const copyingFile = (options: BookkeeperOptions, places: UnitPlaces, bookieId: string): FileWant => {
  const { home, user } = placesOf(options);
  return unitFile(places, {
    description: 'Copies of what a BookKeeper server holds, for the others',
    volumes: [],
    directory: home,
    user,
    command: shellCommand(options, ['-Xmx256m'], 'recover', '-force', '-deleteCookie', bookieId),
    stopSeconds: 10,
    ends: true,
  });
};
