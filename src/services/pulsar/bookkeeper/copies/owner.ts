/** Says what Pulsar keeps in a ledger, by the keys that its LedgerMetadataUtils writes. Pure. */
import type { Ledger } from '../ledger.ts';

export interface Owner {
  readonly kind: 'messages' | 'acknowledgements' | 'compacted messages' | 'schema' | 'other';
  /** `persistent://tenant/namespace/topic`. */
  readonly topic?: string | undefined;
  /** The znode that lists the topic's ledgers, or those of its schemas. */
  readonly listedIn?: string;
}

/** Names in ZooKeeper are encoded as in a form. */
export const decoded = (name: string): string => new URLSearchParams(`name=${name}`).get('name') ?? name;

export const ownerOf = ({ custom }: Ledger): Owner => {
  const managedLedger = custom.get('pulsar/managed-ledger');
  if (managedLedger !== undefined) {
    const topic = `persistent://${decoded(managedLedger.replace(/\/persistent(?=\/[^/]*$)/, ''))}`;
    return {
      kind: custom.has('pulsar/cursor') ? 'acknowledgements' : 'messages',
      topic,
      listedIn: `/managed-ledgers/${managedLedger}`,
    };
  }
  const compacted = custom.get('pulsar/compactedTopic');
  const schema = custom.get('pulsar/schemaId');
  if (compacted !== undefined) return { kind: 'compacted messages', topic: compacted };
  if (schema !== undefined)
    return { kind: 'schema', topic: `persistent://${decoded(schema)}`, listedIn: `/schemas/${schema}` };
  return { kind: 'other', topic: custom.get('pulsar/delayedIndexTopic') };
};
