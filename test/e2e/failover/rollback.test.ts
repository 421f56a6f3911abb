/** A primary that is lost under load, with commits that no replica has, rejoins with the data that it has. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeSeen, faultsOf, startLoad } from '../../../lab/client/load.ts';
import { agentYaml, type Cluster, formedCluster, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered, untilConverged, writableHostsOf } from '../../../lab/cluster/look.ts';
import { signalServer } from '../../../lab/cluster/server.ts';
import { withSqlSession } from '../../../lab/cluster/sql.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { queueingMs } from '../../../src/services/mysql/rejoin/unlogged.ts';
import { dataOf, untilAriaLogNoted, untilCommitWaits } from '../../support/failover/waiting-commit.ts';

const patiently = { timeout: 120_000, interval: 500 };

describe.each(['mariadb', 'mysql'] as const)('%s', { timeout: 400_000 }, (server) => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await formedCluster({ name: 'rollback', yaml: withoutOrchestrator(agentYaml), server });
    await untilConverged(cluster.hosts);
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  const othersThan = (lost: Host) => cluster.hosts.filter((host) => host !== lost);
  const cutOff = (lost: Host) =>
    cluster.bed.partition(
      [lost.name],
      othersThan(lost).map(({ name }) => name),
    );

  /** Otherwise the commit that waits may be one that the replicas have, and whose acknowledgement was lost. */
  const cutOffBetweenCommits = (lost: Host) =>
    withSqlSession(lost, async (run) => {
      await run('LOCK TABLES client.numbers READ');
      await cutOff(lost);
    });

  const stopReceiver = `STOP ${server === 'mysql' ? 'REPLICA' : 'SLAVE'} IO_THREAD`;

  const losses: { readonly [how: string]: (lost: Host) => Promise<unknown> } = {
    'is cut off': cutOffBetweenCommits,
    crashes: async (lost) => {
      await Promise.all(othersThan(lost).map((host) => sql(host, stopReceiver)));
      await untilCommitWaits(lost);
      await signalServer(lost, 'KILL');
    },
    'loses power': async (lost) => {
      await cutOffBetweenCommits(lost);
      await untilCommitWaits(lost);
      await lost.pullPlug();
    },
  };

  it.each(Object.keys(losses))('rolls back what waited when it %s, and takes no copy', async (how) => {
    const load = await startLoad(cluster);
    const lost = load.writer;
    // The load's account was made a moment ago, which would lead to a copy.
    await sleep(queueingMs);
    if (server === 'mariadb') await untilAriaLogNoted(lost);
    const data = await dataOf(lost);
    await untilAnswered(lost, ['status'], 0, 'would be survived');
    await losses[how]?.(lost);
    await load.untilAcknowledged(Date.now(), othersThan(lost));
    await cluster.bed.heal();
    if (how === 'loses power') await lost.boot('started');
    await expect.poll(() => sql(lost, 'SELECT @@read_only').catch(String), patiently).toBe('1');
    await untilConverged(cluster.hosts);
    const seen = await load.stop(cluster.hosts);
    console.log(describeSeen(how, seen));
    expect(faultsOf(seen)).toEqual([]);
    const after = await dataOf(lost);
    expect([after.created, after.saved.length]).toEqual([data.created, data.saved.length + 1]);
    const sums = await Promise.all(cluster.hosts.map((host) => sql(host, 'CHECKSUM TABLE client.numbers')));
    expect(sums).toEqual(sums.map(() => expect.stringMatching(/\t[1-9]\d*$/)));
    expect(new Set(sums).size).toBe(1);
  });

  it('says why a crashed primary that is cut off stays down, and starts it by the printed command', async () => {
    const lost = await primaryHostOf(cluster.hosts);
    await untilAnswered(lost, ['status'], 0, 'would be survived');
    await cutOff(lost);
    await signalServer(lost, 'KILL');
    await expect.poll(() => writableHostsOf(othersThan(lost)), patiently).toHaveLength(1);
    const remedy = `systemctl restart ${server}.service`;
    const told = async () => (await agent(lost, 'status', '--verbose')).stdout.replaceAll(/\s+/g, ' ');
    await expect.poll(told, patiently).toContain(remedy);
    await lost.run(remedy.split(' '));
    expect(await sql(lost, 'SELECT @@read_only')).toBe('1');
    await cluster.bed.heal();
    await untilConverged(cluster.hosts);
  });
});
