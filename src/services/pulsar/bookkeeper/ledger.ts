/** Reads a ledger's metadata (LedgerMetadataFormat, version 3): which bookies have its entries, and whose it is. Pure. */
import { decodeMessage, varintAt } from '../protobuf.ts';

const heading = 'BookieMetadataFormatVersion\t3\n';
const closed = 3n;

/** A range of entries with one ensemble. Entry n goes to `writeQuorum` members, beginning with member n. */
export interface Segment {
  readonly members: readonly string[];
  readonly first: bigint;
  /** Undefined at the end of an open ledger. Below `first` if the segment is empty. */
  readonly last: bigint | undefined;
}

export interface Ledger {
  readonly writeQuorum: number;
  readonly ackQuorum: number;
  /** Undefined while the ledger is open. */
  readonly entries: number | undefined;
  /** 0 while the ledger is open. */
  readonly bytes: number;
  /** Unix ms. Not every client stores it. */
  readonly createdAt: number | undefined;
  readonly segments: readonly Segment[];
  /** Pulsar names the ledger's topic here. */
  readonly custom: ReadonlyMap<string, string>;
}

const ledgerIn = (bytes: Buffer): Ledger => {
  const [length, start] = varintAt(bytes, heading.length);
  const ledger = decodeMessage(bytes.subarray(start, start + Number(length)));
  const writeQuorum = Number(ledger.integer(1) ?? 0);
  const last = ledger.integer(5) === closed ? (ledger.integer(4) ?? -1n) : undefined;
  const segments = ledger.all(6).map(decodeMessage);
  const pairs = ledger.all(11).map(decodeMessage);
  return {
    writeQuorum,
    ackQuorum: Number(ledger.integer(9) ?? writeQuorum),
    entries: last === undefined ? undefined : Number(last) + 1,
    bytes: Number(ledger.integer(3) ?? 0),
    createdAt: Number(ledger.integer(10) ?? 0) || undefined,
    segments: segments.map((segment, at) => {
      const next = segments[at + 1]?.integer(2);
      return {
        members: segment.all(1).map(String),
        first: segment.integer(2) ?? 0n,
        last: next === undefined || (last !== undefined && last < next) ? last : next - 1n,
      };
    }),
    custom: new Map(pairs.map((pair) => [String(pair.bytes(1)), String(pair.bytes(2))])),
  };
};

/** `metadata` has one character for each byte. Undefined if it has another format. */
export const parseLedger = (metadata: string): Ledger | undefined => {
  try {
    return metadata.startsWith(heading) ? ledgerIn(Buffer.from(metadata, 'latin1')) : undefined;
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
};

/** All that the metadata names, those of the last segment first. */
export const bookiesOf = ({ segments }: Pick<Ledger, 'segments'>): readonly string[] => [
  ...new Set(segments.toReversed().flatMap(({ members }) => members)),
];

export interface WriteSet {
  /** The first entry of the segment that went to these bookies. */
  readonly entry: bigint;
  readonly bookies: readonly string[];
}

/** The sets of bookies to which the segment's entries were written. */
export const writeSetsOf = ({ members, first, last }: Segment, writeQuorum: number): readonly WriteSet[] =>
  members.flatMap((_, offset) => {
    const entry = first + BigInt(offset);
    if (last !== undefined && entry > last) return [];
    const start = Number(entry % BigInt(members.length));
    const bookies = members.filter((_, at) => (at - start + members.length) % members.length < writeQuorum);
    return [{ entry, bookies }];
  });

export interface Share {
  readonly entry: bigint;
  /** False for the end of an open ledger: that entry may not have been written yet. */
  readonly isWritten: boolean;
}

/** The bookie's first entry of the ledger. Undefined if it has none, or the metadata has another format. */
export const shareOf = (metadata: string, bookie: string): Share | undefined => {
  const { segments = [], writeQuorum = 0 } = parseLedger(metadata) ?? {};
  for (const segment of segments) {
    const set = writeSetsOf(segment, writeQuorum).find(({ bookies }) => bookies.includes(bookie));
    if (set !== undefined) return { entry: set.entry, isWritten: segment.last !== undefined };
  }
  return undefined;
};
