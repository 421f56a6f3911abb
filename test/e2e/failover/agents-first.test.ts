/** In a new cluster with Orchestrator the agents replace a lost primary at once, and one option gives Orchestrator the lead. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { untilAnswered } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { signalServer } from '../../../lab/cluster/server.ts';
import { orderOfLeader, primaryHostOf, untilLeads } from '../../../lab/cluster/standing.ts';
import { losses, shareLosses } from '../../support/failover/shared.ts';

shareLosses({ name: 'agents-first' });

/** The shortest head start that Orchestrator has otherwise, ms. */
const headStartMs = 9_000;

const expectElectedAtOnce = async (): Promise<void> => {
  const { aws } = await losses.whole();
  const { elected, electedAfterMs } = await topEpoch(aws);
  expect(elected).toBe('failover');
  expect(electedAfterMs).toBeLessThan(headStartMs);
};

const losePower = async (
  what: string,
  prepare?: (hosts: readonly Host[], primary: Host) => Promise<unknown>,
) => {
  const loss = await losses.begin();
  await prepare?.(loss.cluster.hosts, loss.before);
  await loss.before.pullPlug();
  await loss.load.untilAcknowledged(0, loss.others);
  await loss.before.boot();
  await losses.end(what, loss);
};

it('a killed server is replaced at once', async () => {
  const loss = await losses.begin();
  await untilAnswered(loss.before, ['drill'], 0, 'when the agents choose');
  await signalServer(loss.before, 'KILL');
  await loss.load.untilAcknowledged(0, loss.others);
  await losses.end('mysqld killed', loss);
  await expectElectedAtOnce();
}, 300_000);

it("so is a host that loses power, also with raft's leader on it", async () => {
  await losePower('power off');
  await expectElectedAtOnce();
  await losePower('power off, with the leader of raft', untilLeads);
  await expectElectedAtOnce();
}, 500_000);

it('a pause of the network of 2 s moves nothing, and longer ones end with one primary', async () => {
  for (const ms of [2_000, 4_500, 6_000]) {
    const loss = await losses.begin();
    const { cluster, before, others, load } = loss;
    await cluster.bed.partition(
      [before.name],
      others.map(({ name }) => name),
    );
    await sleep(ms);
    await cluster.bed.heal();
    await load.untilAcknowledged(Date.now(), cluster.hosts, 45_000);
    const { epoch } = await losses.end(`a pause of ${ms} ms`, loss);
    if (ms === 2_000) expect(epoch).toBe(loss.epoch);
  }
}, 600_000);

it("Orchestrator's disabled recoveries keep a killed primary", async () => {
  const loss = await losses.begin();
  const { hosts } = loss.cluster;
  await orderOfLeader(hosts, 'disable-global-recoveries');
  for (const host of hosts) await untilAnswered(host, ['status'], 1, 'recoveries are disabled');
  await signalServer(loss.before, 'KILL');
  await loss.load.untilAcknowledged(Date.now() + 500, hosts);
  expect(await primaryHostOf(hosts)).toBe(loss.before);
  await orderOfLeader(hosts, 'enable-global-recoveries');
  await losses.end('mysqld killed while recoveries are disabled', loss);
}, 500_000);

it('with failover_first: orchestrator on a running cluster, Orchestrator has its head start', async () => {
  const { hosts, aws } = await losses.whole();
  for (const host of hosts) {
    const options = { failover_first: 'orchestrator' };
    await host.writeFile(
      '/etc/hostkeel/conf.d/order.yaml',
      JSON.stringify({ services: { mysql: { options } } }),
    );
    await host.run(['systemctl', 'reload', 'hostkeel']);
  }
  await untilAnswered(await primaryHostOf(hosts), ['drill'], 0, 'when Orchestrator');
  await losePower('power off, with Orchestrator first');
  // On a busy machine Orchestrator may be so late that the agents step in.
  const { electedAfterMs = headStartMs } = await topEpoch(aws);
  expect(electedAfterMs).toBeGreaterThanOrEqual(headStartMs);
}, 300_000);
