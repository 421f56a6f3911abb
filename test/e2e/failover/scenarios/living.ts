/** The primary's server lives, but its agent is gone or Orchestrator takes it for dead: two servers are never writable. */
import { describe, expect, it } from 'vitest';
import { untilEpoch } from '../../../../lab/cluster/record.ts';
import { orderOfLeader, untilLeads } from '../../../../lab/cluster/standing.ts';
import { losses } from '../../../support/failover/shared.ts';

describe('a primary whose agent is gone for good', () => {
  it('is replaced, and fenced without a kill, even if its host leads raft', async () => {
    const loss = await losses.begin();
    const { before, others, load, epoch } = loss;
    await untilLeads(loss.cluster.hosts, before);
    const pidOf = () => before.run(['systemctl', 'show', '-P', 'MainPID', 'mariadb']);
    const pid = await pidOf();
    const at = Date.now();
    await before.run(['systemctl', 'mask', '--runtime', '--now', 'hostkeel']);
    await load.untilAcknowledged(at, others, 120_000);
    await expect
      .poll(() => before.journal('hostkeel-close.service'), { timeout: 30_000, interval: 500 })
      .toMatch(/was fenced in \d+ ms by read_only/);
    expect(await pidOf()).toBe(pid);
    await before.run(['systemctl', 'unmask', '--runtime', 'hostkeel']);
    await before.run(['systemctl', 'start', '--no-block', 'hostkeel']);
    const ended = await losses.end('agent gone for good', loss);
    expect(ended.epoch).toBe(epoch + 1);
  }, 300_000);
});

describe('a live primary that Orchestrator declares dead', () => {
  it('claims the next epoch itself if no hook can run; in the end all replicate from one primary, and no row is lost', async () => {
    const loss = await losses.begin();
    const { before, load, epoch } = loss;
    const { hosts } = loss.cluster;
    for (const host of hosts) await host.run(['rm', '/usr/bin/agent']);
    await orderOfLeader(hosts, 'force-master-failover/orders');
    for (const host of hosts) await host.run(['ln', '-s', '../lib/hostkeel/agent', '/usr/bin/agent']);
    await untilEpoch(loss.cluster.aws, epoch + 1);
    await load.untilAcknowledged(Date.now(), loss.cluster.hosts);
    await losses.end('taken for dead', loss);
    // Its commits wait without replicas, so the claim costs a kill. Orchestrator may fail over before it is back.
    const record = Object.entries(await loss.cluster.aws.world.parameters('/hostkeel/orders'));
    const claim = record.find(([key]) => key.endsWith(`/writer/${epoch + 1}`))?.[1] ?? '{}';
    expect(JSON.parse(claim)).toMatchObject({
      holder: { instance: before.instanceId },
      reason: 'the writer lived',
    });
  }, 300_000);
});
