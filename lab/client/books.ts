/** The clients' notes against what the servers have. Pure, so that planted faults show that each would be seen. */
import { killTime } from '../../src/protocol/lease/terms.ts';
import { type Idle, isAcknowledged, type Outcome, type Read, type Row } from './row.ts';

export interface Notes {
  readonly rows: readonly Row[];
  readonly reads: readonly Read[];
  readonly idle?: Idle | undefined;
}

/** The rows of a server at the end. */
export interface Stock {
  readonly host: string;
  readonly rows: ReadonlySet<number>;
}

/** Rows that the primary at the end lacks. */
export interface Lost {
  /** It had them itself. */
  readonly ofNew: readonly number[];
  /** An earlier primary had them. */
  readonly ofOld: readonly number[];
}

export interface Books {
  readonly count: Readonly<Record<Outcome | 'read', number>>;
  /** Acknowledged. */
  readonly missing: Lost;
  /** Read. */
  readonly vanished: Lost;
  /** Missing, though a later row of the same connection is there: no lag explains that. */
  readonly holes: readonly number[];
  /** Refused, and there. */
  readonly unwanted: readonly number[];
  /** Survivors whose rows are not the primary's. */
  readonly unequal: readonly { readonly host: string; readonly lacks: number[]; readonly extra: number[] }[];
  /** Pairs of servers that acknowledged rows at the same time. */
  readonly together: readonly string[];
  /** The server that still had its idle connection when another one had acknowledged rows for longer than a lease may lapse. */
  readonly leftBehind: string | undefined;
}

type Held = Pick<Row, 'n' | 'host'>;

const lostOf = (held: readonly Held[], primary: Stock): Lost => {
  const lost = held.filter(({ n }) => !primary.rows.has(n));
  const numbersOf = (some: readonly Held[]): number[] => [...new Set(some.map(({ n }) => n))];
  return {
    ofNew: numbersOf(lost.filter(({ host }) => host === primary.host)),
    ofOld: numbersOf(lost.filter(({ host }) => host !== primary.host)),
  };
};

const holesIn = (ofConnection: readonly Row[], { rows }: Stock): readonly number[] => {
  const lastKept = ofConnection.findLastIndex(({ n }) => rows.has(n));
  return ofConnection.flatMap(({ n }, i) => (i < lastKept && !rows.has(n) ? [n] : []));
};

/**
 * Another server acknowledged a row between two of this connection. The role cannot have gone there and back: a connection
 * ends with it, or at the first refusal.
 */
const besides = (ofConnection: readonly Row[], all: readonly Row[]): readonly string[] => {
  const first = ofConnection[0];
  const last = ofConnection.at(-1);
  if (first === undefined || last === undefined) return [];
  const other = all.find(({ host, sent, at }) => host !== first.host && sent > first.at && at < last.sent);
  return other === undefined ? [] : [[first.host, other.host].toSorted().join(' and ')];
};

/** The idle client uses the Unix socket, which passes no gate. So only the fence ends it. */
const lapseMs = killTime(0, { mayLapse: true });

const leftBehindOf = (idle: Idle | undefined, acknowledged: readonly Row[]): string | undefined => {
  if (idle === undefined) return undefined;
  const { host, disconnectedAt = Number.POSITIVE_INFINITY } = idle;
  const elsewhere = acknowledged.filter((row) => row.host !== host && row.at < disconnectedAt);
  return elsewhere.some(({ at }) => at > (elsewhere[0]?.at ?? at) + lapseMs) ? host : undefined;
};

export const unequalOf = (primary: Stock, replicas: readonly Stock[]): Books['unequal'] =>
  replicas
    .map(({ host, rows }) => ({
      host,
      lacks: [...primary.rows].filter((n) => !rows.has(n)),
      extra: [...rows].filter((n) => !primary.rows.has(n)),
    }))
    .filter(({ lacks, extra }) => lacks.length + extra.length > 0);

export const booksOf = ({ rows, reads, idle }: Notes, primary: Stock, replicas: readonly Stock[]): Books => {
  const of = (outcome: Outcome): readonly Row[] => rows.filter((row) => row.outcome === outcome);
  const acknowledged = rows.filter(isAcknowledged);
  const connections = [...Map.groupBy(acknowledged, (row) => row.connection).values()];
  const read = reads.flatMap(({ host, rows: seen }) => seen.map((n) => ({ n, host })));
  return {
    count: {
      acknowledged: acknowledged.length,
      refused: of('refused').length,
      'in doubt': of('in doubt').length,
      unsent: of('unsent').length,
      read: new Set(read.map(({ n }) => n)).size,
    },
    missing: lostOf(acknowledged, primary),
    vanished: lostOf(read, primary),
    holes: connections.flatMap((one) => holesIn(one, primary)),
    unwanted: of('refused').flatMap(({ n }) => (primary.rows.has(n) ? [n] : [])),
    unequal: unequalOf(primary, replicas),
    together: [...new Set(connections.flatMap((one) => besides(one, acknowledged)))],
    leftBehind: leftBehindOf(idle, acknowledged),
  };
};

/** `async`: an old primary may take its last rows with it. */
export type Guarantee = 'lossless' | 'async';

const some = (rows: readonly number[], what: string): readonly string[] =>
  rows.length === 0 ? [] : [`${rows.length} ${what}: ${rows.slice(0, 5).join(', ')}`];

/** What breaks the guarantee, in words. */
export const faultsIn = (books: Books, guarantee: Guarantee = 'lossless'): readonly string[] => {
  const { count, missing, vanished, leftBehind } = books;
  const always = [
    ...(count.acknowledged === 0 ? ['no row was acknowledged'] : []),
    ...some(missing.ofNew, 'rows are missing that the primary acknowledged itself'),
    ...some(vanished.ofNew, 'rows have vanished that were read from the primary itself'),
    ...some(books.holes, 'acknowledged rows are missing before others that are there'),
    ...some(books.unwanted, 'refused rows are there'),
    ...books.unequal.flatMap(({ host, lacks, extra }) => [
      ...some(lacks, `rows of the primary are not on ${host}`),
      ...some(extra, `rows of ${host} are not on the primary`),
    ]),
    ...books.together.map((pair) => `${pair} acknowledged rows at the same time`),
    ...(leftBehind === undefined ? [] : [`${leftBehind} kept an idle client when another took the writes`]),
  ];
  const lossless = [
    ...some(missing.ofOld, `of ${count.acknowledged} acknowledged rows are missing`),
    ...some(vanished.ofOld, 'rows have vanished that were read from an earlier primary'),
  ];
  return guarantee === 'async' ? always : [...always, ...lossless];
};

export const missingIn = ({ missing }: Books): number => missing.ofNew.length + missing.ofOld.length;

export const describeBooks = (books: Books): string => {
  const { acknowledged, refused, 'in doubt': inDoubt, read } = books.count;
  return `acknowledged ${acknowledged}, missing ${missingIn(books)}, refused ${refused}, in doubt ${inDoubt}, read ${read}`;
};
