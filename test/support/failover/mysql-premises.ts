/** The scenario of broken premises for MariaDB and MySQL. Each step builds on the one before. */
import { afterAll, beforeAll, expect, vi } from 'vitest';
import { missingIn } from '../../../lab/client/books.ts';
import { startLoad } from '../../../lab/client/load.ts';
import { type Cluster, layCluster } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { addOutsideReplica, type OutsideReplica } from '../../../lab/cluster/outsiders.ts';
import { stepsWith } from '../journey/steps.ts';
import { patiently, reconfigure, rolesOf, succeeds } from '../postgresql/cluster.ts';
import { lastVerdictOn, statusOn, typeRemedy, untilBroken, untilMended } from './premises.ts';

/** `yaml`: has the line `profile: mysql` and no options but `failover`. */
export const mysqlPremises = (server: 'mariadb' | 'mysql', yaml: string): void => {
  let cluster: Cluster;
  let outside: OutsideReplica;
  const withOptions = (lines: string): string =>
    yaml.replace(
      /profile: mysql\n( {4}options:\n)?/,
      `profile: mysql\n    options:\n${lines.replaceAll(/^/gm, '      ')}\n`,
    );
  const filtered = 'settings: { binlog_ignore_db: scratch }';

  beforeAll(async () => {
    cluster = await layCluster({ name: `premises-${server}`, server, yaml: withOptions(filtered) });
    await cluster.bed.bootAll('started');
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  const step = stepsWith(async () => undefined, 400_000);

  step('an empty cluster does not form with a filter of the binary log, and does without it', async () => {
    const host = cluster.bed.host('orders-1');
    await expect
      .poll(async () => (await agent(host, 'status')).stdout.replaceAll(/\s+/g, ' '), patiently)
      .toContain('accept the loss with the option waive: [unlogged-changes]');
    await reconfigure(cluster.hosts, yaml);
    const [primary] = await rolesOf(cluster.hosts);
    await sql(primary, 'CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY)');
  });

  step('an outside replica that does not acknowledge changes nothing', async () => {
    const [primary] = await rolesOf(cluster.hosts);
    outside = await addOutsideReplica(cluster);
    await outside.attach(primary, false);
    await succeeds(primary, 'once');
    expect(await statusOn(primary)).toMatchObject({ code: 0, survives: true });
  });

  step('one that acknowledges withdraws the promise on every host, until the remedy is typed', async () => {
    const [primary, replica] = await rolesOf(cluster.hosts);
    await outside.attach(primary, true);
    const { because, remedy } = await untilBroken(replica, 'outside-acknowledger');
    expect(because).toContain(`outsider@${outside.host.address}`);
    expect(await statusOn(replica)).toMatchObject({ code: 1, survives: false, failsOver: true });
    console.log((await agent(replica, 'status')).stdout);
    await untilAnswered(primary, ['check'], 0, '');
    await typeRemedy(remedy, replica, [outside.host]);
    await untilAnswered(replica, ['status'], 0, 'would be survived.');
    expect(await outside.isReceiving()).toBe(true);
  });

  step(
    'rows that only it acknowledged are called lost, and the old primary saves them and rejoins',
    async () => {
      const [primary, ...replicas] = await rolesOf(cluster.hosts);
      const load = await startLoad(cluster, { idle: false, betweenMs: 20 });
      await outside.attach(primary, true);
      await untilBroken(replicas[0], 'outside-acknowledger');
      await cluster.bed.partition(
        [primary.name],
        replicas.map(({ name }) => name),
      );
      await load.untilAcknowledged(Date.now(), replicas, 120_000);
      expect(await lastVerdictOn(replicas[0])).toMatchObject({
        kind: 'may-be-lost',
        broken: [{ name: 'outside-acknowledger' }],
      });
      await cluster.bed.heal();
      const saved = await vi.waitUntil(async () => (await lastVerdictOn(replicas[0]))?.saved, patiently);
      await rolesOf(cluster.hosts);
      const { books } = await load.stop(cluster.hosts);
      expect(missingIn(books)).toBeGreaterThan(0);
      const text = await primary.readFile(saved.file);
      expect(books.missing.ofOld.filter((n) => !text.includes(`@1=${n}`))).toEqual([]);
      const said = await succeeds(replicas[0], 'failovers');
      console.log(`${missingIn(books)} rows are missing\n${said}`);
      const last = said.trim().split('\n\n').at(-1);
      expect(last).toContain('possibly acknowledged');
      expect(last).not.toContain('nothing acknowledged was lost');
      await outside.detach();
    },
  );

  step('settings that a session changes are named, and each remedy works when typed', async () => {
    const [primary, replica] = await rolesOf(cluster.hosts);
    const filter =
      server === 'mariadb'
        ? "SET GLOBAL replicate_ignore_table = 'shop.orders'"
        : 'CHANGE REPLICATION FILTER replicate_ignore_table = (shop.orders)';
    await sql(primary, "SET GLOBAL sync_binlog = 0, GLOBAL binlog_format = 'MIXED'");
    await sql(primary, "CREATE TABLE shop.`it's` (id INT PRIMARY KEY) ENGINE=MEMORY");
    await sql(
      replica,
      `STOP REPLICA SQL_THREAD; ${filter}; SET GLOBAL slave_exec_mode = 'IDEMPOTENT'; START REPLICA SQL_THREAD`,
    );
    const names = [
      'unsynced-commits',
      'statement-logging',
      'replication-filters',
      'skipped-errors',
      'volatile-tables',
    ];
    for (const name of names) await untilBroken(primary, name);
    for (const name of names) {
      await typeRemedy((await untilBroken(primary, name)).remedy, primary, cluster.hosts);
      await untilMended(primary, name);
    }
  });

  step('the promise returns only once the members are compared', async () => {
    const host = cluster.bed.host('orders-1');
    const { remedy } = await untilBroken(host, 'uncompared-data');
    expect(await statusOn(host)).toMatchObject({ survives: false });
    await typeRemedy(remedy, host, cluster.hosts);
    await rolesOf(cluster.hosts);
  });
};
