/** A plain server with sysbench's table, and a standby that is laid out to follow it. */

import { literal } from '../../../src/lib/postgresql-quote.ts';
import type { Host } from '../../bed/index.ts';
import { password } from '../../client/ledger.ts';
import {
  agentYaml,
  type Cluster,
  environmentOf,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
  secretName,
  secrets,
  withoutOrchestrator,
} from '../../cluster/cluster.ts';
import { sql, until } from '../../cluster/look.ts';
import {
  awaitingCutover,
  cutover,
  sourceAccount,
  sourceLogin,
  standbyPrimaryOf,
  startPlainServer,
} from '../../cluster/standby.ts';
import { primaryHostOf } from '../../cluster/standing.ts';
import { memoryMb } from '../size/contenders.ts';
import { account } from '../size/table.ts';

export const sourceAddress = '10.77.0.30';

export interface Source {
  readonly name: string;
  readonly title: string;
  /** Hosts that are off. */
  lay(): Promise<Cluster>;
  start(plain: Host): Promise<void>;
  /** Adds the rows with these ids, both included. */
  insert(first: number, last: number): string;
  /** Once the table is full: updates its statistics, and answers its bytes. */
  readonly sizeQuery: string;
  primaryOf(hosts: readonly Host[]): Promise<Host>;
  /** As the manual has it. */
  cutOver(primary: Host, plain: Host): Promise<unknown>;
}

const mariadb: Source = {
  name: 'mariadb',
  title: 'MariaDB',
  lay: async () => {
    const options = `options: { source: { hosts: [${sourceAddress}], authority: none }, settings: { innodb_buffer_pool_size: 256M } }`;
    const yaml = withoutOrchestrator(agentYaml);
    const cluster = await layCluster({ name: 'move', memoryMb, yaml });
    await cluster.aws.world.putSecret(secretName, { ...secrets, source: sourceLogin });
    for (const host of cluster.hosts) {
      await host.writeFile(
        '/etc/hostkeel/conf.d/source.yaml',
        `host: { memory: 1GiB }\nservices: { mysql: { ${options} } }`,
      );
      await host.writeFile(
        '/etc/systemd/system/hostkeel-take-mysql.service.d/aws.conf',
        `[Service]\n${environmentOf(cluster.aws)}\n`,
      );
    }
    return cluster;
  },
  start: async (plain) => {
    await startPlainServer(plain, 'mariadb', [
      '--innodb-buffer-pool-size=256M',
      '--max-binlog-size=1G',
      '--sync-binlog=1',
      '--character-set-server=utf8mb4',
    ]);
    await sql(plain, sourceAccount('mariadb'));
  },
  insert: (first, last) => `SET sql_log_bin = 0; INSERT INTO bench.sbtest1
    SELECT seq, seq, '', '', REPEAT(MD5(seq), 22) FROM bench.seq_${first}_to_${last}`,
  sizeQuery: `ANALYZE LOCAL TABLE bench.sbtest1;
    SELECT data_length + index_length FROM information_schema.tables WHERE table_name = 'sbtest1'`,
  primaryOf: (hosts) => standbyPrimaryOf(hosts, 'mariadb'),
  cutOver: async (primary, plain) => {
    const { printing } = await awaitingCutover(primary);
    await sql(plain, 'SET GLOBAL read_only = 1');
    const printed = await printing;
    if (!printed.includes('The cluster is writable.')) throw new Error(printed);
  },
};

const postgresql: Source = {
  name: 'postgresql',
  title: 'PostgreSQL',
  lay: async () => {
    const yaml = `${postgresqlYaml}      source: { hosts: [${sourceAddress}], authority: none }
      settings: { wal_level: logical }
      users: { client: {}, ${account.user}: {} }
`;
    const cluster = await layCluster({ name: 'move', memoryMb, yaml, server: 'postgresql' });
    await cluster.aws.world.putSecret(postgresqlSecretName, {
      ...postgresqlSecrets,
      client: password,
      [account.user]: account.password,
      source: sourceLogin,
    });
    return cluster;
  },
  start: async (plain) => {
    const start = `bin=$(echo /usr/lib/postgresql/*/bin)
      install -d -o postgres /srv/plain /run/postgresql
      runuser -u postgres -- $bin/initdb -D /srv/plain --no-sync --locale=C.UTF-8 --auth-local=trust
      echo 'host all all all scram-sha-256' >>/srv/plain/pg_hba.conf
      systemd-run --unit=plain --uid=postgres $bin/postgres -D /srv/plain -h '*' -k /run/postgresql --wal_level=logical --timezone=UTC`;
    await plain.run(['sh', '-ec', start], { cwd: '/', timeoutMs: 300_000 });
    const answers = async () => (await sql(plain, 'SELECT 1')) === '1';
    await until('the plain server answers', answers, () => plain.journal('plain'));
    await sql(
      plain,
      `CREATE ROLE shop LOGIN PASSWORD ${literal(postgresqlSecrets.db)};
      CREATE ROLE mover LOGIN SUPERUSER PASSWORD ${literal(sourceLogin.password)}`,
    );
    await sql(plain, 'CREATE DATABASE shop OWNER shop');
  },
  insert: (first, last) => `INSERT INTO bench.sbtest1
    SELECT id, id, '', '', repeat(md5(id::text), 22) FROM generate_series(${first}, ${last}) AS id`,
  sizeQuery: "ANALYZE bench.sbtest1; SELECT pg_total_relation_size('bench.sbtest1')",
  primaryOf: async (hosts) => {
    const hasOne = async () => (await primaryHostOf(hosts)) !== undefined;
    await until('the standby has a primary', hasOne, async () => 'none', 300_000);
    return primaryHostOf(hosts);
  },
  cutOver: (primary) => cutover(primary, 0, '--wait', '1m', '--yes'),
};

export const sources: readonly Source[] = [postgresql, mariadb];
