/** A setting that only a restart takes up reaches every host of a living cluster, one host at a time. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../lab/cluster/cluster.ts';
import {
  agent,
  sentenceOf,
  statusOf,
  until,
  untilConverged,
  writableHostsOf,
} from '../../../../lab/cluster/look.ts';
import { cluster } from '../../../../lab/cluster/shared.ts';
import { primaryHostOf } from '../../../../lab/cluster/standing.ts';

const intervalMs = 5_000;
const unit = 'orchestrator.service';
const setting =
  'services:\n  orchestrator:\n    options:\n      settings:\n        MySQLConnectTimeoutSeconds: 3\n';

const property = async (host: Cluster['hosts'][number], name: string): Promise<string> =>
  (await host.run(['systemctl', 'show', '-P', name, unit])).trim();

/** µs since the machine's boot: one clock for all hosts of a bed. */
const startedAt = async (host: Cluster['hosts'][number]): Promise<number> =>
  Number(await property(host, 'ExecMainStartTimestampMonotonic'));

const setTiming = async (keys: string): Promise<void> => {
  for (const host of cluster.hosts) {
    await host.writeFile('/etc/hostkeel/conf.d/often.yaml', `timing: { ${keys} }\n`);
    await host.run(['systemctl', 'reload', 'hostkeel']);
  }
  await untilConverged(cluster.hosts);
};

describe('a governed restart', () => {
  beforeAll(() => setTiming('cycle: 2s, forming_cycle: 1s, restart_interval: 5s'), 120_000);
  afterAll(() => setTiming(''), 120_000);

  it('applies a setting that needs a restart to one host at a time, with the interval between them', async () => {
    const { hosts } = cluster;
    const before = await Promise.all(hosts.map((h) => property(h, 'InvocationID')));
    const writer = await writableHostsOf(hosts);
    for (const host of hosts) {
      await host.writeFile('/etc/hostkeel/conf.d/10-cold.yaml', setting);
      await host.run(['systemctl', 'reload', 'hostkeel']);
    }
    await until(
      'some host shows its restart as pending',
      async () =>
        (await Promise.all(hosts.map(statusOf))).some((s) => s?.pending.some((p) => p.subject === unit)),
      async () => (await Promise.all(hosts.map(sentenceOf))).join('; '),
      30_000,
    );
    await until(
      'all have restarted and nothing is pending',
      async () => {
        const now = await Promise.all(hosts.map((h) => property(h, 'InvocationID')));
        const statuses = await Promise.all(hosts.map(statusOf));
        return (
          now.every((id, i) => id !== before[i]) &&
          statuses.every((s) => s?.converged && s.pending.length === 0)
        );
      },
      async () => (await Promise.all(hosts.map(sentenceOf))).join('; '),
      150_000,
    );
    const starts = (await Promise.all(hosts.map(startedAt))).toSorted((a, b) => a - b);
    const gaps = starts.slice(1).map((s, i) => (s - (starts[i] ?? 0)) / 1_000);
    expect(Math.min(...gaps)).toBeGreaterThan(intervalMs - 500);
    expect(await writableHostsOf(hosts)).toEqual(writer);
  }, 240_000);

  it('is refused to an operator on the primary', async () => {
    expect(await agent(await primaryHostOf(cluster.hosts), 'restart', 'mysql')).toMatchObject({
      code: 4,
      stderr: expect.stringContaining('agent switchover --yes'),
    });
  }, 120_000);

  it('takes turns when an operator asks on both replicas at once', async () => {
    const primary = await primaryHostOf(cluster.hosts);
    const replicas = cluster.hosts.filter((host) => host !== primary);
    const starts = () =>
      Promise.all(
        replicas.map(async (host) =>
          Number(await host.run(['systemctl', 'show', '-P', 'ExecMainStartTimestampMonotonic', 'mariadb'])),
        ),
      );
    const before = await starts();
    const results = await Promise.all(
      replicas.map((host) => host.exec(['agent', 'restart', 'mysql'], { timeoutMs: 200_000 })),
    );
    expect.soft(results).toMatchObject([{ code: 0 }, { code: 0 }]);
    expect.soft(results.map(({ stderr }) => stderr).join()).toContain('waits for its turn');
    const [one = 0, other = 0] = await starts();
    expect.soft(Math.min(one, other)).toBeGreaterThan(Math.max(...before));
    expect.soft(Math.abs(one - other) / 1_000).toBeGreaterThan(intervalMs);
    const [replica = primary] = replicas;
    expect
      .soft(await agent(replica, 'sql', '-e', 'CREATE DATABASE typo'))
      .toMatchObject({ code: 1, stderr: expect.stringMatching(/write on the primary.*ERROR 1792/s) });
    expect.soft(await agent(replica, 'sql', '--', '--init-command=DO 1')).toMatchObject({ code: 4 });
    expect
      .soft((await agent(replica, 'status', 'mysql')).stdout)
      .toMatch(/^mysql: running · mariadb.service/);
    expect.soft((await agent(replica, 'logs', 'mysql')).stdout).toContain('ready for connections');
    expect
      .soft((await agent(replica, 'logs', '-n', 'all')).stdout)
      .toMatch(/Started hostkeel.*ready for connections/s);
    expect.soft(await agent(replica, 'restart', 'mysql', '--cancel')).toMatchObject({ code: 0 });
    await untilConverged(cluster.hosts);
    expect(await starts()).toEqual([one, other]);
    expect(await primaryHostOf(cluster.hosts)).toBe(primary);
  }, 300_000);

  it('leaves a host that has nothing more to do', async () => {
    for (const host of cluster.hosts) {
      const { code, stdout } = await agent(host, 'plan', '--detailed-exitcode');
      expect({ code, stdout }).toEqual({ code: 0, stdout: 'nothing to do: this host is as it should be\n' });
    }
    await cluster.aws.assertNoUnknownActions();
  });
});
