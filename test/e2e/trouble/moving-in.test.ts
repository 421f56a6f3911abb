/** A plain server under load, with the restrictions of RDS, moves into a cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { faultsIn } from '../../../lab/client/books.ts';
import { closeBooks, type Ledger, openLedger } from '../../../lab/client/ledger.ts';
import {
  agentYaml,
  type Cluster,
  environmentOf,
  hurried,
  layCluster,
  secretName,
  secrets,
} from '../../../lab/cluster/cluster.ts';
import type { ServerName } from '../../../lab/cluster/images.ts';
import {
  agent,
  sql,
  until,
  untilAnswered,
  untilConverged,
  writableHostsOf,
} from '../../../lab/cluster/look.ts';
import {
  awaitingCutover,
  cutover,
  sourceAccount,
  sourceLogin,
  standbyPrimaryOf,
  standstillMs,
  startPlainServer,
  untilFollowed,
} from '../../../lab/cluster/standby.ts';
import { untilTopologyIs } from '../../../lab/cluster/standing.ts';
import { describeText } from '../../../src/model/secret.ts';
import { acknowledge, reconnect } from '../../../src/services/mysql/dialect/semi-sync.ts';
import { operateFromAfar } from '../../support/journey/from-afar.ts';

const address = '10.77.0.30';
const yaml = hurried(
  agentYaml.replace(
    'profile: mysql\n',
    `profile: mysql\n    options: { source: { hosts: [${address}], authority: none } }\n`,
  ),
);

const contents = `CREATE DATABASE shop; USE shop;
  CREATE TABLE \`odd \`\`one\` (id INT PRIMARY KEY, t TEXT CHARSET latin1, b BLOB, j JSON, g POINT, f FLOAT, s TIMESTAMP NULL, x BIT(3));
  INSERT INTO \`odd \`\`one\` VALUES (1, 'é', 0x00ff27, '{"a": 1}', POINT(1, 2), 1.5, NOW(), 5), (2, NULL, '', NULL, NULL, NULL, NULL, NULL);
  CREATE TABLE ticks (id INT AUTO_INCREMENT PRIMARY KEY);
  CREATE VIEW few AS SELECT id FROM ticks;
  CREATE TRIGGER ticked BEFORE INSERT ON ticks FOR EACH ROW SET @ticked = 1;
  CREATE FUNCTION two() RETURNS INT DETERMINISTIC RETURN 2;
  CREATE EVENT tick ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO INSERT INTO ticks VALUES ();
  SET GLOBAL event_scheduler = ON, GLOBAL sql_mode = 'NO_ENGINE_SUBSTITUTION' /*M! , GLOBAL gtid_domain_id = 7 */;
  CREATE ROLE reading; GRANT SELECT ON shop.* TO reading; CREATE USER ann IDENTIFIED BY 'x'; GRANT reading TO ann;
  CREATE TABLE mysql.rds_heartbeat2 (id INT PRIMARY KEY, value BIGINT); INSERT INTO mysql.rds_heartbeat2 VALUES (1, 0)`;

describe.each<ServerName>(['mariadb', 'mysql'])('moving in from %s', (server) => {
  let cluster: Cluster;
  let plain: Host;
  let ledger: Ledger;
  let primary: Host;
  const others = () => cluster.hosts.filter((host) => host !== primary);

  beforeAll(async () => {
    cluster = await layCluster({ name: 'moving-in', yaml, server });
    await cluster.aws.world.putSecret(secretName, { ...secrets, source: sourceLogin });
    for (const host of cluster.hosts)
      await host.writeFile(
        '/etc/systemd/system/hostkeel-take-mysql.service.d/aws.conf',
        `[Service]\n${environmentOf(cluster.aws)}\n`,
      );
    plain = await cluster.bed.addHost({ name: 'plain', address });
    await plain.boot();
    await startPlainServer(plain, server);
    await sql(plain, `${contents}; ${sourceAccount(server)}`);
    ledger = await openLedger({ bed: cluster.bed, hosts: [plain] }, { clients: 0, local: 2, idle: false });
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  /** Keeps only the logs from the current one on, once all hosts have read that far. */
  const purge = async (followers: readonly Host[]): Promise<void> => {
    const newest = (await sql(plain, 'FLUSH LOCAL BINARY LOGS; SHOW BINARY LOGS'))
      .split('\n')
      .at(-1)
      ?.split('\t')[0];
    await untilFollowed(ledger, followers, 400_000);
    await sql(plain, `PURGE BINARY LOGS TO '${newest}'; UPDATE mysql.rds_heartbeat2 SET value = value + 1`);
  };

  it("waits for the source's variables, and prints the settings to add", async () => {
    await purge([plain]);
    await Promise.all(cluster.hosts.map((host) => host.boot('started')));
    const printed = async (): Promise<string> => {
      const said = await Promise.all(cluster.hosts.map((host) => agent(host, 'status')));
      return said.map(({ stdout }) => stdout.replaceAll(/\s+/g, ' ')).join('\n');
    };
    const remedy = /add (settings: \{.*?\}) on all hosts/;
    await until(
      'a host prints the settings',
      async () => remedy.test(await printed()),
      printed,
      240_000,
      3_000,
    );
    const [, settings] = remedy.exec(await printed()) ?? [];
    for (const host of cluster.hosts) {
      await host.writeFile(
        '/etc/hostkeel/conf.d/source.yaml',
        `services: { mysql: { options: { ${settings} } } }`,
      );
      await host.run(['systemctl', 'reload', '--no-block', 'hostkeel']);
    }
  }, 400_000);

  it('is filled by a dump, stays read-only, and shows its lag', async () => {
    primary = await standbyPrimaryOf(cluster.hosts, server);
    await purge(cluster.hosts);
    await untilConverged(cluster.hosts);
    expect(await writableHostsOf(cluster.hosts)).toEqual([]);
    expect(await sql(primary, 'SELECT shop.two(), @@event_scheduler, @@global.sql_mode')).toBe(
      '2\tOFF\tNO_ENGINE_SUBSTITUTION',
    );
    console.log(await untilAnswered(primary, ['status'], 0, `is read-only and follows ${address} (`));
  }, 900_000);

  it('follows through the loss of its primary, and through a switchover', async () => {
    const lost = primary;
    // As a power loss leaves it by chance.
    await lost.run(['sh', '-c', 'truncate -cs0 /var/lib/mysql/master-hostkeel_source.info; sync']);
    await lost.pullPlug();
    await untilFollowed(ledger, others());
    await lost.boot('started');
    await purge(cluster.hosts);
    await untilConverged(cluster.hosts);
    await untilAnswered(lost, ['switchover', '--to', lost.address, '--yes'], 0, '');
    await untilFollowed(ledger, cluster.hosts);
    expect(await standbyPrimaryOf(cluster.hosts, server)).toBe(lost);
  }, 600_000);

  it('follows again after an acknowledgement was lost', async () => {
    // The replicas get a commit without acknowledging it. Their agents then turn acknowledgements back on.
    const mute = reconnect(server, acknowledge(server, false)).map(describeText).join('; ');
    const journal = () => primary.journal('hostkeel.service');
    const before = (await journal()).length;
    const acknowledges = async (host: Host) =>
      /\tON$/m.test(
        await sql(host, "SHOW STATUS WHERE Variable_name RLIKE '^Rpl_semi_sync_(slave|replica)_status'"),
      );
    const position = () => sql(primary, 'SELECT MAX(n), COUNT(*) FROM client.numbers');
    // An agent may turn them on before a commit has come. Then none is lost, and the applier goes on.
    const isStuck = async (): Promise<boolean> => {
      await Promise.all(others().map((host) => sql(host, mute)));
      for (const host of others())
        await expect.poll(() => acknowledges(host), { timeout: 60_000 }).toBe(true);
      const applied = await position().catch(() => undefined);
      await sleep(2_000);
      return (await isFreed()) || applied === (await position().catch(() => applied));
    };
    const isFreed = async () => (await journal()).slice(before).includes('the agent had fenced this server');
    await until('an acknowledgement is lost', isStuck, () => sql(primary, 'SHOW PROCESSLIST'), 200_000);
    await until(
      'the agent frees the applier',
      isFreed,
      () => sql(primary, 'SHOW PROCESSLIST'),
      150_000,
      2_000,
    );
    await untilFollowed(ledger, cluster.hosts);
    await untilConverged(cluster.hosts);
    primary = await standbyPrimaryOf(cluster.hosts, server);
    await untilAnswered(primary, ['status'], 0, 'is read-only and follows');
  }, 500_000);

  it('compares the tables under load, and refuses while the source is writable', async () => {
    const change = (to: string) =>
      sql(plain, `SET sql_log_bin = 0; UPDATE shop.\`odd \`\`one\` SET t = ${to} WHERE id = 2`);
    await change("''");
    expect((await cutover(primary, 1, '--check')).comparison?.differences).toMatchObject([
      { name: '`shop`.`odd ``one`', kind: 'rows' },
    ]);
    expect((await cutover(primary, 4, '--yes')).reasons).toMatchObject([
      { because: 'the last comparison found differences' },
      { because: `${address} is writable` },
    ]);
    await cutover(primary, 4, '--source-gone', '--yes');
    await cutover(primary, 0, '--check', '--accept', 'shop.odd one');
    await change('NULL');
    expect(
      JSON.parse(await operateFromAfar(cluster, 'cutover --check --format json')).comparison.tables,
    ).toBe(3);
  }, 400_000);

  it('cuts over without a lost row, and the printed statements replicate back', async () => {
    const earlier = await ledger.stop();
    ledger = await openLedger(
      { bed: cluster.bed, hosts: [plain, primary] },
      { asksServers: true, idle: false },
    );
    await untilFollowed(ledger, [primary]);
    const { waiting, printing } = await awaitingCutover(primary);
    expect(waiting).toContain(`waiting: ${address} is writable`);
    await sql(plain, 'SET GLOBAL read_only = 1');
    const printed = await printing;
    expect(printed).toContain('The cluster is writable.');
    const statements = printed.split('\n').filter((line) => /^ {2}(?!CALL)/.test(line));
    await plain.writeFile('/srv/ca.pem', (await agent(primary, 'authority')).stdout);
    const typed = statements.join('').replace('AUTHORITY', '/srv/ca.pem');
    await sql(plain, typed.replace("'PASSWORD'", JSON.stringify(sourceLogin.password)));
    // As the agent's grants and a rotation of its keys, this names an account that the former source lacks.
    await sql(primary, 'ALTER USER replication PASSWORD EXPIRE NEVER');
    await untilFollowed(ledger, [plain, ...cluster.hosts]);
    const notes = await ledger.stop();
    for (const some of [earlier, notes])
      expect(faultsIn(await closeBooks(some, primary, [plain, ...others()]))).toEqual([]);
    console.log(`${printed}writes stood still for ${standstillMs(notes, primary)} ms`);
    expect(standstillMs(notes, primary)).toBeLessThan(5_000);
    expect((await cutover(primary, 0, '--yes')).result).toBe('unchanged');
    const scheduler = () => sql(primary, 'SELECT @@event_scheduler');
    await until('events run', async () => (await scheduler()) === 'ON', scheduler);
  }, 400_000);

  it('gets its Orchestrator once the option is removed', async () => {
    await plain.pullPlug();
    for (const host of cluster.hosts) {
      await host.writeFile('/etc/hostkeel/agent.yaml', hurried(agentYaml));
      await host.run(['systemctl', 'reload', 'hostkeel']);
    }
    await untilConverged(cluster.hosts, 240_000);
    await untilTopologyIs(cluster, primary);
    await untilAnswered(primary, ['status'], 0, 'takes the writes');
    expect((await agent(primary, 'logs')).stdout).not.toContain('S3cret');
  }, 500_000);
});
