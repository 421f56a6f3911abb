/** The configuration options of a proxy, and their validation. */
import * as z from 'zod';
import { absolute, memory, port, settings, user } from '../common/options.ts';
import { commonProblems, java, version } from '../java/options.ts';
import type { ProfileInput } from '../profile.ts';
import { serversOption, serversProblems } from '../zookeeper/servers.ts';

export const optionsSchema = z.strictObject({
  home: absolute.default('/opt/pulsar').describe("where Pulsar's distribution is unpacked"),
  java: java(17),
  version,
  user: user.default('pulsar').describe('whom it runs as'),
  zookeeper: serversOption,
  brokers: z
    .strictObject({
      host: z.string().regex(/^[\w.-]+$/, 'one name or address'),
      port: port(6650),
      web_port: port(8080),
    })
    .optional()
    .describe('a load balancer or a DNS name of the brokers; absent: it finds them in ZooKeeper'),
  // Not Pulsar's defaults, which are those of a broker on the same host.
  port: port(6660),
  web_port: port(8090),
  heap: memory(64, "a sixteenth of the host's memory, from 128 MiB to 2 GiB,"),
  direct_memory: memory(64, 'messages on their way; twice the heap'),
  settings: settings.describe('further lines of proxy.conf'),
});

export type ProxyOptions = z.output<typeof optionsSchema>;

const reasons: readonly (readonly [RegExp, string])[] = [
  [/^(web)?serviceport$/i, 'there is an option of the service for it'],
  [
    /^((configuration)?metadatastoreurl|(global)?zookeeperservers|configurationstoreservers|broker(web)?serviceurl(tls)?)$/i,
    'it comes from the option zookeeper or brokers',
  ],
  [/^(checkactivebrokers|brokerproxyallowedtargetports)$/i, 'it decides where clients may be connected to'],
  [/^(advertised|bind)address$/i, 'where a proxy is comes from the host'],
];

const reservedBecause = (key: string): string | undefined =>
  reasons.find(([pattern]) => pattern.test(key))?.[1];

export const problemsOf = (input: ProfileInput<ProxyOptions>): readonly string[] => {
  const { zookeeper, brokers, port, web_port } = input.options;
  return [
    ...(brokers === undefined ? serversProblems(zookeeper, input.config) : []),
    ...(brokers !== undefined && zookeeper !== undefined
      ? ['brokers: the option zookeeper is set too: a proxy finds the brokers in one way']
      : []),
    ...commonProblems(input, { port, web_port }, reservedBecause),
  ];
};
