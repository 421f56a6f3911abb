/** A pool holds every connection of all servers, and takes each that becomes free. Each test builds on the one before. */
import { afterAll, beforeAll, expect } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { type Crowd, startCrowd } from '../../../../lab/client/crowd.ts';
import { type Cluster, type ClusterOptions, hurried, layCluster } from '../../../../lab/cluster/cluster.ts';
import { agent, sql, untilAnswered } from '../../../../lab/cluster/look.ts';
import { stepsWith } from '../../../support/journey/steps.ts';
import {
  fillsOf,
  patiently,
  reconfigure,
  succeeds,
  untilWhole,
} from '../../../support/postgresql/cluster.ts';

export interface CrowdScenario extends Pick<ClusterOptions, 'name' | 'server'> {
  readonly yaml: string;
  /** The `max_connections` that the file leads to. */
  readonly connections: number;
}

export const describeCrowd = ({ yaml, connections, ...options }: CrowdScenario): void => {
  const isPostgresql = options.server === 'postgresql';
  let cluster: Cluster;
  let crowd: Crowd | undefined;
  let primary: Host;

  beforeAll(async () => {
    cluster = await layCluster({ ...options, yaml: hurried(yaml) });
    await cluster.bed.bootAll();
    primary = await untilWhole(cluster.hosts);
  }, 900_000);
  afterAll(async () => {
    await crowd?.stop();
    await cluster?.down();
  }, 120_000);
  const step = stepsWith(async () => undefined);

  const others = (): readonly Host[] => cluster.hosts.filter((host) => host !== primary);

  const untilPromised = async (): Promise<string> => {
    await crowd?.untilFull(cluster.hosts);
    return untilAnswered(primary, ['status'], 1, 'would be survived.', 120_000);
  };

  step('status names the cause, asks for no restart, and agent sql and agent sessions get in', async () => {
    crowd = await startCrowd(cluster);
    // Each replica's agent reports it with its own next cycle.
    const refusing = async () => (await untilPromised()).match(/it refuses new connections/g);
    await expect.poll(refusing, patiently).toHaveLength(2);
    const status = await untilPromised();
    console.log(status);
    expect(status).toContain('too many connections');
    expect(status).not.toContain('after you have corrected');
    expect(status).not.toContain('agent restart');
    expect(status).not.toContain('can log in');
    for (const host of cluster.hosts)
      expect(await succeeds(host, 'sql', '-e', 'SELECT 6 * 7')).toContain('42');
    expect(await succeeds(primary, 'sessions')).toMatch(
      new RegExp(` has \\d\\d+ of ${connections} connections`),
    );
  });

  step('a switchover works', async () => {
    await succeeds(primary, 'switchover', '--yes');
    primary = (await crowd?.untilAcknowledged(others())) ?? primary;
    await untilPromised();
  });

  /** Returns the lost host. It goes on writing to its log while it is cut off, so it has something to undo. */
  const losePrimary = async (): Promise<Host> => {
    const lost = primary;
    const survivors = others();
    await crowd?.untilAcknowledged([lost]);
    const names = survivors.map(({ name }) => name);
    await cluster.bed.partition([lost.name], names);
    if (isPostgresql) await sql(lost, 'SET synchronous_commit = local; CREATE TABLE alone ()');
    await lost.pullPlug();
    await cluster.bed.heal();
    primary = (await crowd?.untilAcknowledged(survivors)) ?? primary;
    return lost;
  };

  step('the primary is lost, a client commits again, and the former primary rejoins', async () => {
    const lost = await losePrimary();
    await lost.boot();
    await untilPromised();
    if (isPostgresql) expect((await fillsOf(lost)).at(-1)).toBe('rewound');
  });

  if (isPostgresql)
    step('without reserved connections, as before version 16, the former primary takes a copy', async () => {
      const lost = await losePrimary();
      // A new primary grants it once more, and has done so by the end of a cycle.
      await agent(primary, 'once');
      await sql(primary, 'REVOKE pg_use_reserved_connections FROM hostkeel_replication');
      await lost.boot();
      // It tries pg_rewind thirty times first.
      await expect
        .poll(async () => (await fillsOf(lost)).at(-1), { ...patiently, timeout: 240_000 })
        .toBe('copied');
      await untilPromised();
      expect(await lost.journal('hostkeel-db.fill.service')).toContain('no connection left for pg_rewind');
    });

  step('no acknowledged row is missing, and max_connections is as configured', async () => {
    const acknowledged = (await crowd?.stop()) ?? [];
    await untilWhole(cluster.hosts);
    const limit = isPostgresql ? 'SHOW max_connections' : 'SELECT @@max_connections';
    for (const host of cluster.hosts) {
      const missing = async () => {
        const stored = new Set((await sql(host, 'SELECT n FROM client.numbers')).split('\n'));
        return acknowledged.filter((n) => !stored.has(n));
      };
      await expect.poll(missing, patiently).toEqual([]);
      await expect.poll(() => sql(host, limit), patiently).toBe(`${connections}`);
    }
    console.log(`${acknowledged.length} rows were acknowledged`);
  });

  if (isPostgresql) return;

  step('without the admin port, the promise is withdrawn while the servers are full', async () => {
    await reconfigure(cluster.hosts, hurried(yaml.replace('      settings:', '      admin_port: false\n$&')));
    for (const host of cluster.hosts)
      await expect
        .poll(async () => await host.run(['ls', '/etc/mysql/hostkeel']), patiently)
        .not.toContain('admin-port');
    crowd = await startCrowd(cluster);
    await crowd.untilFull(cluster.hosts);
    const status = await untilAnswered(
      primary,
      ['status'],
      1,
      'would NOT be survived: clients use all connections',
    );
    console.log(status);
    expect(status).not.toContain('agent restart');
    // The agent may get the one reserved connection, or not.
    const { code, stdout, stderr } = await agent(primary, 'switchover', '--yes');
    if (code !== 0) expect(stdout + stderr).toContain('clients use all its connections');
    await crowd.stop();
    await untilWhole(cluster.hosts);
  });
};
