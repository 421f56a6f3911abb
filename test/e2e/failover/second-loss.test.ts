/** An old primary needs a copy while no replica can give one, or while its successor is lost too. */
import { afterAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { until } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { sql } from '../../../lab/cluster/sql.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { Losses } from '../../support/failover/loss.ts';

describe.each([
  ['the agents', true],
  ['Orchestrator', false],
])('with %s', (_, byAgents) => {
  const losses = new Losses({ name: 'second-loss', byAgents });
  afterAll(() => losses.down(), 120_000);

  it('the new primary gives a copy when a stopped replica returns and fetches what the old primary had alone', async () => {
    const loss = await losses.begin({ idle: false });
    const { cluster, before, others, load } = loss;
    const [successor, stopped] = others as readonly [Host, Host];
    await stopped.run(['agent', 'pause', '--reason', 'maintenance']);
    await stopped.run(['systemctl', 'stop', 'mariadb']);
    await load.untilAcknowledged(Date.now() + 2_000, [before]);
    await cluster.bed.partition([before.name], [successor.name, stopped.name]);
    await expect.poll(() => sql(successor, 'SELECT @@read_only'), { timeout: 90_000 }).toBe('0');
    await cluster.bed.heal();
    const saved = (host: Host) => host.run(['sh', '-c', 'ls /var/lib/hostkeel/unacknowledged; true']);
    await expect.poll(() => saved(before), { timeout: 120_000, interval: 1_000 }).toMatch(/\.sql$/m);
    const errant = await sql(before, 'SELECT @@gtid_current_pos');
    await stopped.run(['systemctl', 'start', 'mariadb']);
    await expect.poll(() => sql(stopped, 'SELECT @@gtid_current_pos'), { timeout: 30_000 }).toBe(errant);
    await stopped.run(['agent', 'resume']);
    await load.untilAcknowledged(Date.now(), [successor], 180_000);
    expect((await losses.end('two repairs', loss)).writer).toBe(successor);
    await Promise.all(
      cluster.hosts.map((host) => host.run(['rm', '-rf', '/var/lib/hostkeel/unacknowledged'])),
    );
  }, 900_000);

  it('the old primary gets a copy from the replica, which then takes over with every commit', async () => {
    const loss = await losses.begin({ idle: false });
    const { cluster, before, others, load } = loss;
    const { bed, aws } = cluster;
    // From here on its commits reach no replica, so it has errant transactions.
    await bed.partition(
      [before.name],
      others.map(({ name }) => name),
    );
    await load.untilAcknowledged(Date.now(), others);
    const second = await primaryHostOf(others);
    const [third] = others.filter((host) => host !== second);
    if (third === undefined) throw new Error('there are fewer than three hosts');
    const witness = () => third.readFile('/var/lib/hostkeel/state.json');
    const { epoch } = await topEpoch(aws);
    const isWitness = async () => JSON.parse(await witness()).notes['mysql.witness']?.epoch === epoch;
    await until('the replica has caught up', isWitness, witness);
    const isOut = async () => JSON.parse(await witness()).notes['mysql.in-sync']?.out?.length === 1;
    await until('the old primary is outside the in-sync set', isOut, witness);
    await load.untilAcknowledged(Date.now() + 1_000, [second]);
    // The pause keeps the repair from ending before the second loss, however slow this test is.
    await before.run(['agent', 'pause', '--reason', 'until the second loss']);
    await bed.heal();
    await bed.partition([second.name], [before.name, third.name, 'bridge']);
    await before.run(['agent', 'resume']);
    await load.untilAcknowledged(Date.now(), [third], 180_000);
    expect(await before.run(['ls', '/var/lib/hostkeel/unacknowledged'])).toMatch(/\.sql$/m);
    await bed.heal();
    expect((await losses.end('a second loss', { ...loss, before: second, epoch })).writer).toBe(third);
  }, 900_000);
});
