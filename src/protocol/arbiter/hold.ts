/**
 * Decides how long the hook before a failover holds Orchestrator back (the successor rule in docs/internals/protocol.md).
 * Orchestrator drops the relay logs of the replicas that it repoints. Pure.
 */

import type { SeenRecovery } from '../../model/arbiter.ts';
import type { Outage } from '../../model/election.ts';
import type { ClaimEntry } from '../../model/roles.ts';
import { unionOf } from '../durability/testimony.ts';
import {
  isFenced,
  isRelayed,
  receivedIn,
  type VoterReport,
  type VoterReports,
} from '../durability/voter-reports.ts';
import type { Gtids } from '../terms/types.ts';

/**
 * What the hook does. `go`: returns. `brief`: waits for another value, at most 10 s in all. `alive`: waits as long, and then ends the
 * recovery. `hold`: waits without a limit. `abort`: ends the recovery.
 */
export type Hold = 'go' | 'brief' | 'hold' | 'alive' | 'abort';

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

/** Whether a read-only primary has handed over. It has all commits, so the replicas need only have stopped receiving. */
const isHandedOver = ({ opened, standings }: HoldInput): boolean =>
  isFenced(standings.primary, opened.epoch) &&
  (!isRelayed(opened, standings) ||
    standings.replicas.every((replica) => receivedIn(replica, opened.epoch)?.final !== false));

const holdOf = (input: HoldInput): Hold => {
  const { opened, standings, gtid } = input;
  const { primary, replicas } = standings;
  if (primary?.readOnly === true) return isHandedOver(input) ? 'go' : 'brief';
  // Its report may be a moment old. If it does live, the recovery would only take its replicas away.
  if (primary?.readOnly === false && input.elects === true) return 'alive';
  if (!isRelayed(opened, standings)) return 'go';
  if (primary?.readOnly === false) return 'brief';
  const received = replicas.flatMap((replica) => receivedIn(replica, opened.epoch) ?? []);
  const isSafe =
    received.every(({ final }) => final) &&
    (received.length === 0 ||
      replicas.some((one) =>
        received.every(({ gtids }) => gtid.contains(appliedBy(one, opened.epoch), gtids)),
      ));
  if (!isSafe) return 'hold';
  const isUnreachable = replicas.some(({ server, isOut }) => server === undefined && !isOut);
  return isUnreachable && opened.lossless !== undefined ? 'brief' : 'go';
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
      const isOverruled = replaced.includes(host) || (agentsElect && host === address);
      if (recovery.acknowledged || isFutile || isOverruled || isSettled(recovery))
        return [[recovery.uid, 'abort'] as const];
      return host === address ? [[recovery.uid, holdOf(input)] as const] : [];
    }),
    ...replaced.map((host) => [host, 'abort'] as const),
    ...(replaced.includes(address) ? [] : [[address, unseen] as const]),
  ];
};
