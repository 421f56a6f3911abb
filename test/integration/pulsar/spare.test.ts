/** One group with more bookies than ZooKeeper servers. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pulsarClient, startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import type { Lab } from '../../support/pulsar/lab.ts';

let distribution: string;
let lab: Lab;
beforeAll(async () => {
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1]);
  lab.add(4);
  lab.world.members = { ...lab.world.members, desired: 4 };
  await wellAt(lab);
}, 600_000);
afterAll(() => lab.stop());

const client = (...command: readonly string[]) => pulsarClient(distribution, lab.host(1), ...command, 'room');

it('forms with three ZooKeeper servers and four bookies', async () => {
  expect(lab.hosts.map((host) => host.service('zookeeper').starts)).toEqual([1, 1, 1, 0]);
  expect((await lab.verdicts(4, 'bookkeeper'))['bookies']?.found).toBe('4 of 4 writable');
  expect(await lab.host(4).pass()).toEqual([]);
  await client('produce', '-m', 'before');
});

it('gives the slot of a lost server to the spare', async () => {
  await lab.lose(2);
  const serves = async () => (await lab.verdicts(4, 'zookeeper'))['serving']?.outcome === 'pass';
  await lab.until('the spare serves', serves, 200_000);
  await client('produce', '-m', 'after');
  const read = await client('consume', '-s', 'test', '-p', 'Earliest', '-n', '2');
  expect(read.match(/content:\w+/g)).toEqual(['content:before', 'content:after']);
}, 400_000);
