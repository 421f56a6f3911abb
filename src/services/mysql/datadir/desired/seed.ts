/**
 * Chooses how an empty data directory is filled. The server starts blank if the primary's binary logs are short and complete.
 * Otherwise it gets a copy of a running server, and of the primary only if no replica can give one. A rebuild that
 * requires a copy never starts blank. Pure.
 */

import type { Facts } from '../../../../model/facts.ts';
import type { Reading } from '../../../../model/reading.ts';
import type { RequiredCopy } from '../../../../model/rebuild.ts';
import type { UpgradeOrder } from '../../../../model/upgrade.ts';
import { maxLagSeconds } from '../../../../model/verdict.ts';
import { type Wait, wait } from '../../../../model/wait.ts';
import { orderInForce } from '../../../../operations/upgrade/order.ts';
import { knownClaim } from '../../../../protocol/record/epochs.ts';
import { rebuildNote } from '../../notes.ts';
import type { DialectName, Observed, PrimaryLogs } from '../../observed.ts';
import { standInOf } from '../../rejoin/stand-in.ts';
import { ofOneVersion } from '../../upgrade/donors.ts';
import type { DonorReport } from '../report.ts';
import { donorReportOf, mayDiffer } from '../report.ts';

export interface SeedPeer {
  readonly instance: string;
  readonly address: string;
  /** What the peer's agent publishes about its server; undefined while it is unreachable. */
  readonly report?: DonorReport;
}

export type Seed =
  | { readonly kind: 'blank' }
  /** This cluster's newest backup, which is tried before a copy (joining.ts). */
  | { readonly kind: 'backup'; readonly because: string }
  | { readonly kind: 'copy'; readonly from: Omit<SeedPeer, 'report'>; readonly because: string }
  | Wait;

export interface SeedInput {
  /** The instance that the record names; undefined while the cluster never had a primary. */
  readonly writer: string | undefined;
  /** The state of the primary's binary logs; undefined when this host is the primary, or there is none. */
  readonly source: Reading<PrimaryLogs> | undefined;
  readonly peers: readonly SeedPeer[];
  readonly dialect: DialectName;
  /** The number of failed copies. The next copy is requested from another server, if there is one. */
  readonly failures: number;
  /** The instance that gives the copy, because the primary is lost. */
  readonly standIn?: string | undefined;
  readonly upgrade?: UpgradeOrder | undefined;
  readonly copy?: RequiredCopy | undefined;
}

const lagOf = ({ report }: SeedPeer): number | undefined =>
  report?.replicatesFrom === undefined ? undefined : report.lagSeconds;

/** Why no server gives a copy, quoting the peers' own reasons if they have any. */
const whyNoDonor = ({ peers, dialect }: SeedInput): string => {
  const refusals = peers.flatMap(({ instance, report }) =>
    report?.noCopies === undefined ? [] : [`${instance}: ${report.noCopies}`],
  );
  if (refusals.length > 0) return `no server can provide a copy (${refusals.join('; ')})`;
  const means = dialect === 'mariadb' ? 'the package mariadb-backup' : 'the plugin clone';
  return `no other host has both a reachable server and ${means}`;
};

/** Whether a replica's data will do. For a required copy it must be close too, or else the primary gives it. */
const isSoundReplica = ({ copy, failures }: SeedInput, peer: SeedPeer): boolean => {
  const { report } = peer;
  if (report === undefined || mayDiffer(report) || report.standstill !== undefined) return false;
  if (copy === undefined) return true;
  const isClose = (lagOf(peer) ?? Number.POSITIVE_INFINITY) <= maxLagSeconds;
  // Every other attempt goes to the primary.
  return copy === 'equal' && report.equalAt !== undefined && isClose && failures % 2 === 0;
};

/** Chooses the donor of the copy. */
const chooseDonor = (input: SeedInput & { readonly writer: string }): Seed => {
  const { writer, failures } = input;
  const because =
    input.copy === undefined
      ? `the binary logs of ${writer} no longer reach back to the first transaction`
      : `this rebuild needs a copy of ${writer}, which may have data that no log has`;
  const peers = input.peers.filter((peer) => peer.instance === writer || isSoundReplica(input, peer));
  const donors = ofOneVersion(input.upgrade, peers, writer, failures).filter(
    ({ report }) => report?.givesCopies === true && report.delaySeconds === undefined,
  );
  const replicas = donors.filter((peer) => peer.instance !== writer && lagOf(peer) !== undefined);
  const close = replicas.filter((peer) => (lagOf(peer) ?? 0) <= maxLagSeconds);
  const own = donors.filter(({ instance }) => instance === writer);
  const from = close.length > 0 ? close[failures % close.length] : replicas.length === 0 ? own[0] : undefined;
  if (from?.instance === writer && from.report?.durability?.stalled === true)
    return wait(
      'a replica acknowledges, or durability is async',
      [writer],
      `${because}, and a copy of it would never finish while its commits wait`,
    );
  if (from !== undefined)
    return { kind: 'copy', from: { instance: from.instance, address: from.address }, because };
  const names = (replicas.length > 0 ? replicas : input.copy ? peers : input.peers).map(
    ({ instance }) => instance,
  );
  return replicas.length > 0
    ? wait('a replica that can provide a copy has caught up', names, because)
    : wait('another server can provide a copy', names, `${because}, and ${whyNoDonor(input)}`);
};

export const longLogs = 'the binary logs of the primary would take long to replay';

/** How many copies may fail before the server replays the primary's logs instead, where that is possible. */
const triesBeforeLogs = 3;

export const decideSeed = (input: SeedInput): Seed => {
  const { writer, source } = input;
  if (source === undefined) return { kind: 'blank' };
  const standIn = input.peers.find(({ instance }) => instance === input.standIn);
  if (source.kind === 'unknown' && standIn !== undefined) {
    const { instance, address, report } = standIn;
    const because = `${writer} is lost`;
    return report?.['givesCopies'] === true
      ? { kind: 'copy', from: { instance, address }, because }
      : wait('another server can provide a copy', [instance], `${because}, and ${whyNoDonor(input)}`);
  }
  if (source.kind === 'unknown') {
    return wait(
      'the primary reports whether its binary logs are complete',
      [writer ?? 'the record'],
      `a new server replays them, or else needs a copy: ${source.because}`,
    );
  }
  const needsCopy = source.value === 'cut' || input.copy !== undefined;
  if (writer === undefined || (source.value === 'whole' && !needsCopy)) return { kind: 'blank' };
  const seed = chooseDonor({ ...input, writer });
  if (needsCopy) return seed;
  const isQuicker = seed.kind === 'copy' && seed.from.instance !== writer && input.failures < triesBeforeLogs;
  return isQuicker ? { ...seed, because: longLogs } : { kind: 'blank' };
};

/** Only peers of this `cluster` and `incarnation` count: any other data would be refused once it is here. */
export const seedFrom = (
  facts: Facts,
  { source, dialect }: Observed,
  service: string,
  failures: number,
  { cluster, incarnation }: { readonly cluster: string; readonly incarnation: string },
  copy = rebuildNote(service).read(facts.state).copy,
): Seed => {
  return decideSeed({
    writer: knownClaim(facts)?.holder.instance,
    source,
    dialect,
    peers: facts.peers.map(({ instance, address, status }) => {
      const isSameCluster = status?.cluster === cluster && status.incarnation === incarnation;
      return { instance, address, ...(isSameCluster && { report: donorReportOf(status, service) }) };
    }),
    failures,
    copy,
    upgrade: orderInForce(facts, service),
    standIn: standInOf(service, facts)?.instance,
  });
};
