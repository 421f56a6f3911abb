/** What an application on a member finds with its URL, on the router's port for reads, and behind the pooler. */
import { once } from 'node:events';
import { expect } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import type { Cluster } from '../../../../lab/cluster/cluster.ts';
import { wordsOf } from '../../../../lab/cluster/server.ts';
import { withSqlSession } from '../../../../lab/cluster/sql.ts';
import { driverOf } from '../../../../lab/database/index.ts';
import { rolesOf } from '../../../support/postgresql/cluster.ts';
import { askPooler } from '../../../support/router/pooler.ts';
import { patiently, urlFile } from './laid.ts';

const isPostgresql = (host: Host): boolean => driverOf(host).name === 'postgresql';

/**
 * The server's own client, which reads statements from its input, and ends at the first error. It uses TLS only if the URL asks for
 * that. MySQL's clients take no URL, so they get its parts as options.
 */
const clientOn = async (host: Host, port?: number) => {
  const url = new URL((await host.readFile(urlFile)).trim());
  if (port !== undefined) url.port = String(port);
  if (isPostgresql(host))
    return ['env', 'PGSSLMODE=disable', 'psql', '-XwqAt', '--set=ON_ERROR_STOP=1', String(url)];
  const { client } = wordsOf(host);
  const { username, password, hostname, pathname, searchParams } = url;
  const mode = searchParams.get('ssl-mode') ?? 'DISABLED';
  const authority = searchParams.get('ssl-ca');
  const tls =
    client === 'mariadb'
      ? [mode === 'DISABLED' ? '--skip-ssl' : '--skip-ssl-verify-server-cert']
      : [`--ssl-mode=${mode}`];
  return [
    ...[
      'env',
      `MYSQL_PWD=${decodeURIComponent(password)}`,
      client,
      '-NB',
      '--unbuffered',
      '--skip-reconnect',
    ],
    ...[`-u${username}`, `-h${hostname}`, `-P${url.port}`, ...tls],
    ...(authority === null ? [] : [`--ssl-ca=${authority}`]),
    pathname.slice(1),
  ];
};

export const urlAsksForTls = async ({ hosts }: Cluster): Promise<void> => {
  const [primary, host] = await rolesOf(hosts);
  const protocol = isPostgresql(host)
    ? 'SELECT version FROM pg_stat_ssl WHERE pid = pg_backend_pid()'
    : "SHOW SESSION STATUS LIKE 'Ssl_version'";
  const input = `SELECT ${driverOf(host).ownAddress}; ${protocol};`;
  const answer = await host.run(await clientOn(host), { input });
  expect(answer.trim().split('\n')).toEqual([primary.address, expect.stringMatching(/TLSv1\.[23]$/)]);
};

/** A session that asks each second which server it has. */
const sessionOn = async (host: Host, port: number) => {
  const script = `while echo 'SELECT ${driverOf(host).ownAddress};'; do sleep 1; done | "$@"`;
  const child = host.spawn(['sh', '-c', script, 'session', ...(await clientOn(host, port))]);
  if (child.stdout === null) throw new Error('the client has no output to read');
  const [first] = await once(child.stdout, 'data', { signal: AbortSignal.timeout(60_000) });
  child.stdout.resume();
  return { address: String(first).split('\n')[0], isOpen: () => child.exitCode === null };
};

/** The replica applies nothing meanwhile, as behind a long report. */
const whileBehind = (replica: Host, work: () => Promise<void>): Promise<void> =>
  withSqlSession(replica, async (run) => {
    await run(isPostgresql(replica) ? 'SELECT pg_wal_replay_pause()' : 'LOCK TABLES client.numbers READ');
    await work().finally(() =>
      run(isPostgresql(replica) ? 'SELECT pg_wal_replay_resume()' : 'UNLOCK TABLES'),
    );
  });

export const closesLaggingSessions = async ({ hosts }: Cluster): Promise<void> => {
  const [primary, ...replicas] = await rolesOf(hosts);
  // The port leads to the replica with the fewest connections, so each gets one.
  const stale = await sessionOn(primary, 6447);
  const current = await sessionOn(primary, 6447);
  expect([stale.address, current.address].toSorted()).toEqual(replicas.map(({ address }) => address));
  const behind = replicas.find(({ address }) => address === stale.address) as Host;
  await whileBehind(behind, async () => {
    await expect.poll(stale.isOpen, patiently).toBe(false);
    expect(current.isOpen()).toBe(true);
    expect((await sessionOn(primary, 6447)).address).toBe(current.address);
  });
};

export const resetsPooledConnections = async ({ hosts }: Cluster): Promise<void> => {
  const [, host] = await rolesOf(hosts);
  await host.writeFile(
    '/etc/hostkeel/conf.d/pooler.yaml',
    'services: { router: { options: { pooler: {} } } }\n',
  );
  await host.run(['systemctl', 'reload', 'hostkeel']);
  await expect.poll(() => askPooler(host, 'SELECT 1'), patiently).toBe('1');
  const process = 'SELECT pg_backend_pid()';
  const first = await askPooler(host, `PREPARE mine AS SELECT 'of the first client'; ${process}`);
  expect(await askPooler(host, process)).toBe(first);
  expect(await askPooler(host, 'EXECUTE mine')).toContain('"mine" does not exist');
};
