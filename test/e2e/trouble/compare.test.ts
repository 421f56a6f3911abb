/** Members differ after an unlogged dump and after a crash inside a MyISAM insert: agent compare, status and a switchover say so. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { faultsOf, startLoad } from '../../../lab/client/load.ts';
import { agentYaml, hurried, layCluster, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { agent, overviewOf, sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { signalServer } from '../../../lab/cluster/server.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';
import { patiently, untilWhole } from '../../support/postgresql/cluster.ts';

const yaml = hurried(withoutOrchestrator(agentYaml), 'cycle: 5s');

shareCluster(() => layCluster({ name: 'compare', yaml }));

const step = stepsWith(async () => undefined);

let primary: Host;
let one: Host;
let other: Host;

const findRoles = async (): Promise<void> => {
  primary = await untilWhole(cluster.hosts);
  [one = primary, other = primary] = cluster.hosts.filter((host) => host !== primary);
};

const shown = (printed: string): string => {
  console.log(printed);
  return printed;
};

const dump = `SET sql_log_bin = 0; CREATE DATABASE crm; CREATE TABLE crm.people (id INT PRIMARY KEY);
  INSERT INTO crm.people VALUES (1), (2)`;

step('members are equal while clients write, and the replicas stay witnesses', async () => {
  await Promise.all(cluster.hosts.map((host) => host.boot('started')));
  await untilConverged(cluster.hosts, 300_000);
  await findRoles();
  const load = await startLoad(cluster, { clients: 2, betweenMs: 20, watchMs: 250, idle: false });
  const starts = () => sql(one, "SHOW GLOBAL STATUS WHERE variable_name REGEXP '^Com_(start|stop)_slave'");
  const before = await starts();
  expect(shown(await operate(one, 'compare'))).toContain(
    `${other.name} is equal to the primary ${primary.name}`,
  );
  expect(await starts()).toBe(before);
  expect((await overviewOf(primary))?.durability?.witnesses).toBe(2);
  expect(faultsOf(await load.stop(cluster.hosts))).toEqual([]);
  shown(await untilAnswered(primary, ['status'], 0, `found ${one.name}, ${other.name} equal`, 60_000));
});

step('an unlogged dump is blamed on the primary, also after a restart of the agents', async () => {
  await sql(primary, dump);
  expect(shown(await operate(primary, 'compare', 1))).toContain(
    `${primary.name} has changes that no binary log has`,
  );
  await one.run(['systemctl', 'restart', '--no-block', 'hostkeel']);
  for (const host of cluster.hosts) await untilAnswered(host, ['status'], 1, 'A failover would lose', 60_000);
  shown(await operate(primary, 'status', 1));
  shown(
    await untilAnswered(other, ['switchover', '--dry-run'], 4, 'differs from the primary in crm', 60_000),
  );
  await untilAnswered(
    other,
    ['switchover', '--dry-run', '--force'],
    0,
    'differs from the primary in crm',
    60_000,
  );
});

step('a later comparison ends the difference, and a switchover prefers the equal replica', async () => {
  await sql(other, dump);
  const { code, stdout } = await agent(other, 'compare', '--json');
  expect({ code, ...JSON.parse(stdout) }).toMatchObject({
    code: 1,
    unlogged: [],
    replicas: [
      { name: one.name, result: 'differs', differences: [{ name: 'crm' }, { name: 'crm.people' }] },
      { name: other.name, result: 'equal' },
    ],
  });
  await untilAnswered(one, ['switchover', '--dry-run'], 0, `to ${other.name}`, 60_000);
  await sql(one, dump);
  await operate(one, 'compare --here');
  await untilAnswered(primary, ['status'], 0, 'would be survived', 60_000);
});

step('a primary that crashes inside a MyISAM insert compares itself, and is no target', async () => {
  const crashed = primary;
  await sql(crashed, 'DROP DATABASE IF EXISTS crm; CREATE DATABASE shop');
  await sql(crashed, 'CREATE TABLE shop.old (id INT PRIMARY KEY, v CHAR(200)) ENGINE=MyISAM');
  const insert = "USE shop; INSERT INTO old SELECT seq, IF(seq = 20000, SLEEP(600), 'x') FROM seq_1_to_30000";
  const inserting = sql(crashed, insert).catch(String);
  const sleeping = "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User sleep'";
  await expect.poll(() => sql(crashed, sleeping), patiently).toBe('1');
  await signalServer(crashed, 'KILL');
  await inserting;
  shown(await untilAnswered(one, ['status'], 1, `${crashed.name}: its server ended as the primary`, 90_000));
  shown(
    await untilAnswered(
      one,
      ['status'],
      1,
      `${crashed.name}: its data differs from the primary's in shop.old`,
      90_000,
    ),
  );
  await untilAnswered(one, ['switchover', '--to', crashed.name, '--dry-run'], 4, 'shop.old', 60_000);
  primary = crashed;
});

step('a rebuild ends the difference, and the schedule compares the new data', async () => {
  const rebuilt = primary;
  const schedule = { services: { mysql: { options: { compare: { every: '1d' } } } } };
  await operate(rebuilt, 'rebuild --yes');
  await sql(await primaryHostOf(cluster.hosts), 'ALTER TABLE shop.old ENGINE=InnoDB');
  await untilAnswered(rebuilt, ['status'], 0, 'would be survived', 90_000);
  await rebuilt.writeFile('/etc/hostkeel/conf.d/compare.yaml', JSON.stringify(schedule));
  await rebuilt.run(['systemctl', 'reload', 'hostkeel']);
  const remarks = async () =>
    (await overviewOf(one))?.remarks?.find((line) => line.startsWith('agent compare'));
  await expect.poll(remarks, { ...patiently, timeout: 60_000 }).toContain(rebuilt.name);
});
