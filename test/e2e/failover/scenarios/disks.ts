/** The primary's disk stalls or fills, under the clients' load. Each test builds on the one before. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { outageOf } from '../../../../lab/client/pauses.ts';
import { type Cluster, type ClusterOptions, hurried, layCluster } from '../../../../lab/cluster/cluster.ts';
import { attachDataDisks, dataPathOf } from '../../../../lab/cluster/data-disks.ts';
import { agent, sql, untilAnswered } from '../../../../lab/cluster/look.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { unitOf } from '../../../../lab/cluster/server.ts';
import { shellGet } from '../../../../lab/cluster/shell-http.ts';
import { stepsWith } from '../../../support/journey/steps.ts';
import { patiently, underLoad } from '../../../support/postgresql/cluster.ts';

export interface DiskScenario extends Pick<ClusterOptions, 'name' | 'server'> {
  readonly yaml: string;
  readonly service: string;
  /** Holds up the clients' writes for 12 s, by a lock. */
  readonly lock: string;
  /** Writes some megabytes in one statement. */
  readonly bulk: string;
}

const dataDisk = (host: Host) => host.disk(dataPathOf(host));

export const describeDisks = ({ yaml, service, lock, bulk, ...options }: DiskScenario): void => {
  let cluster: Cluster;

  const mend = async (): Promise<void> => {
    for (const disk of cluster.hosts.flatMap((host) => host.disks())) await disk.mend();
  };

  beforeAll(async () => {
    cluster = await layCluster({ ...options, yaml: hurried(yaml) });
    for (const host of cluster.hosts) await attachDataDisks(host);
    await cluster.bed.bootAll();
  }, 900_000);
  afterEach(mend);
  afterAll(() => cluster?.down(), 120_000);
  const step = stepsWith(async () => undefined);

  const bodyOf = async ({ address }: Host): Promise<string> =>
    (
      await shellGet((argv) => cluster.bed.execInNamespace(argv), `http://${address}:8701/primary`)
    ).text.trim();

  /** For commits that hang from now on. A primary that does not answer in time is "not primary". */
  const expectHangAtTenSeconds = async (primary: Host, asked: Host, sentence: RegExp): Promise<void> => {
    await sleep(10_000);
    const [body, status] = await Promise.all([bodyOf(primary), agent(asked, 'status')]);
    expect(body).toMatch(/^(commits hang|not primary)$/);
    expect(status).toMatchObject({ code: 1, stdout: expect.stringMatching(sentence) });
  };

  const expectStays = async (play: Parameters<typeof underLoad>[1]): Promise<void> => {
    let epoch = 0;
    const { rows } = await underLoad(cluster, async (load, roles) => {
      ({ epoch } = await topEpoch(cluster.aws));
      await play(load, roles);
    });
    expect(await topEpoch(cluster.aws)).toMatchObject({ epoch });
    // A fence would have refused rows, or hung up on their clients.
    expect(
      rows.filter(({ outcome, because }) => outcome === 'refused' || /closed|terminat/.test(because ?? '')),
    ).toEqual([]);
  };

  const expectReplacedIn20s = (fault: (primary: Host) => Promise<unknown>) =>
    underLoad(cluster, async (load, [primary, ...others]) => {
      await fault(primary);
      await load.untilAcknowledged(Date.now(), others);
      const ms = outageOf(load.rows());
      await mend();
      expect(ms).toBeLessThan(20_000);
    });

  step('keeps its primary through a lock, absent replicas, a slow disk, and a stall of all disks', () =>
    expectStays(async (load, [primary, ...replicas]) => {
      await sql(primary, lock);
      await load.untilAcknowledged(Date.now(), [primary]);

      const signal = (name: string) =>
        Promise.all(replicas.map((host) => host.run(['systemctl', 'kill', '-s', name, unitOf(host)])));
      await signal('STOP');
      await expectHangAtTenSeconds(primary, primary, /Commits (wait|hang) on/).finally(() => signal('CONT'));
      await load.untilAcknowledged(Date.now(), [primary]);

      await dataDisk(primary).slow(500_000);
      const writing = sql(primary, bulk);
      await sleep(15_000);
      await mend();
      await writing;
      await expect.poll(() => bodyOf(primary), patiently).toBe('primary');

      await Promise.all(cluster.hosts.map((host) => dataDisk(host).stall()));
      await expectHangAtTenSeconds(primary, replicas[0], /Commits hang on orders-\d: its disk is stalled/);
      await expect.poll(() => primary.journal('hostkeel.service')).toContain('but it stays: 2 replicas');
      await mend();
    }),
  );

  step('replaces a primary whose data disk is stalled', () =>
    expectReplacedIn20s((primary) => dataDisk(primary).stall()),
  );

  step("replaces a primary whose root disk and agent's state are stalled too", () =>
    expectReplacedIn20s(async (primary) => {
      for (const disk of primary.disks()) await disk.stall();
    }),
  );

  step('stays while all disks are nearly full, and switches over once one has room', async () => {
    const { rows } = await underLoad(cluster, async (load, [primary, other, roomy]) => {
      const { epoch } = await topEpoch(cluster.aws);
      await dataDisk(other).fill(0.04);
      await dataDisk(roomy).fill(0.045);
      await dataDisk(primary).fill(0.03);
      await expect.poll(() => primary.journal('hostkeel.service'), patiently).toContain('has much more room');
      expect(await topEpoch(cluster.aws)).toMatchObject({ epoch });
      await dataDisk(roomy).mend();
      await load.untilAcknowledged(Date.now(), [roomy]);
      expect((await topEpoch(cluster.aws)).reason).toMatch(/switchover|takeover/);
      await mend();
    });
    expect(outageOf(rows)).toBeLessThan(15_000);
  });

  step("replaces a primary whose disks fill at once, that of its agent's state too", () =>
    expectReplacedIn20s((primary) =>
      Promise.all(
        primary
          .disks()
          .slice(1)
          .map((disk) => disk.fill()),
      ),
    ),
  );

  step('replaces a primary whose disk was full, and has a little room again', () =>
    expectReplacedIn20s(async (primary) => {
      await dataDisk(primary).fill();
      await sleep(2_500);
      await dataDisk(primary).mend();
      await dataDisk(primary).fill(0.01);
    }),
  );

  step('only reports a stalled disk with disk_failover: false', async () => {
    const off = JSON.stringify({ services: { [service]: { options: { disk_failover: false } } } });
    for (const host of cluster.hosts) {
      await host.writeFile('/etc/hostkeel/conf.d/disk.yaml', off);
      await host.run(['systemctl', 'reload', 'hostkeel']);
    }
    await expectStays(async (_, [primary, replica]) => {
      await dataDisk(primary).stall();
      await expectHangAtTenSeconds(primary, replica, /Commits hang on orders-\d: its disk is stalled\.\n/);
      const status = await untilAnswered(primary, ['status'], 1, 'fsfreeze');
      await primary.run(['sh', '-c', /remedy: (fsfreeze.*)/.exec(status)?.[1] ?? 'false']);
    });
  });
};
