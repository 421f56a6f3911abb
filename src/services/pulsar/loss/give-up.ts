/**
 * Gives lost ledgers up. They leave their topics' lists, so that no broker has to skip what it cannot read. Their own metadata
 * goes last: until then, a second run finds them again.
 */
import { OperatorError } from '../../../model/errors.ts';
import type { ReadZnodes } from '../bookkeeper/copies/ledgers.ts';
import { underReplicatedPaths } from '../bookkeeper/registry.ts';
import type { ChangeZnodes } from '../zookeeper/changes.ts';
import type { UnreadableLedger } from './survey.ts';
import {
  compactedLedgerIn,
  isCompressed,
  managedLedgerOf,
  schemaLedgersIn,
  withoutLedgers,
} from './topic-metadata.ts';

export interface GiveUpPorts {
  readonly read: ReadZnodes;
  readonly change: ChangeZnodes;
  /** Makes the brokers load the namespace's topics again. */
  readonly unload: (namespace: string) => Promise<void>;
}

const attempts = 5;

const bytesAt = async ({ read }: GiveUpPorts, path: string) => {
  const { data, versions } = await read({ data: [path], binary: true, versions: true });
  return { bytes: Buffer.from(data[path] ?? '', 'latin1'), version: versions?.[path] };
};

/** False if the list is compressed, and so stays as it is. */
const unlist = async (ports: GiveUpPorts, path: string, ids: ReadonlySet<string>): Promise<boolean> => {
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const { bytes, version } = await bytesAt(ports, path);
    if (isCompressed(bytes)) return false;
    const data = withoutLedgers(bytes, ids);
    if (data.length === bytes.length || (await ports.change([{ path, data, version }]))) return true;
  }
  throw new OperatorError('refused', `a broker keeps changing ${path}`, 'run the same command again');
};

/** The next compaction begins at the topic's first message. A ledger that a later compaction has replaced needs nothing. */
const dropCompaction = async (ports: GiveUpPorts, { id, topic = '' }: UnreadableLedger): Promise<void> => {
  const path = `/managed-ledgers/${managedLedgerOf(topic)}/__compaction`;
  const { bytes } = await bytesAt(ports, path);
  if ((compactedLedgerIn(bytes) ?? -1n) <= BigInt(id)) await ports.change([{ path }]);
};

/** A broker reads all versions before it admits a client, so all go, as with `pulsar-admin schemas delete --force`. */
const dropSchemas = async (
  ports: GiveUpPorts,
  { id, listedIn: path = '' }: UnreadableLedger,
): Promise<void> => {
  const { bytes } = await bytesAt(ports, path);
  if (schemaLedgersIn(bytes).includes(BigInt(id))) await ports.change([{ path }]);
};

export const namespacesOf = (lost: readonly UnreadableLedger[]): readonly string[] =>
  [...new Set(lost.flatMap(({ topic }) => topic?.split('/').slice(2, 4).join('/') ?? []))].toSorted();

/** Returns the topics that still list a ledger that was given up. */
export const giveUp = async (
  ports: GiveUpPorts,
  lost: readonly UnreadableLedger[],
): Promise<readonly string[]> => {
  const byKind = Object.groupBy(lost, ({ kind }) => kind);
  const stillListing: string[] = [];
  for (const [path, ledgers] of Map.groupBy(byKind.messages ?? [], ({ listedIn = '' }) => listedIn))
    if (!(await unlist(ports, path, new Set(ledgers.map(({ id }) => id)))))
      stillListing.push(ledgers[0]?.topic ?? '');
  for (const ledger of byKind['compacted messages'] ?? []) await dropCompaction(ports, ledger);
  for (const ledger of byKind.schema ?? []) await dropSchemas(ports, ledger);
  for (const namespace of namespacesOf(lost)) await ports.unload(namespace);
  await ports.change(
    lost.flatMap(({ id, path }) => [path, ...underReplicatedPaths(BigInt(id))]).map((path) => ({ path })),
  );
  return stillListing;
};
