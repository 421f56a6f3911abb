/** systemd stops a server that is starting, and restarts a primary whose commits wait for replicas. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import { sql, until } from '../../../lab/cluster/look.ts';
import { primaryHostOf, settledCluster } from '../../../lab/cluster/standing.ts';
import { patiently, rolesOf } from '../../support/postgresql/cluster.ts';

let cluster: Cluster;

beforeAll(async () => {
  cluster = await settledCluster({ name: 'stop' });
}, 900_000);

afterAll(() => cluster?.down(), 120_000);

it('kills a server that hangs after a stop during its start, and the agent starts it again', async () => {
  const [, replica] = await rolesOf(cluster.hosts);
  const dropIn = '/run/systemd/system/mariadb.service.d/zzz-hang.conf';
  // The start does not end, and the signal has no effect.
  await replica.writeFile(dropIn, '[Service]\nExecStartPost=/bin/sleep infinity\nKillSignal=SIGWINCH\n');
  await replica.run([
    'sh',
    '-ec',
    'systemctl stop hostkeel mariadb; systemctl daemon-reload; systemctl start --no-block mariadb',
  ]);
  const state = async () => (await replica.run(['systemctl', 'show', '-P', 'SubState', 'mariadb'])).trim();
  await expect.poll(state, patiently).toBe('start-post');
  await replica.run(['systemctl', 'stop', 'mariadb'], { timeoutMs: 120_000 });
  expect(await replica.journal()).toContain(
    'mariadb.service was stopped during its start, and has not ended',
  );
  await replica.run([
    'sh',
    '-ec',
    `rm ${dropIn}; systemctl daemon-reload; systemctl start --no-block hostkeel`,
  ]);
  await rolesOf(cluster.hosts);
}, 400_000);

it('fences the primary before it stops and gives no OK; a server also stops without its agent', async () => {
  const primary = await primaryHostOf(cluster.hosts);
  const replicas = cluster.hosts.filter((host) => host !== primary);
  expect(await primary.run(['cat', '/run/hostkeel/lease'])).toContain('"semiSync":true');
  await sql(primary, 'CREATE DATABASE stopped; CREATE TABLE stopped.t (a INT PRIMARY KEY)');
  for (const host of replicas) await sql(host, 'STOP SLAVE');
  const commit = primary.exec(['mariadb', '-e', 'INSERT INTO stopped.t VALUES (1)']);
  const waiting = () =>
    sql(primary, "SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for semi%'");
  await until('the commit waits', async () => (await waiting()) === '1', waiting);
  await primary.run(['systemctl', 'restart', 'mariadb']);
  // The client's codes of a lost connection, without TLS and with it.
  expect((await commit).stderr).toMatch(/^ERROR (2013|2026) /m);
  expect(await primary.run(['journalctl', '--unit=mariadb'])).toMatch(
    /close-before-stop: mysql was fenced in \d+ ms by kill/,
  );

  await primary.run(['mv', '/usr/bin/agent', '/usr/bin/agent.gone']);
  await primary.run(['systemctl', 'stop', 'hostkeel']);
  await primary.run(['systemctl', 'stop', 'mariadb']);
  expect((await primary.run(['systemctl', 'show', '-P', 'Result', 'mariadb'])).trim()).toBe('success');
}, 120_000);
