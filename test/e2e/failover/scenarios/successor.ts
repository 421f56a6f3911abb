/** What makes the successor is lost in the middle: Orchestrator, the successor's agent, its host. One primary comes of it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { crossings, strikeAt } from '../../../../lab/cluster/crashes.ts';
import { topEpoch, untilEpoch } from '../../../../lab/cluster/record.ts';
import { signalServer } from '../../../../lab/cluster/server.ts';
import { dying } from '../../../support/failover/deadly.ts';
import type { Loss } from '../../../support/failover/loss.ts';
import { losses } from '../../../support/failover/shared.ts';

/**
 * ms. On a busy machine the next agent may come too late for the lease: its server is fenced, and another one succeeds in turn,
 * where the same is to happen, or the old primary, which is back.
 */
const twoFailoversMs = 120_000;

const hang = ({ before }: Loss): Promise<void> => signalServer(before, 'STOP');

const holderOf = async ({ cluster }: Loss): Promise<Host> => {
  const { holder } = await topEpoch(cluster.aws);
  const host = cluster.hosts.find((h) => h.instanceId === holder);
  if (host === undefined) throw new Error(`${holder} is none of the hosts`);
  return host;
};

const struckOn = async (host: Host): Promise<readonly string[]> =>
  (await crossings(host)).filter((c) => c.struck).map((c) => `${c.boundary}:${c.step}`);

describe('the leader of raft', () => {
  it('loses its Orchestrator between promotion and hooks: the record of the recovery suffices', async () => {
    const loss = await losses.begin();
    const { others, load, cluster } = loss;
    for (const host of cluster.hosts)
      await host.run(['install', '-o', 'orchestrator', '-m', '0600', '/dev/null', dying]);
    const at = Date.now();
    await hang(loss);
    await load.untilAcknowledged(at, others);
    const left = await Promise.all(cluster.hosts.map((h) => h.exec(['test', '-e', dying])));
    expect(left.filter((result) => result.code !== 0)).toHaveLength(1);
    for (const host of cluster.hosts) await host.run(['rm', '-f', dying]);
    const { writer } = await losses.end('Orchestrator killed before its hooks', loss);
    expect(others).toContain(writer);
  }, 300_000);
});

describe("the successor's agent", () => {
  const points = [
    ['has claimed', 'after:mysql/role/store.create/writer/*'],
    ['has heard a majority', 'after:mysql/effects/state.note/majority'],
    ['has written that it opens', 'after:mysql/role/store.create/opened/*'],
    ['has opened', 'after:mysql/role/server.activate/open'],
  ] as const;

  it.each(points)(
    'is killed as soon as it %s, and goes on',
    async (_, point) => {
      const loss = await losses.begin();
      const { cluster, others, load } = loss;
      for (const host of others) await strikeAt(host, [point]);
      await hang(loss);
      await load.untilAcknowledged(Date.now() + 1_000, cluster.hosts, twoFailoversMs);
      await losses.end(`killed at ${point}`, loss);
      const struck = (await Promise.all(others.map(struckOn))).flat().join();
      expect(struck).toMatch(new RegExp(`^${point.replace('*', '\\d+')}`));
    },
    300_000,
  );

  it('hangs just before the activation: it is killed in time, and the failover completes', async () => {
    const loss = await losses.begin();
    const { cluster, others, load } = loss;
    const point = 'before:mysql/role/server.activate/open';
    for (const host of others) await strikeAt(host, [`stop@${point}`]);
    await hang(loss);
    await load.untilAcknowledged(Date.now() + 1_000, cluster.hosts, twoFailoversMs);
    await losses.end('stopped before it opened', loss);
    expect((await Promise.all(others.map(struckOn))).flat()).toContain(point);
  }, 300_000);

  it('hangs from its claim until after the fence wait, and activates its epoch when it runs again', async () => {
    const loss = await losses.begin();
    const { before, others, load, cluster } = loss;
    for (const host of others) await strikeAt(host, ['stop@after:mysql/role/store.create/writer/*']);
    const at = Date.now();
    await before.pullPlug();
    await untilEpoch(cluster.aws, loss.epoch + 1);
    const successor = await holderOf(loss);
    await sleep(13_000);
    expect((await topEpoch(cluster.aws)).opened).toBe(false);
    await successor.run(['systemctl', 'kill', '-s', 'CONT', 'hostkeel']);
    await load.untilAcknowledged(at, [successor]);
    await before.boot();
    const { writer } = await losses.end('stopped from the claim on', loss);
    expect(writer).toBe(successor);
  }, 300_000);
});

it('the successor loses power before its activation, and the old primary returns: exactly one becomes writable', async () => {
  const loss = await losses.begin();
  const { before, others, load, cluster } = loss;
  const at = Date.now();
  await cluster.bed.partition([before.name], [...others.map((h) => h.name), 'bridge']);
  await untilEpoch(cluster.aws, loss.epoch + 1);
  const successor = await holderOf(loss);
  await successor.pullPlug();
  expect((await topEpoch(cluster.aws)).opened).toBe(false);
  await cluster.bed.heal();
  await sleep(5_000);
  await successor.boot();
  await load.untilAcknowledged(at, cluster.hosts);
  await losses.end('the successor lost its power', loss);
}, 300_000);
