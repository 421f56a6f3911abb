/** A primary hangs and is cut off while systemctl takes seconds to start: the fence sends its signals all the same. */
import { expect, it, onTestFinished } from 'vitest';
import { agentYaml, formedCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { writableHostsOf } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { rolesOf } from '../../support/postgresql/cluster.ts';

const servers = {
  mariadb: { yaml: agentYaml, program: 'mariadbd' },
  postgresql: { yaml: postgresqlYaml, program: 'postgres' },
} as const;

const slowSystemctl = `mv /usr/bin/systemctl /usr/bin/systemctl.real
printf '#!/bin/sh\\n[ "$1" != kill ] || sleep 600\\nexec /usr/bin/systemctl.real "$@"\\n' >/usr/bin/systemctl
chmod +x /usr/bin/systemctl`;

it.each(['mariadb', 'postgresql'] as const)(
  '%s is killed at the end of its lease',
  async (server) => {
    const { yaml, program } = servers[server];
    const cluster = await formedCluster({ name: 'last-resort', yaml, server });
    onTestFinished(() => cluster.down(), 120_000);
    const [primary, ...others] = await rolesOf(cluster.hosts);
    const pid = (await primary.run(['pgrep', '--oldest', '--exact', program])).trim();
    await primary.run(['sh', '-ec', `${slowSystemctl}\nkill -STOP ${pid}`]);
    await cluster.bed.partition(
      [primary.name],
      others.map(({ name }) => name),
    );
    const lives = async () => (await primary.exec(['test', '-d', `/proc/${pid}`])).code === 0;
    await expect.poll(lives, { timeout: 30_000, interval: 500 }).toBe(false);
    await expect
      .poll(() => primary.journal('hostkeel.service'), { timeout: 30_000 })
      .toMatch(/by kill|killed/);
  },
  900_000,
);

it('postgresql is stopped in order, and is killed by the launcher if no Node starts', async () => {
  const cluster = await formedCluster({ name: 'last-resort', server: 'postgresql' });
  onTestFinished(() => cluster.down(), 120_000);
  const [primary, ...others] = await rolesOf(cluster.hosts);
  const patiently = { timeout: 60_000, interval: 500 };
  for (const host of cluster.hosts) await host.run(['sh', '-ec', slowSystemctl]);
  await cluster.bed.partition(
    [primary.name],
    others.map(({ name }) => name),
  );
  await expect
    .poll(() => primary.journal('hostkeel-db.service'), patiently)
    .toContain('fast shutdown request');

  await expect.poll(() => writableHostsOf(others), patiently).toHaveLength(1);
  const next = await primaryHostOf(others);
  await next.run([
    'sh',
    '-ec',
    'chmod -x /usr/lib/hostkeel/node; kill -KILL $(systemctl show -P MainPID hostkeel)',
  ]);
  await expect.poll(() => next.journal('hostkeel-close.service'), patiently).toContain('is killed');
  await expect.poll(() => writableHostsOf([next]), patiently).toEqual([]);
}, 900_000);
