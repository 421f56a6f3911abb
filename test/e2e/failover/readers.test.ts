/** Three voters, a read replica and a delayed one. Each test builds on the one before. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { accounts, numbersOn, password } from '../../../lab/client/ledger.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { type Cluster, idOf, layCluster, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { installingImage, small } from '../../../lab/cluster/images.ts';
import { agent, sentenceOf, sql, until, untilConverged } from '../../../lab/cluster/look.ts';
import { hurriedReplacingYaml, terminate, untilListed, votersOf } from '../../../lab/cluster/replace.ts';
import { wordsOf } from '../../../lab/cluster/server.ts';
import { shellGet } from '../../../lab/cluster/shell-http.ts';
import {
  primaryHostOf,
  replicationOf,
  streamsFrom,
  untilTopologyIs,
  write,
} from '../../../lab/cluster/standing.ts';
import { forClusters } from '../../../lab/image/baked.ts';

const yaml = hurriedReplacingYaml
  .replace(' cycle: 5s', ' cycle: 10s')
  .replace('expected: 3\n', 'expected: 3\n  read_replicas: true\n  delayed_replica: 1h\n')
  .replace(
    'profile: mysql\n',
    'profile: mysql\n    options:\n      backup: { target: /var/backups, every: never }\n',
  );

const longMs = 240_000;

const untilOn = (host: Host, what: string, isSo: () => Promise<boolean>): Promise<void> =>
  until(`${host.name} ${what}`, isSo, () => sentenceOf(host), longMs, 1_000);

const untilFollows = (host: Host, primary: Host): Promise<void> =>
  untilOn(host, `replicates from ${primary.name}`, async () => (await streamsFrom(host)) === primary.address);

const untilHealthy = async (host: Host): Promise<string> => {
  let shown = '';
  const isSo = async (): Promise<boolean> => {
    shown = (await agent(host, 'status')).stdout;
    return shown.includes('orders is healthy');
  };
  await until('the cluster is healthy', isSo, async () => shown, 120_000, 5_000);
  return shown;
};

const replicaAnswer = async (host: Host): Promise<number> =>
  (await shellGet((argv) => host.exec(argv), `http://${host.address}:8701/replica?lag=600m`)).status;

const hasDelay = async (host: Host): Promise<boolean> => /SQL_Delay: 3600$/m.test(await replicationOf(host));

const notesOn = (host: Host): Promise<string> => sql(host, 'SELECT note FROM shop.notes ORDER BY note');

describe.each([
  { what: 'MariaDB with Orchestrator', server: 'mariadb', byAgents: false },
  { what: 'MySQL with failover: agents', server: 'mysql', byAgents: true },
] as const)('$what', { timeout: 600_000 }, ({ what, server, byAgents }) => {
  let cluster: Cluster;
  let voters: readonly Host[];
  let reader: Host;
  let delayed: Host;
  let load: Load;

  beforeAll(async () => {
    cluster = await layCluster({
      name: `readers-${server}`,
      size: 5,
      image: await forClusters(await installingImage(undefined, ['haproxy'], server), {
        'etc/hostkeel/conf.d/10-small.yaml': small,
      }),
      yaml: byAgents ? withoutOrchestrator(yaml) : yaml,
    });
    await cluster.bed.bootAll('started');
    await untilConverged(cluster.hosts, 400_000);
    const [first = []] = await votersOf(cluster);
    voters = cluster.hosts.filter((host) => first.includes(idOf(host)));
    const others = cluster.hosts.filter((host) => !voters.includes(host));
    [reader, delayed] = others.toSorted((a, b) => (idOf(a) < idOf(b) ? -1 : 1)) as [Host, Host];
  }, 900_000);

  afterAll(() => cluster?.down(), 120_000);

  it('a group of five forms with three voters, and its clients read from all replicas but the delayed one', async () => {
    expect(voters).toHaveLength(3);
    await untilOn(delayed, 'has its delay', () => hasDelay(delayed));
    await write(
      voters,
      'CREATE DATABASE IF NOT EXISTS shop',
      'CREATE TABLE IF NOT EXISTS shop.notes (note VARCHAR(20) PRIMARY KEY)',
    );
    load = await startLoad({ ...cluster, hosts: voters }, { clients: 1, betweenMs: 300, idle: false });
    if (!byAgents) await untilTopologyIs({ hosts: voters }, load.writer);

    const { stdout: shown } = await agent(reader, 'status');
    console.log(shown);
    expect(shown).toMatch(new RegExp(`${reader.address} +read replica `));
    expect(shown).toMatch(new RegExp(`${delayed.address} +delayed replica \\(1h\\) `));
    await untilOn(reader, 'passes /replica', async () => (await replicaAnswer(reader)) === 200);
    expect(await replicaAnswer(delayed)).toBe(503);
    expect(await sql(load.writer, "SHOW STATUS LIKE 'Rpl_semi_sync_%_clients'")).toMatch(/\t2$/);
    expect(faultsOf(await load.stop([...voters, reader]))).toEqual([]);

    const fragment = '/etc/hostkeel/conf.d/router.yaml';
    await reader.writeFile(
      fragment,
      'services: { router: { profile: router, options: { max_lag: 10h } } }\n',
    );
    await reader.run(['systemctl', 'reload', 'hostkeel']);
    const login = [`-u${accounts.plain.user}`, `-p${password}`, `-h${reader.address}`, '-P6447'];
    const answers: string[] = [];
    await untilOn(reader, 'is reached twice through the router', async () => {
      const { stdout, stderr } = await reader.exec([
        wordsOf(reader).client,
        ...login,
        '-NBe',
        'SELECT @@report_host',
      ]);
      answers.push(stdout.trim() || stderr);
      return answers.filter((answer) => answer === reader.address).length === 2;
    });
    // The delayed replica lacks the account.
    expect(answers.filter((answer) => answer === delayed.address || /denied/.test(answer))).toEqual([]);
    await reader.run(['sh', '-ec', `rm ${fragment}; systemctl reload hostkeel`]);
    await untilOn(
      reader,
      'has no router',
      async () => (await agent(reader, 'remove', 'router', '--yes')).code === 0,
    );
  });

  it('a read replica is not promoted, and not backed up', async () => {
    for (const [command, reason] of [
      [['switchover', '--to', reader.address, '--yes'], 'is not a voter'],
      [['backup', 'now', '--host', delayed.address], 'is a read replica'],
    ] as const) {
      const { code, stdout, stderr } = await agent(delayed, ...command);
      expect([code, stdout + stderr]).toEqual([4, expect.stringContaining(reason)]);
    }
  });

  it('a read replica that is ahead of the new primary repairs itself, and the delayed one keeps its delay', async () => {
    const lost = await primaryHostOf(voters);
    const others = voters.filter((host) => host !== lost);
    await write(voters, "REPLACE INTO shop.notes VALUES ('acknowledged')");
    await Promise.all(others.map((host) => sql(host, 'STOP REPLICA IO_THREAD')));
    const isAcknowledged = sql(lost, "INSERT INTO shop.notes VALUES ('in doubt')").then(
      () => true,
      () => false,
    );
    await untilOn(reader, 'has the row', async () => (await notesOn(reader)).includes('in doubt'));
    await lost.pullPlug();
    await Promise.all(others.map((host) => sql(host, 'START REPLICA IO_THREAD')));
    expect(await isAcknowledged).toBe(false);

    await untilOn(reader, 'has a new primary', async () => others.includes(await primaryHostOf(others)));
    await write(others, "REPLACE INTO shop.notes VALUES ('later')");
    await lost.boot('started');
    await untilOn(
      reader,
      "has the primary's rows",
      async () => (await notesOn(reader)) === 'acknowledged\nlater',
    );
    expect(await reader.run(['sh', '-c', 'cat /var/lib/hostkeel/unacknowledged/*.sql'])).toContain(
      'in doubt',
    );
    await untilFollows(delayed, await primaryHostOf(others));
    expect([await hasDelay(delayed), await sql(delayed, "SHOW DATABASES LIKE 'shop'")]).toEqual([true, '']);
    await untilConverged(cluster.hosts, longMs);
  });

  it('a delayed replica that an operator has stopped stays stopped through a switchover', async () => {
    load = await startLoad(cluster, { clients: 1, betweenMs: 300, idle: false });
    await sql(delayed, 'STOP REPLICA SQL_THREAD');
    let said = '';
    const isMoved = async (): Promise<boolean> => {
      const { code, stdout, stderr } = await agent(reader, 'switchover', '--yes');
      said = stdout + stderr;
      return code === 0;
    };
    await until('the primary has moved', isMoved, async () => said, 120_000, 5_000);
    const primary = await primaryHostOf(voters);
    await untilFollows(reader, primary);
    await agent(delayed, 'once');
    expect(await sentenceOf(delayed)).toContain('an operator');
    expect(await replicationOf(delayed)).toMatch(/_SQL_Running: No$/m);
    await sql(delayed, 'START REPLICA');
    await untilFollows(delayed, primary);
    expect(await hasDelay(delayed)).toBe(true);
  });

  it('a scale-in that picks a voter gives the vote to the read replica, and only the next one ends the delay', async () => {
    const primary = await primaryHostOf(voters);
    const [first, second] = voters.filter((host) => host !== primary) as [Host, Host];
    await cluster.aws.world.setDesired('orders', 4);
    await terminate(cluster, first);
    await untilListed(cluster, [primary, second, reader]);
    expect([await hasDelay(delayed), await sql(delayed, "SHOW DATABASES LIKE 'shop'")]).toEqual([true, '']);

    await cluster.aws.world.setDesired('orders', 3);
    await terminate(cluster, second);
    const left = [primary, reader, delayed];
    await untilListed(cluster, left);
    expect(await untilHealthy(delayed)).not.toMatch(/(read|delayed) replica/);
    const seen = await load.stop(left);
    console.log(describeSeen(what, seen));
    expect(faultsOf(seen)).toEqual([]);
    expect(await numbersOn(delayed)).toEqual(await numbersOn(primary));
    expect([await notesOn(delayed), await replicaAnswer(delayed)]).toEqual(['acknowledged\nlater', 200]);
  });
});
