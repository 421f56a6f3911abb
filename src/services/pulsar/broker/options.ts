/** The configuration options of a broker, and their validation. */

import * as z from 'zod';
import { defaultCopies } from '../../../cluster/reports/ledgers.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { needProblems } from '../../common/bounds.ts';
import { absolute, memory, port, restartHung, settings, user } from '../../common/options.ts';
import { limitProblems } from '../java/message-size.ts';
import { commonProblems, java, version } from '../java/options.ts';
import { tls, tokens } from '../security/options.ts';
import { tenantsOption } from '../tenants/options.ts';
import { serversOption, serversProblems } from '../zookeeper/servers.ts';
import { boundProblems } from './bounds.ts';
import { listenerProblems, listenersOption } from './listeners.ts';

const copies = () => z.int().min(1).max(9).default(defaultCopies);

export const optionsSchema = z.strictObject({
  home: absolute.default('/opt/pulsar').describe("the directory in which Pulsar's distribution is unpacked"),
  java: java(17),
  version,
  user: user.default('pulsar').describe('the user that the broker runs as'),
  zookeeper: serversOption,
  cluster: z
    .string()
    .regex(/^[\w.-]+$/, 'a name')
    .optional()
    .describe("the cluster's name in Pulsar; cluster.name when absent"),
  public_host: z
    .string()
    .regex(/^[\w.-]+$/, 'a name or an address')
    .optional()
    .describe(
      "the host name at which other Pulsar clusters reach the brokers; the first broker's address when absent",
    ),
  port: port(6650).describe("the broker's port for pulsar:// clients"),
  web_port: port(8080).describe("the broker's HTTP port, for the admin API and lookups"),
  tls,
  tls_port: port(6651).describe("the broker's port for pulsar+ssl:// clients, if tls is set"),
  tls_web_port: port(8443).describe("the broker's HTTPS port, if tls is set"),
  tokens,
  tenants: tenantsOption,
  listeners: listenersOption,
  functions: z.boolean().default(false).describe('runs the worker of Pulsar Functions inside the broker'),
  load_idle_topics: z
    .boolean()
    .optional()
    .describe(
      'loads topics without clients again after a restart or an unload, so that their messages expire; absent: true, unless the cluster formed without that',
    ),
  ensemble: copies().describe('the number of bookies over which a ledger is spread'),
  write_quorum: copies().describe('the number of bookies that store a copy of each message'),
  ack_quorum: copies().describe('the number of copies that must be synced before a message is acknowledged'),
  heap: memory(64, "the JVM's heap size; an eighth of the host's memory, from 256 MiB to 8 GiB,"),
  direct_memory: memory(
    64,
    "the JVM's direct memory, for messages in flight; as much as the heap, at least 256 MiB,",
  ),
  restart_hung: restartHung,
  settings: settings.describe('additional settings for broker.conf'),
});

export type BrokerOptions = z.output<typeof optionsSchema>;

/** Pulsar's name of the cluster. */
export const clusterOf = ({
  options,
  config,
}: Pick<ProfileInput<BrokerOptions>, 'options' | 'config'>): string => options.cluster ?? config.cluster.name;

const quorumProblems = ({ ensemble, write_quorum, ack_quorum }: BrokerOptions): readonly string[] => [
  ...(write_quorum > ensemble
    ? [`write_quorum: ${write_quorum} copies do not fit on ${ensemble} bookies`]
    : []),
  ...(ack_quorum > write_quorum
    ? [`ack_quorum: ${ack_quorum} are more than the ${write_quorum} copies`]
    : []),
];

type Listening = Pick<BrokerOptions, 'port' | 'web_port' | 'tls' | 'tls_port' | 'tls_web_port'>;

/** The ports of a broker or a proxy. */
export const portsOf = ({ port, web_port, tls, tls_port, tls_web_port }: Listening) => ({
  port,
  web_port,
  ...(tls && { tls_port, tls_web_port }),
});

const reasons: readonly (readonly [RegExp, string])[] = [
  [
    /^(brokerserviceport|webserviceport|clustername|managedledgerdefault(ensemblesize|writequorum|ackquorum))$/,
    'it comes from an option of the service',
  ],
  [
    /^(metadatastoreurl|configurationmetadatastoreurl|zookeeperservers|configurationstoreservers|bookkeepermetadataserviceuri)$/,
    'it comes from the option zookeeper',
  ],
  [/^(advertisedaddress|bindaddress)$/, 'the address of a broker comes from the host'],
  [/^brokershutdowntimeoutms$/, 'systemd has to wait for longer than the broker'],
];

/** Why the agent manages a setting; undefined if an operator may set it. */
export const reservedBecause = (key: string): string | undefined =>
  reasons.find(([pattern]) => pattern.test(key.trim().toLowerCase()))?.[1];

export const problemsOf = (input: ProfileInput<BrokerOptions>): readonly string[] => {
  const { zookeeper, functions, settings } = input.options;
  const hasFunctions = functions || String(settings['functionsWorkerEnabled']).toLowerCase() === 'true';
  return [
    ...serversProblems(zookeeper, input.config),
    ...commonProblems(input, portsOf(input.options), reservedBecause),
    ...listenerProblems(input.options),
    ...(hasFunctions && (input.options.tls ?? input.options.tokens) !== undefined
      ? [
          "functions: cannot go with tls or tokens: a function runs as the broker's user, and could read its keys",
        ]
      : []),
    ...quorumProblems(input.options),
    ...boundProblems(settings),
    ...limitProblems(input.config, settings, 'bookkeeper_nettyMaxFrameSizeBytes'),
    ...(input.options.tokens === undefined
      ? needProblems(input.options.settings, 'authorizationEnabled', ['authenticationEnabled'])
      : []),
  ];
};
