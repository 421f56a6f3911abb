/** A running cluster gives up Orchestrator as docs/mysql/failover.md says, and goes on with what that did for it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { outageOf } from '../../../lab/client/pauses.ts';
import { agentYaml, type Cluster, hurried, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import {
  agent,
  sql,
  until,
  untilAnswered,
  untilConverged,
  writableHostsOf,
} from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { primaryHostOf, settledCluster, write } from '../../../lab/cluster/standing.ts';

const yaml = hurried(withoutOrchestrator(agentYaml), 'restart_interval: 2s');

let cluster: Cluster;
let load: Load;

beforeAll(async () => {
  cluster = await settledCluster({ name: 'changeover' });
  load = await startLoad(cluster, { idle: false });
}, 600_000);
afterAll(() => cluster?.down(), 120_000);

const configure = async (text: string): Promise<void> => {
  for (const host of cluster.hosts) {
    await host.writeFile('/etc/hostkeel/agent.yaml', text);
    await host.run(['systemctl', 'reload', 'hostkeel']);
  }
};

const replicas = () => cluster.hosts.filter((host) => host !== load.writer);

it('changes over without an interruption', async () => {
  await load.writer.run(['agent', 'pause', '--cluster', '--for', '30m', '--reason', 'no more Orchestrator']);
  await configure(yaml);
  for (const host of cluster.hosts) await host.run(['systemctl', 'stop', 'orchestrator']);
  await load.writer.run(['agent', 'resume', '--cluster']);
  await untilAnswered(load.writer, ['status'], 0, 'would be survived.');
  expect(load.rows().filter(({ outcome }) => outcome !== 'acknowledged')).toEqual([]);
});

it('restarts the replicas in turn for a new setting', async () => {
  await configure(withoutOrchestrator(yaml, 'settings: { back_log: 77 }'));
  const values = async (): Promise<string> =>
    (await Promise.all(replicas().map((host) => sql(host, 'SELECT @@back_log').catch(() => '')))).join();
  await until('both have the setting', async () => (await values()) === '77,77', values, 180_000);
  await load.untilAcknowledged(Date.now(), [load.writer]);
});

it('abandons a switchover that a statement blocks, and the primary stays', async () => {
  const { writer } = load;
  await write(
    cluster.hosts,
    'CREATE TABLE client.aside (n INT PRIMARY KEY)',
    'INSERT INTO client.aside VALUES (1)',
  );
  const { epoch } = await topEpoch(cluster.aws);
  await untilAnswered(writer, ['switchover', '--dry-run'], 0, 'move from');
  // It looks like a read, so the plan does not name it.
  const blocking = sql(writer, 'SELECT SLEEP(15) FROM client.aside FOR UPDATE');
  const from = Date.now();
  const said = await agent(writer, 'switchover', '--yes');
  expect(said).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/remains the primary.*becoming read-only/),
  });
  await load.untilAcknowledged(Date.now(), [writer]);
  console.log(
    `given up: ${outageOf(load.rows().filter(({ at }) => at > from))} ms without an acknowledged row`,
  );
  expect(await blocking).toBe('0');
  expect((await topEpoch(cluster.aws)).epoch).toBe(epoch);
});

it('elects no primary while the cluster is paused, and one once it is resumed', async () => {
  const [on, other] = replicas();
  if (on === undefined || other === undefined) throw new Error('there are fewer than three hosts');
  await on.run(['agent', 'pause', '--cluster', '--for', '10m', '--reason', 'new disks']);
  await untilAnswered(other, ['status'], 1, 'paused');
  await load.writer.pullPlug();
  // Longer than an election takes.
  await sleep(12_000);
  expect(await writableHostsOf([on, other])).toEqual([]);
  await other.run(['agent', 'resume', '--cluster']);
  await load.untilAcknowledged(0, [on, other]);
  await load.writer.boot();
  await untilAnswered(await primaryHostOf([on, other]), ['status'], 0, '2 of 2 replicas stream');
  await untilConverged(cluster.hosts);
  expect(faultsOf(await load.stop(cluster.hosts))).toEqual([]);
});
