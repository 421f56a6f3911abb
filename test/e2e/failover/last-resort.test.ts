/** A primary hangs and is cut off while systemctl takes seconds to start: the fence kills it all the same. */
import { expect, it, onTestFinished } from 'vitest';
import { agentYaml, formedCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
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
    await expect.poll(() => primary.journal('hostkeel.service'), { timeout: 30_000 }).toMatch(/by kill|killed/);
  },
  900_000,
);
