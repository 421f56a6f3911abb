/** How the members of a PostgreSQL cluster get back to their primary, by themselves or by an operator. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cluster, hurried, idOf, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered, writableHostsOf } from '../../../lab/cluster/look.ts';
import {
  fillsOf,
  patiently,
  rolesOf,
  succeeds,
  underLoad,
  untilWhole,
} from '../../support/postgresql/cluster.ts';

let cluster: Cluster;

const yaml = hurried(
  `${postgresqlYaml}      settings: { wal_level: logical, hot_standby_feedback: true, max_slot_wal_keep_size: 64MB, wal_keep_size: 32MB, max_wal_size: 64MB, min_wal_size: 32MB }\n`,
  'cycle: 5s',
);
const folder = '/var/lib/hostkeel-db';

beforeAll(async () => {
  cluster = await layCluster({ name: 'pg-repairs', server: 'postgresql', yaml: yaml });
  await cluster.bed.bootAll();
});
afterAll(() => cluster?.down());

describe('a PostgreSQL cluster', () => {
  it('undoes an ALTER SYSTEM that would end the quorum', async () => {
    const [primary] = await rolesOf(cluster.hosts);
    await sql(primary, "ALTER SYSTEM SET synchronous_standby_names = ''");
    await sql(primary, 'ALTER SYSTEM SET synchronous_commit = local');
    await sql(primary, 'SELECT pg_reload_conf()');
    await expect
      .poll(() => primary.run(['cat', `${folder}/data/postgresql.auto.conf`]), patiently)
      .not.toContain('synchronous');
    await expect.poll(() => sql(primary, 'SHOW synchronous_standby_names'), patiently).toContain('ANY 1');
  });

  it('fences a replica that was promoted by hand, and keeps its data through a rebuild', async () => {
    const [primary, stray] = await rolesOf(cluster.hosts);
    expect((await agent(primary, 'rebuild', '--yes')).code).toBe(4);
    expect(await succeeds(stray, 'rebuild')).toContain('no need');
    await sql(stray, 'SELECT pg_promote()').catch(String);
    await expect(sql(stray, 'CREATE TABLE stray ()')).rejects.toThrow();
    await expect
      .poll(async () => (await agent(stray, 'explain')).stdout, patiently)
      .toContain('promoted by hand');
    await succeeds(stray, 'rebuild', '--yes');
    await untilWhole(cluster.hosts);
    const entries = () => stray.run(['ls', '-A', folder]);
    expect(await entries()).toContain('.hostkeel-kept-');
    const kept = `/usr/lib/postgresql/*/bin/pg_ctl -s -D ${folder}/.hostkeel-kept-*`;
    const reading = `${kept} start -l /tmp/kept.log -o '-p 5433 -h "" --max_wal_senders=24 --max_replication_slots=24'; psql -p 5433 -XAtl; ${kept} stop`;
    expect(await stray.run(['runuser', '-u', 'postgres', '--', 'sh', '-ec', reading])).toContain('shop');
    await succeeds(stray, 'rebuild', '--forget', '--yes');
    await expect.poll(entries, patiently).not.toContain('.hostkeel-kept-');
  });

  it('keeps only so much WAL for an absent replica, which then gets a copy', async () => {
    const [primary, absent] = await rolesOf(cluster.hosts);
    const before = await fillsOf(absent);
    await absent.pullPlug();
    await sql(primary, 'CREATE TABLE bulk (n int)');
    for (let n = 0; n < 20; n += 1) {
      await sql(primary, `INSERT INTO bulk VALUES (${n}); SELECT pg_switch_wal()`);
      await sql(primary, 'CHECKPOINT');
    }
    expect(Number(await sql(primary, 'SELECT sum(size) FROM pg_ls_waldir()'))).toBeLessThan(160 * 2 ** 20);
    await absent.boot('started');
    await untilWhole(cluster.hosts);
    expect(await sql(absent, 'SELECT count(*) FROM bulk')).toBe('20');
    expect(await fillsOf(absent)).toEqual([...before, 'copied']);
  });

  it('copies an old primary whose pg_rewind has died halfway', async () => {
    const [old] = await rolesOf(cluster.hosts);
    const before = await fillsOf(old);
    await old.run([
      'sh',
      '-c',
      `printf '#!/bin/sh\\nrm -r data/base; exit 1\\n' | tee /usr/lib/postgresql/*/bin/pg_rewind`,
    ]);
    await underLoad(cluster, async (load, [, ...replicas]) => {
      await cluster.bed.partition(
        [old.name],
        replicas.map(({ name }) => name),
      );
      await load.untilAcknowledged(Date.now(), replicas);
      await cluster.bed.heal();
    });
    expect(await fillsOf(old)).toEqual([...before, 'copied']);
  });

  it('replaces a primary whose postmaster hangs', async () => {
    await underLoad(cluster, async (_, [primary]) => {
      await primary.run(['systemctl', 'kill', '--kill-whom=main', '-s', 'STOP', 'hostkeel-db']);
      await expect
        .poll(() => writableHostsOf(cluster.hosts), { ...patiently, timeout: 45_000 })
        .toHaveLength(1);
    });
  });

  it('shows a primary without a free connection as full, and keeps it', async () => {
    const [primary, other] = await rolesOf(cluster.hosts);
    const crowd =
      'echo "SELECT pg_sleep(1)" | pgbench -n -f - -T 600 -c $(($(psql -XAtc "SHOW max_connections") - 3))';
    await primary.writeFile('/run/crowd.sh', crowd);
    await primary.run(['systemd-run', '--unit=crowd', '--uid=postgres', 'sh', '/run/crowd.sh']);
    await expect
      .poll(async () => (await agent(other, 'status')).stdout, patiently)
      .toContain('too many connections');
    await primary.run(['systemctl', 'stop', 'crowd']);
    expect(await untilWhole(cluster.hosts)).toBe(primary);
  });

  it('reports a logical slot that a switchover leaves behind, with a remedy that works', async () => {
    const [old, other] = await rolesOf(cluster.hosts);
    await sql(old, "SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')");
    await succeeds(old, 'switchover', '--yes');
    await expect.poll(async () => (await agent(other, 'status')).stdout, patiently).toContain('the slot cdc');
    const [remedy = 'false'] = /agent sql -e ".*"/.exec((await agent(old, 'status')).stdout) ?? [];
    await old.run(['sh', '-c', remedy]);
    await untilWhole(cluster.hosts);
  });

  it('comes back after all hosts have lost power', async () => {
    await underLoad(cluster, async () => {
      await Promise.all(cluster.hosts.map((host) => host.pullPlug()));
      await cluster.bed.bootAll();
    });
  });

  it('waits for an operator when the primary is lost while a replica cannot tell what it has', async () => {
    const [primary, survivor, silent] = await rolesOf(cluster.hosts);
    // Broken while the primary lives, it would leave the in-sync set, and nobody would wait for it.
    await silent.run(['systemctl', 'stop', 'hostkeel']);
    await sql(primary, 'CREATE TABLE last AS SELECT 7');
    await expect.poll(() => sql(survivor, 'TABLE last').catch(() => ''), patiently).toBe('7');
    await primary.pullPlug();
    await silent.run([
      'sh',
      '-c',
      'chmod -x /usr/lib/postgresql/*/bin/pg_controldata; systemctl restart hostkeel-db; systemctl start --no-block hostkeel',
    ]);
    await cluster.aws.world.terminate(idOf(primary));
    await expect
      .poll(async () => (await agent(survivor, 'explain')).stdout, patiently)
      .toContain('may lack commits');
    expect(await writableHostsOf([survivor])).toEqual([]);
    await silent.run([
      'sh',
      '-c',
      `systemctl stop hostkeel; rm /var/lib/hostkeel/state.json; chmod +x /usr/lib/postgresql/*/bin/pg_controldata; rm /run/postgresql/hostkeel-db.conf; systemctl start --no-block hostkeel`,
    ]);
    await untilAnswered(survivor, ['promote', '--writer-gone', '--give-up-transactions', '--yes'], 0, '');
    await expect.poll(() => sql(silent, 'TABLE last'), patiently).toBe('7');
    expect(await sql(survivor, 'INSERT INTO last VALUES (8) RETURNING *')).toBe('8');
  });
});
