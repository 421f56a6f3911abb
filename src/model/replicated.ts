/** Finds the database that has a primary and replicas among the configured services. Pure. */
import type { ServiceConfig } from './config.ts';

type Service = Pick<ServiceConfig, 'profile' | 'options'>;

export const defaultPorts = { mysql: 3306, postgresql: 5432 } as const;

/** MariaDB speaks MySQL's. */
export type WireProtocol = keyof typeof defaultPorts;

export interface ReplicatedDatabase {
  readonly service: string;
  readonly protocol: WireProtocol;
  readonly port: number;
}

export const isReplicated = ({ profile, options }: Service): boolean =>
  profile === 'mysql' || (profile === 'postgresql' && options['replication'] === true);

export const replicatedIn = (services: {
  readonly [name: string]: Service;
}): ReplicatedDatabase | undefined => {
  const found = Object.entries(services).find(([, one]) => isReplicated(one));
  if (found === undefined) return undefined;
  const [service, { profile, options }] = found;
  const protocol = profile === 'mysql' ? 'mysql' : 'postgresql';
  return { service, protocol, port: Number(options['port'] ?? defaultPorts[protocol]) };
};
