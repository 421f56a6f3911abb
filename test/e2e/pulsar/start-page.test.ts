/** The start page's configuration, on one host: an application gets in through the proxy, and strangers do not. */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, layCluster, secretName, secrets } from '../../../lab/cluster/cluster.ts';
import { untilConverged } from '../../../lab/cluster/look.ts';
import { textOf } from '../../support/architecture/graph.ts';
import { operate } from '../../support/journey/steps.ts';
import { foundBy, frugalJava, pulsarImage, untilWell, yaml } from '../../support/pulsar/hosts.ts';

const balancer = 'events-brokers-0123abcd.elb.eu-west-1.amazonaws.com';
const limitMs = 600_000;
let cluster: Cluster;
let host: Host;

const forOneSmallHost = (): string => {
  const small = parse(yaml.replace('expected: 3', 'expected: 1\n  settle: 2s'));
  const { services } = parse(textOf('packer/examples/pulsar/secure.yaml'));
  for (const name of Object.keys(small.services))
    services[name].options = { ...small.services[name].options, ...services[name].options };
  Object.assign(services.broker.options, { ensemble: 1, write_quorum: 1, ack_quorum: 1 });
  return stringify({ ...small, services });
};

/** As Terraform makes it. */
const tokenKey = (): string | undefined =>
  /private_key = "(.*)"/
    .exec(textOf('packer/examples/modules/cluster/secret.tf'))?.[1]
    ?.replace('%s', randomBytes(32).toString('base64').slice(0, 42));

beforeAll(async () => {
  cluster = await layCluster({
    name: 'start-pulsar',
    size: 1,
    memoryMb: 2560,
    yaml: forOneSmallHost(),
    image: await pulsarImage(),
  });
  await cluster.aws.world.putSecret(secretName, { peer: secrets.peer, 'pulsar-tokens': tokenKey() });
  host = cluster.bed.host('orders-1');
  await host.boot('started');
  await untilConverged([host], limitMs);
  await host.run([
    'sh',
    '-ec',
    `echo ${host.address} ${balancer} >> /etc/hosts
    agent authority > /root/ca.pem`,
  ]);
  await host.writeFile(
    '/root/orders.token',
    await host.run(['agent', 'token', 'orders', '--expires', '90d']),
  );
}, 1_800_000);
afterAll(() => cluster?.down(), 120_000);

const anonymous = `brokerServiceUrl=pulsar+ssl://${balancer}:6661
tlsTrustCertsFilePath=/root/ca.pem
tlsEnableHostnameVerification=true
operationTimeoutMs=15000
`;
const application = `${anonymous}authPlugin=org.apache.pulsar.client.impl.auth.AuthenticationToken
authParams=file:///root/orders.token
`;

const client = async (settings: string, command: string): Promise<string> => {
  await host.writeFile('/root/client.conf', settings);
  const env = [
    'env',
    'PULSAR_CLIENT_CONF=/root/client.conf',
    'PULSAR_MEM=-Xmx128m',
    'PULSAR_GC= ',
    frugalJava,
  ];
  const { stdout, stderr } = await host.exec(
    [...env, '/opt/pulsar/bin/pulsar-client', ...command.split(' ')],
    { timeoutMs: 180_000 },
  );
  return stdout + stderr;
};

it(
  "serves an application that verifies the balancer's name",
  async () => {
    await untilWell([host], ['bookkeeper/zones'], 90_000);
    expect(await client(application, 'produce shop/orders/new -m first')).toContain(
      '1 messages successfully',
    );
    expect(await client(application, 'consume shop/orders/new -s all -p Earliest')).toContain(
      'content:first',
    );
    expect(await operate(host, 'ledgers')).toContain('0 short of a copy');
  },
  limitMs,
);

it(
  'refuses a client without a token, and gives the proxy no key that signs',
  async () => {
    expect(await client(anonymous, 'produce shop/orders/new -m second')).toContain('AuthenticationException');
    expect(await foundBy(host, 'pulsar-proxy', 'privileges')).toBe('can open ZooKeeper');
  },
  limitMs,
);
