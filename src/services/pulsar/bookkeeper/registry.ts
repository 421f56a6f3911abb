/** Reads the state of the bookies from BookKeeper's znodes. Pure. */
import { nameOfServer, type Server } from '../zookeeper/servers.ts';
import type { ZnodePaths, Znodes } from '../zookeeper/znodes.ts';

export const root = '/ledgers';
const available = `${root}/available`;
const readOnly = `${available}/readonly`;
const cookies = `${root}/cookies`;
const lost = `${root}/underreplication/ledgers`;
/** Each running autorecovery daemon has a vote here, and the first is the auditor. */
const votes = `${root}/underreplication/auditorelection`;
/** Exists while autorecovery is turned off. */
export const switchPath = `${root}/underreplication/disable`;

/** BookKeeper separates the servers with a semicolon, where ZooKeeper's own clients use a comma. */
export const metadataUri = (servers: readonly Server[]): string =>
  `zk+hierarchical://${servers.map(nameOfServer).join(';')}${root}`;

export const writablePath = (id: string): string => `${available}/${id}`;

export const registrationPath = (id: string, registry: Registry): string =>
  `${registry.readOnly.includes(id) ? readOnly : available}/${id}`;

/** The auditor's entry for a ledger, and then its four directories from the lowest up. */
export const underReplicatedPaths = (ledger: bigint): readonly string[] => {
  const parts = [
    ...(ledger.toString(16).padStart(16, '0').match(/.{4}/g) ?? []),
    `urL${String(ledger).padStart(10, '0')}`,
  ];
  return parts.map((_, up) => [lost, ...parts.slice(0, parts.length - up)].join('/'));
};

/** `id`: the bookie whose cookie is wanted. */
export const registryPaths = (id?: string): ZnodePaths => ({
  data: [
    `${root}/LAYOUT`,
    `${root}/INSTANCEID`,
    switchPath,
    ...(id === undefined ? [] : [`${cookies}/${id}`]),
  ],
  children: [root, available, readOnly, cookies, lost, votes],
});

export interface Registry {
  /** `half`: an initialisation was interrupted. */
  readonly metadata: 'there' | 'absent' | 'half';
  /** Identity of the BookKeeper cluster. */
  readonly cluster: string;
  /** The requested bookie's cookie, as stored in ZooKeeper. */
  readonly cookie?: string;
  readonly writable: readonly string[];
  readonly readOnly: readonly string[];
  /** The bookies with a cookie: all that ever held data and were not decommissioned. */
  readonly known: readonly string[];
  /** Ledgers wait to be replicated again. */
  readonly underReplicated: boolean;
  /** Autorecovery is turned on. */
  readonly recovers: boolean;
  /** An auditor is running, which detects lost copies. */
  readonly hasAuditor: boolean;
}

/** Whether clients find the bookie, writable or read-only. The entry outlives a dead or hung process for some time. */
export const isRegistered = (id: string, { writable, readOnly }: Registry): boolean =>
  writable.includes(id) || readOnly.includes(id);

const metadataOf = ({ data, children }: Znodes): Registry['metadata'] => {
  if (data[`${root}/LAYOUT`] !== undefined) return 'there';
  return children[root] === undefined ? 'absent' : 'half';
};

export const registryOf = (nodes: Znodes, id?: string): Registry => {
  const { data, children } = nodes;
  const cookie = data[`${cookies}/${id}`];
  return {
    metadata: metadataOf(nodes),
    cluster: data[`${root}/INSTANCEID`] ?? '',
    ...(cookie === undefined ? {} : { cookie }),
    writable: (children[available] ?? []).filter((name) => name !== 'readonly').toSorted(),
    readOnly: (children[readOnly] ?? []).toSorted(),
    known: (children[cookies] ?? []).toSorted(),
    underReplicated: (children[lost] ?? []).length > 0,
    recovers: data[switchPath] === undefined,
    hasAuditor: (children[votes] ?? []).length > 0,
  };
};
