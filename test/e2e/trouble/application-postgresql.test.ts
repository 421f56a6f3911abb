/** Gitea moves in from a plain PostgreSQL while in use, and goes through a switchover and a lost host behind the pooler. */
import { afterAll, beforeAll, expect, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  type Cluster,
  hurried,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
  spreadOverZones,
} from '../../../lab/cluster/cluster.ts';
import { postgresql15Packages } from '../../../lab/cluster/images.ts';
import { sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { givePassword, poolerPort } from '../../../lab/cluster/pooler.ts';
import { sourceLogin } from '../../../lab/cluster/standby.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { type Gitea, giteaImage, installGitea } from '../../support/applications/gitea.ts';
import { type ApplicationLedger, openApplicationLedger } from '../../support/applications/ledger.ts';
import { bootApplicationHost, startRouter } from '../../support/applications/router.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';
import { patiently, reconfigure, untilWhole } from '../../support/postgresql/cluster.ts';
import { adminLogin, sourceAccounts } from '../../support/postgresql/old-schema.ts';

const address = '10.77.0.30';

const movedYaml = `${postgresqlYaml}      settings: { wal_level: logical }\n`;
const standbyYaml = `${movedYaml}      source: { hosts: [${address}], authority: none }\n`;

const poolerYaml = `secrets: { provider: file, credentials: /etc/hostkeel/secrets.json }
services:
  router:
    profile: router
    options:
      group: orders
      protocol: postgresql
      pooler: { users: [shop], authority: /etc/hostkeel/orders.pem }
`;

let cluster: Cluster;
let plain: Host;
let applicationHost: Host;
let primary: Host;
let gitea: Gitea;
let ledger: ApplicationLedger;

const step = stepsWith((title) => ledger.audit(title));

const startDebianServer = async (host: Host): Promise<void> => {
  const start = `pg_createcluster 15 main --locale C.UTF-8 -o 'listen_addresses=*' -o wal_level=logical -o max_slot_wal_keep_size=1GB -- --auth-local=trust
    echo 'host all all samenet scram-sha-256' >> /etc/postgresql/15/main/pg_hba.conf
    systemctl start postgresql@15-main`;
  await host.boot();
  await host.run(['sh', '-ec', start]);
};

beforeAll(async () => {
  const plainImage = await postgresql15Packages();
  const applicationImage = await giteaImage();
  cluster = await layCluster({ name: 'gitea', server: 'postgresql', yaml: hurried(standbyYaml) });
  await spreadOverZones(cluster);
  plain = await cluster.bed.addHost({ name: 'plain', address, image: plainImage });
  await startDebianServer(plain);
  await sql(plain, `CREATE ROLE shop LOGIN PASSWORD '${postgresqlSecrets.db}'`);
  await sql(plain, 'CREATE DATABASE shop OWNER shop');
  applicationHost = await bootApplicationHost(cluster, applicationImage);
  gitea = await installGitea(applicationHost, { address: `${address}:5432`, name: 'shop' });
  ledger = openApplicationLedger(gitea);
  await ledger.audit('on the plain server');
}, 1_500_000);
afterAll(async () => {
  await ledger?.stop();
  await cluster?.down();
}, 300_000);

step('fails no request while a standby copies and compares its database', async () => {
  await sql(plain, sourceAccounts);
  await cluster.aws.world.putSecret(postgresqlSecretName, {
    ...postgresqlSecrets,
    source: sourceLogin,
    'source-admin': adminLogin,
  });
  await Promise.all(cluster.hosts.map((host) => host.boot('started')));
  primary = await vi.waitFor(() => primaryHostOf(cluster.hosts), { ...patiently, timeout: 300_000 });
  await untilAnswered(primary, ['status'], 0, `follows ${address}`, 300_000);
  expect(await operate(primary, 'cutover --check')).toContain('all are equal');
});

step('goes on through the pooler after the cutover', async () => {
  await givePassword(applicationHost, postgresqlSecrets.db);
  await applicationHost.writeFile('/etc/hostkeel/orders.pem', await operate(primary, 'authority db'));
  await startRouter(cluster, applicationHost, poolerYaml);
  await untilConverged([applicationHost]);
  await untilAnswered(applicationHost, ['check', 'router'], 1, 'until agent cutover');
  await ledger.withOutage(async () => {
    console.log(/Writes stopped .*? s\./.exec(await operate(primary, 'cutover --yes'))?.[0]);
    await gitea.pointAt({ address: `127.0.0.1:${poolerPort}`, name: 'shop?binary_parameters=yes' });
  });
  await untilAnswered(applicationHost, ['check', 'router'], 0, 'shop logs in');
});

step('fails no request while the move ends', async () => {
  await operate(primary, 'cutover --detach --yes');
  await plain.pullPlug();
  await reconfigure(cluster.hosts, hurried(movedYaml));
  for (const host of cluster.hosts)
    await expect
      .poll(() => host.run(['ls', '/etc/systemd/system']), patiently)
      .not.toContain('hostkeel-db.source');
  await untilWhole(cluster.hosts);
});

step('fails no request in a switchover', async () => {
  const former = primary;
  await operate(former, 'switchover --yes');
  primary = await untilWhole(cluster.hosts);
  expect(primary.name).not.toBe(former.name);
});

step('goes on by itself after the primary has lost power', () => ledger.withOutage(() => primary.pullPlug()));

step('fails no request while the lost host returns', async () => {
  await primary.boot('started');
  await untilWhole(cluster.hosts);
});
