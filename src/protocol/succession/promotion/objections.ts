/** The objections to a manual promotion of this host, apart from whether the primary is gone (docs/failover.md). Pure. */

import type { SeenRecovery } from '../../../model/arbiter.ts';
import type { Lacked } from '../../../model/promotion.ts';
import { acknowledgeRecovery, docPage, settleRecovery } from '../../../model/remedies.ts';
import type { Voter } from '../../../model/roles.ts';
import type { Objection } from '../../../model/switchover.ts';
import { currentRecovery, isRunning, successorOf } from '../../arbiter/recoveries.ts';
import { nameOfVoter, quorumOf } from '../../record/digest.ts';
import { isHere, nameAt } from '../../terms/address.ts';
import { freshServer } from '../../terms/server-report.ts';
import { epochsUnder, isGivenUp, isGone } from '../../terms/voters.ts';
import { inRelayLogs, lackedText, unprovable } from './acknowledged.ts';
import type { PromotionSnapshot } from './gone.ts';

interface ReportingVoter {
  readonly voter: Voter;
  readonly executed: string;
}

/** The voters, this host included, that acknowledged the highest epoch under the newest list and report their GTID sets. */
const reportingVoters = ({ input, entry, top }: PromotionSnapshot): readonly ReportingVoter[] => {
  const epochOf = epochsUnder(input, entry);
  return entry.members.flatMap((voter) => {
    if (epochOf(voter) !== top.epoch) return [];
    if (voter.instance === input.self.instance) return [{ voter, executed: input.local.executed }];
    const { executed } = freshServer(input, voter.instance);
    return executed === undefined ? [] : [{ voter, executed }];
  });
};

/** The voters that do not report the highest epoch and their GTID sets. Transactions that only they have are unknown. */
export const unreportedVoters = (snapshot: PromotionSnapshot): readonly Voter[] => {
  const reported = new Set(reportingVoters(snapshot).map(({ voter }) => voter.instance));
  return snapshot.entry.members.filter(({ instance }) => !reported.has(instance));
};

export const quorum = (snapshot: PromotionSnapshot): readonly Objection[] => {
  const { members } = snapshot.entry;
  const unreachable = unreportedVoters(snapshot);
  const reported = members.length - unreachable.length;
  const needed = quorumOf(members.length);
  if (reported >= needed) return [];
  return [
    {
      because: `${reported} of ${members.length} voters confirm epoch ${snapshot.top.epoch} and report their positions, ${needed} are needed; missing: ${unreachable.map(nameOfVoter).join(', ')}`,
      remedy: `start their agents and servers; if they are terminated, see When the majority is lost in ${docPage('failover')}`,
    },
  ];
};

/** The transactions that this server lacks, from the highest epoch's baseGtid and from the other voters. */
export const lackedOf = (snapshot: PromotionSnapshot): readonly Lacked[] => {
  const { input, record, top } = snapshot;
  const own = input.local.executed;
  const others = reportingVoters(snapshot).filter(({ voter }) => voter.instance !== input.self.instance);
  const sets = [
    { whose: `epoch ${top.epoch} began with`, set: top.baseGtid },
    ...others.map(({ voter, executed }) => ({ whose: `${nameOfVoter(voter)} has`, set: executed })),
  ];
  const executed = sets
    .filter(({ set }) => !input.gtid.contains(own, set))
    .map(({ whose, set }) => ({
      whose,
      set,
      gtids: input.gtid.lacks(own, set)?.join(', ') ?? `all of ${set}`,
    }));
  const lacked = [...executed, ...unprovable(input, record)];
  return lacked.length === 0 ? [] : [...lacked, ...inRelayLogs(input, record)];
};

export const lacking = (lacked: readonly Lacked[]): readonly Objection[] =>
  lacked.map((one) => ({
    because: `this server ${one.unknown ? 'may lack' : 'lacks'} ${lackedText(one)}`,
    remedy: `${one.unknown ? 'bring the old primary or that host back' : 'promote a server that has them'}, or give them up for good with --give-up-transactions`,
  }));

export const ownState = ({ input }: PromotionSnapshot): readonly Objection[] => {
  const { local, self } = input;
  const found: readonly (readonly [wrong: boolean, because: string, remedy: string])[] = [
    [local.open, 'this server is already writable', 'find out why: agent explain'],
    [local.blank, 'this server is blank', 'promote a server that has the data'],
    [
      isGone(input, self.instance),
      'this host is not in the group any more',
      'attach this instance to the group again',
    ],
    [
      local.received === 'unknown',
      'it is not known whether this server has applied all that it received',
      'check its replication: agent check',
    ],
  ];
  return found.filter(([wrong]) => wrong).map(([, because, remedy]) => ({ because, remedy }));
};

const ofRecovery = ({ input, entry }: PromotionSnapshot, recovery: SeenRecovery): readonly Objection[] => {
  const { uid, failed, acknowledged } = recovery;
  const successor = successorOf(recovery);
  // A recovery that names this host is no objection: this host may lack what it needs to claim by that recovery.
  if (acknowledged || successor === undefined || isHere(input, successor)) return [];
  const voter = entry.members.find(({ address }) => address === successor.host);
  if (voter !== undefined && isGone(input, voter.instance)) return [];
  return [
    {
      because: `recovery ${uid} of ${nameAt(input, failed.host)} names ${nameAt(input, successor.host)}`,
      remedy: `${acknowledgeRecovery(uid)} # only if that successor will never be writable`,
    },
  ];
};

/** Without Orchestrator, every other voter must report its server read-only (the activation rule in docs/internals/protocol.md). */
const withoutArbiter = ({ input, entry }: PromotionSnapshot, why: string): readonly Objection[] => {
  const unsure = entry.members.filter(
    ({ instance }) =>
      instance !== input.self.instance &&
      !isGivenUp(input, instance) &&
      freshServer(input, instance).readOnly !== true,
  );
  if (unsure.length === 0) return [];
  return [
    {
      because: `Orchestrator's recoveries cannot be read (${why}), and not every other voter reports its server read-only: ${unsure.map(nameOfVoter).join(', ')}`,
      remedy: 'start Orchestrator on a majority of the hosts',
    },
  ];
};

export const recoveries = (snapshot: PromotionSnapshot): readonly Objection[] => {
  const { input, record } = snapshot;
  const { arbiter } = input;
  if (arbiter === undefined) return [];
  if (arbiter.kind === 'unknown') return withoutArbiter(snapshot, arbiter.because);
  const running = arbiter.value.recoveries.find((r) => isRunning(r) && r.orphaned !== true);
  if (running !== undefined)
    return [
      {
        because: `recovery ${running.uid} of ${nameAt(input, running.failed.host)} is running`,
        remedy: settleRecovery(running.uid),
      },
    ];
  const current = currentRecovery(input, record, arbiter.value);
  return current === undefined ? [] : ofRecovery(snapshot, current);
};
