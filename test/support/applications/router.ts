/** The steps of docs/router.md, on an application's host that already serves. */
import type { Host, Image } from '../../../lab/bed/index.ts';
import { type Cluster, prepareHost } from '../../../lab/cluster/cluster.ts';
import { allowOwn } from '../../../lab/cluster/policy.ts';

/** An instance in no group, whose agent has no configuration yet. */
export const bootApplicationHost = async ({ bed, aws }: Cluster, image: Image): Promise<Host> => {
  const address = '10.77.0.50';
  const { id } = await aws.world.runInstance({ address });
  const host = await bed.addHost({ name: 'application', address, instanceId: id, image });
  await host.boot('running');
  return host;
};

export const startRouter = async ({ aws, hosts }: Cluster, host: Host, yaml: string): Promise<void> => {
  await prepareHost(host, aws, yaml);
  await allowOwn(aws, [...hosts, host], ['orders']);
  await host.run(['systemctl', 'daemon-reload']);
  await host.run(['systemctl', 'restart', 'hostkeel']);
};
