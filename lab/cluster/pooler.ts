/** An application's host with a pooler, and pgbench as its client. */
import { randomBytes } from 'node:crypto';
import type { Host, Image } from '../bed/index.ts';
import { type Cluster, postgresqlSecrets, prepareHost } from './cluster.ts';
import { untilAnswered } from './look.ts';

export const poolerPort = 6449;
export const poolerAuthority = '/etc/hostkeel-router/authority.pem';

const seed = randomBytes(32).toString('hex');

/** The host has a secret of its own, with nothing of the cluster's but the password. */
export const givePassword = (host: Host, password: string): Promise<void> =>
  host.writeFile('/etc/hostkeel/secrets.json', JSON.stringify({ shop: password, tls: seed }), {
    mode: 0o600,
  });

export const poolerYaml = `secrets: { provider: file, credentials: /etc/hostkeel/secrets.json }
services:
  router:
    profile: router
    options:
      group: orders
      protocol: postgresql
      bind: 0.0.0.0
      hold: 100s
      pooler: { users: [shop], authority: /etc/hostkeel/orders.pem }
`;

/** For a cluster that has formed. Resolves when the user `shop` reaches the primary. */
export const addPooler = async (
  { bed, aws, hosts }: Cluster,
  image?: Image,
  number = 1,
  yaml = poolerYaml,
): Promise<Host> => {
  const address = `10.77.0.${50 + number}`;
  const { id } = await aws.world.runInstance({ address });
  const host = await bed.addHost({
    name: `shop-${number}`,
    address,
    instanceId: id,
    ...(image && { image }),
  });
  await prepareHost(host, aws, yaml);
  await givePassword(host, postgresqlSecrets.db);
  await host.writeFile(
    '/etc/hostkeel/orders.pem',
    await (hosts[0] as Host).run(['agent', 'authority', 'db']),
  );
  await host.boot();
  await untilAnswered(host, ['check', 'router'], 0, 'shop logs in');
  return host;
};

export const throughPooler = `host=127.0.0.1 port=${poolerPort} user=shop dbname=shop sslmode=verify-full sslrootcert=${poolerAuthority}`;

export const asShop = { env: { PGPASSWORD: postgresqlSecrets.db } };

export interface Pgbench {
  /** What it says of aborted clients; empty if there is none. */
  readonly errors: string;
  readonly transactions: number;
  /** When each ended, Unix ms, in order. */
  readonly ends: readonly number[];
}

/** Runs pgbench's own transaction with prepared statements, until `stop`. Its tables must exist. */
export const startPgbench = async (host: Host, to = throughPooler) => {
  const folder = (await host.run(['mktemp', '-d'])).trim();
  const script =
    'echo $$ >pid; exec pgbench --no-vacuum --protocol=prepared --client=4 --rate=20 --time=7200 --log "$0"';
  const ended = host.exec(['sh', '-c', script, to], { ...asShop, cwd: folder, timeoutMs: 7_200_000 });
  return {
    stop: async (): Promise<Pgbench> => {
      // As when its time is over.
      await host.exec(['sh', '-c', 'kill -ALRM $(cat pid)'], { cwd: folder });
      const { code, stderr } = await ended;
      const log = await host.run(['sh', '-c', 'cat pgbench_log.* || true'], { cwd: folder });
      const ends = [...log.matchAll(/^(?:\d+ ){4}(\d+) (\d+)/gm)].map(
        ([, s, us]) => Number(s) * 1_000 + Number(us) / 1_000,
      );
      return { errors: code === 0 ? '' : `exit ${code}: ${stderr}`, transactions: ends.length, ends };
    },
  };
};
