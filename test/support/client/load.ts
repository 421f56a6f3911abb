/** A cluster under load: a client that writes all the time, a watcher that looks at every host, and what both saw. */
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sentenceOf, until } from '../cluster/look.ts';
import { writerOf } from '../cluster/standing.ts';
import type { Verdict } from '../watch/judge.ts';
import { startWatch } from '../watch/watch.ts';
import { type Losses, lossesOf, numbersOn, outageOf, startClient } from './client.ts';
import type { Row } from './row.ts';

export interface Seen {
  /** Who writes at the end. */
  readonly writer: Host;
  readonly rows: readonly Row[];
  readonly losses: Losses;
  /** Longest time without an acknowledged row, ms. */
  readonly outageMs: number;
  readonly verdict: Verdict;
}

export interface Load {
  /** Who wrote at the beginning. */
  readonly writer: Host;
  rows(): readonly Row[];
  /** A row that one of these acknowledged after that instant of the wall clock. */
  untilAcknowledged(after: number, by: readonly Host[], timeoutMs?: number): Promise<void>;
  /** Ends it. Rejects unless exactly one server is open then. */
  stop(): Promise<Seen>;
}

const said = async (hosts: readonly Host[]): Promise<string> =>
  (await Promise.all(hosts.map(async (h) => `${h.name}: ${await sentenceOf(h)}`))).join('; ');

const acknowledgedBy = (rows: readonly Row[]): string | undefined =>
  rows.findLast((row) => row.acknowledged === true)?.host;

/** Resolves once a row is acknowledged. Two writers are always watched for; `raft` also watches for a leader that is alone. */
export const startLoad = async (cluster: Cluster, { raft = false } = {}): Promise<Load> => {
  const client = await startClient(cluster);
  const watch = await startWatch(cluster, { primary: true, raft });
  const untilAcknowledged: Load['untilAcknowledged'] = (after, by, timeoutMs = 60_000) =>
    until(
      `a row is acknowledged by ${by.map((h) => h.name).join(' or ')}`,
      async () =>
        client.rows().some((r) => r.acknowledged && r.at > after && by.some((h) => h.address === r.host)),
      () => said(by),
      timeoutMs,
    );
  await untilAcknowledged(0, cluster.hosts);
  const writer = cluster.hosts.find((h) => h.address === acknowledgedBy(client.rows()));
  if (writer === undefined) throw new Error('a row was acknowledged by nobody of the cluster');
  return {
    writer,
    rows: client.rows,
    untilAcknowledged,
    stop: async () => {
      const rows = await client.stop();
      const verdict = await watch.stop();
      const last = await writerOf(cluster.hosts.filter((h) => h.leaderPid() !== undefined));
      const losses = lossesOf(rows, last, await numbersOn(last));
      return { writer: last, rows, losses, outageMs: outageOf(rows), verdict };
    },
  };
};
