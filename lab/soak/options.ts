/** The options that the soaks on one cluster share, and the cluster that they name. */
import { parseArgs } from 'node:util';
import {
  agentYaml,
  type Cluster,
  type ClusterOptions,
  formedCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../cluster/cluster.ts';
import type { ServerName } from '../cluster/images.ts';
import { untilConverged } from '../cluster/look.ts';
import { primaryHostOf, untilTopologyIs } from '../cluster/standing.ts';

export const sharedUsage = '[--seed N] [--server mariadb|mysql|postgresql] [--failover orchestrator|agents]';

export interface Shared {
  readonly seed: number;
  readonly server: ServerName | 'postgresql';
  readonly byAgents: boolean;
}

/** `own`: the further options of this soak, with their defaults. */
export const optionsOf = <Name extends string>(
  args: readonly string[],
  own: Readonly<Record<Name, string>>,
  usage: string,
): Shared & Readonly<Record<Name, string>> => {
  const presets = Object.entries<string>({ seed: '1', server: 'mariadb', failover: '', ...own });
  const options = Object.fromEntries(
    presets.map(([name, text]) => [name, { type: 'string', default: text } as const]),
  );
  const { values } = parseArgs({ args: [...args], options });
  const { seed, server } = values;
  const failover = values['failover'] || (server === 'postgresql' ? 'agents' : 'orchestrator');
  if (server !== 'mariadb' && server !== 'mysql' && server !== 'postgresql')
    throw new Error(`--server ${server} is unknown; ${usage}`);
  if (failover !== 'orchestrator' && failover !== 'agents')
    throw new Error(`--failover ${failover} is unknown; ${usage}`);
  if (server === 'postgresql' && failover !== 'agents')
    throw new Error('Orchestrator does not manage PostgreSQL');
  if (!Number.isSafeInteger(Number(seed))) throw new Error(`--seed ${seed} is no whole number; ${usage}`);
  return { ...(values as Record<Name, string>), seed: Number(seed), server, byAgents: failover === 'agents' };
};

export const yamlOf = ({ server, byAgents }: Shared): string => {
  if (server === 'postgresql') return postgresqlYaml;
  return byAgents ? withoutOrchestrator(agentYaml) : agentYaml;
};

/** It is booting: wait with `untilClusterReady`. */
export const clusterOf = (
  what: string,
  options: Shared,
  more: Pick<ClusterOptions, 'prepare'> = {},
): Promise<Cluster> =>
  formedCluster({
    name: `soak-${what}-${process.pid}`,
    yaml: yamlOf(options),
    server: options.server,
    ...more,
  });

export const untilClusterReady = async (cluster: Cluster, { byAgents }: Shared): Promise<void> => {
  await untilConverged(cluster.hosts, 360_000);
  if (!byAgents) await untilTopologyIs(cluster, await primaryHostOf(cluster.hosts));
};
