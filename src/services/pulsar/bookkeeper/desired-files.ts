/** Renders the bookie's configuration, memory settings and systemd unit. */

import type { FileWant } from '../../../model/want.ts';
import { shareOf, unitFile } from '../../common/desired-files.ts';
import { markerName } from '../../common/marker.ts';
import { mib, type Settings } from '../../common/options.ts';
import {
  clientProperties,
  commandOf,
  environmentFile,
  onceLogging,
  propertiesFile,
  pulsarLogging,
  shortLived,
  toolOf,
} from '../java/desired-files.ts';
import { settingsIn } from '../origin/given.ts';
import { givenIn } from '../security/given.ts';
import type { Server } from '../zookeeper/servers.ts';
import { fittingWarning } from './bounds.ts';
import { firewallOf } from './desired-firewall.ts';
import type { BookkeeperOptions } from './options.ts';
import { type Places, placesOf, unit, volumesOf } from './places.ts';
import { metadataUri } from './registry.ts';

export interface FilesInput {
  readonly options: BookkeeperOptions;
  /** All other settings override these. */
  readonly base: Settings;
  readonly memoryBytes: number;
  readonly servers: readonly Server[];
  readonly bookieId: string;
  /** The address that the bookie advertises to clients. */
  readonly address: string;
  /** Null: the distribution has none. */
  readonly statsProvider: string | null;
}

/** How long a bookie may be away before its ledgers are copied, s. */
export const recoveryDelay = 300;

const configFile = (
  { options, base, servers, bookieId, address, statsProvider }: FilesInput,
  { config }: Places,
): FileWant =>
  propertiesFile(
    config,
    [
      ...Object.entries(base),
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
      ...(statsProvider === null ? [] : [['statsProviderClass', statsProvider] as const]),
      ['autoRecoveryDaemonEnabled', true],
      // A restart loses no data. Without this delay, the other bookies would start re-replicating at once.
      ['lostBookieRecoveryDelay', recoveryDelay],
      ...(options.layout === 'pulsar'
        ? [['reppDnsResolverClass', 'org.apache.pulsar.zookeeper.ZkBookieRackAffinityMapping'] as const]
        : []),
      ...fittingWarning(options.settings),
      ...Object.entries({ ...givenIn(options).settings, ...options.settings }),
    ],
    'a bookie by the identity of its data',
  );

const properties = ({ layout }: BookkeeperOptions, { home }: Places): readonly string[] => [
  ...clientProperties,
  ...(layout === 'pulsar'
    ? pulsarLogging(home, unit.logDirectory, 'bookkeeper')
    : [`-Dbookkeeper.log.dir=/var/log/${unit.logDirectory}`, '-Dbookkeeper.root.logger=INFO,CONSOLE']),
];

/** Runs a bookie with this configuration file. */
export const serverCommand = (options: BookkeeperOptions, config: string): readonly string[] => {
  const places = placesOf(options);
  return commandOf({
    java: options.java,
    distribution: places,
    properties: [...properties(options, places), ...givenIn(options).properties],
    main: ['org.apache.bookkeeper.server.Main', '--conf', config],
  });
};

/** All configuration files of a bookie. A restart applies all of them. */
export const renderFiles = (input: FilesInput): readonly FileWant[] => {
  const { options, memoryBytes } = input;
  const places = placesOf(options);
  const volumes = volumesOf(options);
  const command = serverCommand(options, places.config);
  const firewall = firewallOf(options, places.home);
  return [
    ...firewall.files,
    ...givenIn(options).files,
    configFile(input, places),
    environmentFile(unit, {
      heap: options.heap ?? shareOf(memoryBytes, 8, 256 * mib, 8_192 * mib),
      direct: options.direct_memory ?? shareOf(memoryBytes, 4, 256 * mib, memoryBytes),
    }),
    unitFile(unit, {
      description: 'BookKeeper server',
      guard: {
        paths: volumes.map((path) => `${path}/${markerName}`),
        because: 'A bookie would take a volume that is not mounted for a new one, whoever starts it.',
      },
      volumes,
      directory: volumes[0] ?? '',
      user: places.user,
      command,
      needs: ['zookeeper'],
      stopSeconds: 100,
      // As when its ZooKeeper session has expired.
      failsWithZero: settingsIn(options).shortTimeouts,
      more: firewall.lines,
    }),
  ];
};

/** A class of the distribution, and its arguments. */
export const toolCommand = (
  options: BookkeeperOptions,
  memory: readonly string[],
  main: readonly string[],
): readonly string[] => {
  const places = placesOf(options);
  const logging = options.layout === 'pulsar' ? onceLogging(places.home) : [];
  const flags = [...memory, ...clientProperties, ...givenIn(options).properties, ...logging];
  return toolOf(options.java, places, flags, main);
};

/** A BookieShell command that uses this bookie's configuration. */
export const shellCommand = (options: BookkeeperOptions, ...command: readonly string[]): readonly string[] =>
  toolCommand(options, shortLived, [
    'org.apache.bookkeeper.bookie.BookieShell',
    '-conf',
    placesOf(options).config,
    ...command,
  ]);

/** One command of ZooKeeper's shell. */
export const zookeeperCommand = (
  options: BookkeeperOptions,
  server: string,
  command: readonly string[],
): readonly string[] =>
  toolCommand(options, shortLived, ['org.apache.zookeeper.ZooKeeperMain', '-server', server, ...command]);
