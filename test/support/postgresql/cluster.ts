/** Helpers for the tests of a PostgreSQL cluster on hosts. */

import { expect, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, type Seen, startLoad } from '../../../lab/client/load.ts';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import {
  agent,
  isShut,
  sentenceOf,
  sql,
  until,
  untilAnswered,
  untilConverged,
  writableHostsOf,
} from '../../../lab/cluster/look.ts';
import { primaryHostOf, streamsFrom } from '../../../lab/cluster/standing.ts';

/** Returns the primary, once all others stream from it and its loss would be survived. */
export const untilWhole = async (hosts: readonly Host[]): Promise<Host> => {
  const isStreaming = async () => {
    const { address } = await primaryHostOf(hosts);
    return (
      (await Promise.all(hosts.map(streamsFrom))).filter((source) => source === address).length ===
      hosts.length - 1
    );
  };
  await until(
    'all replicas stream',
    isStreaming,
    async () => (await Promise.all(hosts.map(sentenceOf))).join('\n'),
    360_000,
    1_000,
  );
  await untilConverged(hosts);
  // A primary with restored or adopted data restarts once more, to become lossless.
  const primary = await vi.waitFor(() => primaryHostOf(hosts), patiently);
  await untilAnswered(primary, ['status'], 0, 'would be survived.');
  return primary;
};

export const rolesOf = async (hosts: readonly Host[]) => {
  const primary = await untilWhole(hosts);
  return [primary, ...hosts.filter((host) => host !== primary)] as unknown as readonly [Host, Host, Host];
};

export const succeeds = async (host: Host, ...args: readonly string[]): Promise<string> => {
  const { code, stdout, stderr } = await agent(host, ...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
};

/** Plays a scenario under the clients' load, and expects every acknowledged row on every server afterwards. */
export const underLoad = async (
  cluster: Cluster,
  play: (load: Load, roles: readonly [Host, Host, Host]) => Promise<unknown>,
  survivors = cluster.hosts,
): Promise<Seen> => {
  const roles = await rolesOf(cluster.hosts.filter((host) => host.leaderPid() !== undefined));
  const load = await startLoad(cluster, { idle: false });
  await play(load, roles);
  await load.untilAcknowledged(Date.now(), survivors);
  await untilWhole(survivors);
  const seen = await load.stop(survivors);
  console.log(describeSeen(expect.getState().currentTestName ?? '', seen));
  expect(faultsOf(seen)).toEqual([]);
  return seen;
};

/** How the host's data was replaced so far: `copied` or `rewound`, in order. */
export const fillsOf = async (host: Host): Promise<readonly string[]> =>
  (await host.journal('hostkeel-db.fill.service')).match(/(copied|rewound)$/gm) ?? [];

/** A server that is stopped, stopping or in recovery. Any other error, such as a timeout, proves no fence. */
const fenced =
  /ERROR (25006|57P0[13])\b|ECONNREFUSED|ENOENT|the database system is (shutting down|starting up|not (yet )?accepting)/;

/** No client reaches it while it is writable. In the end, one on its own host cannot commit even without waiting for a replica. */
export const expectFenced = async (host: Host): Promise<void> => {
  const isWritable = async (): Promise<boolean> => (await writableHostsOf([host])).length > 0;
  expect((await isShut(host)) || !(await isWritable())).toBe(true);
  await expect.poll(isWritable, { timeout: 30_000, interval: 500 }).toBe(false);
  await expect(sql(host, 'SET synchronous_commit = local; CREATE TABLE late ()')).rejects.toThrow(fenced);
};

export const patiently = { timeout: 120_000, interval: 1_000 };

export const reconfigure = async (hosts: readonly Host[], yaml: string): Promise<void> => {
  for (const host of hosts) {
    await host.writeFile('/etc/hostkeel/agent.yaml', yaml);
    await host.run(['systemctl', 'reload', '--no-block', 'hostkeel']);
  }
};

/** Logs in with the key replication, as somebody who has stolen it would. Returns `ok`, or the server's refusal. */
export const asReplicator = async (from: Host, to: Host, more = ''): Promise<string> => {
  const conninfo = `host=${to.address} user=hostkeel_replication dbname=postgres passfile=/etc/hostkeel-db/pgpass ${more}`;
  const { code, stderr } = await from.exec(['psql', '-Xw', conninfo, '-c', 'SHOW port']);
  return code === 0 ? 'ok' : stderr;
};

export const untilCertificateNeeded = async (hosts: readonly Host[]): Promise<void> => {
  for (const host of hosts)
    await expect
      .poll(() => asReplicator(host, host), patiently)
      .toContain('requires a valid client certificate');
};

export const deniedTo = async (host: Host, unit: string): Promise<string> =>
  (await host.run(['systemctl', 'show', '--value', '--property=IPAddressDeny', unit])).trim();
