/** What `bed up --cluster` needs of clusters and demo; loaded only then, because those stand on the bed. */

import { GetSecretValueCommand } from '@aws-sdk/client-secrets-manager';
import { styled } from '../../src/lib/style.ts';
import type { Aws } from '../aws/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { Live } from '../demo/screen.ts';
import { form } from '../demo/steps.ts';
import type { Bed } from './types.ts';

export { attachAwsIn } from '../aws/in-bed.ts';
export { agentYamlFor, layCluster, spreadOverZones, withPostgresql } from '../cluster/cluster.ts';
export { attachDataDisks } from '../cluster/data-disks.ts';
export { installingImage } from '../cluster/images.ts';
export { registerImage } from '../cluster/new-images.ts';
export { startAsOperator } from '../cluster/operator.ts';
export { laySuccessor } from '../cluster/successor.ts';
export { clientHints, layPulsarBed } from '../pulsar/bed.ts';
export { formPulsar, narrator } from '../pulsar/waits.ts';

/** Powers the cluster on and shows what its agents say, until it has formed. */
export const formInSight = async (cluster: Cluster): Promise<void> => {
  const { stdout } = process;
  const terminal = {
    isTTY: stdout.isTTY === true,
    columns: stdout.columns,
    write: (text: string): void => void stdout.write(text),
  };
  const names = new Map(cluster.hosts.map((host) => [host.instanceId ?? '', host.name]));
  const live = new Live(terminal, names, styled(terminal.isTTY));
  await form(cluster.hosts, {
    signal: new AbortController().signal,
    onLook: (views, elapsedMs) => live.show(views, elapsedMs),
  });
};

/** The secret that the hosts' configuration names. */
export const readSecret = async ({ hosts: [host] }: Bed, { clients }: Aws['world']) => {
  const name = /credentials: (\S+)/.exec((await host?.readFile('/etc/hostkeel/agent.yaml')) ?? '')?.[1] ?? '';
  const { SecretString = '{}' } = await clients.secrets.send(new GetSecretValueCommand({ SecretId: name }));
  return { name, keys: JSON.parse(SecretString) as { readonly [key: string]: unknown } };
};
