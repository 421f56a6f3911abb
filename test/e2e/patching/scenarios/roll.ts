/** New images for a database cluster, under one ledger. HOSTKEEL_ROLL_GB sets the size of its data in the second roll. */
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createBackupDisk, mountBackupDisk, withBackupsByHand } from '../../../../lab/bed/backup-disk.ts';
import type { Host } from '../../../../lab/bed/index.ts';
import { birthOf, createTable, growTable } from '../../../../lab/bench/size/table.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../../lab/client/load.ts';
import {
  type Cluster,
  type ClusterOptions,
  idOf,
  layCluster,
  showAwsToAllUnits,
} from '../../../../lab/cluster/cluster.ts';
import { dataPathOf } from '../../../../lab/cluster/data-disks.ts';
import { untilOutOfSync } from '../../../../lab/cluster/in-sync.ts';
import { agent, untilAnswered, untilConverged } from '../../../../lab/cluster/look.ts';
import { attachDataVolumes, imageIdOf, registerImage } from '../../../../lab/cluster/new-images.ts';
import { asOperator } from '../../../../lab/cluster/operator.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { write } from '../../../../lab/cluster/standing.ts';
import { driverOf } from '../../../../lab/database/index.ts';
import { fleetPolicy } from '../../../../src/fleet/aws/policy.ts';
import { expectRolledOut, rollOut, startRoll } from '../../../support/journey/new-image.ts';
import { operate, stepsWith } from '../../../support/journey/steps.ts';
import { rolesOf } from '../../../support/postgresql/cluster.ts';

const gigabytes = Number(process.env['HOSTKEEL_ROLL_GB'] ?? 0.3);
const tookUp = 'took up the state that was saved';

const savedStateOf = (host: Host): string => `${dataPathOf(host)}/lost+found/.hostkeel-state.json`;
const hasSavedState = async (host: Host) => (await host.exec(['test', '-e', savedStateOf(host)])).code === 0;
const receivedBytes = async (host: Host) =>
  Number(await host.run(['cat', '/sys/class/net/host0/statistics/rx_bytes']));

export const describeRolls = (options: ClusterOptions & { readonly yaml: string }): void => {
  let cluster: Cluster;
  let load: Load;
  let births: readonly bigint[];
  let first: string;

  const roles = () => rolesOf(cluster.hosts);
  const roots = () => cluster.aws.world.rootVolumes;
  const hostOf = (instance: string) => cluster.hosts.find((host) => idOf(host) === instance) as Host;

  beforeAll(async () => {
    cluster = await layCluster({ ...options, yaml: withBackupsByHand(options.yaml) });
    createBackupDisk(cluster.bed);
    for (const host of cluster.hosts) {
      await attachDataVolumes(host, 4_096 + 2_500 * gigabytes);
      await mountBackupDisk(cluster.bed, host);
      await showAwsToAllUnits(host, cluster.aws);
    }
    await cluster.bed.bootAll();
    await untilConverged(cluster.hosts, 400_000);
    await roles();
    await createTable(cluster.hosts);
    await growTable(cluster.hosts, 1);
    births = await Promise.all(cluster.hosts.map(birthOf));
    load = await startLoad(cluster, { clients: 2, betweenMs: 200, watchMs: 250, idle: false });
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  // A copy would make the table's file anew.
  const step = stepsWith(async () => {
    await load.untilAcknowledged(Date.now(), await roles());
    expect(await Promise.all(cluster.hosts.map(birthOf))).toEqual(births);
    expect(await Promise.all(cluster.hosts.map(hasSavedState))).toEqual([false, false, false]);
  }, 3_600_000);

  const rollsWithOneSwitchover = async (what: string): Promise<string> => {
    const image = await registerImage(cluster);
    const [primary] = await roles();
    const { epoch } = await topEpoch(cluster.aws);
    const began = Date.now();
    expect(await rollOut(cluster, image)).toContain('3 hosts with');
    console.log(`${options.name}: the roll with ${what} took ${Math.round((Date.now() - began) / 1_000)} s`);
    await expectRolledOut(cluster, image);
    expect((await roots().tasks()).at(-1)?.instance).toBe(idOf(primary));
    expect(await topEpoch(cluster.aws)).toMatchObject({ epoch: epoch + 1, elected: 'switchover' });
    for (const host of cluster.hosts) expect(await host.journal('hostkeel.service')).toContain(tookUp);
    return image;
  };

  step('refuses an image that differs or has no tags, before the first host', async () => {
    const [, , last] = await roles();
    const { tags } = JSON.parse(await last.run(['agent', 'image', 'tags', '--format=json']));
    for (const [image, reason] of [
      [{ tags: {} }, 'has no tag hostkeel:server'],
      [{ tags: { ...tags, 'hostkeel:server': 'postgresql-18' } }, 'has postgresql-18'],
      [{ tags: { ...tags, 'hostkeel:collation': 'glibc-2.99' } }, 'has glibc-2.99'],
      [{ rootSizeGib: 7 }, '-var root_volume_size=8'],
    ] as const)
      expect(await rollOut(cluster, await registerImage(cluster, image), 4)).toContain(reason);
    expect(await roots().tasks()).toEqual([]);
  });

  step('stops before the first host for an edit that only the primary has', async () => {
    const [primary] = await roles();
    const file = '/etc/hostkeel/conf.d/hotfix.yaml';
    const image = await registerImage(cluster);
    await primary.writeFile(file, 'timing: { discovery: 20s }\n');
    expect(await rollOut(cluster, image, 4)).toContain(
      `${idOf(primary)}: ${file} was written after the first boot`,
    );
    await rollOut(cluster, image, 0, '--dry-run', '--new-configuration');
    await primary.run(['rm', file]);
  });

  step('says in a dry run that it would wait for a paused host', async () => {
    const [, one] = await roles();
    await operate(one, 'pause --reason repair');
    expect(await rollOut(cluster, await registerImage(cluster), 75, '--dry-run')).toContain('paused');
    await operate(one, 'resume');
  });

  step('names a missing right in a dry run', async () => {
    const policy = fleetPolicy({ region: undefined, tags: [], bucket: undefined, groups: ['billing'] });
    const args = ['fleet', 'image', '--group', 'orders', '--to', await registerImage(cluster), '--dry-run'];
    const { code, stderr } = await asOperator(cluster, args, { user: 'of-billing', policy });
    expect(stderr).toContain('agent iam-policy --fleet --group orders');
    expect(code).toBe(77);
  });

  step('stops for saved transactions that nobody has collected', async () => {
    const [, , last] = await roles();
    const file =
      driverOf(last).name === 'mysql'
        ? '/var/lib/hostkeel/unacknowledged/mysql-epoch-1-abc.sql'
        : `${dataPathOf(last)}/.hostkeel-unacknowledged-1.tar`;
    await last.run(['install', '-D', '/dev/null', file]);
    const image = await registerImage(cluster);
    const refusal = await rollOut(cluster, image, 4);
    expect(refusal).toContain(`${idOf(last)}: ${file} holds transactions`);
    for (const command of /^ +(agent fleet pull .*)/m.exec(refusal)?.[1]?.split(' && ') ?? [])
      expect(await asOperator(cluster, command.split(' ').slice(1))).toMatchObject({ code: 0 });
    expect(await rollOut(cluster, image, 0, '--dry-run')).toContain('3 hosts would get');
    expect(await roots().tasks()).toEqual([]);
  });

  step('gives three hosts a new image with one switchover', async () => {
    first = await rollsWithOneSwitchover('an empty table');
  });

  if (options.server !== 'postgresql')
    step('goes on despite a check that stays degraded, once the operator has named it', async () => {
      const [, one] = await roles();
      await write(cluster.hosts, 'CREATE TABLE bench.legacy (id INT PRIMARY KEY) ENGINE=Aria');
      await untilAnswered(one, ['status'], 1, 'not transactional');
      const refusal = await rollOut(cluster, await registerImage(cluster), 75, '--timeout', '20s');
      expect(refusal).toContain('or accept that with --despite mysql/tables');
      first = await registerImage(cluster);
      expect(await rollOut(cluster, first, 0, '--despite', 'mysql/tables')).toContain('1 switchover');
      await write(cluster.hosts, 'DROP TABLE bench.legacy');
    });

  step('does the same with more data, of which it copies nothing', async () => {
    await growTable(cluster.hosts, gigabytes * 1e9);
    first = await rollsWithOneSwitchover(`${gigabytes} GB`);
    for (const host of cluster.hosts) expect(await receivedBytes(host)).toBeLessThan(60e6);
  });

  step('waits for a backup that a host is making, which then ends well', async () => {
    const [, next] = await roles();
    const systemctl = (...words: readonly string[]) => next.run(['systemctl', ...words, 'by-hand']);
    const before = first;
    first = await registerImage(cluster);
    await next.run(['systemd-run', '--unit=by-hand', '--remain-after-exit', 'agent', 'backup', 'now']);
    await untilAnswered(next, ['root', 'check'], 75, 'is making a backup');
    // So that it lasts longer than the roll waits.
    await systemctl('kill', '--kill-who=main', '--signal=STOP');
    const printed = await rollOut(cluster, first, 75, '--timeout', '60s');
    await systemctl('kill', '--kill-who=main', '--signal=CONT');
    expect(printed).toContain(`${idOf(next)}: this host is making a backup`);
    expect(imageIdOf(next)).toBe(before);
    await expect
      .poll(() => systemctl('show', '--value', '--property=SubState'), { timeout: 600_000 })
      .toContain('exited');
    await rollOut(cluster, first);
  });

  step('stops a bad image at the first host, which goes back', async () => {
    const before = (await roots().tasks()).length;
    const bad = await registerImage(cluster, { bad: true });
    expect(await rollOut(cluster, bad, 1, '--timeout', '100s')).toContain(`and runs ${first} again`);
    const tasks = (await roots().tasks()).slice(before);
    expect(tasks.map(({ image }) => image)).toEqual([bad, first]);
    expect(await hostOf(tasks[0]?.instance ?? '').journal('hostkeel.service')).toContain(tookUp);
    await expectRolledOut(cluster, first);
  });

  step('goes on after a kill of the command and a power loss at each step', async () => {
    const image = await registerImage(cluster);
    /** Kills the command while EC2 holds the task. */
    const killAt = async (state: 'pending' | 'in-progress', powerLoss = false): Promise<Host> => {
      await roots().plan({ holdAt: [state], powerLoss });
      const command = await startRoll(cluster, image);
      const { instance } = await roots().untilHeld(600_000);
      command.kill('SIGKILL');
      await once(command, 'exit');
      return hostOf(instance);
    };

    const one = await killAt('pending');
    const others = cluster.hosts.filter((host) => host !== one);
    await untilOutOfSync(others, one);
    const saved = await one.readFile(savedStateOf(one));
    expect(saved).toContain('"acknowledged"');
    expect(saved).not.toMatch(/S3cret|SCRAM/);
    expect(await operate(others[0] as Host, 'status')).toContain('is about to get a new image');
    await one.pullPlug();
    await one.boot();
    await untilAnswered(one, ['root', 'check'], 0, 'can be replaced now');
    await roots().release();

    const two = await killAt('in-progress', true);
    await roots().release();
    await expect
      .poll(async () => (await roots().tasks()).at(-1)?.state, { timeout: 120_000 })
      .toBe('succeeded');
    await expect.poll(() => hasSavedState(two), { timeout: 120_000, interval: 100 }).toBe(false);
    await two.pullPlug();
    await two.boot();

    await roots().plan({ outcome: 'failed', powerLoss: true });
    expect(await rollOut(cluster, image, 1)).toContain('has failed, and the host runs as before');
    expect(cluster.hosts.filter((host) => imageIdOf(host) === image)).toEqual(
      [one, two].toSorted((a, b) => a.name.localeCompare(b.name)),
    );
    await rollOut(cluster, image);
    await expectRolledOut(cluster, image);
  });

  step('takes a host back that returns with the saved state of another instance', async () => {
    const [, one, other] = await roles();
    await operate(other, 'root prepare');
    expect((await agent(one, 'root', 'prepare')).code).toBe(75);
    const foreign = await other.readFile(savedStateOf(other));
    await operate(other, 'root cancel');
    await roles();
    await one.run([
      'sh',
      '-c',
      'systemctl stop hostkeel; umask 77; printf %s "$1" >"$2"; sync',
      '-',
      foreign,
      savedStateOf(one),
    ]);
    await one.pullPlug();
    await cluster.bed.replaceRoot(one.name, { imageId: imageIdOf(one) });
    await one.boot();
    await roles();
    expect(await one.journal('hostkeel.service')).not.toContain(tookUp);
  });

  step('takes a primary back that has lost its root volume and its power', async () => {
    const [primary] = await roles();
    await primary.pullPlug();
    await cluster.bed.replaceRoot(primary.name, { imageId: imageIdOf(primary) });
    await load.untilAcknowledged(Date.now(), cluster.hosts, 120_000);
    await primary.boot();
  });

  step('has archived its logs without a gap through all of that', async () => {
    const [, one] = await roles();
    await operate(one, 'backup verify --logs');
  });

  it('never had two primaries, and every member has each acknowledged row', async () => {
    const seen = await load.stop(cluster.hosts);
    console.log(describeSeen(options.name, seen));
    expect(faultsOf(seen)).toEqual([]);
    await cluster.aws.assertNoUnknownActions();
  }, 300_000);
};
