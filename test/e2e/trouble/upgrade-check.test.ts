/** Rehearses MariaDB's major upgrade on a host. */
import { expect, it, onTestFinished } from 'vitest';
import { createBed } from '../../../lab/bed/index.ts';
import { addAlone, aloneYaml } from '../../../lab/cluster/alone.ts';
import { withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { sql, untilConverged } from '../../../lab/cluster/look.ts';
import { series, upgradableImage } from '../../../lab/series/image.ts';
import type { CheckReport } from '../../../src/upgrade/check/report.ts';
import { askOn, loadSakila, playOdd, sakila } from '../../support/upgrade/schemas.ts';

const options = [
  'backup: { target: /srv/backups, every: never }',
  'settings: { innodb_buffer_pool_size: 8M }',
];

const traps = [
  'CREATE DATABASE app',
  'USE app',
  'CREATE TABLE words (id INT PRIMARY KEY, n INT, vector INT, KEY (n))',
  "CREATE PROCEDURE p() SELECT vector, 'a-Secret-1' FROM words",
  'CREATE PROCEDURE quoted() SELECT `vector` FROM words',
  'CREATE TRIGGER t BEFORE INSERT ON words FOR EACH ROW SET @n = (SELECT 1 AS vector)',
  'CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM words WHERE vector = 1',
  // An index that is larger than the buffer pool leaves changes in the change buffer, which the old server has to merge.
  'CREATE TABLE app.big (id INT PRIMARY KEY, a CHAR(128) CHARSET ascii, KEY (a))',
  "SET GLOBAL innodb_change_buffering = 'all'",
  'INSERT INTO app.big SELECT seq, SHA2(seq, 512) FROM seq_1_to_50000',
];

const traces =
  'pgrep -x "mariadbd|mysqld"; cksum /var/lib/dpkg/status /usr/sbin/mysqld; ls /var/tmp | sed -n /^hostkeel/p';

it(`names what would break, and leaves the host as it was (${sakila ? 'with' : 'without'} sakila)`, async () => {
  const bed = await createBed({ name: 'check-mariadb', image: await upgradableImage('mariadb') });
  onTestFinished(() => bed.down(), 120_000);
  const host = await addAlone(bed, 'one');
  const agent = async (code: number, ...args: readonly string[]) => {
    const result = await host.exec(['agent', ...args], { timeoutMs: 600_000 });
    expect(result.code, result.stdout + result.stderr).toBe(code);
    return result;
  };
  const yaml = withoutOrchestrator(aloneYaml(host.address), ...options);
  await host.writeFile('/etc/hostkeel/agent.yaml', yaml);
  await host.boot();
  await host.run(['mkdir', '/srv/backups']);
  await untilConverged([host], 300_000);
  await loadSakila(host);
  await playOdd(host, 'mariadb', 1, 60);
  const check = ['upgrade', '--check', '--to', series.mariadb.to];
  expect((await agent(1, ...check)).stderr).toContain('there is no backup');

  await host.writeFile(
    '/etc/mysql/conf.d/own.cnf',
    '[mysqld]\nold_alter_table = 1\ndebug-no-thread-alarm\ninnodb_defragment = 1\n',
  );
  await askOn(host)(...traps);
  await agent(0, 'backup', 'now');
  await sql(host, 'CREATE TABLE app.later (vector INT PRIMARY KEY)');
  await agent(0, 'backup', 'logs');
  const before = await host.run(['sh', '-c', traces]);
  const { stdout, stderr } = await agent(1, ...check, '--format', 'json');
  const { findings, defaults } = JSON.parse(stdout) as CheckReport;
  expect(findings.map(({ severity, subject }) => `${severity} ${subject}`).toSorted()).toEqual([
    'error default collations',
    'error default isolation',
    'error event app.e',
    'error procedure app.p',
    'error setting debug_no_thread_alarm',
    'error setting old_alter_table',
    'error the replay fails',
    'error trigger app.t',
    'warning column app.later.vector',
    'warning column app.words.vector',
    'warning setting innodb_defragment',
  ]);
  expect(defaults.map(({ name }) => name)).toContain('innodb_snapshot_isolation');
  expect(stdout + stderr).not.toContain('Secret');
  expect(await host.run(['sh', '-c', traces])).toBe(before);
}, 1_200_000);
