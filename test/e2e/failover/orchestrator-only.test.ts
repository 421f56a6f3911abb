/** With `failover: orchestrator-only`, Orchestrator alone replaces a lost primary, and the agents perform a switchover. */
import { expect, it } from 'vitest';
import { startLoad } from '../../../lab/client/load.ts';
import { castOf, endMoved, onceAllowed, switchover } from '../../../lab/client/moved.ts';
import { agentYaml } from '../../../lab/cluster/cluster.ts';
import { untilSettled } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { settledCluster } from '../../../lab/cluster/standing.ts';

const yamlAtBoot = agentYaml.replace('profile: mysql\n', '$&    options: { failover: orchestrator-only }\n');

shareCluster(() => settledCluster({ name: 'orchestrator-only', yamlAtBoot }));

it('the agents perform a switchover', async () => {
  const { target, third } = await castOf(cluster);
  const load = await startLoad(cluster);
  expect(await onceAllowed(() => switchover(third, target, '--yes'))).toMatchObject({ code: 0 });
  expect((await endMoved(cluster, 'switched over', load)).writer).toBe(target);
  expect(await topEpoch(cluster.aws)).toMatchObject({ elected: 'switchover' });
}, 300_000);

it('a recovery names the successor after a power loss, and the agents elect none', async () => {
  const { writer, target, third } = await castOf(cluster);
  const load = await startLoad(cluster);
  await writer.pullPlug();
  await load.untilAcknowledged(Date.now(), [target, third], 180_000);
  const top = await topEpoch(cluster.aws);
  expect([top.opened, top.elected]).toEqual([true, undefined]);
  await writer.boot();
  await untilSettled(cluster.hosts);
  expect((await endMoved(cluster, 'power loss', load)).writer).not.toBe(writer);
}, 400_000);
