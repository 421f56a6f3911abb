/** A changed setting waits for the maintenance window, and then reaches every server without a person, under load. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  layCluster,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import {
  agent,
  sentenceOf,
  sql,
  statusOf,
  until,
  untilAnswered,
  untilConverged,
} from '../../../lab/cluster/look.ts';
import { primaryHostOf, write } from '../../../lab/cluster/standing.ts';
import { hourMs, setWindow } from '../../support/failover/window.ts';

const timing = ['cycle: 4s', 'restart_interval: 2s'];

const configure = (hosts: readonly Host[], opens: number) =>
  setWindow(hosts, opens, { settings: { back_log: 77 } });

const restarted = async (hosts: readonly Host[]): Promise<readonly string[]> => {
  const values = await Promise.all(hosts.map((host) => sql(host, 'SELECT @@back_log')));
  return hosts.filter((_, at) => values[at] === '77').map(({ name }) => name);
};

const untilAll = (hosts: readonly Host[], what: string, isSo: (host: Host) => Promise<boolean>) =>
  until(
    what,
    async () => (await Promise.all(hosts.map(isSo))).every(Boolean),
    async () => (await Promise.all(hosts.map(sentenceOf))).join('; '),
    300_000,
    1_000,
  );

const untilScheduled = (hosts: readonly Host[]) =>
  untilAll(
    hosts,
    'the restarts are scheduled',
    async (host) => (await statusOf(host))?.pending[0]?.window !== undefined,
  );

const untilRestarted = (hosts: readonly Host[]) =>
  untilAll(hosts, 'all have the setting', async (host) => (await restarted([host])).length === 1);

describe.each([
  ['MariaDB with Orchestrator', { yaml: hurried(agentYaml, ...timing) }],
  ['MySQL with the election', { yaml: hurried(withoutOrchestrator(agentYaml), ...timing), server: 'mysql' }],
] as const)('%s', (_name, options) => {
  let cluster: Cluster;
  let load: Load;

  beforeAll(async () => {
    cluster = await layCluster({ name: 'window', ...options });
    await cluster.bed.bootAll();
    await untilConverged(cluster.hosts, 300_000);
    load = await startLoad(cluster, { idle: false });
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  it('restarts only for an operator outside the window, and every host says what waits', async () => {
    const { hosts } = cluster;
    const opens = (Math.floor(Date.now() / hourMs) + 48) * hourMs;
    await configure(hosts, opens);
    await untilScheduled(hosts);
    const when = new Date(opens).toISOString().slice(0, 16).replace('T', ' ');
    for (const host of hosts) {
      const text = await untilAnswered(host, ['status'], 0, 'switches over and restarts');
      expect(text.match(new RegExp(`next maintenance window, ... ${when}`, 'g')), text).toHaveLength(3);
    }
    // The last replica: without the window, the other would have had its turn before.
    const asked = hosts.findLast((host) => host !== load.writer) ?? load.writer;
    expect(await agent(asked, 'restart', 'mysql')).toMatchObject({ code: 0 });
    await untilConverged(hosts);
    expect(await restarted(hosts)).toEqual([asked.name]);
    expect(load.rows().filter(({ outcome }) => outcome !== 'acknowledged')).toEqual([]);
  }, 400_000);

  it('restarts all when the window opens, with one switchover and no lost commit', async () => {
    const { hosts } = cluster;
    const opens = Math.ceil((Date.now() + 10_000) / 60_000) * 60_000;
    await configure(hosts, opens);
    await untilRestarted(hosts);
    await untilConverged(hosts);
    const primary = await primaryHostOf(hosts);
    await load.untilAcknowledged(Date.now(), [primary]);
    const seen = await load.stop(hosts);
    console.log(describeSeen('a maintenance window', seen));
    expect(faultsOf(seen)).toEqual([]);
    expect(seen.rows.filter(({ outcome, at }) => outcome !== 'acknowledged' && at < opens)).toEqual([]);
    expect(primary.name).not.toBe(load.writer.name);
    const writers = seen.rows.filter(({ outcome }) => outcome === 'acknowledged').map(({ host }) => host);
    expect([...new Set(writers)]).toEqual([load.writer.address, primary.address]);
    expect(await untilAnswered(primary, ['status'], 0, '2 of 2')).not.toContain('maintenance');
  }, 600_000);

  it('fails over outside the window, and the restarts keep waiting', async () => {
    const { hosts } = cluster;
    await configure(hosts, Date.now() + 48 * hourMs);
    for (const host of hosts) {
      await host.run(['sed', '-i', 's/:77/:78/', '/etc/hostkeel/conf.d/window.yaml']);
      await host.run(['systemctl', 'reload', 'hostkeel']);
    }
    await untilScheduled(hosts);
    const primary = await primaryHostOf(hosts);
    await untilAnswered(primary, ['status'], 0, 'would be survived.');
    const others = hosts.filter((host) => host !== primary);
    await primary.pullPlug();
    await write(others, 'CREATE DATABASE IF NOT EXISTS afterwards');
    expect(await restarted(others)).toHaveLength(2);
  }, 400_000);
});
