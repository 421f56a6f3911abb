/** Replicas that have stopped or stand still are repaired by what status prints, and a planned stop costs no failover. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  idOf,
  layCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered, writableHostsOf } from '../../../lab/cluster/look.ts';
import { unitOf } from '../../../lab/cluster/server.ts';
import { untilStreamed } from '../../../lab/cluster/standing.ts';
import { untilSlotOn, withLogicalWal } from '../../../lab/soak/consumer.ts';
import { patiently, rolesOf, succeeds, underLoad } from '../../support/postgresql/cluster.ts';

const statusOn = async (host: Host): Promise<string> => (await agent(host, 'status')).stdout;

describe.each([
  ['mariadb', withoutOrchestrator(agentYaml)],
  ['postgresql', withLogicalWal(postgresqlYaml)],
  ['mysql', withoutOrchestrator(agentYaml)],
] as const)('on %s', { timeout: 600_000 }, (server, yaml) => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await layCluster({ name: 'repairs', server, yaml: hurried(yaml) });
    await cluster.bed.bootAll();
  }, 600_000);
  afterAll(() => cluster?.down(), 120_000);

  if (server !== 'postgresql') {
    it('both replicas are rebuilt in turn, after an unlogged dump has stopped them', async () => {
      const [primary, ...replicas] = await rolesOf(cluster.hosts);
      await sql(
        primary,
        `SET sql_log_bin = 0; CREATE DATABASE crm; CREATE TABLE crm.leads (id INT PRIMARY KEY, calls INT);
        INSERT INTO crm.leads VALUES (1, 0); SET sql_log_bin = 1; UPDATE crm.leads SET calls = 1`,
      );
      for (const replica of replicas)
        await untilAnswered(replica, ['rebuild'], 2, 'it gets a copy from', 60_000);
      await untilAnswered(primary, ['events'], 0, 'has stopped at an error', 180_000);
      for (const replica of replicas) {
        await untilAnswered(replica, ['rebuild'], 2, `it gets a copy from ${primary.name}`, 60_000);
        await succeeds(replica, 'rebuild', '--yes');
        expect(await sql(replica, 'SELECT calls FROM crm.leads')).toBe('1');
      }
      await untilStreamed(cluster.hosts, 'rebuilt');
      const [, replica] = await rolesOf(cluster.hosts);
      await untilAnswered(replica, ['rebuild', '--anyway'], 2, 'from the binary logs', 60_000);
      await untilAnswered(
        replica,
        ['rebuild', '--anyway', '--copy'],
        2,
        `a copy from ${primary.name}`,
        60_000,
      );
    });

    it("an applier that waits for a client's lock is named, and the remedy frees it", async () => {
      const [primary, replica] = await rolesOf(cluster.hosts);
      await untilStreamed(cluster.hosts, 'unlocked');
      const locking = sql(replica, 'LOCK TABLES proof.proof READ; DO SLEEP(600)').catch(() => undefined);
      await expect.poll(() => sql(replica, 'SHOW PROCESSLIST'), patiently).toContain('User sleep');
      await sql(primary, "INSERT INTO proof.proof VALUES ('held')");
      await expect.poll(() => statusOn(replica), patiently).toContain('its applier stands still');
      const status = await statusOn(replica);
      expect(status).not.toContain('larger instance');
      expect((await agent(replica, 'rebuild')).stdout).toContain('it gets a copy from');
      await replica.run(['sh', '-c', /agent restart .*/.exec(status)?.[0] ?? 'false']);
      await locking;
      await untilStreamed(cluster.hosts, 'freed');
    });
  }

  if (server === 'postgresql')
    it('a switchover takes along the slot that was just created again, and not its predecessor', async () => {
      const create =
        "SELECT lsn FROM pg_create_logical_replication_slot('cdc', 'test_decoding', failover => true)";
      const slot = "SELECT database, confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'cdc'";
      const [first] = await rolesOf(cluster.hosts);
      await sql(first, 'CREATE DATABASE crm');
      await sql(first, create);
      // Another database, and then only another position.
      for (const database of ['crm', 'crm']) {
        const [old, next] = await rolesOf(cluster.hosts);
        await untilSlotOn(cluster.hosts, 'cdc');
        await untilStreamed(cluster.hosts, `before-${Date.now()}`);
        await sql(old, "SELECT pg_drop_replication_slot('cdc')");
        await sql(old, create, database);
        const created = await sql(old, slot);
        await succeeds(old, 'switchover', '--yes', '--to', idOf(next));
        expect(await sql(next, slot)).toBe(created);
      }
    });

  it.each(['its server is stopped', 'its host restarts'])(
    'a replica has left the in-sync set by the time that %s',
    async (how) => {
      await underLoad(cluster, async (load, [primary, stopped, other]) => {
        await untilAnswered(primary, ['status'], 0, 'would be survived');
        if (how === 'its server is stopped') {
          await stopped.run(['agent', 'pause', '--reason', 'maintenance']);
          await stopped.run(['systemctl', 'stop', unitOf(stopped)]);
          await primary.pullPlug();
          expect(await stopped.journal(unitOf(stopped))).toContain('it has left the in-sync set');
          await stopped.run(['agent', 'resume']);
        } else {
          await stopped.powerOff();
          await primary.pullPlug();
          await stopped.boot('started');
        }
        await expect.poll(() => writableHostsOf([stopped, other]).catch(() => []), patiently).toHaveLength(1);
        await load.untilAcknowledged(Date.now(), [stopped, other], 120_000);
        await primary.boot();
      });
    },
  );
});
