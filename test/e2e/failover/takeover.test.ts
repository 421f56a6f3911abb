/** Somebody starts a takeover in Orchestrator: it is vetoed, or fails for want of the right, and its chain delays no election. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import { untilAnswered } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { leaderOf, orderOfLeader, streamsFrom } from '../../../lab/cluster/standing.ts';
import { losses, shareLosses, twoOf } from '../../support/failover/shared.ts';
import { operate } from '../../support/journey/steps.ts';

shareLosses({ name: 'takeover' });

const answerTo = (hosts: readonly Host[], command: string, to: Host): Promise<string> =>
  orderOfLeader(hosts, `${command}/orders/${to.address}/3306`).then(() => 'it has succeeded', String);

const leaderAmong = async (hosts: readonly Host[]): Promise<Host> => {
  const leader = await leaderOf(hosts);
  if (leader === undefined) throw new Error('raft has no leader');
  return leader;
};

it('is vetoed with the command to use, and no commit fails', async () => {
  const loss = await losses.begin();
  const { cluster, before, load } = loss;
  const [to, other] = twoOf(loss);
  const leader = await leaderAmong(cluster.hosts);
  for (const command of ['graceful-master-takeover-auto', 'force-master-takeover']) {
    expect(await answerTo(cluster.hosts, command, to), command).toContain('run: agent switchover');
    const at = Date.now();
    await expect.poll(() => streamsFrom(other), { timeout: 7_000, interval: 100 }).toBe(before.address);
    console.log(`${command}: the replicas are side by side ${Date.now() - at} ms after the answer`);
  }
  await untilAnswered(leader, ['failovers', '--hooks'], 0, 'vetoed takeover');
  expect(load.rows().filter((row) => !isAcknowledged(row))).toEqual([]);
  expect(await losses.end('vetoed takeovers', loss)).toMatchObject({ writer: before, epoch: loss.epoch });
}, 300_000);

it('makes no server writable without the hook, and the loss of the primary right after it is survived', async () => {
  const loss = await losses.begin();
  const { cluster, before, others, load } = loss;
  const leader = await leaderAmong(cluster.hosts);
  const [one, other] = twoOf(loss);
  const to = one === leader ? other : one;
  // Its agent would put the hook back. A paused host is no target.
  await operate(leader, 'pause --for 2m --reason hook');
  await leader.run([
    'sed',
    '-i',
    's/"[^"]*--phase pre-graceful[^"]*"/"true"/',
    '/etc/orchestrator.conf.json',
  ]);
  await orderOfLeader(cluster.hosts, 'reload-configuration');
  expect(await answerTo(cluster.hosts, 'graceful-master-takeover-auto', to)).toMatch(/1227.*READ_ONLY ADMIN/);
  await operate(leader, 'resume');
  await expect(orderOfLeader(cluster.hosts, `set-writeable/${to.address}/3306`)).rejects.toThrow('1227');
  await sleep(4_000);
  await before.pullPlug();
  const lostAt = Date.now();
  await load.untilAcknowledged(lostAt, others);
  expect(Date.now() - lostAt).toBeLessThan(25_000);
  await before.boot();
  await losses.end('a takeover without the hook, then a power loss', loss);
  expect(await topEpoch(cluster.aws)).toMatchObject({ elected: 'failover', noTakeovers: true });
}, 400_000);
