/** The result of observing this host's broker, and the metadata that the broker depends on. */

import type { Premise } from '../../../cluster/reports/pulsar-premises.ts';
import { isFields, parseJson, scalarText } from '../../../lib/json.ts';
import type { Reading } from '../../../model/reading.ts';
import type { Canary } from '../../common/canary.ts';
import type { FrameAnswers } from '../bookkeeper/frame-limit.ts';
import { type Registry, registryOf, registryPaths } from '../bookkeeper/registry.ts';
import type { ObservedServer } from '../java/observed.ts';
import type { Reached } from '../zookeeper/reach.ts';
import type { ZnodePaths, Znodes } from '../zookeeper/znodes.ts';
import type { Broker } from './canary.ts';
import type { LostPart } from './canary-ledgers.ts';
import { canaryPoliciesPath } from './canary-topics.ts';
import type { AdminAccess } from './desired-call.ts';
import { namespacePaths, orphanedPreset } from './namespaces.ts';
import type { Listens } from './places.ts';

export interface Observed extends ObservedServer<Listens> {
  /** Absent in a check. */
  readonly admin?: AdminAccess;
  /** Whether the bookies take its largest message. They are asked only if that is larger than usual. */
  readonly frames?: FrameAnswers;
  /** The version that its web port reports, or the installed one if access is denied. No proof that messages flow. */
  readonly version: Reading<string>;
  /** The broker's port is open, or its backlog is full, but it does not answer. */
  readonly silent?: true;
  readonly zookeeper: Reached;
  /** The canary's result; absent once this start has passed it. */
  readonly canary?: Canary;
  /** What the canary's namespace has lost; absent unless that was looked for. */
  readonly lostParts?: readonly LostPart[];
  /** What the last check has found. */
  readonly premises?: readonly Premise[];
  /** The canaries of the other brokers; absent unless this one refuses its own. */
  readonly others?: readonly Canary['kind'][];
}

/** The first and the last znode that an initialisation creates. */
const marks = (cluster: string): readonly string[] => [
  `/admin/clusters/${cluster}`,
  '/admin/partitioned-topics/pulsar/system/persistent/transaction_coordinator_assign',
];

export const brokersPath = '/loadbalance/brokers';

export const brokerPath = (name: string): string => `${brokersPath}/${name}`;

/** The address at which a broker has registered one of its services; undefined if it was not read. */
export const registeredAt = (
  nodes: Znodes | undefined,
  name: string,
  service: 'pulsarServiceUrl' | 'webServiceUrl',
): Omit<Broker, 'name'> | undefined => {
  const report = parseJson(nodes?.data[brokerPath(name)] ?? '');
  const [plain, secure] = [service, `${service}Tls`].map((field) => {
    const url = isFields(report) ? URL.parse(scalarText(report[field])) : null;
    return url === null || url.port === '' ? undefined : url;
  });
  const url = plain ?? secure;
  const tlsPort = secure && { tlsPort: Number(secure.port) };
  return url && { host: url.hostname.replace(/^\[(.*)]$/, '$1'), port: Number(url.port), ...tlsPort };
};

/** At the address that lookups give to clients. */
export const brokerIn = (nodes: Znodes | undefined, name: string): Broker | undefined => {
  const place = registeredAt(nodes, name, 'pulsarServiceUrl');
  return place && { name, ...place };
};

/** `own`: the name of this host's broker. */
export const pathsFor = (cluster: string, own?: string): ZnodePaths => {
  const { data, children } = registryPaths();
  return {
    data: [
      ...data,
      ...marks(cluster),
      canaryPoliciesPath,
      ...namespacePaths.data,
      ...(own === undefined ? [] : [brokerPath(own)]),
    ],
    children: [...children, ...namespacePaths.children, brokersPath],
  };
};

export interface Metadata {
  readonly bookies: Registry;
  /** This Pulsar cluster's metadata is complete. */
  readonly initialised: boolean;
  /** `public/default`, if it has topics and no policies. */
  readonly orphaned: readonly string[];
  /** Brokers that clients are sent to: "10.0.0.1:8080". */
  readonly brokers: readonly string[];
}

/** Undefined while ZooKeeper does not serve. */
export const metadataOf = ({ nodes }: Reached, cluster: string): Metadata | undefined =>
  nodes === undefined
    ? undefined
    : {
        bookies: registryOf(nodes),
        initialised: marks(cluster).every((path) => nodes.data[path] !== undefined),
        orphaned: orphanedPreset(nodes),
        brokers: (nodes.children[brokersPath] ?? []).toSorted(),
      };
