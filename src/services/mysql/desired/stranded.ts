/**
 * A recovery that finds no successor leaves replication stopped on every replica [R], and nobody starts it when the writer is
 * back. Whom a person stopped stays as it is (the rejoin rule in docs/roles.md).
 */
import { successorOf, unsettled } from '../../../failover/role/evidence.ts';
import { peerOf, publishedBy } from '../../../failover/role/voters.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ReplicationState } from '../observed.ts';
import { takeover } from './astray.ts';
import { noteKeys } from './role-input.ts';
import type { FollowInput } from './turn.ts';

/** UID of the newest recovery of the recorded writer, when nobody came of it and the writes are not being moved. */
export const fruitlessRecovery = (follow: FollowInput): string | undefined => {
  const { facts, present, decision } = follow;
  const { arbiter } = present.role;
  const record = lastKnown(facts.roles)?.value;
  if (arbiter?.kind !== 'known' || record === undefined || takeover(follow, arbiter) !== undefined)
    return undefined;
  const newest = unsettled(record, arbiter.value).find(
    ({ kind, failed }) => kind !== 'other' && failed.host === decision.address,
  );
  return newest === undefined || successorOf(newest) !== undefined ? undefined : newest.uid;
};

/** Both threads were stopped while its receiver could not reach the writer; a person who came earlier left no such error. */
const wasCutOff = ({ io, sql, error, applierError }: ReplicationState): boolean =>
  io === 'stopped' && sql === 'stopped' && error !== applierError;

export const isWriterOpen = ({ input, present, decision }: FollowInput): boolean => {
  const told = publishedBy(peerOf(present.role, decision.writer.instance), input.service);
  return told.server === decision.writer.server && told.readOnly === false;
};

/** `noted`: it is being brought back already, maybe since the recovery before, whose errors are forgotten. */
export const isStranded = (follow: FollowInput): boolean => {
  const { input, facts, present } = follow;
  const { replication } = present.server;
  // An empty note is one that is over.
  const noted = facts.state.notes[noteKeys.stranded(input.service)]?.['recovery'] !== undefined;
  const isLeft = replication?.io === 'stopped' && (noted || wasCutOff(replication));
  return isLeft && isWriterOpen(follow);
};
