/** A loss that is announced is a switchover, and no failover. */
import { describe, expect, it } from 'vitest';
import { idOf } from '../../../../lab/cluster/cluster.ts';
import { untilAnswered } from '../../../../lab/cluster/look.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { shutDownPrimary } from '../../../support/failover/announced.ts';
import { losses, twoOf } from '../../../support/failover/shared.ts';

describe('an announced loss', () => {
  it('by a Spot notice moves the writes once, to the replica without a scheduled event', async () => {
    const loss = await losses.begin();
    const { before, cluster, load } = loss;
    const { world } = cluster.aws;
    const [a, b] = twoOf(loss);
    // A tie would go to the lower id.
    const [retiring, staying] = idOf(a) < idOf(b) ? [a, b] : [b, a];
    const events = [{ code: 'instance-retirement', time: Date.now() + 86_400_000 }];
    await world.announce(idOf(retiring), { events });
    const said = await untilAnswered(before, ['status'], 0, `${retiring.name} has a scheduled event`);
    expect(said).toContain(
      'warning: the loss of a zone would NOT be survived: 3 of 3 voters are in eu-west-1a',
    );
    await world.announce(idOf(before), { spot: { action: 'terminate', time: Date.now() + 120_000 } });
    await load.untilAcknowledged(0, loss.others, 120_000);
    const { writer, epoch } = await losses.end('a Spot notice', loss);
    await Promise.all(cluster.hosts.map((host) => world.announce(idOf(host), {})));
    expect([writer.name, epoch]).toEqual([staying.name, loss.epoch + 1]);
    await untilAnswered(writer, ['switchover', '--to', before.name, '--dry-run'], 0, 'move');
  }, 300_000);

  it('by a shutdown moves the writes before the server stops', async () => {
    const loss = await losses.begin();
    await shutDownPrimary(loss.cluster, loss.load);
    expect(await topEpoch(loss.cluster.aws)).toMatchObject({ elected: 'switchover' });
    await losses.end('a shutdown', loss);
  }, 300_000);

  it('of all hosts at once causes no switchover, and the primary is writable again afterwards', async () => {
    const loss = await losses.begin();
    const { before, cluster, load } = loss;
    await Promise.all(cluster.hosts.map((host) => host.powerOff()));
    const said = (await before.journal()).match(/the shutdown goes on: .*/g)?.at(-1);
    expect(said).toMatch(/no other voter answers|the other voters shut down too/);
    expect((await topEpoch(cluster.aws)).epoch).toBe(loss.epoch);
    await cluster.bed.bootAll();
    await load.untilAcknowledged(Date.now(), cluster.hosts, 180_000);
    await losses.end('all shut down', loss);
  }, 400_000);
});
