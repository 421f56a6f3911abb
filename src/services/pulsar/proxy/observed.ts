/** The result of observing this host's proxy and the brokers behind it. */
import type { Canary } from '../../common/canary.ts';
import type { ObservedServer } from '../java/observed.ts';
import type { Accepts } from '../security/posture.ts';
import type { Reached } from '../zookeeper/reach.ts';
import type { Listens } from './places.ts';

/** The brokers that take clients now, by their names in ZooKeeper: "10.0.0.1:8080". Asked without the proxy. */
export type Listed =
  | { readonly kind: 'listed'; readonly names: readonly string[] }
  /** The brokers of the option `brokers` answer, but deny the agent access. */
  | { readonly kind: 'barred' }
  | { readonly kind: 'unknown'; readonly because: string };

/** A proxy's ports for clients. One that is closed is left out. */
export interface OpenPorts {
  readonly port?: number | undefined;
  readonly tlsPort?: number | undefined;
}

/** A client's way through the proxy to the topic of one broker. */
export interface Route {
  readonly broker: string;
  readonly lookup: Canary;
  /** As `lookup` if that failed. */
  readonly message: Canary;
}

export interface Tried {
  readonly routes: readonly Route[];
  /** By broker, the same message without the proxy. Empty unless that was needed to tell whose fault it is. */
  readonly direct: ReadonlyMap<string, Canary>;
}

export interface Observed extends ObservedServer<Listens> {
  /** Which of these ports are open. */
  readonly accepts: Accepts;
  /** The installed one: a proxy forwards the question to a broker. */
  readonly version: string | undefined;
  /** Absent with the option `brokers`. */
  readonly zookeeper?: Reached;
  readonly brokers: Listed;
  /** Absent once this start has passed its canary. */
  readonly tried?: Tried;
  /** Why its web port did not answer beside that canary. */
  readonly webProblem?: string;
}

export const openPortsOf = ({ listens, accepts }: Observed): OpenPorts => ({
  ...(accepts !== 'secure' && { port: listens.port }),
  ...(accepts !== 'plain' && { tlsPort: listens.tls_port }),
});
