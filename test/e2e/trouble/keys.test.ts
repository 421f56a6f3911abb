/** A cluster that is given weak keys, and then has all its keys rotated under load. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { closeBooks, openLedger } from '../../../lab/client/ledger.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  layCluster,
  secretName,
  secrets,
} from '../../../lab/cluster/cluster.ts';
import { agent, sentenceOf, until, untilConverged, writableHostsOf } from '../../../lab/cluster/look.ts';
import { allowOperator } from '../../../lab/cluster/policy.ts';
import { primaryHostOf, untilStreamed } from '../../../lab/cluster/standing.ts';

let cluster: Cluster;
beforeAll(async () => {
  cluster = await layCluster({
    name: 'keys',
    yaml: hurried(agentYaml, 'discovery: 5s', 'restart_interval: 2s'),
  });
}, 900_000);
afterAll(() => cluster?.down(), 120_000);

it('forms only once its weak keys are replaced', async () => {
  const { aws, bed, hosts } = cluster;
  await aws.world.rotateSecret(secretName, { ...secrets, peer: 'another', orchestrator: 'short' });
  await bed.bootAll();
  const said = async () => (await Promise.all(hosts.map(sentenceOf))).join('; ');
  await until('the weak keys are named', async () => (await said()).includes('has weak keys'), said, 240_000);
  expect(await writableHostsOf(hosts)).toEqual([]);
  await aws.world.rotateSecret(secretName, secrets);
  await untilConverged(hosts, 300_000);
}, 900_000);

it("refuses a rotation with a host's credentials", async () => {
  expect(await agent(await primaryHostOf(cluster.hosts), 'keys', 'rotate', 'peer')).toMatchObject({
    code: 77,
    stderr: expect.stringContaining('agent iam-policy --keys'),
  });
}, 300_000);

it.each(['peer', 'replication', 'monitor', 'orchestrator', 'orchestrator-api', 'tls'])(
  'rotates %s while clients commit',
  async (key) => {
    const { aws, hosts } = cluster;
    await allowOperator(aws, hosts, 'keys');
    const ledger = await openLedger(cluster, { clients: 1, betweenMs: 250 });
    const argv = ['agent', 'keys', 'rotate', key, '--ready', '--timeout', '6m'];
    const { code, stdout, stderr } = await ledger.writer.exec(argv, { timeoutMs: 480_000 });
    const notes = await ledger.stop();
    expect(code, stderr + stdout).toBe(0);
    // A fence or a restart would have ended the connection.
    expect(new Set(notes.rows.map(({ connection }) => connection)).size).toBe(1);
    const books = await closeBooks(
      notes,
      ledger.writer,
      hosts.filter((host) => host !== ledger.writer),
    );
    expect(books).toMatchObject({ count: { refused: 0 }, holes: [], unequal: [] });
    await untilStreamed(hosts, key);
  },
  900_000,
);
