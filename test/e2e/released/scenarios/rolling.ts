/** The upgrade from the last release, host by host. The group goes on launching hosts with that release. */
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../../lab/client/load.ts';
import { isAcknowledged } from '../../../../lab/client/row.ts';
import { idOf } from '../../../../lab/cluster/cluster.ts';
import { agent, untilAnswered } from '../../../../lab/cluster/look.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { untilListed } from '../../../../lab/cluster/replace.ts';
import { unitOf } from '../../../../lab/cluster/server.ts';
import { primaryHostOf } from '../../../../lab/cluster/standing.ts';
import { storedCluster } from '../../../../lab/package/stored.ts';
import {
  type Database,
  type DatabaseCluster,
  storedYamls,
} from '../../../../lab/package/stored-databases.ts';
import { version } from '../../../../packaging/programs.ts';
import { shownOf } from '../../../support/failover/restart.ts';
import { operate, stepsWith } from '../../../support/journey/steps.ts';
import { rolesOf } from '../../../support/postgresql/cluster.ts';
import { newSettings, untilSettingsAre } from './settings.ts';
import {
  expectStoredOrders,
  fewClients,
  hasChangedOver,
  installByApt,
  installWhileOff,
  launchRelease,
  patiently,
  restoresStoredBackup,
  untilChangedOver,
  untilRemarked,
  untilReplicating,
} from './upgrade.ts';

/** By then the old agent would have had its turn, and its claim would be active. */
const pastTheFenceMs = 15_000;

export const upgradesHostByHost = (commit: string, server: Database): void => {
  /** MySQL's has neither Orchestrator nor `failover`, and so gets its automatic failover only by the change-over. */
  const hadFailover = server !== 'mysql';
  let cluster: DatabaseCluster;
  let members: readonly Host[];
  let load: Load;
  let wanted: ReadonlySet<string>;
  const host = (number: number): Host => cluster.bed.host(`orders-${number}`);
  const but = (...those: readonly Host[]) => members.filter((one) => !those.includes(one));

  beforeAll(async () => {
    wanted = await newSettings(commit, server, storedYamls[server]);
    cluster = await storedCluster(commit, server);
    members = cluster.hosts;
    for (const number of [4, 5]) await cluster.layNewcomer(number);
    await launchRelease(cluster, '0.6.0');
  }, 1_800_000);
  afterAll(() => cluster?.down(), 120_000);

  const step = stepsWith(() => expectStoredOrders(members));

  const loseForGood = async (lost: Host, newcomer: Host): Promise<void> => {
    const { aws, group } = cluster;
    await lost.pullPlug();
    await load.untilAcknowledged(Date.now(), but(lost), patiently.timeout);
    await aws.world.terminate(idOf(lost));
    await aws.world.attach(group.name, idOf(newcomer));
    await newcomer.boot('started');
    members = [...but(lost), newcomer];
    await untilReplicating(members);
    expect(await operate(newcomer, 'version')).toContain(commit.slice(0, 7));
  };

  const undisturbed = async (change: () => Promise<void>): Promise<void> => {
    const starts = () => Promise.all(members.map((one) => shownOf(one, unitOf(one), 'InvocationID')));
    const since = Date.now();
    const before = await starts();
    await change();
    await load.untilAcknowledged(Date.now(), members);
    expect(await starts()).toEqual(before);
    expect(load.rows().filter((row) => row.sent > since && !isAcknowledged(row))).toEqual([]);
  };

  step('a host of the present release opens its files as they were stored, beside two old ones', async () => {
    await installWhileOff(host(1));
    await Promise.all(members.map((one) => one.boot('started')));
    await untilReplicating(members);
    expect(await operate(host(1), 'version')).toContain(`hostkeel ${version} `);
    load = await startLoad({ ...cluster, hosts: cluster.bed.hosts }, fewClients);
  });

  step('an old host is lost for good, and another old one takes its place', async () => {
    // A slow boot may have ended in an election.
    if (hadFailover && (await primaryHostOf(members)) === host(1))
      await untilAnswered(host(1), ['switchover', '--to', host(2).name, '--yes'], 0, 'is the primary');
    const lost = hadFailover
      ? (await rolesOf(members))[0]
      : (but(host(1), await primaryHostOf(members))[0] as Host);
    expect(lost).not.toBe(host(1));
    await loseForGood(lost, host(4));
    // Without a failover, that release leaves the lost host among the voters.
    if (hadFailover) await untilListed(cluster, members);
  });

  step('apt upgrades the others, and no server restarts and no commit fails', () =>
    undisturbed(async () => {
      for (const one of but(host(1))) {
        expect(await hasChangedOver(cluster)).toBe(false);
        await installByApt(one);
        await untilReplicating(members);
      }
      await untilListed(cluster, members);
    }),
  );

  if (!hadFailover)
    step('status says what is coming, which waits for a new image and for the end of a pause', async () => {
      await untilRemarked(host(4), 'will change over to automatic failover');
      await untilRemarked(host(4), 'has release 0.6.0');
      await host(4).run(['agent', 'pause', '--cluster', '--for', '30m', '--reason', 'a sale']);
      await launchRelease(cluster, version);
      await untilRemarked(host(4), 'the change-over waits: ');
      expect(await hasChangedOver(cluster)).toBe(false);
      await operate(host(4), 'resume --cluster');
    });

  step('it changes over by itself, and no server restarts and no commit fails', () =>
    undisturbed(async () => {
      await untilChangedOver({ ...cluster, hosts: members });
      await rolesOf(members);
    }),
  );

  step('has the settings of a new cluster', () => untilSettingsAre(members, wanted));

  step("the release's backup and logs restore", () => restoresStoredBackup(members));

  step(
    'the primary is lost for good; the old agent that joins replicates, and is to be upgraded',
    async () => {
      await loseForGood((await rolesOf(members))[0], host(5));
      await untilListed(cluster, members);
      const primary = await primaryHostOf(members);
      await untilRemarked(primary, `upgrade the agent on ${host(5).name}`);
      const { code, stdout, stderr } = await agent(primary, 'switchover', '--to', host(5).name, '--yes');
      expect([code, stdout + stderr]).toEqual([4, expect.stringMatching(/upgrade/i)]);
    },
  );

  // Without Orchestrator, MySQL's old agent casts no vote.
  if (hadFailover)
    step('the old agent is not elected, although the other candidate is slow to claim', async () => {
      const { aws } = cluster;
      const [lost] = await rolesOf(members);
      const [successor] = but(lost, host(5));
      const { epoch } = await topEpoch(aws);
      const claims = { service: 'ssm', action: 'PutParameter', host: successor?.address ?? '' } as const;
      await aws.faults.add({ ...claims, kind: 'error', status: 500, count: 'always' });
      await lost.pullPlug();
      // Where there is an Orchestrator, it obeys its bar there, and claims nothing.
      const held =
        server === 'mariadb' ? { epoch } : { epoch: epoch + 1, holder: host(5).instanceId, opened: false };
      await expect.poll(() => topEpoch(aws), patiently).toMatchObject(held);
      await pause(pastTheFenceMs);
      expect(await topEpoch(aws)).toMatchObject(held);
      await aws.faults.clear();
      await load.untilAcknowledged(Date.now(), but(lost, host(5)), patiently.timeout);
      expect(await topEpoch(aws)).toMatchObject({ epoch: held.epoch + 1, holder: successor?.instanceId });
      expect(await topEpoch(aws), 'a voter would grant the right again').not.toHaveProperty('noTakeovers');
      expect(load.rows().filter((row) => isAcknowledged(row) && row.host === host(5).address)).toEqual([]);
      await lost.boot('started');
      await untilReplicating(members);
    });

  step('once upgraded it can be the primary, and no row was lost', async () => {
    await installByApt(host(5));
    const [primary] = await rolesOf(members);
    await untilAnswered(primary, ['switchover', '--to', host(5).name, '--yes'], 0, 'is the primary');
    await load.untilAcknowledged(Date.now(), [host(5)]);
    await rolesOf(members);
    expect(await topEpoch(cluster.aws)).toMatchObject(server === 'postgresql' ? {} : { noTakeovers: true });
    const seen = await load.stop(members);
    console.log(describeSeen(`${server} of ${commit}`, seen));
    expect(faultsOf(seen)).toEqual([]);
  });
};
