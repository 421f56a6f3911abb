/** Finds what the canary's namespace has stored in ledgers that no running bookie has. Pure. */

import { parseLedger, writeSetsOf } from '../bookkeeper/ledger.ts';
import { isRegistered, type Registry, root } from '../bookkeeper/registry.ts';
import { isCompressed } from '../loss/topic-metadata.ts';
import { decodeMessage, type Message } from '../protobuf.ts';
import type { Walk } from '../zookeeper/walk.ts';
import { canaryNamespace } from './canary-topics.ts';

/** A broker reads this topic, with its schema, before it loads any other of the namespace. */
export const policiesTopic = '__change_events';

export interface LostPart {
  readonly kind: 'schema' | 'topic';
  /** Its name within the namespace. */
  readonly topic: string;
}

/** A znode that names ledgers. */
interface Index extends LostPart {
  readonly path: string;
  readonly ledgersIn: (record: Message) => readonly (bigint | undefined)[];
}

const topicsPath = `/managed-ledgers/${canaryNamespace}/persistent`;

/** Pulsar's SchemaLocator, ManagedCursorInfo and ManagedLedgerInfo. The cursor's one property is the compacted ledger. */
const indexesOf = (topics: readonly string[]): readonly Index[] => [
  {
    kind: 'schema',
    topic: policiesTopic,
    path: `/schemas/${canaryNamespace}/${policiesTopic}`,
    ledgersIn: (locator) =>
      locator.all(2).map((entry) => decodeMessage(decodeMessage(entry).bytes(2)).integer(1)),
  },
  {
    kind: 'topic',
    topic: policiesTopic,
    path: `${topicsPath}/${policiesTopic}/__compaction`,
    ledgersIn: (cursor) => [cursor.integer(1), ...cursor.all(5).map((one) => decodeMessage(one).integer(2))],
  },
  ...topics.map(
    (topic): Index => ({
      kind: 'topic',
      topic,
      path: `${topicsPath}/${topic}`,
      ledgersIn: (info) => info.all(1).map((ledger) => decodeMessage(ledger).integer(1)),
    }),
  ),
];

/** BookKeeper's hierarchical layout has more levels for numbers beyond a Java int. */
const ledgerPathOf = (ledger: bigint): string =>
  ledger < 2n ** 31n - 1n
    ? String(ledger)
        .padStart(10, '0')
        .replace(/(..)(.{4})/, `${root}/$1/$2/L`)
    : String(ledger)
        .padStart(19, '0')
        .replace(/(...)(.{4})(.{4})(.{4})/, `${root}/$1/$2/$3/$4/L`);

/** Brokers can be told to compress these znodes. Such a one is not read. */
const ledgerPaths = ({ ledgersIn }: Index, data = ''): readonly string[] => {
  try {
    const bytes = Buffer.from(data, 'latin1');
    const ledgers = isCompressed(bytes) ? [] : ledgersIn(decodeMessage(bytes));
    return ledgers.flatMap((ledger) => (ledger === undefined || ledger < 0n ? [] : [ledgerPathOf(ledger)]));
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
};

const isLost = (metadata: string | undefined, registry: Registry): boolean => {
  if (metadata === undefined) return true;
  const { segments = [], writeQuorum = 0 } = parseLedger(metadata) ?? {};
  return segments
    .flatMap((segment) => writeSetsOf(segment, writeQuorum))
    .some(({ bookies }) => !bookies.some((id) => isRegistered(id, registry)));
};

/** The schema comes first. Topics that others have put into the namespace are left out. */
export function* findLostParts(registry: Registry): Walk<readonly LostPart[]> {
  const { children } = yield { children: [topicsPath] };
  const own = (children[topicsPath] ?? []).filter(
    (name) => name === policiesTopic || /^canary-\d+$/.test(name),
  );
  const indexes = indexesOf(own.toSorted());
  const { data } = yield { data: indexes.map(({ path }) => path), binary: true };
  const pathsOf = (index: Index) => ledgerPaths(index, data[index.path]);
  const ledgers = yield { data: indexes.flatMap(pathsOf), binary: true };
  const lost = indexes.filter((index) => pathsOf(index).some((path) => isLost(ledgers.data[path], registry)));
  return [...new Map(lost.map(({ kind, topic }) => [`${kind} ${topic}`, { kind, topic }])).values()];
}
