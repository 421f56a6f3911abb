/** The writer's zone is lost: its host is gone, and EC2 fails whatever asks for it. The other zones fail over, and replace the host. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Aws } from '../../support/aws/index.ts';
import type { Host } from '../../support/bed/index.ts';
import { startLoad } from '../../support/client/load.ts';
import { agentYaml, type Cluster, hurried, idOf, prepareHost } from '../../support/cluster/cluster.ts';
import { sentenceOf, until } from '../../support/cluster/look.ts';
import { settledCluster, streamsFrom } from '../../support/cluster/standing.ts';

const options = 'profile: mysql\n    options: { tags: true, durability: semi-sync }\n';
const yaml = hurried(agentYaml.replace('profile: mysql\n', options), 'discovery: 5s');
const zone = 'eu-west-1c';

let cluster: Cluster;

/** A cluster of some age: the agents do all of it without reading their record whole. */
const age = async ({ name }: Host, { world }: Aws): Promise<void> => {
  if (name !== 'orders-1') return;
  const first = Object.keys(await world.parameters('/hostkeel')).find((key) => key.endsWith('/writer/1'));
  const put = (key: string, value: object) =>
    world.putParameter(String(first).replace('writer/1', key), JSON.stringify({ v: 1, ...value }));
  for (let number = 1; number <= 50; number += 1) {
    await put(`ticket/${number}`, {
      number,
      instance: 'i-0',
      unit: 'mariadb.service',
      at: '2026-01-01T00:00:00Z',
    });
    await put(`ticket-done/${number}`, { number, result: 'done', at: '2026-01-01T00:00:00Z' });
  }
};

beforeAll(async () => {
  cluster = await settledCluster({ name: 'zone', yamlAtBoot: yaml, prepare: age });
}, 600_000);

afterAll(async () => {
  await cluster?.down();
}, 120_000);

/** Of the newest list. */
const voters = async (): Promise<readonly string[]> => {
  const lists = Object.entries(await cluster.aws.world.parameters('/hostkeel'))
    .filter(([key]) => key.includes('/voters/'))
    .map(([, value]) => JSON.parse(value) as { number: number; members: { instance: string }[] });
  const [newest] = lists.toSorted((a, b) => b.number - a.number);
  return (newest?.members ?? []).map(({ instance }) => instance).toSorted();
};

it('opens and tags another writer, and gives the lost vote to a new host, while EC2 says nothing of that zone', async () => {
  const { aws, bed, group, hosts } = cluster;
  const load = await startLoad(cluster);
  const { writer: lost } = load;
  const rest = hosts.filter((host) => host !== lost);
  await aws.world.setZone(idOf(lost), zone);
  await aws.world.setAccount({ disrupted: { zone } });
  await aws.calls.clear();
  const at = Date.now();
  await lost.pullPlug();
  await load.untilAcknowledged(at, rest);
  const { writer, losses, verdict } = await load.stop();
  expect(verdict.violations.filter((v) => v.includes('took writes'))).toEqual([]);
  expect([losses.ofNew, losses.ofOld]).toEqual([[], []]);
  const pages = await aws.calls.count({ action: 'GetParametersByPath', host: writer.address });
  expect(pages).toBeLessThanOrEqual(1 + Math.floor((Date.now() - at) / 60_000));
  expect(await writer.readFile('/var/lib/hostkeel/record.json')).toContain('ticket-done/50');
  await until(
    'the new writer has its tag',
    async () => (await aws.world.tags(idOf(writer)))['hostkeel:role'] === 'writer',
    () => sentenceOf(writer),
  );

  // The group lists it no more, and EC2 does not say what became of it.
  await aws.world.terminate(idOf(lost));
  const address = '10.77.0.14';
  const { id } = await aws.world.addInstance(group.name, { address });
  await aws.world.showTags(id, false);
  const joiner = await bed.addHost({ name: 'orders-4', address, instanceId: id });
  await prepareHost(joiner, aws, yaml);
  await joiner.boot('started');
  const now = [...rest, joiner];
  await until(
    'the new host follows and votes',
    async () =>
      (await voters()).join() === now.map(idOf).toSorted().join() &&
      (await streamsFrom(joiner)) === writer.address,
    async () => (await Promise.all(now.map(sentenceOf))).join('; '),
    300_000,
  );
  await aws.assertNoUnknownActions();
}, 600_000);
