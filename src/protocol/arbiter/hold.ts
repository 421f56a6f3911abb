/**
 * Decides how long the hook before a failover holds Orchestrator back (the successor rule in docs/internals/protocol.md).
 * Orchestrator drops the relay logs of the replicas that it repoints, and it makes the successor of a takeover writable. Pure.
 */

import type { SeenRecovery } from '../../model/arbiter.ts';
import type { Outage } from '../../model/election.ts';
import type { ClaimEntry } from '../../model/roles.ts';
import { unionOf } from '../durability/testimony.ts';
import {
  isFenced,
  isRelayed,
  receivedIn,
  soleReplica,
  type VoterReport,
  type VoterReports,
} from '../durability/voter-reports.ts';
import type { Gtids } from '../terms/types.ts';

/**
 * What the hook does. `go`: returns. `brief`: waits for another value, at most 10 s in all. `firm`: like `brief`, but a takeover
 * waits 20 s and is then aborted. `hold`: waits without a limit, but in a takeover like `firm`. `behind`: like `firm` in a
 * takeover, else like `go`. `alive`: waits like `firm`, and then aborts a failover too. `abort`: ends the recovery.
 */
export type Hold = 'go' | 'brief' | 'firm' | 'hold' | 'behind' | 'alive' | 'abort';

export interface HoldInput {
  readonly opened: ClaimEntry;
  /** The address of its holder. */
  readonly address: string;
  /** The address of the primary that the agents are replacing, or have replaced for this epoch. */
  readonly replaced?: string | undefined;
  /** The agents elect when Orchestrator does not, so an aborted recovery leaves no dead primary in place. */
  readonly elects?: boolean;
  /** The agents are ordered to move this epoch's primary. */
  readonly isOrdered?: boolean;
  /** The cluster's outage, as this agent sees it. */
  readonly outage?: Outage | undefined;
  readonly standings: VoterReports;
  readonly gtid: Pick<Gtids, 'contains'>;
}

/** A transaction that a filter has skipped is applied, but not among those executed. */
const appliedBy = (replica: VoterReport, epoch: number): string =>
  unionOf(replica.executed, replica.received === 'applied' ? receivedIn(replica, epoch)?.gtids : '');

/** Whether its commits would wait for replicas as they have to, if Orchestrator made it writable. */
const isPrepared = ({ lossless }: ClaimEntry, { durability }: VoterReport): boolean =>
  lossless === undefined || durability?.wanted !== 'lossless' || durability.commits === 'lossless';

/**
 * Whether a read-only primary has handed over. The old primary has all commits, so only its clients and the successor's first
 * commits are at stake.
 */
const isHandedOver = ({ opened, standings, gtid }: HoldInput): boolean => {
  const { primary, replicas } = standings;
  const { epoch } = opened;
  if (!isFenced(primary, epoch)) return false;
  const successor = soleReplica(standings);
  if (successor?.durability === undefined)
    return !isRelayed(opened, standings) || replicas.every((r) => receivedIn(r, epoch)?.final !== false);
  return isPrepared(opened, successor) && gtid.contains(appliedBy(successor, epoch), primary?.executed ?? '');
};

/**
 * Whether a direct replica lacks a transaction, or is not prepared. A takeover makes its successor writable without a proof, and that may
 * be any replica of the old primary. Orchestrator's own comparison is out of date if the primary has restarted and taken writes since.
 */
const isBehind = ({ opened, address, standings, gtid }: HoldInput): boolean => {
  const { primary, replicas } = standings;
  const received = replicas.map((replica) => receivedIn(replica, opened.epoch)?.gtids);
  const needed = primary?.executed ?? unionOf(...received);
  return (
    opened.lossless !== undefined &&
    replicas.some(
      (one) =>
        one.replicatesFrom === address &&
        !(isPrepared(opened, one) && gtid.contains(appliedBy(one, opened.epoch), needed)),
    )
  );
};

const holdOf = (input: HoldInput): Hold => {
  const { opened, standings, gtid } = input;
  const { primary, replicas } = standings;
  // The old primary may have been made writable again since Orchestrator compared the successor with it.
  const unfinished = opened.lossless === undefined ? 'brief' : 'firm';
  const [go, brief] = isBehind(input) ? (['behind', 'firm'] as const) : (['go', 'brief'] as const);
  if (primary?.readOnly === true) return isHandedOver(input) ? go : unfinished;
  // Its report may be a moment old. If it does live, the recovery would only take its replicas away.
  if (primary?.readOnly === false && input.elects === true) return 'alive';
  if (!isRelayed(opened, standings)) return 'go';
  if (primary?.readOnly === false) return unfinished;
  const received = replicas.flatMap((replica) => receivedIn(replica, opened.epoch) ?? []);
  const isSafe =
    received.every(({ final }) => final) &&
    (received.length === 0 ||
      replicas.some((one) =>
        received.every(({ gtids }) => gtid.contains(appliedBy(one, opened.epoch), gtids)),
      ));
  if (!isSafe) return 'hold';
  const isUnreachable = replicas.some(({ server, isOut }) => server === undefined && !isOut);
  return isUnreachable && opened.lossless !== undefined ? brief : go;
};

/**
 * The lines of the file that the hook reads: a `Hold` for each recovery of the primary that has not ended, then one for any that
 * the agent has not seen yet. `isSettled`: an epoch was claimed without that recovery.
 */
export const holdLines = (
  input: HoldInput,
  recoveries: readonly SeenRecovery[],
  isSettled: (recovery: SeenRecovery) => boolean,
): readonly (readonly [subject: string, hold: Hold])[] => {
  const { opened, address, standings, isOrdered, outage } = input;
  const agentsElect = outage?.epoch === opened.epoch && outage.skipsArbiter === true;
  const hasResigned = isOrdered === true && standings.primary?.readOnly === true;
  const replaced = [...new Set([input.replaced ?? [], hasResigned ? address : []].flat())];
  const unseen = opened.lossless !== undefined ? 'hold' : 'brief';
  const unended = recoveries.filter(({ endedAt }) => endedAt === undefined);
  return [
    ...unended.flatMap((recovery) => {
      // A former raft leader cannot finish its recovery. It would only take the replicas from a primary that lives.
      const isFutile = recovery.orphaned === true && standings.primary?.readOnly !== undefined;
      const { host } = recovery.failed;
      const isOverruled =
        replaced.includes(host) || (agentsElect && host === address && recovery.kind !== 'takeover');
      if (recovery.acknowledged || isFutile || isOverruled || isSettled(recovery))
        return [[recovery.uid, 'abort'] as const];
      return host === address ? [[recovery.uid, holdOf(input)] as const] : [];
    }),
    ...replaced.map((host) => [host, 'abort'] as const),
    ...(replaced.includes(address) ? [] : [[address, unseen] as const]),
  ];
};
