/** A server that ran for years without an agent becomes the first primary of a group, by the steps of docs/mysql/adopting.md. */
import { afterEach, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { agentYaml, type Cluster, hurried, layCluster } from '../../../lab/cluster/cluster.ts';
import { installingImage, type ServerName } from '../../../lab/cluster/images.ts';
import { agent, sentenceOf, sql, until, untilConverged } from '../../../lab/cluster/look.ts';
import { wordsOf } from '../../../lab/cluster/server.ts';
import { primaryHostOf, untilStreamed, untilTopologyIs } from '../../../lab/cluster/standing.ts';
import { forClusters } from '../../../lab/image/baked.ts';
import { tlsPaths } from '../../../src/services/mysql/tls/paths.ts';

const yaml = hurried(agentYaml);

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.down();
  cluster = undefined;
}, 120_000);

const rows = `CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY);
INSERT INTO shop.orders VALUES (1), (2), (3)`;

/** Each leaves a running server with three orders, which no binary log with GTIDs holds. */
const pasts: { readonly [server in ServerName]: (host: Host) => Promise<void> } = {
  // As Debian's package comes: no binary log at all.
  mariadb: async (host) => {
    await host.run(['mariadb-install-db', '--user=mysql', '--skip-test-db']);
    await host.run(['systemctl', 'enable', '--now', 'mariadb']);
    await sql(host, rows);
  },
  // As MySQL 8 comes: binary logs without GTIDs.
  mysql: async (host) => {
    await host.writeFile('/etc/mysql/conf.d/old.cnf', '[mysqld]\ngtid_mode = OFF\n');
    await host.run(['mysqld', '--initialize-insecure', '--user=mysql']);
    await host.run(['systemctl', 'enable', '--now', 'mysql']);
    await sql(host, rows);
  },
};

const filter = '/etc/mysql/conf.d/filter.cnf';

const untilSays = (host: Host, words: string): Promise<void> =>
  until(
    `its agent says "${words}"`,
    async () => (await sentenceOf(host)).includes(words),
    () => sentenceOf(host),
    180_000,
  );

it.each(['mariadb', 'mysql'] as const)(
  'takes over a running %s, and gives the others what no binary log holds',
  async (server) => {
    // The baked image has the agent's settings for the server already.
    const image = server === 'mariadb' ? { image: await forClusters(await installingImage()) } : {};
    cluster = await layCluster({ name: `adopted-${server}`, server, yaml, ...image });
    const { bed, hosts, aws } = cluster;
    const [, old] = hosts;
    if (old === undefined) throw new Error('three hosts are needed');
    await old.disable('hostkeel.service');
    await bed.bootAll();
    await pasts[server](old);

    await old.writeFile(
      '/etc/hostkeel/conf.d/adopt.yaml',
      'services: { mysql: { options: { adopt: true } } }\n',
    );
    await old.writeFile(filter, '[mysqld]\nbinlog-do-db = shop\n');
    await old.run(['systemctl', 'start', '--no-block', 'hostkeel']);
    await untilSays(old, `remove binlog_do_db at ${filter}:2`);
    await old.run(['rm', filter]);
    const { unit } = wordsOf(old);
    await untilSays(old, `systemctl stop ${unit}`);
    await sql(old, 'INSERT INTO shop.orders VALUES (4)');
    expect(await old.run(['find', '/etc/mysql', '/var/lib/mysql', '-name', '*hostkeel*'])).toBe('');

    await old.run(['systemctl', 'stop', unit]);
    await untilConverged(hosts, 400_000);
    expect((await primaryHostOf(hosts)).name).toBe(old.name);
    for (const host of hosts) expect(await sql(host, 'SELECT SUM(id) FROM shop.orders')).toBe('10');

    // Debian's MariaDB has no certificate. MySQL has made one, which its clients may pin.
    const certificate = await sql(old, 'SELECT @@ssl_cert');
    if (server === 'mariadb') {
      expect(certificate).toBe(tlsPaths.server);
      for (const host of hosts.filter((one) => one !== old))
        await expect
          .poll(() => host.run(['mariadb', '-e', String.raw`SHOW REPLICA STATUS\G`]), { timeout: 120_000 })
          .toContain('Master_SSL_Verify_Server_Cert: Yes');
    } else {
      expect(certificate).toBe('server-cert.pem');
      expect((await agent(old, 'status')).stdout).toContain("may pin the adopted server's certificate");
    }

    await untilTopologyIs(cluster, old);
    const planned = () => agent(old, 'switchover', '--dry-run');
    await until(
      'the writes can move',
      async () => (await planned()).code === 0,
      async () => (await planned()).stdout,
      90_000,
      1_000,
    );
    expect(await agent(old, 'switchover', '--yes')).toMatchObject({ code: 0 });
    await untilStreamed(hosts, 'the adopted server follows', 90_000);
    await aws.assertNoUnknownActions();
  },
  900_000,
);
