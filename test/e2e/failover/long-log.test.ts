/** A successor with a slow disk and many binary logs commits soon after a switchover and after a crash. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeSeen, faultsOf, startLoad } from '../../../lab/client/load.ts';
import { agentYaml, type Cluster, layCluster, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { dataPathOf } from '../../../lab/cluster/data-disks.ts';
import { sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { signalServer } from '../../../lab/cluster/server.ts';
import { untilStreamed, write } from '../../../lab/cluster/standing.ts';

const mib = 1_024 ** 2;

describe.each(['mariadb', 'mysql'] as const)('%s', { timeout: 600_000 }, (server) => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await layCluster({ name: 'long-log', yaml: withoutOrchestrator(agentYaml), server });
    for (const host of cluster.hosts) await host.attachDisk(dataPathOf(host), 3_072);
    await cluster.bed.bootAll();
    await untilConverged(cluster.hosts);
    // An update logs the whole row twice, and InnoDB writes only the number.
    await write(
      cluster.hosts,
      'CREATE DATABASE wide',
      'CREATE TABLE wide.t (id INT PRIMARY KEY, n INT, filling LONGBLOB)',
      `INSERT INTO wide.t VALUES (1, 0, REPEAT('x', ${mib}))`,
      ...Array.from({ length: 100 }, () => 'UPDATE wide.t SET n = n + 1'),
    );
    await untilStreamed(cluster.hosts, 'filled', 300_000);
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  const newestLogBytes = async (host: Host): Promise<number> =>
    Number((await sql(host, 'SHOW BINARY LOGS')).split('\n').at(-1)?.split('\t')[1]);

  /** Returns the successor. Reading 200 MiB would take it longer than the client waits. */
  const move = async (how: (primary: Host) => Promise<unknown>): Promise<Host> => {
    const load = await startLoad(cluster, { idle: false, clients: 1 });
    const replicas = cluster.hosts.filter((host) => host !== load.writer);
    const uncache = 'for log in /var/lib/mysql/binlog.0*; do dd if=$log iflag=nocache count=0; done';
    for (const host of replicas) {
      await host.run(['sh', '-ec', `sync -f /var/lib/mysql; ${uncache}`]);
      await host.disk(dataPathOf(host)).slow(3e6);
    }
    await untilAnswered(load.writer, ['status'], 0, 'would be survived');
    await how(load.writer);
    await load.untilAcknowledged(Date.now(), replicas, 40_000);
    for (const host of replicas) await host.disk(dataPathOf(host)).mend();
    await untilAnswered(load.writer, ['status'], 0, '2 of 2 replicas stream');
    const seen = await load.stop(cluster.hosts);
    console.log(describeSeen(server, seen));
    expect(faultsOf(seen)).toEqual([]);
    return seen.writer;
  };

  it('has nothing to search after a switchover', async () => {
    const successor = await move((primary) => primary.run(['agent', 'switchover', '--yes']));
    expect(await newestLogBytes(successor)).toBeLessThan(mib);
  });

  it('has little to search after a crash', async () => {
    const successor = await move((primary) => signalServer(primary, 'KILL'));
    expect(await newestLogBytes(successor)).toBeLessThan(64 * mib);
  });
});
