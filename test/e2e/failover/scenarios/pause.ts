/** A paused cluster does not fail over. */
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { holdTable } from '../../../../lab/cluster/held.ts';
import { sentenceOf, until, writableHostsOf } from '../../../../lab/cluster/look.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { signalServer } from '../../../../lab/cluster/server.ts';
import { orchestratorApi, untilStreamed } from '../../../../lab/cluster/standing.ts';
import { losses, twoOf } from '../../../support/failover/shared.ts';

describe('a cluster that is paused', () => {
  const pause = async (on: Host, time: string): Promise<number> => {
    const said = await on.run(['agent', 'pause', '--cluster', '--for', time, '--reason', 'new disks']);
    return Date.parse(/until (\S+)/.exec(said)?.[1] ?? '');
  };

  /** It would be recovered now. */
  const untilSeenDead = (by: Host): Promise<void> => {
    const seen = async (): Promise<string> =>
      JSON.stringify(await orchestratorApi(by, 'replication-analysis'));
    return until('Orchestrator sees a dead master', async () => /"DeadMaster/.test(await seen()), seen);
  };

  it('keeps a primary whose server is killed, and one that hangs is replaced as soon as the pause is over', async () => {
    const loss = await losses.begin();
    const { before, others, load, cluster } = loss;
    const [on, other] = twoOf(loss);
    await pause(on, '10m');
    const killed = Date.now();
    await signalServer(before, 'KILL');
    await load.untilAcknowledged(killed + 1_000, [before]);
    // The paused host may not succeed. If it had a row more than the other replica, it would be refused afterwards.
    await holdTable(before, 'client.numbers');
    await untilStreamed(cluster.hosts, 'before it hangs');
    await signalServer(before, 'STOP');
    await untilSeenDead(other);
    expect(await writableHostsOf(others)).toEqual([]);
    expect((await topEpoch(cluster.aws)).epoch).toBe(loss.epoch);
    const resumed = Date.now();
    await other.run(['agent', 'resume', '--cluster']);
    await load.untilAcknowledged(resumed, others, 120_000);
    const { writer } = await losses.end('paused, and resumed', loss);
    expect(others).toContain(writer);
  }, 300_000);

  it('stays paused until the pause expires, even if the host that paused it is off', async () => {
    const loss = await losses.begin();
    const { before, load } = loss;
    const [on, other] = twoOf(loss);
    const end = await pause(on, '80s');
    await on.pullPlug();
    await signalServer(before, 'STOP');
    await untilSeenDead(other);
    expect(Date.now()).toBeLessThan(end);
    // The recovery names the only replica left, which cannot prove that it has all commits.
    const isNamed = async (): Promise<boolean> =>
      (await sentenceOf(other)).includes('makes this server the next primary');
    await until('a recovery has run', isNamed, () => sentenceOf(other), 120_000);
    expect(Date.now()).toBeGreaterThan(end);
    await signalServer(before, 'CONT');
    await on.boot();
    await load.untilAcknowledged(Date.now(), loss.cluster.hosts, 120_000);
    await losses.end('paused by a host that is off', loss);
  }, 300_000);
});
