/**
 * Finds a replica that a failed recovery left stopped. A recovery that finds no successor stops replication on every replica
 * [R], and nothing restarts it when the primary is back. A replica that an operator stopped stays stopped (the rejoin rule in
 * docs/internals/protocol.md).
 */

import type { SeenRecovery } from '../../../../model/arbiter.ts';
import { peerStatus } from '../../../../model/peer.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { successorOf, unsettled } from '../../../../protocol/arbiter/recoveries.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { strandedNote } from '../../notes.ts';
import type { ReplicationState } from '../../observed.ts';
import { notesOf } from '../durability.ts';
import type { ReplicaContext } from './context.ts';
import { isWithoutStore, takeover } from './repointed.ts';

/** The recorded primary's newest recovery, if it found no successor that could claim, and no takeover is under way. */
export const fruitlessRecovery = (follow: ReplicaContext): SeenRecovery | undefined => {
  const { facts, present, decision } = follow;
  const { arbiter } = present.role;
  const record = lastKnown(facts.roles)?.value;
  if (arbiter?.kind !== 'known' || record === undefined || takeover(follow, arbiter) !== undefined)
    return undefined;
  const newest = unsettled(record, arbiter.value).find(
    ({ kind, failed }) => kind !== 'other' && failed.host === decision.address,
  );
  return newest && (successorOf(newest) === undefined || isWithoutStore(follow)) ? newest : undefined;
};

/**
 * Orchestrator stops its successor. Of the others it stops the receivers first, and the appliers once they are done. Its leader may
 * be lost in between.
 */
const isStoppedByRecovery = (follow: ReplicaContext, { sql }: ReplicationState): boolean => {
  const recovery = fruitlessRecovery(follow);
  if (recovery === undefined) return false;
  const isSuccessor = successorOf(recovery)?.host === follow.present.role.self.address;
  return isSuccessor || (sql === 'running' && recovery.endedAt === undefined);
};

/** Both threads were stopped while the receiver could not reach the primary. An earlier manual stop leaves no such error. */
export const wasCutOff = ({ io, sql, error, applierError }: ReplicationState): boolean =>
  io === 'stopped' && sql === 'stopped' && error !== applierError;

export const isPrimaryWritable = ({ input, present, decision }: ReplicaContext): boolean => {
  const reported = serverReport.fresh(peerStatus(present.role, decision.writer.instance), input.service);
  return reported.server === decision.writer.server && reported.readOnly === false;
};

export const isDrained = ({ facts, input }: ReplicaContext): boolean =>
  notesOf(facts, input.service).drain !== undefined;

/** The agent stopped the receiver for a failover that has not happened. */
export const isDrainObsolete = (follow: ReplicaContext): boolean => {
  const { facts, input, present, decision } = follow;
  const { drain } = notesOf(facts, input.service);
  const isStopped = present.server.replication?.io === 'stopped';
  return drain?.epoch === decision.epoch && drain.resumes && isStopped && isPrimaryWritable(follow);
};

/** Also true while a note says that the restart has begun, perhaps after an earlier recovery whose errors are gone. */
export const isStranded = (follow: ReplicaContext): boolean => {
  const { input, facts, present } = follow;
  const { replication } = present.server;

  const noted = strandedNote(input.service).read(facts.state).recovery !== undefined;
  const isLeft =
    replication?.io === 'stopped' &&
    (noted || wasCutOff(replication) || isStoppedByRecovery(follow, replication));
  return (isLeft && isPrimaryWritable(follow)) || isDrainObsolete(follow);
};
