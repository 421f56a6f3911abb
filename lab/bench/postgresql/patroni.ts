/** Debian's Patroni and etcd under their own units, with strict quorum commit. */
import { type Host, type Image, withPackages } from '../../bed/index.ts';
import { type Cluster, secrets } from '../../cluster/cluster.ts';
import { sql, until } from '../../cluster/look.ts';
import { primaryHostOf } from '../../cluster/standing.ts';
import type { Manager } from './manager.ts';

export const withPatroni = (image: Image): Promise<Image> =>
  withPackages(
    image,
    'patroni',
    ['patroni', 'python3-etcd', 'etcd-server', 'etcd-client'],
    'systemctl disable patroni etcd',
  );

interface Tuning {
  /** Each has its own data, in PostgreSQL and in etcd. */
  readonly scope: string;
  readonly timing?: object;
  readonly parameters?: object;
}

const configPath = '/etc/patroni/config.yml';

const etcdEnvironment = (
  { scope }: Tuning,
  { name, address }: Host,
  hosts: readonly Host[],
): string => `ETCD_NAME=${name}
ETCD_DATA_DIR=/var/lib/etcd/${scope}
ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380
ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${address}:2380
ETCD_ADVERTISE_CLIENT_URLS=http://${address}:2379
ETCD_INITIAL_CLUSTER=${hosts.map((host) => `${host.name}=http://${host.address}:2380`).join()}
`;

const configOf = ({ scope, timing, parameters }: Tuning, { name, address }: Host): object => ({
  scope,
  name,
  restapi: { listen: '0.0.0.0:8008', connect_address: `${address}:8008` },
  // Only its own host's member, so that it never waits for a dead one.
  etcd3: { hosts: ['127.0.0.1:2379'], use_proxies: true },
  watchdog: { mode: 'off' },
  bootstrap: {
    initdb: ['data-checksums', { locale: 'C.UTF-8' }],
    dcs: {
      ...timing,
      synchronous_mode: 'quorum',
      synchronous_mode_strict: true,
      postgresql: { use_pg_rewind: true, parameters: { shared_buffers: '128MB', ...parameters } },
    },
  },
  postgresql: {
    listen: '0.0.0.0:5432',
    connect_address: `${address}:5432`,
    data_dir: `/var/lib/postgresql/${scope}`,
    bin_dir: '/usr/lib/postgresql/17/bin',
    use_unix_socket: true,
    parameters: { unix_socket_directories: '/run/postgresql' },
    basebackup: { checkpoint: 'fast' },
    authentication: {
      superuser: { username: 'postgres', password: secrets.monitor },
      replication: { username: 'replicator', password: secrets.replication },
    },
    pg_hba: ['local all postgres trust', 'host all,replication all samenet scram-sha-256'],
  },
});

const patronictl = (host: Host, ...args: readonly string[]): Promise<string> =>
  host.run(['patronictl', '-c', configPath, ...args]);

/** A new leader of etcd renews all leases, also that of a dead primary. */
const moveEtcdLeader = async (to: Host, hosts: readonly Host[]): Promise<void> => {
  const [, id = ''] = (await to.run(['etcdctl', 'endpoint', 'status'])).split(', ');
  const endpoints = hosts.map(({ address }) => `${address}:2379`).join();
  await to.run(['etcdctl', `--endpoints=${endpoints}`, 'move-leader', id]);
};

export const quorumStandbys = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'";

const untilReady = async ({ hosts }: Cluster): Promise<void> => {
  const members = (): Promise<string> => patronictl(hosts[0] as Host, 'list', '--format', 'tsv');
  // After a boot, etcd still has what the members said before it.
  const isReady = async (): Promise<boolean> =>
    (await sql(await primaryHostOf(hosts), quorumStandbys)) === '2' &&
    (await members()).match(/Quorum Standby\tstreaming/g)?.length === 2;
  await until('Patroni has two quorum standbys', isReady, members, 180_000, 1_000);
  const primary = await primaryHostOf(hosts);
  await moveEtcdLeader(hosts.find((host) => host !== primary) as Host, hosts);
};

const patroni = (name: string, tuning: Tuning): Manager => ({
  name,
  units: ['etcd.service', 'patroni.service'],
  configure: async (host, hosts) => {
    await host.writeFile('/etc/default/etcd', etcdEnvironment(tuning, host, hosts));
    await host.writeFile(configPath, JSON.stringify(configOf(tuning, host)));
    // Patroni sleeps for 5 s if etcd is not up yet.
    await host.writeFile('/etc/systemd/system/patroni.service.d/etcd.conf', '[Unit]\nAfter=etcd.service\n');
  },
  untilReady,
  switchover: async (primary, to) => {
    const said = await patronictl(primary, 'switchover', '--force', '--candidate', to.name);
    // It exits with 0 after a refusal too.
    if (!said.includes('Successfully switched over')) throw new Error(said);
  },
  copyCommand: (replica) => [
    'patronictl',
    '-c',
    configPath,
    'reinit',
    '--force',
    '--wait',
    tuning.scope,
    replica.name,
  ],
});

export const patroniDefaults: Manager = patroni('Patroni, defaults', { scope: 'defaults' });

/** Patroni raises any lower timing to these values. */
export const patroniShortest: Manager = patroni('Patroni, shortest', {
  scope: 'shortest',
  timing: { ttl: 20, loop_wait: 1, retry_timeout: 3 },
  parameters: { wal_retrieve_retry_interval: '100ms' },
});
