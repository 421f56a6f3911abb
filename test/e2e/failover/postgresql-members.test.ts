/** PostgreSQL's members verify each other, with the operator's server certificates and through changes of their authority. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type Cluster,
  hurried,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
} from '../../../lab/cluster/cluster.ts';
import { sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { allowOperator } from '../../../lab/cluster/policy.ts';
import { operate } from '../../support/journey/steps.ts';
import {
  asReplicator,
  patiently,
  rolesOf,
  underLoad,
  untilCertificateNeeded,
} from '../../support/postgresql/cluster.ts';
import { operatorCertificates } from '../../support/pulsar/certificates.ts';

let cluster: Cluster;

beforeAll(async () => {
  const yaml = hurried(
    `${postgresqlYaml}      tls: { certificates: secret }\n`,
    'cycle: 5s',
    'discovery: 4s',
  );
  cluster = await layCluster({ name: 'pg-members', server: 'postgresql', yaml });
  const addresses = cluster.hosts.map(({ address }) => address);
  const { authority, certificate, key } = operatorCertificates({
    subject: '/CN=hostkeel_replication',
    addresses,
  });
  const own = { 'tls-authority': authority, 'tls-certificate': certificate, 'tls-key': key };
  await cluster.aws.world.putSecret(postgresqlSecretName, { ...postgresqlSecrets, ...own });
  await cluster.bed.bootAll();
});
afterAll(() => cluster?.down());

const presenting = (path: string): string => `sslmode=require sslcert=${path} sslkey=${path}`;

it("replicas check the primary's address, and no certificate of the operator's logs in as a member", async () => {
  const [primary, one] = await rolesOf(cluster.hosts);
  await untilCertificateNeeded(cluster.hosts);
  expect(await sql(one, 'SELECT conninfo FROM pg_stat_wal_receiver')).toContain('sslmode=verify-full');
  expect(await asReplicator(one, primary, presenting('/etc/hostkeel-db/server.pem'))).toContain('SSL');
  expect(await asReplicator(one, primary, presenting('/etc/hostkeel-db/member.pem'))).toBe('ok');
});

it("a rotation ends a member's stolen certificate, and replicas connect with their new ones", async () => {
  await allowOperator(cluster.aws, cluster.hosts, 'keys');
  await underLoad(cluster, async (_, [primary, one]) => {
    await one.run(['cp', '/etc/hostkeel-db/member.pem', '/srv/stolen.pem']);
    await operate(one, 'keys rotate tls --ready --timeout 4m');
    expect(await asReplicator(one, primary, presenting('/srv/stolen.pem'))).toContain('SSL');
    await untilAnswered(primary, ['switchover', '--yes'], 0, '');
  });
});

it("replication goes on with a warning while one member has the operator's ssl_ca_file", async () => {
  await underLoad(cluster, async (_, [primary, one]) => {
    await sql(one, "ALTER SYSTEM SET ssl_ca_file = '/etc/hostkeel-db/authority.pem'");
    await sql(one, 'SELECT pg_reload_conf()');
    await untilAnswered(primary, ['status'], 0, 'has its own ssl_ca_file');
    await expect.poll(() => asReplicator(one, primary), patiently).toBe('ok');
    await untilAnswered(primary, ['switchover', '--to', one.name, '--yes'], 0, '');
    expect((await rolesOf(cluster.hosts))[0]).toBe(one);
    await sql(one, 'ALTER SYSTEM RESET ssl_ca_file');
    await untilCertificateNeeded(cluster.hosts);
  });
});
