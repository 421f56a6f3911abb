/** Losses that Orchestrator recovers nothing of: what the agents or a person do then, and never two open. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ExecResult, Host } from '../../support/bed/index.ts';
import { numbersOn } from '../../support/client/client.ts';
import { agent, sentenceOf, until, writersOf } from '../../support/cluster/look.ts';
import { topEpoch } from '../../support/cluster/record.ts';
import { signalServer } from '../../support/cluster/server.ts';
import {
  orchestratorApi,
  orderOfLeader,
  streamsFrom,
  untilLeads,
  untilTopologyIs,
} from '../../support/cluster/standing.ts';
import { timelineOf } from '../../support/cluster/timeline.ts';
import { type Loss, Losses } from '../../support/failover/loss.ts';
import { variation } from '../../support/runner/variation.ts';
import { describeGaps } from '../../support/watch/watch.ts';

const losses = new Losses({ name: 'last-resort' });

beforeAll(async () => {
  await losses.whole();
}, 600_000);

afterAll(async () => {
  await losses.down();
}, 120_000);

const twoOf = ({ others }: Loss): readonly [Host, Host] => {
  const [one, other] = others;
  if (one === undefined || other === undefined) throw new Error('there are fewer than three hosts');
  return [one, other];
};

const recoveriesOf = async (host: Host): Promise<readonly string[]> =>
  ((await orchestratorApi(host, 'audit-recovery')) as readonly { readonly UID: string }[]).map((r) => r.UID);

describe('a writer whose agent is gone for good', () => {
  it('is closed in time although its server lives, and is taken over from once, also where it leads raft', async () => {
    const loss = await losses.begin();
    const { before, others, load, epoch } = loss;
    const [leader] = twoOf(loss);
    await untilLeads(loss.cluster.hosts, before);
    const known = await recoveriesOf(leader);
    const pidOf = () => before.run(['systemctl', 'show', '-P', 'MainPID', 'mariadb']);
    const pid = await pidOf();
    const at = Date.now();
    await before.run(['systemctl', 'mask', '--runtime', '--now', 'hostkeel']);
    await load.untilAcknowledged(at, others, 120_000);
    expect(await pidOf(), await before.journal('hostkeel-close.service')).toBe(pid);
    expect(await recoveriesOf(leader)).toHaveLength(known.length + 1);
    await before.run(['systemctl', 'unmask', '--runtime', 'hostkeel']);
    await before.run(['systemctl', 'start', '--no-block', 'hostkeel']);
    const ended = await losses.end('agent gone for good', loss);
    expect(ended.epoch).toBe(epoch + 1);
  }, 300_000);
});

describe('a writer that is taken for dead, and lives', () => {
  it('gets its replicas back, and no row is lost', async () => {
    const loss = await losses.begin();
    const { before, load, epoch } = loss;
    const at = Date.now();
    await orderOfLeader(loss.cluster.hosts, 'force-master-failover/orders');
    await load.untilAcknowledged(at + 1_000, loss.cluster.hosts);
    const ended = await losses.end('taken for dead', loss);
    expect([ended.writer, ended.epoch]).toEqual([before, epoch + 1]);
  }, 300_000);
});

// Before the pauses: for two minutes after one every agent switches recoveries on again.
describe('a writer that is terminated while nobody recovers', () => {
  const promote = (on: Host, ...more: readonly string[]): Promise<ExecResult> =>
    agent(on, 'promote', '--writer-gone', ...more);

  /** One of them receives what the writer acknowledges last, the other does not. */
  const loseWithRowsOn = async ({ cluster, before, load }: Loss, most: Host, less: Host): Promise<void> => {
    await cluster.bed.partition([less.name], [before.name]);
    await load.untilAcknowledged(Date.now() + 500, [before]);
    await before.pullPlug();
    await cluster.bed.heal();
    expect((await numbersOn(most)).size).toBeGreaterThan((await numbersOn(less)).size);
  };

  it('is succeeded by whom a person promotes: only once it is gone, and only who has the most', async () => {
    const loss = await losses.begin();
    const { cluster, before, load, epoch } = loss;
    const { aws } = cluster;
    const [most, less] = twoOf(loss);
    await orderOfLeader(cluster.hosts, 'disable-global-recoveries');
    await loseWithRowsOn(loss, most, less);
    const { instanceId: gone = '' } = before;

    const missing = new RegExp(`EC2 does not say that ${before.name} .* is stopped or terminated`);
    const planned = async (): Promise<string> => (await promote(most, '--dry-run')).stdout;
    await until(
      'only EC2 has not said yet that it is gone',
      async () => missing.test(await planned()),
      planned,
    );
    expect(await promote(most, '--yes')).toMatchObject({ code: 4, stdout: expect.stringMatching(missing) });
    await aws.world.terminate(gone);
    const lacks = new RegExp(`this server lacks \\d.*, which ${most.name} .* has`);
    expect(await promote(less, '--yes')).toMatchObject({ code: 4, stdout: expect.stringMatching(lacks) });
    expect((await topEpoch(aws)).epoch).toBe(epoch);

    const at = Date.now();
    const promoted = await promote(most, '--yes');
    const done = `${most.name} is the writer of epoch ${epoch + 1}`;
    expect(promoted).toMatchObject({ code: 0, stdout: expect.stringContaining(done) });
    await load.untilAcknowledged(at, [most]);
    await until(
      `${less.name} follows ${most.name}`,
      async () => (await streamsFrom(less)) === most.address,
      () => sentenceOf(less),
    );
    await untilTopologyIs({ hosts: [most, less] }, most);

    const seen = await load.stop();
    console.log(`promoted by a person: ${seen.outageMs} ms without a row; ${describeGaps(seen.verdict)}`);
    expect(seen.verdict.violations.filter((v) => v.includes('took writes'))).toEqual([]);
    expect(seen.losses.ofNew).toEqual([]);
    const record = { epoch: epoch + 1, holder: most.instanceId, reason: 'promote', opened: true };
    expect(await topEpoch(aws)).toMatchObject({ ...record, previousClosed: 'gone' });
    const claimed = (await timelineOf(most, epoch + 1)).find(({ what }) => what === 'claimed');
    expect(claimed?.detail).toContain('promote');
    await aws.assertNoUnknownActions();
  }, 300_000);
});

describe('a cluster that is paused', () => {
  const pause = async (on: Host, time: string): Promise<number> => {
    const said = await on.run(['agent', 'pause', '--cluster', '--for', time, '--reason', 'new disks']);
    return Date.parse(/until (\S+)/.exec(said)?.[1] ?? '');
  };

  /** It would be recovered now. */
  const untilSeenDead = (by: Host): Promise<void> => {
    const seen = async (): Promise<string> =>
      JSON.stringify(await orchestratorApi(by, 'replication-analysis'));
    return until('Orchestrator sees a dead master', async () => /"DeadMaster/.test(await seen()), seen);
  };

  it('keeps a writer whose server is killed, and one that hangs is replaced as soon as the pause is over', async () => {
    const loss = await losses.begin();
    const { before, others, load, cluster } = loss;
    const [on, other] = twoOf(loss);
    await pause(on, '10m');
    const killed = Date.now();
    await signalServer(before, 'KILL');
    await load.untilAcknowledged(killed + 1_000, [before]);
    await signalServer(before, 'STOP');
    await untilSeenDead(other);
    expect(await writersOf(others)).toEqual([]);
    expect((await topEpoch(cluster.aws)).epoch).toBe(loss.epoch);
    const resumed = Date.now();
    await other.run(['agent', 'resume', '--cluster']);
    await load.untilAcknowledged(resumed, others, 120_000);
    const { writer } = await losses.end('paused, and resumed', loss);
    expect(others).toContain(writer);
  }, 300_000);

  // It waits 80 s for the end. By default: the test above, and unit/failover/recovery/pause.
  variation(
    'is so until the time is over, also when the host that asked for it is off',
    async () => {
      const loss = await losses.begin();
      const { before, load } = loss;
      const [on, other] = twoOf(loss);
      const end = await pause(on, '80s');
      await on.pullPlug();
      await signalServer(before, 'STOP');
      await untilSeenDead(other);
      expect(Date.now()).toBeLessThan(end);
      await load.untilAcknowledged(0, [other], 120_000);
      const first = load.rows().find((r) => r.acknowledged && r.host === other.address);
      expect(first?.at).toBeGreaterThan(end);
      await on.boot();
      await losses.end('paused by a host that is off', loss);
    },
    300_000,
  );
});
