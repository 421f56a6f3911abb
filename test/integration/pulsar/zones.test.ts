/** Bookies learn their zones while the cluster runs. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pulsarClient, startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { ledgersOn, makeLedger } from '../../support/pulsar/weaker.ts';

let distribution: string;
let lab: Lab;
beforeAll(async () => {
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1]);
  await wellAt(lab);
}, 600_000);
afterAll(() => lab.stop());

const verdictOf = async (number: number, check: string) => (await lab.verdicts(number, 'bookkeeper'))[check];

it('puts a copy of each new ledger into the other zone, and names the zone that must not be lost', async () => {
  const { members } = lab.world;
  lab.world.members = {
    ...members,
    members: members.members.map((one) => ({ ...one, zone: one.id === 'i-3' ? 'eu-b' : 'eu-a' })),
  };
  for (const host of lab.hosts) host.configure('bookkeeper', { racks: 'zone' });
  // All at once, so that two of them are overtaken.
  await Promise.all(lab.hosts.map((host) => host.pass()));
  const because = '2 of 3 bookies are in eu-a; 2 of 3 ZooKeeper servers are in eu-a';
  await lab.until(
    'all have their racks',
    async () => (await verdictOf(1, 'zones'))?.because === because,
    200_000,
  );
  const alone = (await verdictOf(3, 'identity'))?.found ?? '';
  const before = await ledgersOn(lab.host(1), alone);
  const allBefore = await ledgersOn(lab.host(1), 'bookie-');
  // By chance, two thirds of them would have a copy there.
  const topics = 24;
  for (let topic = 0; topic < topics; topic += 1) await makeLedger(lab.host(1), `spread-${topic}`);
  const made = (await ledgersOn(lab.host(1), 'bookie-')) - allBefore;
  expect(made).toBeGreaterThanOrEqual(topics);
  expect((await ledgersOn(lab.host(1), alone)) - before).toBe(made);
}, 600_000);

it('goes on writing when a zone is lost, and has what was written before', async () => {
  const client = (...command: readonly string[]) =>
    pulsarClient(distribution, lab.host(1), ...command, 'spread-0');
  await client('produce', '-m', 'before');
  await lab.lose(3);
  await client('produce', '-m', 'after');
  expect((await client('consume', '-s', 'test', '-p', 'Earliest', '-n', '2')).match(/content:\w+/g)).toEqual([
    'content:before',
    'content:after',
  ]);
});
