/** The names of the checks of Pulsar's services. The services define them, and the cluster's verdicts read them from the peers. */

type ZookeeperCheck = 'ensemble' | 'followers' | 'serving' | 'spare' | 'write' | 'zookeeper';

type BookieCheck =
  | 'bookies'
  | 'copies'
  | 'drained'
  | 'ledgers'
  | 'registered'
  | 'state'
  | 'store'
  | 'stores'
  | 'volumes'
  | 'zones';

type BrokerCheck =
  | 'acknowledgements'
  | 'ensembles'
  | 'expiry'
  | 'health'
  | 'messages'
  | 'metadata'
  | 'namespaces'
  | 'owners'
  | 'quotas'
  | 'retention'
  | 'storage'
  | 'topics';

type ClientCheck = 'lookup' | 'web';

type SecurityCheck = 'certificate' | 'defaults' | 'encryption' | 'privileges' | 'tls' | 'tokens';

type SharedCheck = 'disk' | 'identity' | 'listen' | 'settings' | 'versions';

export type PulsarCheck =
  ZookeeperCheck | BookieCheck | BrokerCheck | ClientCheck | SecurityCheck | SharedCheck;

/** `check` is as an agent has reported it, which may be of another release. */
export const isCheck = ({ check }: { readonly check: string }, ...names: readonly PulsarCheck[]): boolean =>
  names.some((name) => name === check);
