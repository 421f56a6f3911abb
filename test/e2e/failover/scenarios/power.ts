/** The primary's host loses its power. It comes back by itself, without the rows that no replica received. */
import { describe, expect, it } from 'vitest';
import { until, writableHostsOf } from '../../../../lab/cluster/look.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { untilLeads } from '../../../../lab/cluster/standing.ts';
import { failoversOutputOf } from '../../../../lab/cluster/timeline.ts';
import { recoveredAfterFence } from '../../../support/failover/loss.ts';
import { losses, twoOf } from '../../../support/failover/shared.ts';
import { loseWithUnapplied, releaseInRecovery } from '../../../support/failover/unapplied.ts';
import { watchPage } from '../../../support/page/watch.ts';

describe('the loss of the primary', () => {
  it('by a power loss on the raft leader’s host: a successor takes over after the fence wait with all received rows, and the host rejoins', async () => {
    const loss = await losses.begin();
    const { before, others, load, cluster } = loss;
    await untilLeads(cluster.hosts, before);
    const page = await watchPage(cluster.hosts, before);
    const [keeper, other] = twoOf(loss);
    await releaseInRecovery(keeper, await loseWithUnapplied(load, keeper, [other]));
    await load.untilAcknowledged(0, others);
    expect(await topEpoch(cluster.aws)).toMatchObject({ epoch: loss.epoch + 1, opened: true });
    await page.untilFailedOver(loss.epoch + 1);
    await before.boot();
    const { writer } = await losses.end('power off, with the leader of raft', loss, recoveredAfterFence);
    expect(others).toContain(writer);
  }, 300_000);

  it('while the store is down: no server becomes writable, status says why, and the failover resumes when the store is back', async () => {
    const loss = await losses.begin();
    const { before, others, load, cluster } = loss;
    const down = await cluster.aws.faults.add({
      service: 'ssm',
      kind: 'error',
      status: 503,
      count: 'always',
    });
    const at = Date.now();
    await before.pullPlug();
    const unread = async (): Promise<readonly (string | undefined)[]> =>
      Promise.all(others.map(async (h) => (await failoversOutputOf(h)).record?.unread));
    await until(
      'a recovery has begun, and both tell that the record cannot be read',
      async () => {
        const told = await Promise.all(others.map(failoversOutputOf));
        const hooks = told
          .flatMap((t) => t.failovers)
          .flatMap((f) => f.timeline.map((e) => `${e.at > at} ${e.what}`));
        return hooks.includes('true hook pre') && (await unread()).every((u) => /HTTP 503/.test(u ?? ''));
      },
      async () => JSON.stringify(await Promise.all(others.map(failoversOutputOf))),
    );
    // Longer than a fence would take.
    await new Promise((resolve) => setTimeout(resolve, 13_000));
    expect(await writableHostsOf(others)).toEqual([]);
    expect((await topEpoch(cluster.aws)).epoch).toBe(loss.epoch);
    expect(await unread()).toEqual(others.map(() => expect.stringMatching(/role|ssm/)));
    await down.clear();
    await load.untilAcknowledged(at, others);
    await before.boot();
    await losses.end('power off while the store is down', loss, recoveredAfterFence);
  }, 300_000);
});
