/** What a group does about a lost host: it terminates the instance, and launches a blank one like it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../bed/index.ts';
import { type Cluster, idOf, prepareHost, showAwsToAllUnits } from './cluster.ts';

/** The new host has the lost one's configuration, memory, zone, tags and paths of disks. It is off. By default it gets a new address. */
export const laySuccessor = async (
  { bed, aws }: Pick<Cluster, 'bed' | 'aws'>,
  lost: Host,
  wantedAddress?: string,
): Promise<Host> => {
  const number = 1 + Math.max(...bed.hosts.map(({ name }) => Number(name.split('-').at(-1))));
  const freeFrom = (at: number): string => {
    const address = `10.77.0.${11 + (at % 200)}`;
    return bed.hosts.some((host) => host.address === address) ? freeFrom(at + 1) : address;
  };
  const address = wantedAddress ?? freeFrom(number - 1);
  const tags = Object.entries(await aws.world.tags(idOf(lost))).filter(([key]) => !key.startsWith('aws:'));
  const yaml = readFileSync(join(lost.root, 'etc/hostkeel/agent.yaml'), 'utf8');
  const [, ...disks] = lost.disks();
  const zone = await aws.world.zoneOf(idOf(lost));
  await bed.removeHost(lost.name);
  await aws.world.terminate(idOf(lost));
  const { id } = await aws.world.runInstance({ address, tags: Object.fromEntries(tags) });
  if (zone !== undefined) await aws.world.setZone(id, zone);
  await aws.world.attach('orders', id);
  const host = await bed.addHost({
    name: `orders-${number}`,
    address,
    memoryMb: lost.memoryMb,
    instanceId: id,
  });
  await prepareHost(host, aws, yaml);
  await showAwsToAllUnits(host, aws);
  for (const { path } of disks) await host.attachDisk(path);
  return host;
};
