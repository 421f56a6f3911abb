/** A cluster under load: a ledger of clients, a watcher that looks at every host, and what both saw. */
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sentenceOf, until } from '../cluster/look.ts';
import { primaryHostOf, streamsFrom } from '../cluster/standing.ts';
import { describeOverlap, type Verdict } from '../watch/judge.ts';
import { describeGaps, startWatch } from '../watch/watch.ts';
import { type Books, describeBooks, faultsIn, type Guarantee, type Lost } from './books.ts';
import { closeBooks, type Ledger, type LedgerOptions, openLedger } from './ledger.ts';
import { outageOf } from './pauses.ts';
import { isAcknowledged, type Row } from './row.ts';

export interface Seen {
  /** The primary at the end. */
  readonly writer: Host;
  readonly rows: readonly Row[];
  readonly books: Books;
  /** Acknowledged rows that the primary lacks. */
  readonly losses: Lost;
  /** Longest time without an acknowledged row, ms. */
  readonly outageMs: number;
  readonly verdict: Verdict;
}

export interface Load extends Pick<Ledger, 'whileHeld'> {
  /** The primary at the start. */
  readonly writer: Host;
  rows(): readonly Row[];
  /** A row that one of these acknowledged after that instant of the wall clock. */
  untilAcknowledged(after: number, by: readonly Host[], timeoutMs?: number): Promise<void>;
  /**
   * Stops the load. Rejects unless exactly one server is writable. `survivors`: the hosts that must have its rows; by default all
   * that replicate from it.
   */
  stop(survivors?: readonly Host[], catchUpMs?: number): Promise<Seen>;
}

export interface LoadOptions extends LedgerOptions {
  /** Two primaries are always watched for; this also watches for a leader that is alone. */
  readonly raft?: boolean;
  /** Between two looks of the watcher at a server, ms. Default 50. */
  readonly watchMs?: number;
}

const said = async (hosts: readonly Host[]): Promise<string> =>
  (await Promise.all(hosts.map(async (h) => `${h.name}: ${await sentenceOf(h)}`))).join('; ');

const followersOf = async (writer: Host, hosts: readonly Host[]): Promise<readonly Host[]> => {
  const sources = await Promise.all(hosts.map((h) => streamsFrom(h).catch(() => undefined)));
  return hosts.filter((_, i) => sources[i] === writer.address);
};

/** Resolves once a row is acknowledged. */
export const startLoad = async (cluster: Cluster, options: LoadOptions = {}): Promise<Load> => {
  const ledger = await openLedger(cluster, options);
  const watch = await startWatch(cluster, {
    primary: true,
    raft: options.raft ?? false,
    ...(options.watchMs && { intervalMs: options.watchMs }),
  });
  const untilAcknowledged: Load['untilAcknowledged'] = (after, by, timeoutMs = 60_000) =>
    until(
      `a row is acknowledged by ${by.map((h) => h.name).join(' or ')}`,
      async () =>
        ledger.rows().some((r) => isAcknowledged(r) && r.at > after && by.some((h) => h.address === r.host)),
      () => said(by),
      timeoutMs,
    );
  await untilAcknowledged(0, [ledger.writer]);
  return {
    writer: ledger.writer,
    rows: ledger.rows,
    whileHeld: ledger.whileHeld,
    untilAcknowledged,
    stop: async (survivors, catchUpMs) => {
      const notes = await ledger.stop();
      const verdict = await watch.stop();
      const running = cluster.hosts.filter((h) => h.leaderPid() !== undefined);
      const writer = await primaryHostOf(running);
      const replicas = survivors?.filter((h) => h !== writer) ?? (await followersOf(writer, running));
      const books = await closeBooks(notes, writer, replicas, catchUpMs);
      const { rows } = notes;
      return { writer, rows, books, losses: books.missing, outageMs: outageOf(rows), verdict };
    },
  };
};

/** What the clients and the watcher saw that breaks the guarantee: every scenario expects none. */
export const faultsOf = ({ books, verdict }: Seen, guarantee: Guarantee = 'lossless'): readonly string[] => [
  ...faultsIn(books, guarantee),
  ...verdict.overlaps.map(describeOverlap),
];

/** For the log. */
export const describeSeen = (what: string, { books, outageMs, verdict }: Seen): string =>
  `${what}: ${describeBooks(books)}; ${outageMs} ms without an acknowledged row; ${describeGaps(verdict)}`;
