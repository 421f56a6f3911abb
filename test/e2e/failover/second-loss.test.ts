/** The successor is cut off moments after the old primary is back, before that has repaired itself. */
import { afterAll, describe, expect, it } from 'vitest';
import { until } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { Losses } from '../../support/failover/loss.ts';

describe.each([
  ['the agents', true],
  ['Orchestrator', false],
])('with %s', (_, byAgents) => {
  const losses = new Losses({ name: 'second-loss', byAgents });
  afterAll(() => losses.down(), 120_000);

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
