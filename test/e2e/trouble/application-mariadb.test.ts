/** MediaWiki moves in from a plain MariaDB while in use, and goes through a switchover and a lost host behind the router. */
import { afterAll, beforeAll, expect, vi } from 'vitest';
import { type Host, mariadbImage } from '../../../lab/bed/index.ts';
import {
  agentYaml,
  type Cluster,
  environmentOf,
  hurried,
  layCluster,
  secretName,
  secrets,
  spreadOverZones,
} from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import {
  awaitingCutover,
  sourceAccount,
  sourceLogin,
  standbyPrimaryOf,
  startPlainServer,
} from '../../../lab/cluster/standby.ts';
import { primaryHostOf, untilTopologyIs } from '../../../lab/cluster/standing.ts';
import { type ApplicationLedger, openApplicationLedger } from '../../support/applications/ledger.ts';
import {
  installMediaWiki,
  type MediaWiki,
  mediaWikiImage,
  wikiDatabase,
} from '../../support/applications/mediawiki.ts';
import { bootApplicationHost, startRouter } from '../../support/applications/router.ts';
import { operate, stepsWith } from '../../support/journey/steps.ts';

const address = '10.77.0.30';

const standbyYaml = agentYaml.replace(
  'profile: mysql\n',
  `profile: mysql\n    options: { source: { hosts: [${address}], authority: none } }\n`,
);

const routerYaml = 'services:\n  router: { profile: router, options: { group: orders } }\n';

let cluster: Cluster;
let plain: Host;
let applicationHost: Host;
let primary: Host;
let wiki: MediaWiki;
let ledger: ApplicationLedger;

const step = stepsWith((title) => ledger.audit(title));

/** Waits until a host's status matches, and returns the pattern's group. */
const untilPrinted = (pattern: RegExp): Promise<string> =>
  vi.waitFor(
    async () => {
      const said = await Promise.all(cluster.hosts.map((host) => agent(host, 'status')));
      const printed = said.map(({ stdout }) => stdout.replaceAll(/\s+/g, ' ')).join('\n');
      const found = pattern.exec(printed)?.[1];
      if (found === undefined) throw new Error(`no status matches ${pattern}: ${printed}`);
      return found;
    },
    { timeout: 240_000, interval: 3_000 },
  );

const writeOnAllHosts = async (path: string, yaml: string): Promise<void> => {
  for (const host of cluster.hosts) {
    await host.writeFile(path, yaml);
    await host.run(['systemctl', 'reload', '--no-block', 'hostkeel']);
  }
};

/** Returns the primary, once its loss would be survived. */
const untilWhole = async (): Promise<Host> => {
  await untilConverged(cluster.hosts);
  const writable = await primaryHostOf(cluster.hosts);
  await untilTopologyIs(cluster, writable);
  await untilAnswered(writable, ['status'], 0, 'would be survived.');
  return writable;
};

beforeAll(async () => {
  const plainImage = await mariadbImage();
  const applicationImage = await mediaWikiImage();
  cluster = await layCluster({ name: 'mediawiki', yaml: hurried(standbyYaml) });
  await spreadOverZones(cluster);
  for (const host of cluster.hosts)
    await host.writeFile(
      '/etc/systemd/system/hostkeel-take-mysql.service.d/aws.conf',
      `[Service]\n${environmentOf(cluster.aws)}\n`,
    );
  plain = await cluster.bed.addHost({ name: 'plain', address, image: plainImage });
  await plain.boot();
  await startPlainServer(plain, 'mariadb');
  await sql(plain, wikiDatabase);
  applicationHost = await bootApplicationHost(cluster, applicationImage);
  wiki = await installMediaWiki(applicationHost, address);
  ledger = openApplicationLedger(wiki);
  await ledger.audit('on the plain server');
}, 1_500_000);
afterAll(async () => {
  await ledger?.stop();
  await cluster?.down();
}, 300_000);

step('fails no request while the printed remedies are typed', async () => {
  await sql(plain, sourceAccount('mariadb'));
  await cluster.aws.world.putSecret(secretName, { ...secrets, source: sourceLogin });
  await Promise.all(cluster.hosts.map((host) => host.boot('started')));
  const table = await untilPrinted(/convert (\S+) to InnoDB/);
  expect(table).toBe('`wiki`.`searchindex`');
  await sql(plain, `ALTER TABLE ${table} ENGINE = InnoDB`);
  const settings = await untilPrinted(/add (settings: \{.*?\}) on all hosts/);
  await writeOnAllHosts(
    '/etc/hostkeel/conf.d/source.yaml',
    `services: { mysql: { options: { ${settings} } } }`,
  );
});

step('fails no request while a standby copies and compares its database', async () => {
  primary = await standbyPrimaryOf(cluster.hosts, 'mariadb');
  await untilConverged(cluster.hosts);
  await untilAnswered(primary, ['status'], 0, `is read-only and follows ${address} (0 s behind)`);
  expect(await operate(primary, 'cutover --check')).toContain('all are equal');
});

step('goes on through the router after the cutover', async () => {
  await startRouter(cluster, applicationHost, routerYaml);
  await untilAnswered(applicationHost, ['check', 'router'], 0, 'primary');
  await sql(plain, 'SET GLOBAL event_scheduler = OFF');
  expect(await operate(primary, 'cutover', 4)).toContain('writable');
  const { printing } = await awaitingCutover(primary);
  await ledger.withOutage(async () => {
    await sql(plain, 'SET GLOBAL read_only = 1');
    expect(await printing).toContain('The cluster is writable.');
    await wiki.pointAt('127.0.0.1:6446');
  });
});

step('fails no request while the move ends', async () => {
  await plain.pullPlug();
  await writeOnAllHosts('/etc/hostkeel/agent.yaml', hurried(agentYaml));
  for (const host of cluster.hosts) await untilAnswered(host, ['check', 'orchestrator'], 0, 'quorum');
  await untilWhole();
});

step('goes on by itself after a switchover', async () => {
  const former = primary;
  await ledger.withOutage(() => operate(former, 'switchover --yes'));
  primary = await untilWhole();
  expect(primary.name).not.toBe(former.name);
});

step('goes on by itself after the primary has lost power', () => ledger.withOutage(() => primary.pullPlug()));

step('fails no request while the lost host returns', async () => {
  await primary.boot('started');
  await untilWhole();
  expect(await operate(primary, 'failovers')).toContain(primary.name);
});
