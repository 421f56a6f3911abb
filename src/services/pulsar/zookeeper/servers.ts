/** Finds the ZooKeeper servers for another service: those that its option names, or this cluster's own ensemble. Pure. */
import * as z from 'zod';
import { holdersOf, slotCount } from '../../../cluster/slots/claim.ts';
import type { AgentConfig } from '../../../model/config.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { VotersEntry } from '../../../model/roles.ts';
import type { WaitWant } from '../../../model/want.ts';
import { waitFor } from '../../common/desired-steps.ts';
import { foundersOf, zookeeperReportIn } from './members.ts';
import { optionsSchema } from './options.ts';

export interface Server {
  readonly host: string;
  readonly port: number;
}

export const nameOfServer = ({ host, port }: Server): string => `${host}:${port}`;

/** For brokers and proxies. They separate the servers with a comma, where BookKeeper uses a semicolon. */
export const storeUrl = (servers: readonly Server[]): string => `zk:${servers.map(nameOfServer).join(',')}`;

const address = /^([\w.-]+):(\d{1,5})$/;

/** Absent where the service `zookeeper` of the same cluster is meant. */
export const serversOption = z
  .array(z.string().regex(address, 'host:port'))
  .min(1)
  .optional()
  .describe(
    "the ZooKeeper servers of another cluster, each as host:port; this cluster's own ensemble when absent",
  );

export type ServersOption = z.output<typeof serversOption>;

const own = ({ services }: AgentConfig) =>
  Object.entries(services).filter(([, { profile }]) => profile === 'zookeeper');

export const serversProblems = (given: ServersOption, config: AgentConfig): readonly string[] => {
  const names = own(config).map(([name]) => name);
  if (given !== undefined || names.length === 1) return [];
  return [
    names.length === 0
      ? 'zookeeper: is missing: name the servers of the ensemble, or have a service of profile zookeeper here'
      : `zookeeper: is missing: which of ${names.join(', ')} is meant?`,
  ];
};

const parse = (text: string): Server => {
  const [, host = '', port = ''] = address.exec(text) ?? [];
  return { host, port: Number(port) };
};

/** The ZooKeeper servers in a bookie's or broker's configuration; empty if it names none. */
export const serversIn = (settings: string): readonly Server[] => {
  const [, list = ''] =
    /^(?:metadataServiceUri|metadataStoreUrl)=zk[\w+]*:(?:\/\/)?([\w.:;,-]+)/m.exec(settings) ?? [];
  return list
    .split(/[;,]/)
    .filter((text) => address.test(text))
    .map(parse);
};

/** Validation also renders beside a ZooKeeper whose options are wrong, and reports those there. */
const portOf = (config: AgentConfig): number =>
  (optionsSchema.safeParse(own(config)[0]?.[1].options).data ?? optionsSchema.parse({})).client_port;

/** `missing`: the number of the ensemble's slots that are not claimed yet. */
export interface Servers {
  readonly servers: readonly Server[];
  readonly missing: number;
}

/**
 * The servers in slot order, so that the text of a configuration is stable. `written`: the servers in the last written
 * configuration, for a host that starts while the role store is unreachable.
 */
export const serversOf = (
  given: ServersOption,
  config: AgentConfig,
  facts: Pick<Facts, 'roles' | 'peers'>,
  written: readonly Server[],
): Servers => {
  if (given !== undefined) return { servers: given.map(parse), missing: 0 };
  const record = lastKnown(facts.roles)?.value;
  if (record === undefined) return { servers: written, missing: 0 };
  const service = own(config)[0]?.[0] ?? '';
  const holders = holdersOf(record, service);
  const reports = [...holders.values()].map(({ instance, address: host }) => {
    const peer = facts.peers.find((p) => p.instance === instance);
    return { host, port: zookeeperReportIn(peer?.status, service)?.port };
  });
  // An ensemble keeps its ports, even if the options have changed.
  const common = reports.find(({ port }) => port !== undefined)?.port ?? portOf(config);
  const founders = foundersOf(record);
  const size = founders === undefined ? 1 : slotCount(founders, holders);
  return {
    servers: reports.map(({ host, port = common }) => ({ host, port })),
    missing: Math.max(0, size - holders.size),
  };
};

/** The wait of a service whose ensemble is not complete yet; undefined if it is. */
export const incomplete = ({ servers, missing }: Servers): WaitWant | undefined =>
  servers.length > 0 && missing === 0
    ? undefined
    : waitFor(
        'barrier',
        'the ensemble of this cluster is complete',
        ['ZooKeeper'],
        `${servers.length} of its servers are recorded`,
      );

/** For a sample host: the cluster's members stand in for the ensemble. */
export const sampleServers = (
  given: ServersOption,
  config: AgentConfig,
  { members }: VotersEntry,
): readonly Server[] =>
  given?.map(parse) ?? members.map(({ address: host }) => ({ host, port: portOf(config) }));
