/** The configuration options of a proxy, and their validation. */
import * as z from 'zod';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import { absolute, memory, port, settings, user } from '../../common/options.ts';
import { portsOf } from '../broker/options.ts';
import { limitProblems } from '../java/message-size.ts';
import { commonProblems, java, version } from '../java/options.ts';
import { userSharer } from '../security/goal.ts';
import { orOff, tls, tokenFields, tokens } from '../security/options.ts';
import { serversOption, serversProblems } from '../zookeeper/servers.ts';

export const optionsSchema = z.strictObject({
  home: absolute.default('/opt/pulsar').describe("the directory in which Pulsar's distribution is unpacked"),
  java: java(17),
  version,
  user: user.describe(
    'the user that the proxy runs as; when absent, pulsar-proxy if it is confined, else pulsar',
  ),
  confined: z
    .boolean()
    .optional()
    .describe(
      "gives a proxy with tls or tokens its own user, and a certificate that bookies refuse; when absent, true unless the cluster's proxies had keys without it",
    ),
  zookeeper: serversOption,
  brokers: z
    .strictObject({
      host: z
        .string()
        .regex(/^[\w.-]+$/, 'one name or address')
        .describe('the DNS name or address of the brokers, or of their load balancer'),
      port: port(6650).describe("the brokers' port for pulsar:// clients"),
      web_port: port(8080).describe("the brokers' HTTP port"),
      tls_port: port(6651).describe("the brokers' port for pulsar+ssl:// clients"),
      tls_web_port: port(8443).describe("the brokers' HTTPS port"),
    })
    .optional()
    .describe('a fixed address for the brokers; when absent, the proxy finds them in ZooKeeper'),
  // Not Pulsar's defaults, which are those of a broker on the same host.
  port: port(6660).describe("the proxy's port for pulsar:// clients"),
  web_port: port(8090).describe("the proxy's HTTP port"),
  tls,
  tls_port: port(6661).describe("the proxy's port for pulsar+ssl:// clients, if tls is set"),
  tls_web_port: port(8453).describe("the proxy's HTTPS port, if tls is set"),
  tokens: orOff(tokenFields.pick({ anonymous: true })).describe(
    "token authentication at the proxy; it has to match the brokers', which decide what a client's role may do; absent: on, if theirs is by default",
  ),
  heap: memory(64, "the JVM's heap size; a sixteenth of the host's memory, from 128 MiB to 2 GiB,"),
  direct_memory: memory(64, "the JVM's direct memory, for messages in flight; twice the heap"),
  settings: settings.describe('additional settings for proxy.conf'),
});

export type ProxyOptions = z.output<typeof optionsSchema>;

const reasons: readonly (readonly [RegExp, string])[] = [
  [/^(web)?serviceport$/i, 'it comes from the option port or web_port'],
  [
    /^((configuration)?metadatastoreurl|(global)?zookeeperservers|configurationstoreservers|broker(web)?serviceurl(tls)?)$/i,
    'it comes from the option zookeeper or brokers',
  ],
  [/^(checkactivebrokers|brokerproxyallowedtargetports)$/i, 'it decides where clients may be connected to'],
  [/^(advertised|bind)address$/i, 'the address of a proxy comes from the host'],
];

export const reservedBecause = (key: string): string | undefined =>
  reasons.find(([pattern]) => pattern.test(key))?.[1];

/**
 * Validates `tokens` against the brokers'. A proxy without tokens would forward none. One that admits more clients than its
 * brokers would vouch for any client.
 */
const tokenProblems = ({ options, config }: ProfileInput<ProxyOptions>): readonly string[] => {
  const broker = Object.values(config.services).find(({ profile }) => profile === 'broker');
  if (broker === undefined || options.brokers !== undefined) return [];
  const theirs = tokens.safeParse(broker.options['tokens']).data?.anonymous;
  const own = options.tokens?.anonymous;
  if (theirs === undefined) return own === undefined ? [] : ['tokens: the brokers must have the option too'];
  return own === theirs || own === 'refused'
    ? []
    : [`tokens: must be { anonymous: ${theirs} }, as the brokers have it`];
};

const confinedProblems = ({ service, options, config }: ProfileInput<ProxyOptions>): readonly string[] => {
  if (options.confined !== true) return [];
  const isPlain = options.brokers !== undefined || config.services[service]?.options['tls'] === 'off';
  if (isPlain && options.tls === undefined && options.tokens === undefined)
    return ['confined: has no effect without the option tls or tokens'];
  const sharer = userSharer(config, options.user);
  return sharer === undefined
    ? []
    : [`user: is also that of ${sharer}, whose keys a confined proxy must not read: leave it out`];
};

export const problemsOf = (input: ProfileInput<ProxyOptions>): readonly string[] => {
  const { zookeeper, brokers } = input.options;
  return [
    ...(brokers === undefined ? serversProblems(zookeeper, input.config) : []),
    ...(brokers !== undefined && zookeeper !== undefined
      ? ['brokers: the option zookeeper is set too: a proxy finds the brokers in one way']
      : []),
    ...tokenProblems(input),
    ...confinedProblems(input),
    ...limitProblems(input.config, input.options.settings, 'maxMessageSize', (bytes) => bytes),
    ...commonProblems(input, portsOf(input.options), reservedBecause),
  ];
};
