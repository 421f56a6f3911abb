/** A client on the server's own socket, where no answer is held, cancels a commit that waits: a check warns, and a failover's verdict names the loss. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  agentYaml,
  type Cluster,
  formedCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { sql, writableHostsOf } from '../../../lab/cluster/look.ts';
import { failoversOutputOf } from '../../../lab/cluster/timeline.ts';
import { patiently, rolesOf, succeeds } from '../../support/postgresql/cluster.ts';

const servers = {
  mariadb: {
    yaml: withoutOrchestrator(agentYaml),
    client: 'mariadb -Ne',
    // One commit waits for its whole group. Its end answers the others.
    cancel: `for id in $(ask "SELECT id FROM information_schema.processlist WHERE info LIKE 'INSERT%'"); do ask "KILL QUERY $id" || :; done`,
    waiting: "SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync%'",
    show: (file: string) => `cat ${file}`,
    warning: 'commits without a replica, as it does after KILL QUERY',
  },
  postgresql: {
    yaml: postgresqlYaml,
    client: 'runuser -u postgres -- psql -XAt -c',
    cancel: `ask "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"`,
    waiting: "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'",
    show: (file: string) => `tar -xzOf ${file} | grep -ao 'row-[a-z]*'`,
    warning: 'clients have cancelled commits that waited for a replica',
  },
} as const;

describe.each(['mariadb', 'postgresql'] as const)('%s', { timeout: 400_000 }, (server) => {
  const { yaml, client, cancel, waiting, show, warning } = servers[server];
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await formedCluster({ name: 'cancelled', yaml, server });
  }, 900_000);
  afterAll(() => cluster?.down(), 120_000);

  const cutOff = ([primary, ...others]: readonly [Host, ...Host[]]) =>
    cluster.bed.partition(
      [primary.name],
      others.map(({ name }) => name),
    );

  /** `ending`: the shell command that ends the wait. Resolves to whether the client saw its row committed. */
  const insert = async (host: Host, row: string, ending: string): Promise<boolean> => {
    const script = `ask() { ${client} "$1"; }; ask "INSERT INTO t.rows_ VALUES ('${row}')" & insert=$!
      while kill -0 $insert && [ "$(ask "${waiting}")" = 0 ]; do :; done; ${ending}; wait $insert`;
    return (await host.exec(['sh', '-c', script], { cwd: '/' })).code === 0;
  };

  const verdictOn = async (host: Host) => {
    const { failovers } = await failoversOutputOf(host);
    return failovers.findLast(({ verdict }) => verdict)?.verdict;
  };

  /** The primary is cut off with one waiting commit, and comes back to a successor. */
  const failOver = async (row: string, ending: string) => {
    const roles = await rolesOf(cluster.hosts);
    const [primary, other, third] = roles;
    await cutOff(roles);
    const isAnswered = await insert(primary, row, ending);
    await expect.poll(() => writableHostsOf([other, third]), patiently).toHaveLength(1);
    await expect.poll(() => verdictOn(other), patiently).toMatchObject({ kind: 'unknown' });
    await cluster.bed.heal();
    await vi.waitFor(async () => expect((await verdictOn(other))?.saved).toBeDefined(), patiently);
    await rolesOf(cluster.hosts);
    const verdict = await verdictOn(other);
    expect(await primary.run(['sh', '-c', show(verdict?.saved?.file ?? '')])).toContain(row);
    expect(await sql(primary, `SELECT COUNT(*) FROM t.rows_ WHERE name = '${row}'`)).toBe('0');
    return { isAnswered, kind: verdict?.kind, text: await succeeds(other, 'failovers') };
  };

  it('loses nothing of a commit that nobody cancels, once the old primary has said so', async () => {
    const [primary] = await rolesOf(cluster.hosts);
    await sql(primary, 'CREATE SCHEMA t; CREATE TABLE t.rows_ (name VARCHAR(20) PRIMARY KEY)');
    expect(await failOver('row-waits', ':')).toMatchObject({ isAnswered: false, kind: 'nothing-lost' });
  });

  it('names a cancelled commit as possibly acknowledged, and keeps it', async () => {
    const { isAnswered, kind, text } = await failOver('row-cancelled', cancel);
    expect([isAnswered, kind]).toEqual([true, 'may-be-lost']);
    expect(text).toContain('possibly acknowledged');
    expect(text).toContain('clients had killed or cancelled commits');
  });

  it('warns once a client has ended such a wait, without a failover', async () => {
    const [primary, ...others] = await rolesOf(cluster.hosts);
    const signal = (name: string) =>
      Promise.all(
        others.map((host) =>
          host.run(['pkill', `-${name}`, '-f', '^/usr/sbin/mariadbd|^postgres: .*walreceiver']),
        ),
      );
    await signal('STOP');
    expect(await insert(primary, 'row-kept', cancel)).toBe(true);
    await signal('CONT');
    await expect
      .poll(async () => (await primary.exec(['agent', 'status'])).stdout.replaceAll(/\s+/g, ' '), patiently)
      .toContain(warning);
  });
});
