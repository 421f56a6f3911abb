/** The binary logs no longer reach back to the beginning, and an instance is replaced: the new one gets a copy of a replica. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../support/bed/index.ts';
import { agentYaml, type Cluster, prepareHost } from '../../support/cluster/cluster.ts';
import { forgetLogs } from '../../support/cluster/logs.ts';
import { agent, sentenceOf, sql, until, untilConverged } from '../../support/cluster/look.ts';
import { settledCluster, streamsFrom, untilStreamed, writerOf } from '../../support/cluster/standing.ts';

/**
 * The group is read often, so that the test waits for what the agents do and not for their next look. Copies are slow enough to
 * be met in the middle.
 */
const options = 'profile: mysql\n    options: { copy: { rate: 8MiB } }\n';
const yaml = `${agentYaml.replace('profile: mysql\n', options)}timing:\n  discovery: 5s\n`;

let cluster: Cluster;

beforeAll(async () => {
  cluster = await settledCluster({ name: 'copied', yamlAtBoot: yaml });
}, 600_000);

afterAll(async () => {
  await cluster?.down();
}, 120_000);

const fill = `CREATE DATABASE shop; USE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY, what VARCHAR(200));
INSERT INTO shop.orders SELECT seq, REPEAT(MD5(seq), 6) FROM seq_1_to_50000`;
const checksum = 'CHECKSUM TABLE shop.orders';

const launch = async (name: string, address: string): Promise<Host> => {
  const { bed, aws, group } = cluster;
  const { id } = await aws.world.addInstance(group.name, { address });
  const host = await bed.addHost({ name, address, instanceId: id });
  await prepareHost(host, aws, yaml);
  await host.boot('started');
  return host;
};

it('gives a new host all rows, from a replica, also when the first copy and the agent die, and lets it follow and vote', async () => {
  const writer = await writerOf(cluster.hosts);
  const [lost, replica] = cluster.hosts.filter((h) => h !== writer);
  if (lost === undefined || replica === undefined) throw new Error('three hosts are needed');
  await sql(writer, fill);
  await untilStreamed(cluster.hosts, 'before the logs went');
  for (const host of cluster.hosts) await forgetLogs(host);
  await lost.pullPlug();
  await cluster.aws.world.terminate(lost.instanceId ?? '');
  const joiner = await launch('orders-4', '10.77.0.14');
  const present = [writer, replica, joiner];
  const taking = 'hostkeel-take-mysql.service';
  const progress = '/var/lib/mysql/.hostkeel-init/copy.json';
  /** A unit that is gone has none. */
  const invocation = async () =>
    (await joiner.run(['systemctl', 'show', '--property=InvocationID', taking])).trim().split('=')[1];
  const untilReceiving = (what: string, before = ''): Promise<void> =>
    until(
      what,
      async () => {
        const now = await invocation();
        return (
          !['', before].includes(now ?? '') && (await joiner.run(['cat', progress])).includes('"receiving"')
        );
      },
      () => sentenceOf(joiner),
    );
  await untilReceiving('the copy is in its middle');
  const first = await invocation();
  await joiner.run(['systemctl', 'kill', '--signal=KILL', taking]);
  await untilReceiving('it begins anew', first);
  // It does not notice.
  await joiner.run(['systemctl', 'kill', '--signal=KILL', 'hostkeel.service']);
  await until(
    'the new server follows the writer',
    async () => (await streamsFrom(joiner)) === writer.address,
    () => sentenceOf(joiner),
  );
  expect(await sql(joiner, checksum)).toBe(await sql(writer, checksum));
  await untilStreamed(present, 'after the copy');
  expect(await replica.journal('hostkeel.service')).toContain(
    "a copy of this host's data is given to 10.77.0.14",
  );
  await untilConverged(present, 300_000);
  expect((await agent(joiner, 'check')).code).toBe(0);
  await cluster.aws.assertNoUnknownActions();
}, 600_000);
