/** The programs outside the daemon log in to MySQL under `tls: require`. */
import { expect, it } from 'vitest';
import { agentYaml, layCluster, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { primaryHostOf, untilStreamed } from '../../../lab/cluster/standing.ts';

const yaml = withoutOrchestrator(agentYaml, 'tls: require');

shareCluster(() => layCluster({ name: 'mysql-logins', server: 'mysql', yaml }));

const requirements = "SELECT DISTINCT ssl_type FROM mysql.user WHERE host = '%'";

it('a new cluster demands certificates from its first login', async () => {
  await cluster.bed.bootAll();
  await untilConverged(cluster.hosts);
  const primary = await primaryHostOf(cluster.hosts);
  expect(await sql(primary, requirements)).toBe('X509');
  const log = await primary.run([
    'sh',
    '-c',
    'cat /var/lib/mysql/binlog.0* | grep -ac "ALTER USER \'monitor\'"',
  ]);
  expect(log.trim()).toBe('1');
}, 900_000);

it('a replica is rebuilt by a clone', async () => {
  const primary = await primaryHostOf(cluster.hosts);
  const [replica = primary] = cluster.hosts.filter((host) => host !== primary);
  await sql(primary, 'FLUSH BINARY LOGS');
  await untilStreamed(cluster.hosts, 'flushed');
  await sql(primary, 'PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY');
  await untilAnswered(replica, ['rebuild', '--anyway'], 2, '');
  const { code, stdout, stderr } = await replica.exec(
    ['agent', 'rebuild', '--anyway', '--yes', '--timeout', '8m'],
    {
      timeoutMs: 500_000,
    },
  );
  expect(code, stdout + stderr).toBe(0);
  expect(await replica.run(['journalctl', '-u', 'hostkeel-take-mysql'])).toContain('a copy from');
  await untilStreamed(cluster.hosts, 'rebuilt');
}, 700_000);

it('the live drill writes its rows', async () => {
  const primary = await primaryHostOf(cluster.hosts);
  await untilAnswered(primary, ['drill', '--live'], 2, `the server of ${primary.name} is killed`);
  const { stdout, stderr } = await primary.exec(['agent', 'drill', '--live', '--yes'], {
    timeoutMs: 300_000,
  });
  expect(stdout, stderr).toContain('nothing was lost');
}, 400_000);
