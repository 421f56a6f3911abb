/** Beside thirty busy processes, a primary's agent is killed: the next one renews the lease before the server is fenced. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { weighAsSessions } from '../../../lab/bed/cgroup.ts';
import { faultsOf, startLoad } from '../../../lab/client/load.ts';
import {
  agentYaml,
  hurried,
  layCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { updatablePostgresqlImage } from '../../../lab/cluster/images.ts';
import { untilConverged } from '../../../lab/cluster/look.ts';
import { unitOf } from '../../../lab/cluster/server.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { delayStart, expectNoGap, shownOf } from '../../support/failover/restart.ts';

/** systemd-nspawn mounts legacy controllers read-only. These show only the host's own groups. */
const delegate = `for tree in /sys/fs/cgroup/cpu /sys/fs/cgroup/cpuacct; do
  [ ! -d $tree ] || mount -o remount,bind,rw $tree
done
systemctl daemon-reexec`;

const busy = 'for n in $(seq 30); do setsid sha1sum /dev/zero & done; wait';

/** Prints how many ms the next agent took to renew the lease. */
const killAgent = `pid=$(systemctl show -P MainPID hostkeel) from=\${EPOCHREALTIME/./}
exec {never}<> <(:)
kill -KILL $pid
while read -r -d '' lease </run/hostkeel/lease; [[ $lease == *pid=$pid[!0-9]* ]]; do read -rt 0.05 -u $never; lease=; done
echo $(((\${EPOCHREALTIME/./} - from) / 1000))`;

// Debian 12's systemd can use the processor's controller on any machine. A later one needs cgroup v2.
describe.each(['mariadb', 'postgresql'] as const)('%s', (server) => {
  shareCluster(async () => {
    const options =
      server === 'postgresql'
        ? { yaml: hurried(postgresqlYaml), image: await updatablePostgresqlImage() }
        : { yaml: hurried(withoutOrchestrator(agentYaml)) };
    const laid = await layCluster({ name: 'starved', server, cpuGroup: true, ...options });
    await laid.bed.bootAll();
    return laid;
  });

  it('takes every write, also through a restart that takes longer than a lease', async () => {
    await untilConverged(cluster.hosts, 240_000);
    const primary = await primaryHostOf(cluster.hosts);
    await primary.run(['sh', '-ec', delegate]);
    const load = await startLoad(cluster, { idle: false, watchMs: 500 });
    const start = await shownOf(primary, unitOf(primary), 'InvocationID');
    onTestFinished(() => weighAsSessions(1));
    weighAsSessions(30);
    const undo = await delayStart(primary, 'hostkeel', 4);
    await expectNoGap(load, () => primary.run(['systemctl', 'restart', '--no-block', 'hostkeel']));
    await undo();

    await primary.run(['systemd-run', '--unit=busy', '--property=RuntimeMaxSec=30', 'sh', '-c', busy]);
    console.log(await primary.run(['sh', '-c', 'grep . /sys/fs/cgroup/cpu/*.slice/*/cpu.shares; :']));
    for (let round = 1; round <= 3; round++) {
      await load.untilAcknowledged(Date.now() + 4_000, [primary], 20_000);
      console.log(`the lease was renewed after ${(await primary.run(['bash', '-c', killAgent])).trim()} ms`);
    }
    await load.untilAcknowledged(Date.now() + 4_000, [primary], 20_000);
    console.log(`load: ${await primary.run(['cat', '/proc/loadavg'])}`);
    await primary.exec(['systemctl', 'stop', 'busy']);
    expect(await shownOf(primary, unitOf(primary), 'InvocationID')).toBe(start);
    expect(await primary.journal('hostkeel.service')).not.toContain('Watchdog timeout');
    expect(await primary.journal()).not.toContain('was fenced');
    expect(faultsOf(await load.stop(cluster.hosts))).toEqual([]);
  }, 400_000);
});
