/** The life of a MariaDB cluster with Orchestrator, from an image that Packer baked, under one ledger. */

import { expect } from 'vitest';
import { addressesIn, createZone } from '../../../lab/aws/world/zones.ts';
import type { Host } from '../../../lab/bed/index.ts';
import { agentYaml, hurried, idOf } from '../../../lab/cluster/cluster.ts';
import { untilOutOfSync } from '../../../lab/cluster/in-sync.ts';
import { sql, untilAnswered, untilConverged, writableHostsOf } from '../../../lab/cluster/look.ts';
import { asOperator } from '../../../lab/cluster/operator.ts';
import { allowOperator, allowOwn } from '../../../lab/cluster/policy.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { untilAllVote } from '../../../lab/cluster/replace.ts';
import { orderOfLeader, primaryHostOf, streamsFrom, untilTopologyIs } from '../../../lab/cluster/standing.ts';
import { openOperator } from '../../support/fleet/operator.ts';
import {
  application,
  appUrlOn,
  backupTarget,
  beginJourney,
  configure,
  endJourney,
  firstBackup,
  form,
  life,
  nextMoment,
  placeNewcomerBeside,
  roles,
  windowIn,
} from '../../support/journey/database.ts';
import { expectHistory } from '../../support/journey/events.ts';
import { exportsMariadb } from '../../support/journey/exporter.ts';
import { pauseFromAfar } from '../../support/journey/from-afar.ts';
import { showsTheLoad } from '../../support/journey/queries.ts';
import { verifiesOnTheDataVolume } from '../../support/journey/scratch.ts';
import { findsTheBlocker } from '../../support/journey/sessions.ts';
import { operate } from '../../support/journey/steps.ts';
import { opensTheClient } from '../../support/journey/tunnel.ts';
import { patiently } from '../../support/postgresql/cluster.ts';

/** The id of the emulator's first hosted zone. */
const hostedZone = 'Z000000000001';

const options = `    options:
      databases: [shop]
      users: { app: { database: shop, url_variable: APP_URL, require_tls: true } }
      backup: { target: ${backupTarget} }
      route53: { zone_id: ${hostedZone}, name: db.orders.internal }
`;

const yaml = hurried(
  `${agentYaml.replace('expected: 3\n', '$&  read_replicas: true\n').replace('profile: mysql\n', `$&${options}`)}  router: { profile: router }
${application('mysql')}notify: { webhook: true, after: 5s }
`,
  'cycle: 6s',
  'discovery: 4s',
  'restart_interval: 1s',
);

const step = beginJourney({ name: 'journey-mariadb', yaml });

/** As the application on this host logs in: through its router, and with the cluster's authority. */
const asApp = async (host: Host, statement: string, url?: URL): Promise<string> => {
  const { username, password, hostname, port, pathname } = url ?? (await appUrlOn(host));
  const login = [`-u${username}`, `-h${hostname}`, `-P${port}`, '--ssl-ca=/root/ca.pem', pathname.slice(1)];
  const env = { MYSQL_PWD: decodeURIComponent(password) };
  const { stdout, stderr } = await host.exec(['mariadb', ...login, '-NBe', statement], { env });
  return (stdout + stderr).trim();
};

const onAll = (statement: string) =>
  Promise.all(life.hosts.map((host) => sql(host, statement).catch(String)));
const untilAllRead = (statement: string, value: string) =>
  expect.poll(() => onAll(statement), patiently).toEqual(life.hosts.map(() => value));

const orders = 'SELECT COUNT(*), SUM(CRC32(what)) FROM shop.orders';
let filled = '';

step('three blank hosts form a lossless cluster with TLS', async () => {
  expect(await createZone(life.cluster.aws.world.clients, 'orders.internal')).toBe(hostedZone);
  await form();
  await firstBackup();
  const [primary, one] = await roles();
  await untilAnswered(one, ['status'], 0, `${primary.name} takes the writes, 2 of 2 replicas stream`);
  expect(await sql(primary, "SHOW STATUS LIKE 'Rpl_semi_sync_master_clients'")).toMatch(/\t2$/);
  expect(await sql(one, 'SHOW SLAVE STATUS')).toContain('.pem');
});

step('the everyday commands describe it', async () => {
  const [primary, one, other] = await roles();
  await untilAnswered(one, ['check', '--cluster'], 0, 'pass');
  await untilAnswered(one, ['peers'], 0, other.address);
  expect(await operate(one, 'stages')).toContain('mysql/role');
  expect(await operate(one, 'explain mysql')).toContain('mysql/role');
  await untilAnswered(one, ['plan', '--detailed-exitcode'], 0, '');
  expect(await operate(one, 'logs mysql -n all')).toContain('ready for connections');
  expect(await operate(one, 'sql -e SELECT(@@report_host)')).toContain(one.address);
  await untilAnswered(one, ['drill'], 0, 'ends with one primary');
  await untilAnswered(primary, ['doctor'], 0, 'db.orders.internal');
  expect(await operate(one, 'config show')).toContain('read_replicas: true');
  expect(await operate(one, 'iam-policy')).toContain('route53:ChangeResourceRecordSets');
  expect(await operate(one, 'help restart')).toContain('--cancel');
  expect(await operate(one, 'completion bash')).toContain('switchover');
  expect(await operate(one, 'run', 75)).toContain('another agent');
  await operate(one, 'report --output /root/report.tar.gz');
  expect(await one.run(['tar', '-tf', '/root/report.tar.gz'])).toContain('status');
});

step("a hook's event reaches the journal", async () => {
  const [primary] = await roles();
  const env = {
    ORC_FAILURE_TYPE: 'DeadMaster',
    ORC_FAILED_HOST: '10.77.0.99',
    ORC_FAILED_PORT: '3306',
    ORC_FAILURE_CLUSTER_ALIAS: 'orders',
    ORC_RECOVERY_UID: 'of-the-journey',
  };
  await primary.run(['agent', 'failover-hook', '--phase', 'detection'], { env });
  await untilAnswered(primary, ['failovers'], 0, 'of-the-journey');
});

step("somebody disables Orchestrator's recoveries, and the remedy in the status enables them", async () => {
  const [, one] = await roles();
  await orderOfLeader(life.hosts, 'disable-global-recoveries');
  const status = await untilAnswered(one, ['status'], 1, 'remedy: agent orchestrator enable-recoveries');
  const [, remedy = 'false'] = /remedy: (agent orchestrator .*)/.exec(status) ?? [];
  expect(await one.run(['sh', '-c', remedy])).toMatch(/^recoveries are enabled/);
  expect(await orderOfLeader(life.hosts, 'check-global-recoveries')).toMatchObject({ Details: 'enabled' });
  expect(await operate(one, 'orchestrator enable-recoveries')).toContain('nothing to do');
  await untilAnswered(one, ['status'], 0, 'would be survived');
});

step('an operator pauses a host from another machine, and a member resumes it', async () => {
  const [, one, other] = await roles();
  await pauseFromAfar(life.cluster, one, other);
});

step('an operator sees it through SSM', async () => {
  expect(await asOperator(life.cluster, ['fleet', 'wait', '--select', 'asg=orders'])).toMatchObject({
    code: 0,
  });
  const operator = await openOperator(life.cluster.aws, life.hosts);
  await allowOperator(life.cluster.aws, life.hosts, 'keys');
  const ready = await operator
    .agent('fleet', 'wait', '--select', 'asg=orders', '--interval', '1s')
    .finally(operator.close);
  expect(ready).toMatchObject({ code: 0, stdout: expect.stringMatching(/^READY: 3 hosts healthy/) });
});

step('a declared user writes through the router, and the DNS name leads to the primary', async () => {
  const [primary, one] = await roles();
  const authority = await primary.run(['agent', 'authority']);
  for (const host of life.hosts) await host.writeFile('/root/ca.pem', authority);
  expect(await asApp(one, 'SELECT @@report_host')).toBe(primary.address);
  const fill = `CREATE TABLE orders (id INT PRIMARY KEY, what VARCHAR(200));
    INSERT INTO orders SELECT seq, REPEAT(MD5(seq), 6) FROM seq_1_to_20000`;
  expect(await asApp(one, fill)).toBe('');
  expect(await asApp(one, 'SELECT * FROM client.numbers')).toContain('denied');
  filled = await sql(primary, orders);
  expect(filled).toMatch(/^20000\t/);
  await expect
    .poll(() => addressesIn(life.cluster.aws.world.clients, hostedZone), patiently)
    .toEqual([primary.address]);
});

step('agent sessions finds a forgotten transaction, and ends it', findsTheBlocker);

step('agent queries and agent top show what the clients run', showsTheLoad);

step("an operator's own client reaches the primary through a tunnel", opensTheClient);

step('every member gets an exporter', exportsMariadb);

step('agent compare finds the members equal while clients write', async () => {
  const [primary, one, other] = await roles();
  expect(await operate(one, 'compare')).toContain(`${other.name} is equal to the primary ${primary.name}`);
  await untilAnswered(primary, ['status'], 0, 'equal to the primary');
});

step('a replica makes a backup, which restores', async () => {
  const [, one, other] = await roles();
  await untilAllRead(orders, filled);
  const [, id = 'none'] = /backup (\S+) is in/.exec(await operate(one, 'backup now')) ?? [];
  expect(await operate(other, 'backup verify')).toContain(id);
  expect(await operate(other, 'backup list')).toContain(id);
});

step('a replica verifies on its data volume, or says that it lacks the room', async () =>
  verifiesOnTheDataVolume((await roles())[1], 21),
);

step('a table comes back from before a mistake', async () => {
  const [primary] = await roles();
  const moment = await nextMoment();
  await sql(primary, 'DELETE FROM shop.orders WHERE id > 10');
  await operate(primary, 'backup logs');
  await operate(primary, `restore --table shop.orders --to ${moment} --replace --yes`);
  await untilAllRead(orders, filled);
});

step("the user's password is rotated, and the application gets the new one", async () => {
  const [primary, one] = await roles();
  const old = await appUrlOn(one);
  await operate(primary, 'keys rotate app --ready --timeout 12m');
  expect(await asApp(one, 'SELECT 1')).toBe('1');
  expect(await asApp(one, 'SELECT 1', old)).toContain('Access denied');
  await allowOwn(life.cluster.aws, life.hosts, ['orders']);
});

step('a setting waits for the maintenance window, and then reaches every server', async () => {
  const [old, one] = await roles();
  const opensIn = (hours: number) => {
    const options = { maintenance_window: windowIn(hours), settings: { back_log: 77 } };
    return configure('window', { services: { mysql: { options } } });
  };
  await opensIn(6);
  for (const host of life.hosts) {
    const waiting = host === old ? 'switches over and restarts' : 'restarts';
    await untilAnswered(one, ['status', '--format', 'text'], 0, `${host.name} ${waiting} mariadb.service`);
  }
  expect(await onAll('SELECT @@back_log')).not.toContain('77');
  await opensIn(-1);
  await expect
    .poll(() => onAll('SELECT @@back_log'), { ...patiently, timeout: 600_000 })
    .toEqual(['77', '77', '77']);
  expect((await roles())[0]).not.toBe(old);
});

step("Orchestrator's takeover is vetoed, and the replica that it has moved comes back", async () => {
  const [primary, target, other] = await roles();
  await untilTopologyIs(life, primary);
  const takeover = `graceful-master-takeover-auto/orders/${target.address}/3306`;
  await expect(orderOfLeader(life.hosts, takeover)).rejects.toThrow('run: agent switchover');
  await expect.poll(() => streamsFrom(other), patiently).toBe(primary.address);
  expect(await topEpoch(life.cluster.aws)).toMatchObject({ holder: idOf(primary), noTakeovers: true });
});

step('a switchover moves the writes, the router and the DNS name', async () => {
  const [old, target, other] = await roles();
  await untilTopologyIs(life, old);
  await untilAnswered(other, ['switchover', '--to', target.name, '--dry-run'], 0, `to ${target.name}`);
  await operate(other, `switchover --to ${target.name} --yes`);
  await life.load.untilAcknowledged(Date.now(), [target]);
  expect(await asApp(old, 'SELECT @@report_host')).toBe(target.address);
  await expect
    .poll(() => addressesIn(life.cluster.aws.world.clients, hostedZone), patiently)
    .toEqual([target.address]);
});

step('the primary loses power: a replica succeeds it, a webhook hears of it, and it rejoins', async () => {
  const [lost, ...replicas] = await roles();
  await untilTopologyIs(life, lost);
  await lost.pullPlug();
  await life.load.untilAcknowledged(Date.now(), replicas);
  const successor = await primaryHostOf(replicas);
  expect((await life.receiver.fires('failover')).text).toContain(successor.name);
  await lost.boot('started');
  expect((await roles())[0]).toBe(successor);
  expect(await operate(lost, 'failovers')).toContain('fence wait');
  expect(await operate(lost, 'notify list')).toContain(`failed over from ${lost.name}`);
  await expectHistory(lost, /failover from/, /agent switchover.*\(by .+\): ok/);
  expect((await operate(lost, 'events -n 12')).match(/^\d{4}-/gm)).toHaveLength(12);
});

step('a fourth host copies the data, and serves as a read replica', async () => {
  const [primary, one] = await roles();
  const { cluster, newcomer } = life;
  await placeNewcomerBeside(one);
  await cluster.aws.world.setDesired('orders', 4);
  await cluster.aws.world.attach('orders', idOf(newcomer));
  await newcomer.boot('started');
  await untilConverged([newcomer], 480_000);
  expect(await streamsFrom(newcomer)).toBe(primary.address);
  expect(await sql(newcomer, orders)).toBe(filled);
  expect(await untilAnswered(newcomer, ['status'], 0, 'read replica')).toMatch(
    new RegExp(`${newcomer.address} +read replica,`),
  );
  expect(await sql(primary, "SHOW STATUS LIKE 'Rpl_semi_sync_master_clients'")).toMatch(/\t2$/);
});

step('a host is lost for good, and the read replica takes its place', async () => {
  const { cluster, newcomer } = life;
  const primary = await primaryHostOf(life.hosts);
  const [lost = primary] = life.hosts.filter((host) => host !== primary);
  await lost.pullPlug();
  await untilOutOfSync([primary], lost);
  await cluster.aws.world.setDesired('orders', 3);
  await cluster.aws.world.terminate(idOf(lost));
  life.hosts = [...life.hosts.filter((host) => host !== lost), newcomer];
  await untilAllVote(cluster, life.hosts);
  await roles();
  expect(await writableHostsOf(life.hosts)).toEqual([primary.name]);
});

step('agent compact takes nothing from the role record that the cluster needs', async () => {
  const [primary] = await roles();
  await allowOperator(life.cluster.aws, life.hosts, 'compact');
  expect(await operate(primary, 'compact --yes')).toMatch(/: \d+ entries, .*\d+ removed; /s);
  await untilAnswered(primary, ['once'], 0, '');
  await roles();
});

endJourney();
