/** An ensemble of ZooKeeper over several Auto Scaling groups, found by their tag; it grows from three servers to five. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startAwsIn } from '../../../lab/aws/in-bed.ts';
import type { Aws } from '../../../lab/aws/index.ts';
import { type Bed, createBed, type Host } from '../../../lab/bed/index.ts';
import { prepareHost, secretName, secrets } from '../../../lab/cluster/cluster.ts';
import { sentenceOf, until, untilConverged } from '../../../lab/cluster/look.ts';
import { allowOwn } from '../../../lab/cluster/policy.ts';
import { pulsarImage, startsOf, untilWell } from '../../support/pulsar/hosts.ts';
import { startQuorumWatch } from '../../support/pulsar/traffic.ts';

const yaml = (expected: number): string => `cluster:
  name: events
  provider: aws-asg
  expected: ${expected}
  incarnation: first
  group_tags: { component: zookeeper }
secrets: { provider: aws-secrets-manager, credentials: ${secretName} }
roles: { provider: ssm }
timing: { cycle: 6s, discovery: 10s, restart_interval: 5s }
services: { zookeeper: { profile: zookeeper, options: { heap: 64MiB, tls: off } } }
`;

let bed: Bed;
let aws: Aws;

const addressOf = (number: number): string => `10.77.0.${10 + number}`;

/** A group of one, as there is one for each zone, and its host. */
const addGroup = async (number: number, expected: number): Promise<Host> => {
  const address = addressOf(number);
  const group = await aws.world.createGroup({
    name: `zookeeper-${number}`,
    tags: { component: 'zookeeper' },
    instances: [{ address }],
  });
  const host = await bed.addHost({
    name: `zk-${number}`,
    address,
    memoryMb: 512,
    instanceId: group.instances[0]?.id ?? '',
  });
  await prepareHost(host, aws, yaml(expected));
  await allowOwn(aws, bed.hosts, ['zookeeper-*']);
  return host;
};

beforeAll(async () => {
  bed = await createBed({ name: 'ensemble', image: await pulsarImage() });
  aws = await startAwsIn(bed);
  await aws.world.putSecret(secretName, secrets);
  // Somebody else's, who must not be taken in.
  await aws.world.createGroup({ name: 'others', tags: {}, instances: [{ address: '10.77.0.99' }] });
}, 900_000);
afterAll(async () => {
  await aws?.stop();
  await bed?.down();
}, 120_000);

it('forms of three groups with one host each, and goes on with a leader while two more come, one at a time', async () => {
  const first: Host[] = [];
  for (const number of [1, 2, 3]) first.push(await addGroup(number, 3));
  await bed.bootAll();
  await untilConverged(first, 200_000);
  await untilWell(first);
  // Whoever comes last leads in the end.
  const stop = await startQuorumWatch({ bed }, [1, 2, 3, 4, 5].map(addressOf));
  const more = [await addGroup(4, 5), await addGroup(5, 5)];
  await Promise.all(more.map((host) => host.boot()));
  const all = [...first, ...more];
  const know = async (): Promise<readonly string[]> =>
    Promise.all(all.map((host) => host.run(['grep', '-c', '^server\\.', '/opt/pulsar/conf/zookeeper.conf'])));
  await until(
    'each server knows five',
    async () => (await know()).every((count) => count.trim() === '5'),
    async () => (await Promise.all(all.map(sentenceOf))).join('; '),
    240_000,
  );
  await untilConverged(all, 200_000);
  await untilWell(all);
  const withoutLeader = await stop();
  const starts = await Promise.all(all.map((host) => startsOf(host, 'hostkeel-zookeeper.service')));
  console.log(`${withoutLeader} ms without a leader; starts: ${starts.join(', ')}`);
  // A leader that restarts hands over within seconds; a lost quorum lasts until the next server is back.
  expect(withoutLeader).toBeLessThan(15_000);
  // Once for each server that came after it.
  expect([...starts.slice(0, 3), ...starts.slice(3).toSorted()]).toEqual([3, 3, 3, 1, 2]);
  await aws.assertNoUnknownActions();
}, 800_000);
