/** Pulsar's start page, from an empty account to an empty one: an application gets in through a proxy, and strangers do not. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';
import { foundBy, frugalJava, pulsarImage } from '../../support/pulsar/hosts.ts';
import { beginPage } from '../../support/start/on-hosts.ts';

const balancer = 'events-brokers-0123abcd.elb.eu-west-1.amazonaws.com';
const page = beginPage('pulsar/start', () => pulsarImage([], 'debian-13'), 5_120);
const step = stepsWith(async () => undefined, 1_800_000);
/** It also stands for the application's machine, and for the balancer. */
let host: Host;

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

step('makes three hosts', async () => {
  await page.followTo('3.');
  [host] = page.hosts() as [Host];
});

step("serves an application that verifies the balancer's name", async () => {
  expect(await page.followTo('4.')).toContain('events is healthy.');
  for (const file of ['ca.pem', 'orders.token'])
    await host.writeFile(`/root/${file}`, await page.type(`cat ${file}`));
  await host.run(['sh', '-c', `echo ${host.address} ${balancer} >> /etc/hosts`]);
  expect(await client(application, 'produce shop/orders/new -m first')).toContain('1 messages successfully');
  expect(await operate(host, 'ledgers')).toContain('0 short of a copy');
});

step('refuses a client without a token, and gives the proxy no key that signs', async () => {
  expect(await client(anonymous, 'produce shop/orders/new -m second')).toContain('AuthenticationException');
  expect(await foundBy(host, 'pulsar-proxy', 'privileges')).toBe('can open ZooKeeper');
});

step('changes a setting on the same hosts, and keeps the message', async () => {
  expect(await page.followTo('5.')).toContain('is in force on 3 of 3 hosts');
  expect(page.hosts().map(({ name }) => name)).toEqual(['host1', 'host2', 'host3']);
  await host.writeFile('/root/orders.token', await host.run(['agent', 'token', 'orders', '--expires', '1h']));
  expect(await client(application, 'consume shop/orders/new -s all -p Earliest')).toContain('content:first');
});

step('leaves nothing', async () => {
  await page.followTo('6.', 'events\n');
  await page.expectNothingLeft();
});
