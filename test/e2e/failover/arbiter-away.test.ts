/** Orchestrator hangs, has no leader or comes late, and prolongs no switchover and no repair. */

import { expect, it, onTestFailed } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { castOf, endMoved, onceAllowed, switchover } from '../../../lab/client/moved.ts';
import { outageOf } from '../../../lab/client/pauses.ts';
import { agentYaml, idOf } from '../../../lab/cluster/cluster.ts';
import { slowCommits } from '../../../lab/cluster/held.ts';
import { untilOutOfSync } from '../../../lab/cluster/in-sync.ts';
import { sentenceOf, sql, until, untilAnswered } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import {
  orchestratorApi,
  orderOfLeader,
  primaryHostOf,
  settledCluster,
  streamsFrom,
  untilTopologyIs,
} from '../../../lab/cluster/standing.ts';
import { operate } from '../../support/journey/steps.ts';

const yamlAtBoot = `${agentYaml}    options:
      hooks: { veto: { graceful: true } }
timing: { cycle: 5s }
`;

shareCluster(() => settledCluster({ name: 'arbiter-away', yamlAtBoot }));

const signal = (hosts: readonly Host[], name: 'STOP' | 'CONT'): Promise<unknown> =>
  Promise.all(hosts.map((host) => host.run(['systemctl', 'kill', '-s', name, 'orchestrator'])));

/** The longest time without a commit since then, once that host has committed again; ms. */
const pauseSince = async (load: Load, since: number, primary: Host, what: string): Promise<number> => {
  await load.untilAcknowledged(Date.now(), [primary]);
  const ms = outageOf(load.rows().filter(({ at }) => at >= since));
  console.log(`${what}: ${ms} ms without a commit`);
  return ms;
};

/** An instant before a commit, so that a pause which begins now is measured whole. */
const mark = async (load: Load): Promise<number> => {
  const since = Date.now();
  await load.untilAcknowledged(since, cluster.hosts);
  return since;
};

const expectMoved = async (load: Load, on: Host, to: Host, what: string): Promise<void> => {
  const since = await mark(load);
  const said = await onceAllowed(() => switchover(on, to, '--yes'));
  expect(said).toMatchObject({ code: 0, stdout: expect.stringContaining(`${to.name} is the primary`) });
  expect(await topEpoch(cluster.aws)).toMatchObject({ holder: idOf(to), elected: 'switchover' });
  expect(await pauseSince(load, since, to, what)).toBeLessThan(10_000);
};

const untilStreams = (host: Host, from: Host): Promise<void> =>
  until(
    `${host.name} replicates from ${from.name}`,
    async () => (await streamsFrom(host).catch(() => undefined)) === from.address,
    () => sentenceOf(host),
    180_000,
  );

it('the agents switch over beside a working Orchestrator, unless its veto forbids that', async () => {
  const { writer, target, third } = await castOf(cluster);
  const load = await startLoad(cluster);
  await third.run(['agent', 'pause', '--cluster', '--for', '10m', '--reason', 'new disks']);
  await untilAnswered(writer, ['switchover', '--dry-run'], 4, 'hooks.veto.graceful');
  expect(await operate(third, 'orchestrator enable-recoveries', 4)).toContain('agent resume --cluster');
  await third.run(['agent', 'resume', '--cluster']);
  await expectMoved(load, third, target, 'a switchover');
  await endMoved(cluster, 'beside Orchestrator', load);
}, 300_000);

it('a recovery of a writable primary moves nothing, and blocks no later switchover', async () => {
  const { writer, target } = await castOf(cluster);
  const before = await topEpoch(cluster.aws);
  const load = await startLoad(cluster);
  await untilTopologyIs(cluster, writer);
  await expect(orderOfLeader(cluster.hosts, 'force-master-failover/orders')).rejects.toThrow();
  const audit = async () => (await orchestratorApi(writer, 'audit-recovery')) as { Acknowledged: boolean }[];
  await until(
    'the recovery is acknowledged',
    async () => (await audit())[0]?.Acknowledged === true,
    async () => JSON.stringify(await audit()),
  );
  expect(await topEpoch(cluster.aws)).toEqual(before);
  expect(await pauseSince(load, 0, writer, 'a late recovery')).toBeLessThan(3_000);
  await untilTopologyIs(cluster, writer);
  await expectMoved(load, writer, target, 'a switchover after it');
  await endMoved(cluster, 'after a late recovery', load);
}, 300_000);

it('a primary that a slow recovery has put below a replica leaves it, and keeps its clients', async () => {
  const { writer, target } = await castOf(cluster);
  const load = await startLoad(cluster);
  await sql(writer, `CHANGE MASTER TO master_host = '${target.address}'; START SLAVE`);
  await expect.poll(() => sql(writer, 'SHOW SLAVE STATUS'), { timeout: 60_000 }).toBe('');
  const seen = await load.stop();
  expect([seen.writer, faultsOf(seen)]).toEqual([writer, []]);
  expect(seen.books.count.refused).toBe(0);
  await untilTopologyIs(cluster, writer);
}, 300_000);

it("the remedy in the status ends the primary's downtime", async () => {
  const { writer, third } = await castOf(cluster);
  const remedy = `orchestrator end-downtime ${writer.address}`;
  await orderOfLeader(cluster.hosts, `begin-downtime/${writer.address}/3306/alice/disks/10m`);
  await untilAnswered(third, ['status'], 1, `remedy: agent ${remedy}`);
  expect(await operate(third, remedy)).not.toContain('nothing to do');
  expect(await operate(writer, `orchestrator end-downtime ${writer.name}`)).toContain('nothing to do');
  await untilAnswered(third, ['status'], 0, 'would be survived');
}, 300_000);

it('an operator acknowledges a stuck recovery, but not in its first minute', async () => {
  const { third } = await castOf(cluster);
  const before = await topEpoch(cluster.aws);
  const newest = async () =>
    ((await orderOfLeader(cluster.hosts, 'audit-recovery')) as { UID: string; Acknowledged: boolean }[])[0];
  // The agent beside raft's leader would acknowledge it first.
  for (const host of cluster.hosts) await operate(host, 'pause --for 5m --reason recovery');
  try {
    await expect(orderOfLeader(cluster.hosts, 'force-master-failover/orders')).rejects.toThrow();
    const UID = (await newest())?.UID;
    const remedy = `orchestrator acknowledge ${UID}`;
    expect(await operate(third, remedy, 4)).toMatch(/try again in \d+ s/);
    await untilAnswered(third, ['status'], 1, `remedy: agent ${remedy}`);
    expect(await untilAnswered(third, remedy.split(' '), 0, 'is acknowledged')).not.toContain(
      'nothing to do',
    );
    expect(await newest()).toMatchObject({ UID, Acknowledged: true });
  } finally {
    for (const host of cluster.hosts) await operate(host, 'resume');
  }
  await untilAnswered(third, ['status'], 0, 'would be survived');
  expect(await topEpoch(cluster.aws)).toEqual(before);
}, 400_000);

it('while Orchestrator hangs, a switchover is finished or undone in 10 s', async () => {
  const { writer, target, third } = await castOf(cluster);
  const load = await startLoad(cluster);
  await signal(cluster.hosts, 'STOP');
  onTestFailed(async () => void (await signal(cluster.hosts, 'CONT')));
  await expectMoved(load, third, target, 'a switchover while Orchestrator hangs');

  await untilAnswered(third, ['switchover', '--to', idOf(writer), '--dry-run'], 0, 'move from');
  const since = await mark(load);
  const held = await slowCommits(writer);
  const failed = await switchover(third, writer, '--force', '--yes').finally(held.release);
  expect(failed).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(`${target.name} remains the primary`),
  });
  expect(await pauseSince(load, since, target, 'an undone switchover')).toBeLessThan(10_000);
  await signal(cluster.hosts, 'CONT');
  expect((await endMoved(cluster, 'Orchestrator hung', load)).writer).toBe(target);
}, 400_000);

it('a switchover is as short while a host is dead and Orchestrator has no leader', async () => {
  const { writer, target, third } = await castOf(cluster);
  const load = await startLoad(cluster);
  await third.pullPlug();
  await signal([writer], 'STOP');
  await untilOutOfSync([writer, target], third);
  await expectMoved(load, writer, target, 'a switchover without a leader');
  await signal([writer], 'CONT');
  await third.boot();
  expect((await endMoved(cluster, 'without a leader', load)).writer).toBe(target);
}, 400_000);

it("the primary's downtime ends on time while Orchestrator hangs, and the agents elect", async () => {
  const { writer, target, third } = await castOf(cluster);
  const load = await startLoad(cluster, { idle: false });
  const ends = Date.now() + 45_000;
  await orderOfLeader(cluster.hosts, `begin-downtime/${writer.address}/3306/alice/disks/45s`);
  for (const host of [target, third]) await untilAnswered(host, ['status'], 1, 'end-downtime');
  await signal(cluster.hosts, 'STOP');
  await writer.pullPlug();
  await load.untilAcknowledged(Date.now(), [target, third], 150_000);
  expect(Date.now()).toBeGreaterThan(ends);
  await signal([target, third], 'CONT');
  await writer.boot();
  await endMoved(cluster, 'after a downtime', load);
}, 500_000);

it('an old primary repairs itself while Orchestrator hangs', async () => {
  const { writer, target, third } = await castOf(cluster);
  const load = await startLoad(cluster);
  await signal(cluster.hosts, 'STOP');
  // From here on its commits reach no replica, so it has errant transactions.
  await cluster.bed.partition([writer.name], [target.name, third.name]);
  await load.untilAcknowledged(Date.now(), [target, third]);
  await cluster.bed.heal();
  await untilStreams(writer, await primaryHostOf([target, third]));
  expect(await writer.run(['ls', '/var/lib/hostkeel/unacknowledged'])).toMatch(/\.sql$/m);
  await signal(cluster.hosts, 'CONT');
  await endMoved(cluster, 'repaired without Orchestrator', load);
}, 500_000);
