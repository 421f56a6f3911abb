/** MariaDB 10.11 to 11.8 under load, and back. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { startLoad } from '../../../lab/client/load.ts';
import { agentYaml, hurried } from '../../../lab/cluster/cluster.ts';
import { untilOutOfSync } from '../../../lab/cluster/in-sync.ts';
import { sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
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

/** As docs/mysql/upgrades.md advises. */
const collations = `services:
  mysql:
    options:
      settings:
        loose_innodb_snapshot_isolation: "OFF"
        loose_character_set_collations: ""
        character_set_server: utf8mb4
        collation_server: utf8mb4_general_ci`;

/** The new default collation would take these rows for duplicates. */
const withTwins = (name: string): string =>
  `CREATE TABLE shop.${name} (k CHAR(9) KEY) CHARSET utf8mb4; INSERT INTO shop.${name} VALUES ('ß'), ('ss')`;

describe(`MariaDB with Orchestrator, ${sakila ? 'with' : 'without'} sakila`, { timeout: 1_200_000 }, () => {
  let cluster: OldCluster;
  let old: Host;
  let rows: object;

  beforeAll(async () => {
    cluster = await layOldCluster('series-maria', 'mariadb', hurried(agentYaml));
    await formAndFill(cluster, 'mariadb');
    old = await primaryHostOf(cluster.hosts);
    rows = await rowsOn(old);
  }, 1_800_000);
  afterAll(() => cluster?.down(), 120_000);

  const underLoad = async (line: string): Promise<string> => {
    const load = await startLoad(cluster, { idle: false });
    const printed = await operate(old, line);
    const seen = await expectNothingLost(line, load, cluster.hosts);
    expectOneSwitchover(seen, load.writer);
    expect(await rowsOn(seen.writer)).toEqual(rows);
    return printed;
  };

  it('waits until the default collations and isolation are decided', async () => {
    const { hosts } = cluster;
    expect(await operate(old, 'upgrade --to 11.8 --yes', 1)).toMatch(
      /loose_character_set_collations.*loose_innodb_snapshot_isolation/s,
    );
    expect(await versionsOf(hosts)).toEqual(['10.11', '10.11', '10.11']);
    for (const host of hosts) {
      await host.writeFile('/etc/hostkeel/conf.d/collations.yaml', collations);
      await host.run(['systemctl', 'reload', 'hostkeel']);
    }
  });

  it('is upgraded with one switchover, and the old primary follows', async () => {
    const { hosts } = cluster;
    // The archive begins at the newest backup, which has to be one of the old series.
    await operate(old, 'backup now --here');
    await sql(old, 'CREATE DATABASE before_upgrade');
    await operate(old, 'backup logs');
    expect(await underLoad('upgrade --to 11.8 --yes')).toContain('the way back is open');
    expect(await versionsOf(hosts)).toEqual(hosts.map((host) => (host === old ? '10.11' : '11.8')));
  });

  it('gives new tables the collation of the old ones, on both series', async () => {
    const create =
      'CREATE DATABASE later; USE later; CREATE TABLE a (k CHAR(9) KEY); CREATE TABLE b (k CHAR(9) KEY) CHARSET utf8mb4';
    await sql(await primaryHostOf(cluster.hosts), create);
    const ask = "SELECT table_collation FROM information_schema.tables WHERE table_schema = 'later'";
    for (const host of cluster.hosts)
      await expect
        .poll(() => sql(host, ask), { timeout: 30_000 })
        .toBe('utf8mb4_general_ci\nutf8mb4_general_ci');
  });

  it('commits through the old series while the upgraded replica is off', async () => {
    const load = await startLoad(cluster, { idle: false });
    const [replica = old] = cluster.hosts.filter((host) => host !== old && host !== load.writer);
    await replica.pullPlug();
    await load.untilAcknowledged(Date.now(), [load.writer], 30_000);
    await replica.boot('started');
    await untilConverged(cluster.hosts, 400_000);
    await untilOutOfSync(cluster.hosts, old);
    await expectNothingLost('a reboot beside the old series', load, cluster.hosts);
  });

  it('fails over past the old series', async () => {
    const load = await startLoad(cluster, { idle: false });
    await failOverBeside(old, load, cluster.hosts);
    await load.writer.boot('started');
    await untilConverged(cluster.hosts, 400_000);
    await expectNothingLost('a failover beside the old series', load, cluster.hosts);
  });

  it('is taken back with what the new series wrote', async () => {
    const primary = await primaryHostOf(cluster.hosts);
    for (const line of ['backup logs', 'backup now --here']) await operate(primary, line);
    await sleep(2_000);
    const moment = `${new Date().toISOString().slice(0, 19)}Z`;
    expect(await underLoad('upgrade --rollback --yes')).toContain('was rolled back');
    expect(await versionsOf(cluster.hosts)).toEqual(['10.11', '10.11', '10.11']);
    // The odd schemas have tables that are not transactional.
    await untilAnswered(old, ['status'], 1, 'would be survived.');
    // The newest backup is of the new series, which no host has now.
    for (const line of ['backup logs', `restore --into /srv/back --to ${moment}`, 'backup verify --logs'])
      await operate(old, line);
  });

  it('says when the way back has ended, and finishes all the same', async () => {
    const { hosts } = cluster;
    const load = await startLoad(cluster, { idle: false });
    const oldBackup = await beginArchive(old);
    await sql(old, withTwins('by_old'));
    await operate(old, 'upgrade --to 11.8 --yes');
    await sql(await primaryHostOf(hosts), withTwins('by_new'));
    await sql(await primaryHostOf(hosts), 'CREATE TABLE shop.vectors (id INT PRIMARY KEY, v VECTOR(2))');
    await untilAnswered(old, ['upgrade'], 0, 'NO way back');
    expect(await operate(old, 'upgrade --rollback --yes', 4)).toContain('there is no way back');
    await operate(old, 'upgrade --finish --yes');
    expectOneSwitchover(await expectNothingLost('finished', load, hosts), old);
    expect(await versionsOf(hosts)).toEqual(['11.8', '11.8', '11.8']);
    await untilConverged(hosts);
    await expectRestorable(await primaryHostOf(cluster.hosts), oldBackup);
  });
});
