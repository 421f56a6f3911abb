/** Orchestrator brings no primary, and the agents do. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { signalServer } from '../../../../lab/cluster/server.ts';
import { losses } from '../../../support/failover/shared.ts';

const signalOrchestrator = (hosts: readonly Host[], name: string): Promise<unknown> =>
  Promise.all(hosts.map((host) => host.run(['systemctl', 'kill', '-s', name, 'orchestrator'])));

it('the agents replace a hung primary while Orchestrator hangs too; Orchestrator then handles the next failure', async () => {
  const loss = await losses.begin();
  const { cluster, before, others, load } = loss;
  await signalOrchestrator(cluster.hosts, 'STOP');
  const at = Date.now();
  await signalServer(before, 'STOP');
  await load.untilAcknowledged(at, others);
  expect(await topEpoch(cluster.aws)).toMatchObject({ epoch: loss.epoch + 1, elected: 'failover' });
  await signalOrchestrator(cluster.hosts, 'CONT');
  await losses.end('mysqld and Orchestrator stopped', loss);

  const next = await losses.begin();
  await next.before.pullPlug();
  await next.load.untilAcknowledged(0, next.others);
  expect((await topEpoch(cluster.aws)).reason).toMatch(/^recovery of/);
  await next.before.boot();
  await losses.end('power off, after an election', next);
}, 400_000);

for (const ms of [7_500, 8_000, 8_500])
  it(`there is a primary again, and both replicas stream, after a blip of ${ms} ms`, async () => {
    const loss = await losses.begin();
    const { cluster, before, others, load } = loss;
    await cluster.bed.partition(
      [before.name],
      others.map(({ name }) => name),
    );
    await sleep(ms);
    await cluster.bed.heal();
    // The primary used to stay read-only for a minute.
    await load.untilAcknowledged(Date.now(), cluster.hosts, 45_000);
    await losses.end(`a blip of ${ms} ms`, loss);
  }, 300_000);
