/** Where Pulsar's metadata names a topic's ledgers, by its MLDataFormats.proto and SchemaStorageFormat.proto. Pure. */
import { decodeMessage, varintAt } from '../protobuf.ts';

/** Field 1, with a length. These come first. */
const ledgerTag = 0x0a;

/** With `managedLedgerInfoCompressionType`, the list begins with this number. */
export const isCompressed = (info: Buffer): boolean => info[0] === 0x47 && info[1] === 0x78;

/** Edits a ManagedLedgerInfo. Every other byte stays. So does a ledger that is offloaded, because its messages are still there. Throws a RangeError for a bad list. */
export const withoutLedgers = (info: Buffer, ids: ReadonlySet<string>): Buffer => {
  decodeMessage(info);
  const kept: Buffer[] = [];
  let at = 0;
  while (info[at] === ledgerTag) {
    const [length, start] = varintAt(info, at + 1);
    const end = start + Number(length);
    const ledger = decodeMessage(info.subarray(start, end));
    const isOffloaded = decodeMessage(ledger.bytes(5)).integer(3) === 1n;
    if (isOffloaded || !ids.has(String(ledger.integer(1)))) kept.push(info.subarray(at, end));
    at = end;
  }
  return Buffer.concat([...kept, info.subarray(at)]);
};

/** The compacted ledger that the cursor `__compaction` names, as of its last snapshot (ManagedCursorInfo). */
export const compactedLedgerIn = (cursor: Buffer): bigint | undefined =>
  isCompressed(cursor)
    ? undefined
    : decodeMessage(cursor)
        .all(5)
        .map(decodeMessage)
        .find((property) => String(property.bytes(1)) === 'CompactedTopicLedger')
        ?.integer(2);

/** The ledgers of all versions in a SchemaLocator. */
export const schemaLedgersIn = (locator: Buffer): readonly bigint[] =>
  [1, 2]
    .flatMap((field) => decodeMessage(locator).all(field))
    .flatMap((version) => decodeMessage(decodeMessage(version).bytes(2)).integer(1) ?? []);

/** A topic's name below /managed-ledgers. Its last part is encoded as in a form. */
export const managedLedgerOf = (topic: string): string => {
  const [tenant, namespace, ...name] = topic.replace('persistent://', '').split('/');
  const encoded = new URLSearchParams({ '': name.join('/') }).toString().slice(1);
  return `${tenant}/${namespace}/persistent/${encoded}`;
};
