/** Real drivers cancel commits that wait, directly and through a router and a pooler: none is told of a row that is then lost. */
import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { followImpatient, type Impatient } from '../../../lab/client/impatient.ts';
import { accounts, password, takeNumbers, welcome } from '../../../lab/client/ledger.ts';
import {
  agentYaml,
  type Cluster,
  formedCluster,
  postgresqlSecrets,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { clusterImage, poolerImage } from '../../../lab/cluster/images.ts';
import { sql, writableHostsOf } from '../../../lab/cluster/look.ts';
import { addPooler, asShop, poolerPort } from '../../../lab/cluster/pooler.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { driverOf } from '../../../lab/database/index.ts';
import { buildWriters } from '../../support/answers/drivers.ts';
import { patiently, rolesOf } from '../../support/postgresql/cluster.ts';
import { addApplication } from '../../support/router/application.ts';

const routerPort = 6446;
const awayMs = 120_000;

describe.each(['mariadb', 'postgresql'] as const)('%s', { timeout: 600_000 }, (server) => {
  const database = server === 'mariadb' ? 'client' : 'shop';
  let programs: Awaited<ReturnType<typeof buildWriters>>;
  let cluster: Cluster;
  let shop: Host;

  beforeAll(async () => {
    programs = await buildWriters();
    const yaml = server === 'mariadb' ? withoutOrchestrator(agentYaml) : postgresqlYaml;
    cluster = await formedCluster({ name: 'impatient', yaml, server });
    const [primary] = await rolesOf(cluster.hosts);
    if (server === 'mariadb') await welcome(cluster.hosts, driverOf(primary), 'plain');
    else await sql(primary, 'SET ROLE shop; CREATE TABLE public.numbers (n BIGINT PRIMARY KEY)', database);
    shop =
      server === 'mariadb'
        ? await addApplication(cluster, await clusterImage(undefined, 'postgresql'))
        : await addPooler(cluster, await poolerImage());
  }, 1_800_000);
  afterAll(() => cluster?.down(), 120_000);

  const clientsTo = (primary: Host, host: string, port: number): Record<string, ChildProcess> => {
    const { jdbc, libpq, ctrlC } = programs;
    const { spawnInNamespace: spawn } = cluster.bed;
    if (server === 'mariadb') {
      const { user } = accounts.plain;
      const login = [`-h${host}`, `-P${port}`, `-u${user}`, `-p${password}`, database];
      const url = `jdbc:mysql://${host}:${port}/${database}?user=${user}&password=${password}`;
      return {
        'Connector/J': spawn(jdbc(url, takeNumbers())),
        mariadb: primary.spawn(ctrlC(['mariadb', '-Nnfvv', '--skip-reconnect', ...login], takeNumbers())),
      };
    }
    const conninfo = `host=${host} port=${port} user=shop dbname=shop sslmode=require`;
    const url = `jdbc:postgresql://${host}:${port}/shop?user=shop&password=${encodeURIComponent(postgresqlSecrets.db)}`;
    return {
      pgjdbc: spawn(jdbc(url, takeNumbers())),
      'lib/pq': spawn(libpq(conninfo, takeNumbers()), asShop),
      psql: shop.spawn(ctrlC(['psql', '-XAt', conninfo], takeNumbers()), asShop),
    };
  };

  const startWriters = async (primary: Host): Promise<readonly (Impatient & { name: string })[]> => {
    const ways = [
      ['directly', primary.address, server === 'mariadb' ? 3306 : 5432] as const,
      ['through the router', shop.address, routerPort] as const,
      ...(server === 'mariadb' ? [] : [['through the pooler', shop.address, poolerPort] as const]),
    ];
    const started = ways.flatMap(([way, host, port]) =>
      Object.entries(clientsTo(primary, host, port)).map(async ([client, child]) => {
        const name = `${client} ${way}`;
        onTestFinished(() => void child.kill());
        return { name, ...(await followImpatient(name, child)) };
      }),
    );
    return Promise.all(started);
  };

  const missingOn = async (host: Host, writers: readonly (Impatient & { name: string })[]) => {
    const found = new Set((await sql(host, 'SELECT n FROM numbers', database)).split('\n').map(Number));
    return writers.flatMap(({ name, acknowledged }) =>
      acknowledged.filter((n) => !found.has(n)).map((n) => `${name}: ${n}`),
    );
  };

  it('gives each an error when the primary is cut off from its replicas and replaced', async () => {
    const [primary, ...replicas] = await rolesOf(cluster.hosts);
    const writers = await startWriters(primary);
    await cluster.bed.partition(
      [primary.name],
      replicas.map(({ name }) => name),
    );
    await expect.poll(() => writableHostsOf(replicas), patiently).toHaveLength(1);
    await Promise.all(writers.map(({ untilEnded }) => untilEnded()));
    expect(writers.filter(({ cancelled }) => cancelled.length === 0).map(({ name }) => name)).toEqual([]);
    expect(await missingOn(await primaryHostOf(replicas), writers)).toEqual([]);
    await cluster.bed.heal();
    await rolesOf(cluster.hosts);
    expect(await primary.run(['nft', 'list', 'tables'])).not.toContain('hostkeel_answers');
  });

  it('answers none while both replicas are away for minutes, across a restart of the agent', async () => {
    const [primary, ...replicas] = await rolesOf(cluster.hosts);
    const writers = await startWriters(primary);
    const signal = (name: string) =>
      Promise.all(
        replicas.map((host) =>
          host.run(['pkill', `-${name}`, '-f', '^/usr/sbin/mariadbd|^postgres: .*walreceiver']),
        ),
      );
    const told = () => writers.map(({ name, acknowledged }) => `${name}: ${acknowledged.length}`);
    const answered = () =>
      writers.filter(({ acknowledged, cancelled }) => acknowledged.includes(cancelled.at(-1) ?? 0));
    await signal('STOP');
    await sleep(5_000);
    expect(answered().map(({ name }) => name)).toEqual([]);
    const before = told();
    await primary.run(['systemctl', 'restart', '--no-block', 'hostkeel']);
    await sleep(awayMs);
    expect(told()).toEqual(before);
    expect(Number(await sql(primary, 'SELECT COUNT(*) FROM numbers', database))).toBeGreaterThan(0);

    await signal('CONT');
    const back = performance.now();
    await expect
      .poll(() => primary.run(['nft', 'list', 'tables']), patiently)
      .not.toContain('hostkeel_answers');
    console.log(`released ${Math.round(performance.now() - back)} ms after the replicas were back`);
    // TCP repeats a packet after two minutes at most.
    await expect
      .poll(() => told().filter((one) => before.includes(one)), { timeout: 150_000, interval: 1_000 })
      .toEqual([]);
    console.log(`all were answered after ${Math.round(performance.now() - back)} ms`);
    for (const { stop } of writers) stop();
    await expect.poll(() => missingOn(replicas[0], writers), patiently).toEqual([]);
  });
});
