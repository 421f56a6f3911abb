/** A cluster without TLS is secured, and its keys are replaced, under one load. Each test builds on the one before. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { accounts, password } from '../../../lab/client/ledger.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { stallIn } from '../../../lab/client/pauses.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import { agentYaml, type Cluster, formedCluster, hurried } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { primaryHostOf, replicationOf, untilStreamed } from '../../../lab/cluster/standing.ts';
import { agentKeys, authorityOf, handOutAuthority, untilCluster } from '../../support/failover/operator.ts';
import { shownOf } from '../../support/failover/restart.ts';

const yamlWith = (mode: string): string =>
  hurried(
    agentYaml.replace('profile: mysql\n', `$&    options: { tls: ${mode} }\n`),
    'restart_interval: 2s',
    'discovery: 5s',
    'cycle: 10s',
  );
const slow = 900_000;

let cluster: Cluster;
let load: Load;
let epoch: number;
let judged = 0;
const switchovers: { readonly from: number; readonly to: number }[] = [];

beforeAll(async () => {
  cluster = await formedCluster({ name: 'secured', yaml: yamlWith('off') });
  await untilConverged(cluster.hosts, 300_000);
  load = await startLoad(cluster, { idle: false, clients: 2, authority: authorityOf(cluster) });
  ({ epoch } = await topEpoch(cluster.aws));
}, slow);
afterAll(() => cluster?.down(), 120_000);

// Outside a switchover, every statement and every new connection has to succeed.
afterEach(async () => {
  const rows = load.rows().slice(judged);
  judged += rows.length;
  const outside = rows.filter(
    ({ sent, at }) => !switchovers.some(({ from, to }) => at >= from && sent <= to),
  );
  expect(outside.filter((row) => !isAcknowledged(row)).slice(0, 5)).toEqual([]);
  expect((await topEpoch(cluster.aws)).epoch).toBe(epoch + switchovers.length);
});

const untilAll = (what: string, hosts: readonly Host[], isSo: (host: Host) => Promise<boolean>) =>
  untilCluster(cluster, what, async () => (await Promise.all(hosts.map(isSo))).every(Boolean));
const replicas = async (): Promise<readonly Host[]> => {
  const primary = await primaryHostOf(cluster.hosts);
  return cluster.hosts.filter((host) => host !== primary);
};
const serverStarts = () => Promise.all(cluster.hosts.map((host) => shownOf(host, 'mariadb', 'InvocationID')));

const untilHealthy = async (): Promise<void> => {
  await untilConverged(cluster.hosts, 300_000);
  await untilAnswered(await primaryHostOf(cluster.hosts), ['status'], 0, 'healthy', 300_000);
  await untilStreamed(cluster.hosts, String(Date.now()));
  await load.untilAcknowledged(Date.now(), cluster.hosts);
};

const withoutRestart = async (change: () => Promise<void>): Promise<void> => {
  const before = await serverStarts();
  await change();
  await untilHealthy();
  expect(await serverStarts()).toEqual(before);
};

const configure = async (mode: string): Promise<void> => {
  for (const host of cluster.hosts) {
    await host.writeFile('/etc/hostkeel/agent.yaml', yamlWith(mode));
    await host.run(['systemctl', 'reload', 'hostkeel']);
  }
};

const switchOver = async (): Promise<void> => {
  const primary = await primaryHostOf(cluster.hosts);
  const others = await replicas();
  await untilAnswered(primary, ['switchover', '--dry-run'], 0, 'move from', 300_000);
  const from = Date.now();
  const said = await agent(primary, 'switchover', '--yes');
  expect(said.code, `${said.stdout}${said.stderr}`).toBe(0);
  await load.untilAcknowledged(Date.now(), others);
  switchovers.push({ from, to: Date.now() });
};

const untilVerified = async () =>
  untilAll('the replicas verify the primary', await replicas(), async (host) =>
    /Slave_IO_Running: Yes.*Master_SSL_Allowed: Yes.*Master_SSL_Verify_Server_Cert: Yes/s.test(
      await replicationOf(host),
    ),
  );

it(
  'tls: on takes one switchover',
  async () => {
    const offers = async (host: Host) => (await sql(host, 'SELECT @@have_ssl')) === 'YES';
    await configure('on');
    await untilAll('the replicas offer TLS', await replicas(), offers);
    await switchOver();
    await untilAll('all offer TLS', cluster.hosts, offers);
    await untilVerified();
    await handOutAuthority(cluster);
    await untilHealthy();
  },
  slow,
);

it(
  'tls: require refuses a client without TLS',
  () =>
    withoutRestart(async () => {
      const login = ['--skip-ssl', '-u', accounts.plain.user, `-p${password}`, '-e', 'SELECT 1'];
      const plain = (host: Host) => host.exec(['mariadb', '-h', host.address, ...login]);
      expect(await plain(load.writer)).toMatchObject({ code: 0 });
      await configure('require');
      await untilAll('all refuse it', cluster.hosts, async (host) =>
        /ERROR (1045|3159)/.test((await plain(host)).stderr),
      );
    }),
  slow,
);

it(
  'the authority is replaced',
  () =>
    withoutRestart(async () => {
      const [old] = await handOutAuthority(cluster);
      await agentKeys(cluster, ['rotate', 'tls'], 2);
      expect(await handOutAuthority(cluster)).toHaveLength(2);
      await agentKeys(cluster, ['resume', 'tls', '--ready']);
      const trusted = await handOutAuthority(cluster);
      expect(trusted).toHaveLength(1);
      expect(trusted).not.toContain(old);
    }),
  slow,
);

it(
  'peer is replaced, and the authority stays',
  () =>
    withoutRestart(async () => {
      const before = await handOutAuthority(cluster);
      await agentKeys(cluster, ['rotate', 'peer']);
      expect(await handOutAuthority(cluster)).toEqual(before);
    }),
  slow,
);

it(
  'replication lasts through the next switchover, and no commit was lost',
  async () => {
    await switchOver();
    await untilVerified();
    await untilHealthy();
    const running = load.rows().slice();
    const seen = await load.stop(cluster.hosts);
    // Stopping leaves the last statements in doubt.
    load = { ...load, rows: () => running };
    console.log(`${describeSeen('secured', seen)}; longest stall on one primary: ${stallIn(running)?.ms} ms`);
    expect(faultsOf(seen)).toEqual([]);
  },
  slow,
);

it(
  'tls: off takes one switchover back',
  async () => {
    const isPlain = async (host: Host) => (await sql(host, 'SELECT @@have_ssl')) !== 'YES';
    const primary = await primaryHostOf(cluster.hosts);
    await configure('off');
    await untilAll('the replicas offer no TLS', await replicas(), isPlain);
    await untilAnswered(primary, ['switchover', '--dry-run'], 0, 'move from', 300_000);
    const from = Date.now();
    expect(await agent(primary, 'switchover', '--yes')).toMatchObject({ code: 0 });
    switchovers.push({ from, to: Date.now() });
    await untilAll('none offers TLS', cluster.hosts, isPlain);
    await untilAnswered(primary, ['status'], 0, 'healthy', 300_000);
    await untilStreamed(cluster.hosts, 'without TLS');
  },
  slow,
);
