/** Finds the commits of a lossless epoch that a manual promotion of this server would give up (docs/durability.md). Pure. */

import type { Lacked } from '../../../model/promotion.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import { unionOf } from '../../durability/testimony.ts';
import { abstainersOf, receivedIn } from '../../durability/voter-reports.ts';
import { witnessesOf } from '../../durability/witnesses.ts';
import { nameOfVoter } from '../../record/digest.ts';
import { lastActivated } from '../../record/epochs.ts';
import type { RoleInput } from '../../terms/types.ts';
import { evidenceOf, whyNoWitness } from '../handover.ts';

/** Whether the last activated primary waited for replicas to acknowledge its commits. */
export const wasLossless = (record: RoleRecord): boolean => lastActivated(record)?.lossless !== undefined;

const notRuledOut = 'cannot be ruled out: ';

/** The transactions and where they are, for an operator. The claim's `reason` stores `gtids` and `whose` unchanged. */
export const lackedText = ({ gtids, whose }: Lacked): string =>
  whose.startsWith(notRuledOut)
    ? `${gtids}, because ${whose.slice(notRuledOut.length)}`
    : `${gtids}, which ${whose}`;

/**
 * The acknowledged commits that this server may lack. Empty if there are enough witnesses. A witness counts even while it still
 * receives, because it stops once the epoch is claimed.
 */
export const unprovable = (input: RoleInput, record: RoleRecord): readonly Lacked[] => {
  const evidence = wasLossless(record) ? evidenceOf(input, record) : undefined;
  if (evidence === undefined || evidence.complete !== undefined) return [];
  const { opened, replicas } = evidence;
  const of = (instance: string) => replicas.find(({ voter }) => voter.instance === instance);
  // This server does not count as abstaining: it would have to fetch, and a server that replicates no longer abstains.
  const abstainers = abstainersOf(input.gtid, replicas, opened.epoch).filter(
    ({ instance }) => instance !== input.self.instance || of(instance)?.isOut,
  );
  const witnesses = witnessesOf(
    record,
    opened,
    ({ instance }) => of(instance)?.durability?.witness,
    abstainers,
  );
  const unknown = witnesses.doubted
    .flatMap(({ instance }) => of(instance) ?? [])
    .map(
      (replica): Lacked => ({
        gtids: `any commit that ${opened.holder.instance} acknowledged and only ${replica.voter.instance} received`,
        whose: `${notRuledOut}${whyNoWitness(replica)}`,
        set: `unknown of ${replica.voter.instance}`,
        unknown: true,
      }),
    );
  const dropped = evidence.dropped.map((replica): Lacked => {
    const set = receivedIn(replica, opened.epoch)?.gtids ?? '';
    const gtids = input.gtid.lacks(input.local.executed, set)?.join(', ') ?? `all of ${set}`;
    return {
      gtids,
      whose: `${nameOfVoter(replica.voter)} received, and lost with its relay log`,
      set,
      unknown: true,
    };
  });
  return [...unknown, ...dropped];
};

/** What other replicas have received and not yet applied. A promotion that gives anything up does not wait for it. */
export const inRelayLogs = (input: RoleInput, record: RoleRecord): readonly Lacked[] => {
  const { gtid, local, self } = input;
  const evidence = evidenceOf(input, record);
  return (evidence?.replicas ?? []).flatMap((replica) => {
    const set = receivedIn(replica, evidence?.opened.epoch ?? 0)?.gtids ?? '';
    const has = unionOf(local.executed, local.retrieved, replica.executed);
    if (replica.voter.instance === self.instance || gtid.contains(has, set)) return [];
    const gtids = gtid.lacks(has, set)?.join(', ') ?? `all of ${set}`;
    return [{ gtids, whose: `${nameOfVoter(replica.voter)} has received`, set }];
  });
};
