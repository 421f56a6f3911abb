/** MySQL 8.0 to 8.4 under load, interrupted at each step. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { startLoad } from '../../../lab/client/load.ts';
import { agentYaml, hurried, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { upgradeSteps, upgradeUnit } from '../../../src/model/upgrade.ts';
import { operate } from '../../support/journey/steps.ts';
import {
  beginArchive,
  expectNothingLost,
  expectOneSwitchover,
  expectRestorable,
  failOverBeside,
  formAndFill,
  layOldCluster,
  type OldCluster,
  rowsOn,
  versionsOf,
} from '../../support/upgrade/hosts.ts';
import { sakila } from '../../support/upgrade/schemas.ts';

const isInStep = async (host: Host, step: string): Promise<boolean> => {
  const unit = await readFile(
    `/proc/${host.leaderPid()}/root/run/systemd/transient/${upgradeUnit}`,
    'utf8',
  ).catch(() => '');
  if (!unit.replaceAll('\\', '').includes(`"step":"${step}"`)) return false;
  // Half-unpacked packages are the hard case.
  return step !== 'install' || (await host.exec(['pgrep', '-f', '^dpkg-deb --fsys-tarfile'])).code === 0;
};

describe(`MySQL with the election, ${sakila ? 'with' : 'without'} sakila`, { timeout: 1_500_000 }, () => {
  let cluster: OldCluster;
  let old: Host;
  let oldBackup: string;
  let others: readonly Host[];

  beforeAll(async () => {
    cluster = await layOldCluster('series-mysql', 'mysql', hurried(withoutOrchestrator(agentYaml)));
    await formAndFill(cluster, 'mysql');
    old = await primaryHostOf(cluster.hosts);
    others = cluster.hosts.filter((host) => host !== old);
  }, 1_800_000);
  afterAll(() => cluster?.down(), 120_000);

  /** `until` slows down too much for a step of one second. */
  const replicaInStep = async (step: string): Promise<Host> => {
    for (const end = Date.now() + 400_000; Date.now() < end; await sleep(30))
      for (const host of others) if (await isInStep(host, step)) return host;
    throw new Error(`no replica began the step ${step}: ${(await agent(old, 'upgrade')).stdout}`);
  };

  /** Follows the remedy that the upgrade prints. */
  const admitLegacy = async (): Promise<void> => {
    await untilAnswered(old, ['upgrade'], 0, "cannot log in: 'legacy'@'%'", 300_000);
    expect((await versionsOf(cluster.hosts)).toSorted()).toEqual(['8.0', '8.0', '8.4']);
    const options = { settings: { loose_mysql_native_password: 'ON' } };
    for (const host of cluster.hosts) {
      await host.writeFile(
        '/etc/hostkeel/conf.d/legacy.yaml',
        JSON.stringify({ services: { mysql: { options } } }),
      );
      await host.run(['systemctl', 'reload', 'hostkeel']);
    }
  };

  it('names what would break in a rehearsal', async () => {
    const [replica = old] = others;
    await sql(old, "CREATE USER legacy IDENTIFIED WITH mysql_native_password BY 'a-Secret-1'");
    await sql(old, 'CREATE TABLE shop.words (id INT PRIMARY KEY, qualify INT)');
    await replica.writeFile('/etc/mysql/mysql.conf.d/own.cnf', '[mysqld]\nskip-host-cache\n');
    oldBackup = await beginArchive(old);
    const printed = await operate(replica, 'upgrade --check --to 8.4', 1);
    for (const finding of ['legacy', 'shop.words.qualify', 'host_cache']) expect(printed).toContain(finding);
    await replica.run(['rm', '/etc/mysql/mysql.conf.d/own.cnf']);
  });

  it('goes on after a power cut in each step, and waits while an account would be locked out', async () => {
    const rows = await rowsOn(old);
    const load = await startLoad(cluster, { idle: false });
    await operate(old, 'upgrade --to 8.4.0 --yes --timeout 1ms', 75);
    for (const step of upgradeSteps) {
      if (step === 'backup-after') {
        await admitLegacy();
        while ((await sql(old, 'SELECT @@read_only').catch(() => '1')) === '0') await sleep(50);
        await old.run(['systemctl', 'kill', '-s', 'KILL', 'hostkeel']);
      }
      const host = await replicaInStep(step);
      await host.pullPlug();
      console.log(`${host.name} lost power in the step ${step}`);
      await host.boot('started');
    }
    await untilAnswered(old, ['upgrade'], 0, 'the way back is open', 400_000);
    const { writer } = await expectNothingLost('interrupted', load, cluster.hosts);
    expect(await versionsOf([old, ...others])).toEqual(['8.0', '8.4', '8.4']);
    expect(await rowsOn(writer)).toEqual(rows);
    await old.run(['mysql', '-ulegacy', `-h${writer.address}`, '-e', 'DO 1'], {
      env: { MYSQL_PWD: 'a-Secret-1' },
    });
  });

  it('neither promotes the old series nor takes its acknowledgements, until it is upgraded too', async () => {
    const load = await startLoad(cluster, { idle: false });
    const successor = await failOverBeside(old, load, cluster.hosts);
    await operate(successor, 'upgrade --finish --yes --timeout 1ms', 75);
    await load.untilAcknowledged(Date.now(), [successor], 400_000);
    await load.writer.boot('started');
    await untilAnswered(old, ['upgrade', '--finish'], 0, 'is finished', 400_000);
    await expectNothingLost('a failover beside the old series', load, cluster.hosts);
  });

  it('takes the newest release of its series with one switchover', async () => {
    const load = await startLoad(cluster, { idle: false });
    await operate(old, 'upgrade --to 8.4 --finish --yes');
    expectOneSwitchover(await expectNothingLost('a minor version', load, cluster.hosts), load.writer);
    expect(await versionsOf(cluster.hosts, 3)).toEqual(['8.4.2', '8.4.2', '8.4.2']);
  });

  it('restores a backup of either series, with the logs of both', async () => {
    await expectRestorable(await primaryHostOf(cluster.hosts), oldBackup);
  });
});
