/** Beside dozens of busy processes, a primary's agent is killed or stalls. Its server goes on while it has a lease, and ends in time without one. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { weighAsSessions } from '../../../lab/bed/cgroup.ts';
import type { Host } from '../../../lab/bed/types.ts';
import { faultsOf, startLoad } from '../../../lab/client/load.ts';
import {
  agentYaml,
  hurried,
  layCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { updatablePostgresqlImage } from '../../../lab/cluster/images.ts';
import { overviewOf, untilConverged } from '../../../lab/cluster/look.ts';
import { unitOf } from '../../../lab/cluster/server.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { defaultTerms, enforcement } from '../../../src/model/lease.ts';
import { delayStart, expectNoGap, shownOf } from '../../support/failover/restart.ts';
import { untilKept } from '../../support/failover/stalled-init.ts';
import { rolesOf } from '../../support/postgresql/cluster.ts';

/** systemd-nspawn mounts legacy controllers read-only. These show only the host's own groups. */
const delegate = `for tree in /sys/fs/cgroup/cpu /sys/fs/cgroup/cpuacct; do
  [ ! -d $tree ] || mount -o remount,bind,rw $tree
done
systemctl daemon-reexec`;

/** Returns what ends them. */
const keepBusy = async (host: Host, count: number): Promise<() => Promise<void>> => {
  weighAsSessions(count);
  const busy = `for n in $(seq ${count}); do setsid sha1sum /dev/zero & done; wait`;
  await host.run([
    'systemd-run',
    '--collect',
    '--unit=busy',
    '--property=RuntimeMaxSec=60',
    'sh',
    '-c',
    busy,
  ]);
  return async () => {
    await host.exec(['systemctl', 'stop', 'busy']);
    weighAsSessions(1);
  };
};

/** An agent without the gate claims the long terms. */
const withoutGate = (host: Host): Promise<void> =>
  host.writeFile(
    '/etc/systemd/system/hostkeel.service.d/less.conf',
    '[Service]\nCapabilityBoundingSet=~CAP_NET_ADMIN\n',
  );

/**
 * Sends the signal $1 to the agent, and to the keeper unless $2 is set, just before their server is to be fenced. That leaves systemd the least time. Prints
 * how many ms after that instant the server was killed or fenced in order. Fails if the agent has fenced it before.
 */
const untilFenced = `exec {never}<> <(:)
source <(sed '$d' /usr/lib/hostkeel/agent)
read_lease /run/hostkeel/lease
server=$(systemctl show -P MainPID "$unit") agent=$(systemctl show -P MainPID hostkeel) keeper=$(pgrep -P $agent -f keeper.mjs)
touch /run/watching
until read_lease /run/hostkeel/lease || exit 1; over=$end; take_renewal /run/hostkeel/renewal; boot_ms; ((now > over - 80)); do read -rt 0.01 -u $never; done
[[ -n $2 ]] && keeper=
kill -$1 $agent $keeper
while read -r -d '' status </proc/$server/status; [[ -n $status && ! $status =~ State:.Z|ShdPnd:.[0-9a-f]*[13579bdf]..[^0-9a-f] ]]; do
  [[ -e /run/hostkeel/lease-ended ]] && read -r _ ended </run/hostkeel/lease-ended && ((ended == end)) && break
  status=; read -rt 0.02 -u $never
done 2>/dev/null
boot_ms; rm /run/watching; echo $((now - over))`;

/** Prints how many ms the next agent took to renew the lease. */
const killAgent = `pid=$(systemctl show -P MainPID hostkeel) from=\${EPOCHREALTIME/./}
exec {never}<> <(:)
kill -KILL $pid
while read -r -d '' lease </run/hostkeel/lease; [[ $lease == *pid=$pid[!0-9]* ]]; do read -rt 0.05 -u $never; lease=; done
echo $(((\${EPOCHREALTIME/./} - from) / 1000))`;

// Debian 12's systemd can use the processor's controller on any machine. A later one needs cgroup v2.
describe.each([
  ['mariadb', 'long'],
  ['postgresql', 'short'],
] as const)('%s under the %s terms', (server, terms) => {
  shareCluster(async () => {
    const options =
      server === 'postgresql'
        ? { yaml: hurried(postgresqlYaml), image: await updatablePostgresqlImage() }
        : { yaml: hurried(withoutOrchestrator(agentYaml)) };
    const laid = await layCluster({ name: 'starved', server, cpuGroup: true, ...options });
    if (terms === 'long') await Promise.all(laid.hosts.map(withoutGate));
    await laid.bed.bootAll();
    return laid;
  });

  it('takes every write, also through a restart that takes longer than a lease', async () => {
    await untilConverged(cluster.hosts, 240_000);
    const primary = await primaryHostOf(cluster.hosts);
    for (const host of cluster.hosts) await host.run(['sh', '-ec', delegate]);
    const load = await startLoad(cluster, { idle: false, watchMs: 500 });
    const start = await shownOf(primary, unitOf(primary), 'InvocationID');
    onTestFinished(() => weighAsSessions(1));
    weighAsSessions(30);
    const undo = await delayStart(primary, 'hostkeel', 4);
    await expectNoGap(load, () => primary.run(['systemctl', 'restart', '--no-block', 'hostkeel']));
    await undo();

    const calm = await keepBusy(primary, 30);
    console.log(await primary.run(['sh', '-c', 'grep . /sys/fs/cgroup/cpu/*.slice/*/cpu.shares; :']));
    for (let round = 1; round <= 3; round++) {
      await load.untilAcknowledged(Date.now() + 4_000, [primary], 20_000);
      console.log(`the lease was renewed after ${(await primary.run(['bash', '-c', killAgent])).trim()} ms`);
    }
    await load.untilAcknowledged(Date.now() + 4_000, [primary], 20_000);
    console.log(`load: ${await primary.run(['cat', '/proc/loadavg'])}`);
    await calm();
    expect(await shownOf(primary, unitOf(primary), 'InvocationID')).toBe(start);
    expect(await primary.journal('hostkeel.service')).not.toContain('Watchdog timeout');
    expect(await primary.journal()).not.toContain('was fenced');
    expect(faultsOf(await load.stop(cluster.hosts))).toEqual([]);
  }, 400_000);

  it('takes every write while its agent stalls for 6 s, and while one that hangs is slowly replaced', async () => {
    const primary = await primaryHostOf(cluster.hosts);
    const load = await startLoad(cluster, { idle: false, watchMs: 500 });
    const start = await shownOf(primary, unitOf(primary), 'InvocationID');
    const agent = () => shownOf(primary, 'hostkeel', 'MainPID');
    const pid = await agent();
    await untilKept(primary);
    const calm = await keepBusy(primary, 40);
    onTestFinished(calm);
    await primary.run(['kill', '-STOP', pid]);
    const onlooker = cluster.hosts.find((host) => host !== primary) as Host;
    const [said] = await Promise.all([
      overviewOf(onlooker),
      load.untilAcknowledged(Date.now() + 6_000, [primary], 20_000),
    ]);
    expect(said?.sentence).not.toContain('No server');
    await primary.run(['kill', '-CONT', pid]);
    await load.untilAcknowledged(Date.now() + 4_000, [primary], 20_000);
    expect(await agent()).toBe(pid);
    const undo = await delayStart(primary, 'hostkeel', 4);
    await primary.run(['kill', '-STOP', pid]);
    await load.untilAcknowledged(Date.now() + 22_000, [primary], 40_000);
    await calm();
    await undo();
    expect(await agent()).not.toBe(pid);
    expect(await shownOf(primary, unitOf(primary), 'InvocationID')).toBe(start);
    const seen = await load.stop(cluster.hosts);
    expect(faultsOf(seen)).toEqual([]);
    expect(seen.rows.filter(({ outcome }) => outcome === 'refused')).toEqual([]);
    expect(await primary.journal()).not.toContain('was fenced');
  }, 400_000);

  it.each([
    ['its agent and its keeper are stopped', ['STOP']],
    ['its agent and its keeper are killed', ['KILL']],
    ['its agent is stopped', ['STOP', 'alone']],
  ])(
    'is fenced within the terms of its claim, if it is cut off and %s',
    async (_, words) => {
      const [primary, ...others] = await rolesOf(cluster.hosts);
      const load = await startLoad(cluster, { idle: false, watchMs: 500 });
      await untilKept(primary);
      const calm = await keepBusy(primary, 40);
      onTestFinished(calm);
      const asFence = [
        'systemd-run',
        '--quiet',
        '--pipe',
        '--property=CPUWeight=10000',
        '--nice=-20',
        'bash',
        '/run/until-fenced',
      ];
      await primary.writeFile('/run/until-fenced', untilFenced);
      const fenced = primary.run([...asFence, ...words]);
      await expect
        .poll(async () => (await primary.exec(['test', '-e', '/run/watching'])).code, { timeout: 30_000 })
        .toBe(0);
      // While a lease lapses, the agent would read of its successor in the role store, and fence at once.
      const store = terms === 'short' ? ['bridge'] : [];
      await cluster.bed.partition([primary.name], [...others.map(({ name }) => name), ...store]);
      const lateMs = Number(await fenced);
      console.log(`${server}, ${words}: fenced ${lateMs} ms after the fence was due`);
      await calm();
      await load.untilAcknowledged(Date.now(), others, 60_000);
      await cluster.bed.heal();
      await untilConverged(cluster.hosts, 240_000);
      expect(faultsOf(await load.stop(cluster.hosts))).toEqual([]);
      const longerGraceMs = terms === 'short' ? enforcement.lapsing.graceMs - enforcement.graceMs : 0;
      expect(lateMs).toBeLessThanOrEqual(defaultTerms.noticeMs + defaultTerms.closeMs + longerGraceMs);
    },
    400_000,
  );
});
